#include "chaos/workload/keys_part.h"

namespace quorate::sim {
namespace {

constexpr int32_t kWriter = 100;  // its number among the producers
constexpr char kFinalReader[] = "final-key-reader";

}  // namespace

std::string KeysPart::NotBegun() const {
  return writer_->acked() > 0 ? "" : "nothing is written to " + partitions_[0].topic;
}

std::vector<Phase> KeysPart::Closing() {
  return {
      {"liveness", [this] { writer_->Stop(); },
       [this] { return writer_->Idle() ? "" : "not acknowledged:" + writer_->Describe(); },
       kHealPatience},
      {"last-value",
       [this] {
         reader_->Stop();
         final_reader_ = StartReader(kFinalReader, judge_.KeyReaderOptions(kFinalReader));
       },
       [this] { return Unread(*final_reader_); }, kReadPatience},
      {"", [this] { Judge(); }, nullptr, Micros(0)},
  };
}

void KeysPart::Start() {
  ProducerOptions options;
  options.keyed = true;
  options.repeats_alone = true;
  writer_ = std::make_unique<SimProducer>(kWriter, clients_.Make("key-writer"), partitions_,
                                          options, judge_);
  writer_->Start();
  reader_ = StartReader("key-reader", judge_.KeyReaderOptions("key-reader"));
}

void KeysPart::Judge() {
  // What could not be written or read is reported already.
  if (writer_->Idle() && Unread(*final_reader_).empty()) {
    judge_.last_values().Finish(kFinalReader);
  }
}

}  // namespace quorate::sim
