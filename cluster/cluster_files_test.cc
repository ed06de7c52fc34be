#include "cluster/cluster_files.h"

#include <gtest/gtest.h>

#include <map>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/match.h"
#include "admin/nodes.h"
#include "base/mutex.h"
#include "client/blocking/testing/answering_broker.h"
#include "proto/kafka/messages/ask_node.h"
#include "proto/kafka/messages/describe_cluster.h"
#include "proto/kafka/status_to_error.h"

namespace quorate {
namespace {

using kafka::KafkaError;

constexpr int kTimeoutMs = 20'000;
constexpr char kFirstSegment[] = "00000000000000000000.log";
constexpr char kLaterSegment[] = "00000000000000000100.log";
constexpr char kSnapshot[] = "00000000000000000042-0000000003.checkpoint";

// A cluster of nodes with files, all asked through one broker.
class ClusterFilesTest : public testing::Test {
 protected:
  using Files = std::map<std::string, std::string>;  // contents by name

  void SetUp() override {
    broker.On<kafka::AskNodeRequest>([this](const auto& request) { return Answer(request); });
  }

  // The node's files from now on.
  void Put(int32_t node, Files files) {
    const MutexLock lock(&mu);
    nodes[node] = std::move(files);
    kafka::DescribeClusterResponse cluster;
    for (const auto& [id, held] : nodes) cluster.brokers.emplace_back().broker_id = id;
    broker.Say<kafka::DescribeClusterRequest>(cluster);
  }

  std::unique_ptr<ClusterFiles> Connect() {
    auto files = ClusterFiles::Connect(broker.access(), kTimeoutMs);
    EXPECT_TRUE(files.ok()) << files.status();
    return files.ok() ? *std::move(files) : nullptr;
  }

  kafka::AskNodeResponse Answer(const kafka::AskNodeRequest& request) {
    const MutexLock lock(&mu);
    kafka::AskNodeResponse response;
    pb::NodeQuestion question;
    EXPECT_TRUE(question.ParseFromString(std::string(request.question.view())));
    pb::NodeAnswer answer;
    const Files& files = nodes.at(request.node_id);
    if (question.has_list_metadata_files()) {
      for (const auto& [name, contents] : files) {
        auto* file = answer.mutable_metadata_files()->add_files();
        file->set_name(name);
        file->set_size_bytes(static_cast<int64_t>(contents.size()));
      }
    } else if (question.has_read_metadata_file()) {
      const pb::ReadMetadataFile& piece = question.read_metadata_file();
      ++pieces;
      answer.mutable_file_contents()->set_contents(
          files.at(piece.name())
              .substr(static_cast<size_t>(piece.offset()), static_cast<size_t>(piece.length())));
    } else {
      response.error_code = Code(KafkaError::kUnsupportedVersion);
    }
    response.answer = SharedBytes::FromString(answer.SerializeAsString());
    return response;
  }

  int Pieces() {
    const MutexLock lock(&mu);
    return pieces;
  }

  Mutex mu;
  std::map<int32_t, Files> nodes ABSL_GUARDED_BY(mu);
  int pieces ABSL_GUARDED_BY(mu) = 0;  // read so far
  AnsweringBroker broker;
};

std::string ReadAll(const File& file) {
  std::string bytes(1 << 20, '\0');
  const absl::StatusOr<size_t> got = file.ReadAt(0, bytes.data(), bytes.size());
  EXPECT_TRUE(got.ok()) << got.status();
  bytes.resize(got.value_or(0));
  return bytes;
}

TEST_F(ClusterFilesTest, TakesTheNodeWhoseLogReachesBackFurthest) {
  Put(1, {{kLaterSegment, "a"}});
  Put(2, {{kLaterSegment, "b"}, {kSnapshot, "older"}});
  Put(3, {});  // a broker without a log
  const auto files = Connect();
  EXPECT_EQ(files->directory(), "metadata log of node 2");
  const auto names = files->List(files->directory());
  ASSERT_TRUE(names.ok()) << names.status();
  EXPECT_EQ(*names, (std::vector<std::string>{kSnapshot, kLaterSegment}));
}

TEST_F(ClusterFilesTest, HasOneDirectoryAndItsFiles) {
  Put(1, {{kFirstSegment, "records"}});
  const auto files = Connect();
  ASSERT_TRUE(files->List(files->directory()).ok());
  const std::string path = files->directory() + "/" + kFirstSegment;
  EXPECT_TRUE(files->IsDirectory(files->directory()));
  EXPECT_FALSE(files->IsDirectory(path));
  EXPECT_TRUE(files->Exists(path));
  EXPECT_FALSE(files->Exists(files->directory() + "/other"));
  EXPECT_TRUE(absl::IsNotFound(files->List("elsewhere").status()));
  EXPECT_TRUE(
      absl::IsNotFound(files->Open(files->directory() + "/other", OpenMode::kRead).status()));
  EXPECT_TRUE(absl::IsNotFound(files->Open(files->directory(), OpenMode::kRead).status()));
}

// Whoever knows a file's name does not have to list first.
TEST_F(ClusterFilesTest, KnowsItsFilesFromTheStart) {
  Put(1, {{kFirstSegment, "records"}});
  const auto files = Connect();
  EXPECT_TRUE(files->Exists(files->directory() + "/" + kFirstSegment));
}

TEST_F(ClusterFilesTest, WritesNothing) {
  Put(1, {{kFirstSegment, "records"}});
  const auto files = Connect();
  ASSERT_TRUE(files->List(files->directory()).ok());
  const std::string path = files->directory() + "/" + kFirstSegment;
  for (const OpenMode mode : {OpenMode::kWrite, OpenMode::kCreate, OpenMode::kCreateFresh}) {
    EXPECT_TRUE(absl::IsPermissionDenied(files->Open(path, mode).status()));
  }
  EXPECT_TRUE(absl::IsPermissionDenied(files->Remove(path)));
}

TEST_F(ClusterFilesTest, ReadsAFileInFewPieces) {
  std::string contents(300'000, '\0');
  for (size_t i = 0; i < contents.size(); ++i) contents[i] = static_cast<char>(i / 7);
  Put(1, {{kFirstSegment, contents}});
  const auto files = Connect();
  ASSERT_TRUE(files->List(files->directory()).ok());
  const auto file = files->Open(files->directory() + "/" + kFirstSegment, OpenMode::kRead);
  ASSERT_TRUE(file.ok()) << file.status();
  EXPECT_EQ((*file)->Size().value(), 300'000);
  std::string read;
  char few[100];
  for (int64_t at = 0; at < 300'000; at += sizeof(few)) {
    ASSERT_EQ((*file)->ReadAt(at, few, sizeof(few)).value(), sizeof(few));
    read.append(few, sizeof(few));
  }
  EXPECT_TRUE(read == contents);
  EXPECT_LE(Pieces(), 3);
  EXPECT_EQ((*file)->ReadAt(300'000, few, sizeof(few)).value(), 0u);
  EXPECT_EQ((*file)->ReadAt(299'990, few, sizeof(few)).value(), 10u);
  EXPECT_TRUE((*file)->Map().value()->bytes() == contents);
}

TEST_F(ClusterFilesTest, ShowsAFileAsItWasListedThoughItGrows) {
  Put(1, {{kFirstSegment, "one"}});
  const auto files = Connect();
  ASSERT_TRUE(files->List(files->directory()).ok());
  const std::string path = files->directory() + "/" + kFirstSegment;
  const auto before = files->Open(path, OpenMode::kRead);
  Put(1, {{kFirstSegment, "one,two"}, {kLaterSegment, "three"}});
  EXPECT_EQ(ReadAll(**before), "one");
  EXPECT_EQ(ReadAll(**files->Open(path, OpenMode::kRead)), "one");
  ASSERT_EQ(files->List(files->directory()).value().size(), 2u);
  EXPECT_EQ(ReadAll(**before), "one");
  EXPECT_EQ(ReadAll(**files->Open(path, OpenMode::kRead)), "one,two");
}

TEST_F(ClusterFilesTest, EndsWhereAFileThatBecameShorterEnds) {
  Put(1, {{kFirstSegment, "one,two"}});
  const auto files = Connect();
  ASSERT_TRUE(files->List(files->directory()).ok());
  const auto file = files->Open(files->directory() + "/" + kFirstSegment, OpenMode::kRead);
  Put(1, {{kFirstSegment, "one"}});
  EXPECT_EQ(ReadAll(**file), "one");
}

TEST_F(ClusterFilesTest, SaysThatNoBrokerHasALog) {
  Put(1, {});
  Put(2, {{"notes.txt", "no segment"}});
  const absl::Status status = ClusterFiles::Connect(broker.access(), kTimeoutMs).status();
  EXPECT_TRUE(absl::IsNotFound(status)) << status;
}

TEST_F(ClusterFilesTest, SaysThatTheClusterIsNoQuorate) {
  AnsweringBroker kafka;  // ends the connection at an API that it does not know
  kafka::DescribeClusterResponse cluster;
  cluster.brokers.emplace_back().broker_id = 1;
  kafka.Say<kafka::DescribeClusterRequest>(cluster);
  const absl::Status status = ClusterFiles::Connect(kafka.access(), kTimeoutMs).status();
  EXPECT_TRUE(absl::IsUnimplemented(status)) << status;
  EXPECT_TRUE(absl::StrContains(status.message(), "or is not Quorate")) << status;
}

TEST_F(ClusterFilesTest, AskNodeSaysWhatTheNodeAnswered) {
  Put(2, {{kFirstSegment, "x"}});
  const auto client = AdminClient::Connect(broker.access(), kTimeoutMs);
  ASSERT_TRUE(client.ok()) << client.status();
  pb::NodeQuestion known;
  known.mutable_list_metadata_files();
  const auto answer = AskNode(**client, known, 2);
  ASSERT_TRUE(answer.ok()) << answer.status();
  EXPECT_EQ(answer->metadata_files().files_size(), 1);
  pb::NodeQuestion newer;
  newer.mutable_describe_disks();
  EXPECT_EQ(kafka::CarriedError(AskNode(**client, newer, 2).status()),
            KafkaError::kUnsupportedVersion);
  kafka::AskNodeResponse garbage;
  garbage.answer = SharedBytes::FromString("\xff\xff");
  broker.Say<kafka::AskNodeRequest>(garbage);
  EXPECT_TRUE(absl::IsDataLoss(AskNode(**client, known, 2).status()));
}

}  // namespace
}  // namespace quorate
