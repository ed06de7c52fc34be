#include "backup/store/s3_settings.h"

#include <gtest/gtest.h>

#include <string>
#include <string_view>

#include "storage/testing/memory_file_system.h"

namespace quorate {
namespace {

absl::StatusOr<S3Settings> SettingsFor(const std::string& url, const std::string& endpoint = "") {
  MemoryFileSystem files;
  return ResolveS3Settings(files, url, {endpoint, "eu-west-1", "ca.pem"},
                           [](std::string_view name) -> std::string {
                             return name.find("ACCESS_KEY") == std::string_view::npos ? "" : "x";
                           });
}

TEST(S3SettingsTest, OnlyAwsBucketsWithoutDotsAreHostNames) {
  EXPECT_EQ(SettingsFor("s3://ab")->bucket_url, "https://ab.s3.eu-west-1.amazonaws.com");
  EXPECT_EQ(SettingsFor("s3://a.b")->bucket_url, "https://s3.eu-west-1.amazonaws.com/a.b");
  EXPECT_EQ(SettingsFor("s3://ab", "http://[::1]:9/")->bucket_url, "http://[::1]:9/ab");
}

TEST(S3SettingsTest, PrefixesAreNormalizedAndUrlsHaveNoCredentials) {
  EXPECT_EQ(SettingsFor("S3://ab//c d/e//")->prefix, "c d/e/");
  EXPECT_FALSE(SettingsFor("s3://ab/../c").ok());
  EXPECT_FALSE(SettingsFor("s3://user:x@ab").ok());
  EXPECT_FALSE(SettingsFor("s3://ab", "http://user:x@host").ok());
}

}  // namespace
}  // namespace quorate
