#include "chaos/workload/records_part.h"

#include <chrono>

#include "absl/strings/str_format.h"
#include "base/event_loop.h"

namespace quorate::sim {
namespace {

constexpr int kProducers = 2;
constexpr int kConsumers = 2;
constexpr Micros kRewindPause = std::chrono::seconds(20);

}  // namespace

std::vector<Phase> RecordsPart::Closing() {
  return {
      {"liveness",
       [this] {
         for (const auto& producer : producers_) producer->Stop();
       },
       [this] { return NotAcknowledged(); }, kHealPatience},
      {"unseen", [this] { ReadAll(); }, [this] { return NotRead(); }, kReadPatience},
      {"", [this] { Judge(); }, nullptr, Micros(0)},
  };
}

void RecordsPart::Start() {
  ProducerOptions options;
  options.repeats_alone = true;
  for (int i = 0; i < kProducers; ++i) {
    SimClient& client = clients_.Make(absl::StrFormat("producer%d", i));
    producers_.push_back(std::make_unique<SimProducer>(i, client, partitions_, options, judge_));
    producers_.back()->Start();
  }
  for (int i = 0; i < kConsumers; ++i) {
    consumers_.push_back(StartReader(absl::StrFormat("consumer%d", i), {}));
  }
  RewindLater();
}

void RecordsPart::RewindLater() {
  clients_.loop().RunAfter(kRewindPause, guard_.Wrap([this] {
    consumers_[0]->Rewind();
    RewindLater();
  }));
}

std::string RecordsPart::NotBegun() const {
  for (const PartitionName& name : partitions_) {
    if (judge_.records().acked_end(name) == 0) return "nothing is written to " + name.ToString();
  }
  return read() > 0 ? "" : "nothing is read";
}

std::string RecordsPart::NotAcknowledged() const {
  for (const auto& producer : producers_) {
    if (!producer->Idle()) return "not acknowledged:" + producer->Describe();
  }
  return "";
}

void RecordsPart::ReadAll() {
  for (const auto& consumer : consumers_) consumer->Stop();
  final_reader_ = StartReader("final-reader", {.last = true});
}

std::string RecordsPart::NotRead() const {
  std::string unread = Unread(*final_reader_);
  if (!unread.empty()) return unread;
  for (const PartitionName& name : partitions_) {
    const int64_t acked = judge_.records().acked_end(name);
    if (final_reader_->position(name) >= acked) continue;
    return absl::StrFormat("%s ends at %d, and offset %d was acknowledged", name.ToString(),
                           final_reader_->position(name), acked - 1);
  }
  return "";
}

void RecordsPart::Judge() {
  // What could not be read is reported already.
  if (!Unread(*final_reader_).empty()) return;
  judge_.records().Finish();
  judge_.reads().Finish();
}

uint64_t RecordsPart::written() const { return judge_.records().acked_records(); }

uint64_t RecordsPart::read() const {
  uint64_t read = final_reader_ == nullptr ? 0 : final_reader_->records_read();
  for (const auto& consumer : consumers_) read += consumer->records_read();
  return read;
}

}  // namespace quorate::sim
