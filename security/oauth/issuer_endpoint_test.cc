#include "security/oauth/issuer_endpoint.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "base/posix/posix_file_system.h"

namespace quorate {
namespace {

TEST(IssuerEndpointTest, PlaintextIsAllowedOnlyOnLoopback) {
  for (const char* url :
       {"https://id.example/keys?v=1", "https://[2001:db8::1]:8443", "file:/k", "file:///k",
        "http://localhost/k", "http://127.0.0.1:80/k", "http://[::1]/"})
    EXPECT_TRUE(CheckIssuerUrl(url).ok()) << url;
  for (const char* url :
       {"", "/k", "http://id.example/k", "http://127.0.0.1.example/k",
        "http://localhost:80@id.example/", "http://127.0.0.999/", "https://",
        "https://a:b@id.example/", "ftp://localhost/k", "file://host/k", "file:k"})
    EXPECT_FALSE(CheckIssuerUrl(url).ok()) << url;
}

TEST(IssuerEndpointTest, ReadsAFileUpToTheLimit) {
  PosixFileSystem files;
  const std::string stem = ::testing::TempDir() + "issuer";
  const IssuerRequest request{"file://" + stem + "%20keys"};
  ASSERT_TRUE(files.WriteFileAtomically(stem + " keys", "text").ok());
  EXPECT_EQ(CallIssuer(files, request).value_or(""), "text");
  ASSERT_TRUE(files.WriteFileAtomically(stem + " keys", std::string((1 << 20) + 1, ' ')).ok());
  EXPECT_FALSE(CallIssuer(files, request).ok());
}

TEST(IssuerEndpointTest, AnUnreadableTruststoreDoesNotFallBackToTheMachine) {
  PosixFileSystem files;
  const JaasModule module{"", "", {{"ssl.truststore.location", ::testing::TempDir() + "absent"}}};
  EXPECT_THAT(PrepareIssuerEndpoint(files, "https://localhost/", module).status().ToString(),
              ::testing::HasSubstr("ssl.truststore.location"));
}

}  // namespace
}  // namespace quorate
