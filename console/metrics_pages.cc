#include "console/metrics_pages.h"

#include <algorithm>

#include "console/metric_groups.h"

namespace quorate {

void MetricsPages::AddTo(Router* router) {
  const auto add = [this, router](const char* path, bool whole) {
    router->Add(path, [this, whole](const HttpMessage&, HttpServer::Reply reply) {
      env_.reader->Read(
          whole ? ReadingLimits{kMostReplicas, kMostSummedPositions} : ReadingLimits(),
          [this, whole, reply = std::move(reply)](const NodeReadings& readings) mutable {
            reply({.content_type = "text/plain; version=0.0.4; charset=utf-8",
                   .body = Write(readings, whole)});
          });
    });
  };
  add("/metrics", true);
  add("/public_metrics", false);
}

std::string MetricsPages::Write(const NodeReadings& readings, bool whole) {
  const MonoTime now = env_.clock->Now();
  const MetadataImage& image = *env_.cluster->image();
  const bool is_active_controller =
      readings.quorum.has_value() && readings.quorum->leader == env_.self;
  const ProcessReading process = env_.node->Process();
  Counted counted;
  counted.syncs = env_.node->SyncTimes();
  counted.data_loop_cpu = process.data_loop_cpu_seconds;
  counted.stream_loops_cpu = process.stream_loops_cpu_seconds;
  if (readings.broker.has_value()) {
    for (const ApiReading& api : readings.broker->apis) counted.requests[api.name] = api.times;
  }
  const TimeHistogram syncs = counted.syncs;
  const Window<Counted>::Moment& before = earlier_.Turn(now, std::move(counted));

  MetricsText out(longest_);
  WriteNode(process, &out);
  WriteDisks(env_.node->Directories(), syncs, syncs.Since(before.counted.syncs), &out);
  out.OneReal("quorate_disk_stall_seconds", MetricsText::kGauge,
              "Age of the oldest write, flush or read that has not returned.",
              std::chrono::duration<double>(env_.node->DiskWait()).count());
  out.One("quorate_log_directories_unreadable", MetricsText::kGauge,
          "Log directories without which the node has started.", env_.unreadable_directories);
  WriteCertificates(env_.node->Certificates(), &out);
  WriteClusterCounts(*env_.cluster, is_active_controller, now, &out);
  WriteTopics(*env_.cluster, is_active_controller, &out);
  if (readings.quorum.has_value()) {
    WriteQuorum(*readings.quorum, env_.self, image, &out);
    WriteLogRates(*readings.quorum, &out);
  }
  if (readings.broker.has_value()) {
    const BrokerReadings& broker = *readings.broker;
    WriteIdle(process, before, &out);
    WriteBroker(broker, &out);
    WriteTraffic(broker, image, &out);
    WriteRequests(broker, before.counted.requests, &out);
    if (whole) {
      NoteEnds(broker);
      WriteGroups(
          broker.groups, kMostPositions,
          [this, now](const GroupPosition& position) {
            return ends_.at({position.topic, position.partition}).BehindFor(position.next(), now);
          },
          &out);
      WriteLeftOut(broker, &out);
    }
  }
  if (whole) {
    static const std::vector<ReplicaReading> kNone;
    WritePartitions(readings.broker.has_value() ? readings.broker->replicas : kNone, *env_.cluster,
                    env_.self, is_active_controller, &out);
  }
  longest_ = std::max(longest_, out.text().size());
  return out.Take();
}

void MetricsPages::WriteNode(const ProcessReading& process, MetricsText* out) const {
  WriteProcess(process, out);
  out->Begin("quorate_build_info", kGauge, "The version, as a label.");
  out->Add(Label("version", env_.version), 1);
  out->OneReal("quorate_uptime_seconds", kGauge, "For how long the node has been up.",
               InSeconds(env_.clock->Now() - born_));
}

void MetricsPages::WriteLogRates(const QuorumReading& quorum, MetricsText* out) {
  const LogMark now{env_.clock->Now(), quorum.term, quorum.log_end, quorum.commits};
  const std::optional<LogMark> before = std::exchange(mark_, now);
  if (!before.has_value() || before->term != now.term || before->time >= now.time) return;
  const double rate =
      static_cast<double>(now.end - before->end) / InSeconds(now.time - before->time);
  const bool leads = quorum.leader == env_.self;
  out->OneReal("kafka_server_raftmetrics_append_records_rate", kGauge,
               "Records per second that this node added to the metadata log as active controller, "
               "since the last scrape.",
               leads ? rate : 0);
  out->OneReal("kafka_server_raftmetrics_fetch_records_rate", kGauge,
               "Records per second of the metadata log that this node fetched, since the last "
               "scrape.",
               leads ? 0 : rate);
  const TimeHistogram commits = quorum.commits.Since(before->commits);
  const double millis = 1000 * std::chrono::duration<double>(commits.sum()).count();
  out->OneReal(
      "kafka_server_raftmetrics_commit_latency_avg", kGauge,
      "Milliseconds until a batch of this node, as active controller, was committed, since "
      "the last scrape; 0: there was none.",
      commits.count() == 0 ? 0 : millis / static_cast<double>(commits.count()));
}

void MetricsPages::WriteIdle(const ProcessReading& process, const Window<Counted>::Moment& before,
                             MetricsText* out) const {
  const double passed = InSeconds(env_.clock->Now() - before.time);
  if (passed <= 0) return;
  const double busy = (process.data_loop_cpu_seconds - before.counted.data_loop_cpu) / passed;
  const double idle = std::clamp(1 - busy, 0.0, 1.0);
  const double streams_busy = (process.stream_loops_cpu_seconds - before.counted.stream_loops_cpu) /
                              passed / std::max(process.stream_loops, 1);
  out->OneReal("kafka_server_kafkarequesthandlerpool_requesthandleravgidle_percent", kGauge,
               "Which part of its time the thread that serves clients had nothing to do, in the "
               "last minutes.",
               idle);
  out->OneReal("kafka_network_socketserver_networkprocessoravgidle_percent", kGauge,
               "The same for the stream loops on average, or for that thread if there are none.",
               process.stream_loops == 0 ? idle : std::clamp(1 - streams_busy, 0.0, 1.0));
}

void MetricsPages::WriteLeftOut(const BrokerReadings& broker, MetricsText* out) const {
  out->Begin(
      "quorate_metrics_left_out", kGauge,
      "Partitions and offsets of groups that are not told one by one, as there are too many.");
  out->Add(Label("kind", "partitions"), broker.replicas_left_out);
  int64_t summed = 0;
  for (const GroupReading& group : broker.groups) summed += std::ssize(group.positions);
  out->Add(Label("kind", "group_offsets"),
           broker.positions_left_out + std::max<int64_t>(summed - int64_t{kMostPositions}, 0));
  out->Add(Label("kind", "group_offsets_in_sums"), broker.positions_left_out);
}

void MetricsPages::NoteEnds(const BrokerReadings& broker) {
  const MonoTime now = env_.clock->Now();
  decltype(ends_) ends;  // what no group here reads any more is forgotten
  for (const GroupReading& group : broker.groups) {
    for (const GroupPosition& position : group.positions) {
      const auto key = std::pair(position.topic, position.partition);
      const auto [history, is_new] = ends.try_emplace(key);
      if (!is_new) continue;
      const auto known = ends_.find(key);
      if (known != ends_.end()) history->second = std::move(known->second);
      if (position.end != kNoOffset) history->second.Note(position.end, now);
    }
  }
  ends_ = std::move(ends);
}

}  // namespace quorate
