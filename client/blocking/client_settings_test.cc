#include "client/blocking/client_settings.h"

#include <gtest/gtest.h>
#include <unistd.h>

#include "absl/strings/match.h"
#include "absl/strings/str_format.h"
#include "base/posix/posix_file_system.h"

namespace quorate {
namespace {

std::string FileWith(std::string_view text) {
  const std::string path = testing::TempDir() + "client.properties";
  EXPECT_TRUE(PosixFileSystem().WriteFileAtomically(path, text).ok());
  return path;
}

TEST(ClientSettings, AreReadAsPeopleSaveThem) {
  const auto settings = ReadClientSettings(
      FileWith("\xef\xbb\xbf# from a mail\r\nsecurity.protocol = SSL  \t\r\n"
               "sasl.jaas.config=Module required \\\r\n   username=\"a\";\r\nlinger.ms:5"));
  ASSERT_TRUE(settings.ok()) << settings.status();
  const std::map<std::string, std::string> expected = {
      {"security.protocol", "SSL"},
      {"sasl.jaas.config", "Module required username=\"a\";"},
      {"linger.ms", "5"}};
  EXPECT_EQ(settings->values, expected);
}

TEST(ClientSettings, OfNoFileSayNothing) { EXPECT_TRUE(ReadClientSettings("")->values.empty()); }

// As `--command-config <(decrypt client.properties)` has them.
TEST(ClientSettings, AreReadFromAPipe) {
  int ends[2];
  ASSERT_EQ(pipe(ends), 0);
  ASSERT_EQ(write(ends[1], "a=b\n", 4), 4);
  close(ends[1]);
  const auto settings = ReadClientSettings(absl::StrFormat("/dev/fd/%d", ends[0]));
  close(ends[0]);
  ASSERT_TRUE(settings.ok()) << settings.status();
  EXPECT_EQ(settings->Value({"a"}), "b");
}

TEST(ClientSettings, AreNamedIfTheyCannotBeRead) {
  for (const std::string& path : {testing::TempDir() + "none", testing::TempDir()}) {
    const absl::Status status = ReadClientSettings(path).status();
    EXPECT_TRUE(absl::StrContains(std::string(status.message()), path)) << status;
  }
}

TEST(ClientSettings, AreNotShownByAnError) {
  const std::string path = FileWith("sasl.password\n=: secret\n");
  const absl::Status status = ReadClientSettings(path).status();
  EXPECT_EQ(std::string(status.message()), path + ":2: no key");
}

TEST(ClientSettings, HaveTheFirstValueThatIsSet) {
  const ClientSettings settings{"f", {{"a", ""}, {"b", "1"}, {"c", "2"}}};
  EXPECT_EQ(settings.Value({"a", "b", "c"}), "1");
  EXPECT_EQ(settings.Value({"a", "d"}), "");
}

}  // namespace
}  // namespace quorate
