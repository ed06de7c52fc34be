#include "security/kerberos/mit_kerberos.h"

#include <gtest/gtest.h>

#include <cstdlib>

#include "base/posix/posix_file_system.h"

namespace quorate {
namespace {

// Has a keytab for kafka/host@HOME. tests/compat uses tickets of a real KDC.
class MitKerberosTest : public ::testing::Test {
 protected:
  void SetUp() override {
    setenv("KRB5_CONFIG", "/dev/null", 1);
    using namespace std::string_literals;
    // The principal, its type, a time, the key's version, its type (AES-128), and the key.
    const std::string entry =
        "\0\2\0\4HOME\0\5kafka\0\4host\0\0\0\1\0\0\0\0\1\0\x11\0\x10"s + std::string(16, 'k');
    const std::string bytes = "\5\2\0\0\0"s + static_cast<char>(entry.size()) + entry;
    ASSERT_TRUE(PosixFileSystem().WriteFileAtomically(keytab, bytes).ok());
  }

  const std::string keytab = ::testing::TempDir() + "kafka.keytab";
  const std::string replays = keytab + ".replays";
};

TEST_F(MitKerberosTest, TheKeytabMustHaveThePrincipal) {
  EXPECT_TRUE(NewKerberosAcceptor({"*", keytab}, replays).ok());
  EXPECT_FALSE(NewKerberosAcceptor({"*", keytab + "x"}, replays).ok());
  EXPECT_FALSE(NewKerberosAcceptor({"kafka/other@HOME", keytab}, replays).ok());
}

TEST_F(MitKerberosTest, RejectsWhatIsNotATicket) {
  const auto acceptor = NewKerberosAcceptor({"kafka/host@HOME", keytab}, replays);
  ASSERT_TRUE(acceptor.ok()) << acceptor.status();
  EXPECT_EQ((*acceptor)->default_realm(), "HOME");
  for (const char* token :
       {"", "text", "\x60\x0d\x06\x09\x2a\x86\x48\x86\xf7\x12\x01\x02\x02\x09\x09"})
    EXPECT_FALSE((*acceptor)->NewContext()->Establish(token).ok());
}

TEST_F(MitKerberosTest, ReadsTheOptionsOfTheLoginModule) {
  JaasModule module{"", "", {{"keyTab", "file:/k"}, {"principal", "p"}}};
  EXPECT_EQ(KerberosIdentityOf(module).keytab, "/k");
  module.options["useKeyTab"] = "false";
  EXPECT_EQ(KerberosIdentityOf(module).keytab, "");
}

}  // namespace
}  // namespace quorate
