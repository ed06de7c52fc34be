#include "chaos/workload/workload_part.h"

#include "absl/strings/str_format.h"
#include "proto/kafka/error.h"

namespace quorate::sim {

std::unique_ptr<SimConsumer> WorkloadPart::StartReader(const std::string& role,
                                                       const ConsumerOptions& options) {
  auto reader = std::make_unique<SimConsumer>(clients_.Make(role), partitions_, options, judge_);
  reader->Start();
  return reader;
}

std::string WorkloadPart::Unread(const SimConsumer& reader) const {
  for (const PartitionName& name : partitions_) {
    if (reader.IsAtEnd(name)) continue;
    return absl::StrFormat("%s is read up to %d, its high watermark is %d, the last error %s",
                           name.ToString(), reader.position(name), reader.high_watermark(name),
                           kafka::Name(kafka::ErrorFromCode(reader.last_error(name))));
  }
  return "";
}

}  // namespace quorate::sim
