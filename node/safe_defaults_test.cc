// What a node refuses or decides by default: its record of a format, its ports and its addresses.
#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "node/config/environment.h"
#include "node/formatting_record.h"
#include "node/last_addresses.h"
#include "node/node_directory.h"
#include "node/node_settings.h"
#include "storage/testing/memory_file_system.h"

namespace quorate {
namespace {

class SafeDefaultsTest : public ::testing::Test {
 protected:
  // A node with a peer, and with the image's default for insecure listeners.
  absl::StatusOr<ServerConfig> Build(const std::string& more) {
    std::vector<Property> settings = *ParseProperties(
        "process.roles=broker,controller\nnode.id=1\nlisteners=PLAINTEXT://:9092,CONTROLLER://"
        ":9093\n"
        "controller.quorum.voters=1@a:9093,2@b:9093\nlog.dirs=/a,/b\n" +
            more,
        "f");
    EXPECT_TRUE(AddDefaults({"quorate.allow.insecure.listeners=true"}, &settings).ok());
    return BuildServerConfig(NodeSettings(), settings, "f", &warnings_,
                             ProviderSources::Of(files_));
  }
  void Format(const std::string& directory) {
    ASSERT_TRUE(FormatDirectories(files_, {directory}, {"main", NodeId(1)}, random_).ok());
  }

  MemoryFileSystem files_;
  SeededRandom random_{1};
  std::vector<std::string> warnings_;
};

TEST_F(SafeDefaultsTest, OnlyANodeThatNeverHadDataFormatsAllItsDirectories) {
  const ServerConfig config = Build("").value();
  ASSERT_TRUE(files_.CreateDirectories("/tmp").ok());
  const FormattingRecord record(config, "/tmp/server.properties");
  EXPECT_EQ(record.CheckMayFormat(files_), absl::OkStatus());
  Format("/a");
  ASSERT_EQ(record.Write(files_), absl::OkStatus());
  EXPECT_EQ(record.CheckMayFormat(files_).message().find("/b is empty"), 0U);
  const ServerConfig grown = Build("log.dirs=/a,/c").value();
  EXPECT_EQ(FormattingRecord(grown, "/tmp/server.properties").CheckMayFormat(files_),
            absl::OkStatus());
  ASSERT_TRUE(files_.Rename("/a", "/unmounted").ok());
  EXPECT_NE(record.CheckMayFormat(files_).message().find(
                "`quorate format -t main -c /tmp/server.properties`"),
            std::string::npos);
}

TEST_F(SafeDefaultsTest, ANodeThatHasServedWithoutARecordFormatsNoFurtherDirectory) {
  const ServerConfig config = Build("").value();
  const FormattingRecord record(config, "/tmp/f");
  Format("/a");
  EXPECT_EQ(record.CheckMayFormat(files_), absl::OkStatus());
  ASSERT_TRUE(files_.WriteFileAtomically("/a/.metadata-note", "").ok());
  EXPECT_NE(record.CheckMayFormat(files_).message().find("`quorate format --auto -c /tmp/f`"),
            std::string::npos);
}

TEST_F(SafeDefaultsTest, ANewContainerKnowsAnUnmountedVolumeFromAnAddedOne) {
  const ServerConfig config = Build("").value();
  const ServerConfig grown = Build("log.dirs=/a,/c").value();
  Format("/a");
  ASSERT_TRUE(files_.WriteFileAtomically("/a/.metadata-note", "").ok());
  ASSERT_EQ(FormattingRecord(config, "").Write(files_), absl::OkStatus());
  EXPECT_NE(FormattingRecord(config, "")
                .CheckMayFormat(files_)
                .message()
                .find("`truncate -s 0 /a/.directories`"),
            std::string::npos);
  EXPECT_EQ(FormattingRecord(grown, "").CheckMayFormat(files_), absl::OkStatus());
  ASSERT_TRUE(files_.WriteFileAtomically("/a/.directories", "").ok());
  EXPECT_EQ(FormattingRecord(config, "").CheckMayFormat(files_), absl::OkStatus());
}

TEST_F(SafeDefaultsTest, ANodeThatCannotKnowWhetherItHadDataFormatsNothing) {
  const std::string by_init = "quorate.relative.paths=config-file\nquorate.cluster.id=main\n";
  const auto may_format = [this](const std::string& more) {
    return FormattingRecord(Build(more).value(), "/tmp/f").CheckMayFormat(files_).ok();
  };
  EXPECT_FALSE(may_format(by_init));
  EXPECT_TRUE(may_format(by_init + "quorate.format.record.dir=/tmp"));
  EXPECT_FALSE(may_format("quorate.format.record.dir=/no/such/directory"));
  EXPECT_TRUE(may_format("quorate.format.record.dir="));
}

TEST_F(SafeDefaultsTest, TheImagesDefaultOpensNoPortThatBypassesTheAcls) {
  const std::string acls =
      "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer\n";
  EXPECT_NE(Build(acls).status().message().find("replication port"), std::string::npos);
  EXPECT_NE(Build(acls + "quorate.internal.listener=127.0.0.1:1")
                .status()
                .message()
                .find("controller port"),
            std::string::npos);
  for (const char* trust :
       {"super.users=User:a; User:ANONYMOUS", "allow.everyone.if.no.acl.found=true",
        "quorate.allow.insecure.listeners=true"})
    EXPECT_EQ(Build(acls + trust).status(), absl::OkStatus());
  EXPECT_EQ(Build("").status(), absl::OkStatus());
}

TEST_F(SafeDefaultsTest, AReplicationPortBeyondLoopbackIsAlwaysTheSame) {
  const auto port_for = [this](const std::string& listeners) {
    return FollowersPlace(Build("listener.security.protocol.map=PLAINTEXT:PLAINTEXT,B:PLAINTEXT,"
                                "CONTROLLER:PLAINTEXT\nlisteners=CONTROLLER://:9093," +
                                listeners)
                              .value())
        .port;
  };
  EXPECT_EQ(port_for("PLAINTEXT://:9092"), 19092);
  EXPECT_EQ(port_for("PLAINTEXT://:9092,B://:19092"), 19091);
  EXPECT_EQ(port_for("PLAINTEXT://:59092"), 49092);
}

TEST_F(SafeDefaultsTest, AStaticVoterDoesNotSendItsPeersToLoopback) {
  const auto config = Build("advertised.listeners=PLAINTEXT://a:9092,CONTROLLER://localhost:9093");
  EXPECT_EQ(config.value().controller_listener->advertised.ToString(), "a:9093");
  ASSERT_EQ(warnings_.size(), 1U);
  EXPECT_NE(warnings_[0].find("localhost:9093"), std::string::npos);
}

TEST_F(SafeDefaultsTest, AnAddressIsNewIfAnEarlierOneOfTheHostNameIsGone) {
  Format("/a");
  const ServerConfig named = Build("advertised.listeners=PLAINTEXT://a:9092").value();
  EXPECT_TRUE(UpdateLastAddresses(files_, named, {"10.0.0.1"})) << "the disk may be a new one";
  EXPECT_FALSE(UpdateLastAddresses(files_, named, {"10.0.0.1", "172.17.0.1"}));
  EXPECT_TRUE(UpdateLastAddresses(files_, named, {"10.0.0.2", "172.17.0.1"}));
  EXPECT_FALSE(UpdateLastAddresses(files_, named, {"10.0.0.2", "172.17.0.1"}));
  const ServerConfig numeric = Build("advertised.listeners=PLAINTEXT://10.0.0.3:9092").value();
  EXPECT_FALSE(UpdateLastAddresses(files_, numeric, {"10.0.0.3"}));
}

}  // namespace
}  // namespace quorate
