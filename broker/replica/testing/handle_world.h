// broker/replica/testing/handle_world.h
//
// HandleWorld is what one part of a Partition stands on in a test, without the partition: a loop, a
// pool that can be held up, a disk in memory, and a LogHandle whose log is open and empty.
#pragma once

#include <vector>

#include "base/check.h"
#include "base/random.h"
#include "base/testing/test_loop.h"
#include "broker/replica/partition/log_handle.h"
#include "broker/replica/testing/replica_cluster.h"
#include "storage/testing/memory_file_system.h"

namespace quorate::testing {

// Broker 1 has partition 0 of topic "t", with the durability level flush-before-ack.
class HandleWorld : public LogHandle::Owner {
 public:
  virtual ~HandleWorld() = default;
  HandleWorld() {
    QCHECK(files.CreateDirectories("/d").ok());
    QCHECK(logs.Start().ok());
    env->pool = &pool;
    env->logs = &logs;
    env->broker = NodeId(1);
    env->lag_max = std::chrono::seconds(10);
    env->brokers = [](NodeId) { return BrokerView{BrokerEpoch(1), true, false}; };
    handle.Open(Uuid(), [](const absl::StatusOr<Offset>& opened) { QCHECK(opened.ok()); });
    loop.Run();
    QCHECK(handle.log() != nullptr);
  }

  // Appends so many batches of one record each, in leader epoch 1.
  void Append(int records) {
    for (int i = 0; i < records; ++i) {
      LeaderAppend piece;
      piece.batches = SharedBytes::FromString(OneRecordBatch("v", loop.clock().WallNow()));
      QCHECK(handle.log()->AppendAsLeader(piece, LeaderEpoch(1), loop.clock().WallNow()).ok());
    }
  }
  void Flush() {
    handle.Flush();
    loop.Run();
  }

  // LogHandle::Owner
  void OnFlushed(const absl::Status& status) override { flushes.push_back(status); }
  void OnLogged() override {}

  TestLoop loop;
  TestPool pool{&loop};
  MemoryFileSystem files;
  SeededRandom random{1};
  LogManager logs{LogEnv(), {"/d"}, Millis(5000)};
  PartitionEnv partition_env = EnvOn(&loop);
  PartitionEnv* const env = &partition_env;
  const LogName name{"t", PartitionIndex(0), Uuid({7})};
  const TopicPartition id{name.topic_id, name.partition};
  ReplicaConfig config;
  std::vector<absl::Status> flushes;  // how they ended
  ReplicaState current;
  LogHandle handle{env, name, config, current, this};

 private:
  LogDirsEnv LogEnv() { return LogDirsEnv{{&loop, &pool, &files, &random}}; }
};

}  // namespace quorate::testing
