// Faults that meet records which are only in the tail of their log, and in no segment: group G.

#include <algorithm>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/str_format.h"
#include "base/sim/sim_disk.h"
#include "broker/broker.h"
#include "sim/clients/share_group_context.h"
#include "sim/recovery/stored_records.h"
#include "sim/scenarios/directed.h"
#include "storage/records/record_batch_builder.h"
#include "storage/wal/wal_format.h"

namespace quorate::sim {
namespace {

constexpr char kTailTopic[] = "tails";

void WithTailTopic(Scenario* scenario) {
  scenario->log_dirs = 2;
  scenario->script_topics = {{.name = kTailTopic, .replicas = 1, .durability = "flush-before-ack"}};
}

// The only replica of that topic, whose appends are frequent enough for the write-ahead log.
class TailedLog {
 public:
  explicit TailedLog(Stage& stage) : stage_(stage), node_(&stage.node(1)) {
    const ImagePtr image = node_->broker().images().image();
    id_ = IdIn(image.get(), {kTailTopic, 0});
    node_ = &stage.node(image->FindPartition(id_)->replicas.front().value());
    AwaitLeader();
    Write(30);
  }

  SimNode& node() { return *node_; }
  const TopicPartition& id() const { return id_; }

  void Append(int16_t acks, AppendDone done, size_t bytes = 10) {
    node_->Do([&] {
      RecordBatchBuilder builder;
      builder.Add(kNoTimestamp, std::nullopt, std::string(bytes, 'x'));
      AppendRequest request;
      request.partition = id_;
      request.batches = SharedBytes::FromString(builder.Build());
      request.acks = acks;
      node_->broker().replicas().Append(std::move(request), std::move(done));
    });
  }
  // Waits for each acknowledgement.
  void Write(int records) {
    const auto missing = std::make_shared<int>(records);
    for (int i = 0; i < records; ++i) {
      Append(-1, [missing](const AppendOutcome& outcome) { *missing -= outcome.status.ok(); });
      stage_.RunFor(Millis(3));
    }
    stage_.Wait("the records are acknowledged", [&] { return *missing == 0; });
  }
  // From now on, its segments lack space; `wal_too`: and so does the write-ahead log.
  void FillDisk(bool wal_too) {
    node_->disk().before_change = [wal_too, log = Directory() + "/" + kTailTopic](
                                      DiskChange change, const std::string& path) {
      const bool is_full =
          (path.starts_with(log) && path.ends_with(".log")) || (wal_too && IsWalDataFile(path));
      return change == DiskChange::kWrite && is_full
                 ? absl::ResourceExhaustedError(path + ": no space")
                 : absl::OkStatus();
    };
  }
  std::string Directory() { return node_->broker().replicas().DirectoryOf(id_); }
  Offset End() { return Positions().end_offset; }

  // With space again, the replica must lead with its first `end` records.
  void ExpectRecords(Offset end) {
    node_->disk().before_change = nullptr;
    AwaitLeader();
    if (!stage_.ok()) return;
    Offset read(0);
    ForEachWholeBatch(CommittedBatches(*node_, id_),
                      [&read](const RecordBatchView& batch) { read = batch.next_offset(); });
    stage_.Expect(read >= end, absl::StrFormat("%s has %d of its %d records", kTailTopic,
                                               read.value(), end.value()));
    stage_.WaitForAllInSync();
  }

 private:
  PartitionPositions Positions() {
    if (!node_->started()) return {};
    return node_->broker().replicas().Positions(id_).value_or(PartitionPositions());
  }
  void AwaitLeader() {
    stage_.Wait("the replica leads, and has committed its log", [this] {
      const PartitionPositions at = Positions();
      return at.is_leader && at.high_watermark == at.end_offset;
    });
  }

  Stage& stage_;
  SimNode* node_;
  TopicPartition id_;
};

// The space that a segment had reserved is not there, as on a copy-on-write file system. That lasts
// longer than a checkpoint, and then the process is killed.
void G29a(Stage& stage) {
  TailedLog log(stage);
  log.FillDisk(/*wal_too=*/false);
  log.Write(10);
  const Offset end = log.End();
  stage.RunFor(std::chrono::seconds(5));
  stage.Crash(log.node(), SimNode::End::kProcess);
  log.node().disk().before_change = nullptr;
  log.node().Start();
  log.ExpectRecords(end);
}

// The same, but the log is to move to another disk, and so is closed and opened again. Its last
// record has not even reached the write-ahead log.
void G29b(Stage& stage) {
  TailedLog log(stage);
  log.FillDisk(/*wal_too=*/false);
  log.Write(10);
  log.FillDisk(/*wal_too=*/true);
  // A failed write may leave a part of the group, which must not be the whole record.
  log.Append(
      -1, [](const AppendOutcome&) {}, /*bytes=*/20'000);
  stage.RunFor(Millis(10));
  const Offset end = log.End();
  std::vector<std::string> others = log.node().AllLogDirs();
  std::erase(others, log.Directory());
  log.node().Do([&] {
    stage.Expect(log.node().broker().replicas().MoveToDirectory(log.id(), others.front()).ok(),
                 "the move begins");
  });
  stage.RunFor(std::chrono::seconds(5));
  log.ExpectRecords(end);
}

// The process is killed as it acknowledges a record with acks=1.
void G29c(Stage& stage) {
  TailedLog log(stage);
  const Offset end = log.End() + 1;
  log.Append(1,
             [&node = log.node()](const AppendOutcome&) { node.DieHere(SimNode::End::kProcess); });
  const uint64_t incarnation = log.node().incarnation();
  stage.Wait("the node restarts", [&] { return log.node().incarnation() != incarnation; });
  log.ExpectRecords(end);
}

}  // namespace

std::vector<DirectedScenario> TailScenarios() {
  return {
      {"G29a", "deferred writes lack space, and the process is killed", G29a, WithTailTopic},
      {"G29b", "deferred writes lack space, and the log is to change its disk", G29b,
       WithTailTopic},
      {"G29c", "the process is killed after a record with acks=1", G29c, WithTailTopic},
  };
}

}  // namespace quorate::sim
