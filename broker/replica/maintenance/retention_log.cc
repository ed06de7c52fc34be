#include "broker/replica/maintenance/retention_log.h"

#include <glog/logging.h>

#include "absl/strings/str_format.h"
#include "base/event_loop.h"

namespace quorate {
namespace {

// Retention looks at some hundred partitions at a time, and may wait for a flush in between.
constexpr Micros kGatherFor = std::chrono::seconds(1);

}  // namespace

RetentionLog::RetentionLog(EventLoop* loop, Setting setting, Tell tell)
    : loop_(loop), setting_(std::move(setting)), tell_(std::move(tell)) {}

void RetentionLog::Note(const std::string& topic, PartitionIndex partition,
                        const DeletedRecords& deleted) {
  if (deleted.too_old + deleted.too_much == 0) return;
  if (sums_.empty()) loop_->RunAfter(kGatherFor, guard_.Wrap([this] { TellAll(); }));
  Sum& sum = sums_[topic];
  sum.deleted.too_old += deleted.too_old;
  sum.deleted.too_much += deleted.too_much;
  sum.partitions.insert(partition);
}

void RetentionLog::TellAll() {
  for (const auto& [topic, sum] : std::exchange(sums_, {})) {
    const auto line = [&](int64_t records, const char* why, std::string_view key) {
      if (records == 0) return;
      tell_(absl::StrFormat("%s: %d records of %d partitions deleted: %s %s", topic, records,
                            sum.partitions.size(), why, setting_(topic, key)));
    };
    line(sum.deleted.too_old, "older than", "retention.ms");
    line(sum.deleted.too_much, "more than", "retention.bytes");
  }
}

void RetentionLog::ToServerLog(const std::string& line) { LOG(INFO) << line; }

}  // namespace quorate
