#include "console/web/topic_reader.h"

#include <algorithm>
#include <functional>
#include <utility>

#include "absl/strings/str_format.h"
#include "base/event_loop.h"
#include "console/cluster_health.h"

namespace quorate {

struct TopicReader::Reading {
  MessageQuestion question;  // its bytes are those that are left
  MonoTime until;
  MessagePlace place;
  absl::AnyInvocable<void(TopicAnswer)> done;
  TopicAnswer answer = {};

  bool from_end() const { return question.from == MessageQuestion::From::kEnd; }
  void Skip(const std::string& why) {
    answer.skipped.push_back(absl::StrFormat("partition %d: %s", place.partition, why));
    place = {place.partition + 1};
  }
  void StopHere() {
    answer.next = place;
    done(std::move(answer));
  }
};

void TopicReader::Read(const MessageQuestion& question, const MessagePlace& from,
                       absl::AnyInvocable<void(TopicAnswer)> done) {
  ReadOn(std::make_shared<Reading>(
      Reading{question, env_->loop->Now() + question.patience, from, std::move(done)}));
}

void TopicReader::ReadOn(const std::shared_ptr<Reading>& reading) {
  const PartitionState* state = nullptr;
  while (true) {
    state =
        PartitionNamed(*env_->cluster->image(), reading->question.topic, reading->place.partition);
    if (state == nullptr) return reading->done(std::move(reading->answer));
    if (state->leader != kNoNode) break;
    reading->Skip(WhyOffline(*state));
  }
  MessageQuestion question = reading->question;
  question.patience = reading->until - env_->loop->Now();
  if (!reading->from_end()) question.most -= reading->answer.messages.size();
  if (question.most == 0 || question.most_bytes <= 0 || question.patience <= Micros(0) ||
      (reading->from_end() && reading->answer.partitions == kMostEnds)) {
    return reading->StopHere();
  }
  question.partition = PartitionIndex(reading->place.partition);
  question.leader = state->leader;
  if (reading->place.offset) {
    question.from = MessageQuestion::From::kOffset;
    question.at = reading->place.offset->value();
  }
  reader_->Read(question, guard_.Wrap([this, reading](const absl::StatusOr<MessageAnswer>& answer) {
    if (answer.ok()) return Take(reading, *answer);
    if (absl::IsResourceExhausted(answer.status())) return reading->StopHere();
    reading->Skip(std::string(answer.status().message()));
    ReadOn(reading);
  }));
}

void TopicReader::Take(const std::shared_ptr<Reading>& reading, const MessageAnswer& answer) {
  std::vector<ShownMessage>& messages = reading->answer.messages;
  for (const ShownMessage& message : answer.stretch.messages()) {
    messages.emplace_back(message).partition = PartitionIndex(reading->place.partition);
  }
  ++reading->answer.partitions;
  reading->answer.offsets += answer.stretch.next().value() - answer.stretch.begin().value();
  reading->question.most_bytes -= answer.bytes;
  if (reading->from_end()) {
    std::ranges::sort(messages, std::greater(),
                      [](const ShownMessage& one) { return std::pair(one.time, one.offset); });
    messages.resize(std::min(messages.size(), reading->question.most));
  } else if (answer.stretch.next() < answer.log_end &&
             (answer.stretch.full() || reading->question.most_bytes <= 0 ||
              env_->loop->Now() >= reading->until)) {
    reading->place.offset = answer.stretch.next();
    return reading->StopHere();
  }
  reading->place = {reading->place.partition + 1};
  ReadOn(reading);
}

}  // namespace quorate
