#include "broker/replica/log_dirs/directory_listing.h"

#include <gtest/gtest.h>

#include "storage/testing/memory_file_system.h"

namespace quorate {
namespace {

TEST(DirectoryListingTest, LacksOnlyWhatIsCertainlyAbsent) {
  MemoryFileSystem files;
  DirectoryListing listing(&files, "/d");
  ASSERT_TRUE(files.CreateDirectories("/d/Orders-0").ok());
  ASSERT_TRUE(files.CreateDirectories("/d/audit-0").ok());
  for (const char* name : {"Orders-0", "orders-0", "audit-0"}) EXPECT_FALSE(listing.Lacks(name));
  EXPECT_TRUE(listing.Lacks("audit-1"));
  EXPECT_FALSE(DirectoryListing(&files, "/unreadable").Lacks("audit-1"));
}

}  // namespace
}  // namespace quorate
