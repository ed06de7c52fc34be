#include "history/record_filter.h"

#include "metadata/cause.h"

namespace quorate {

void RecordFilter::Reset() {
  names_ = RecordNames();
  broker_ = std::nullopt;
  if (wanted_.broker) broker_.emplace(*wanted_.broker);
}

void RecordFilter::Learn(std::string_view record) {
  names_.Learn(record);
  if (broker_) broker_->Takes(record);
}

bool RecordFilter::Takes(const MetadataBatch& batch, std::string_view record) {
  names_.Learn(record);
  const bool of_broker = !broker_ || broker_->Takes(record);
  if (!of_broker || (!wanted_.type.empty() && TypeOf(record) != wanted_.type)) return false;
  return OfTopic(record) && OfClient(batch);
}

bool RecordFilter::MayTake(const MetadataBatchView& batch) const {
  return wanted_.client.empty() || batch.bytes().find(wanted_.client) != std::string_view::npos;
}

bool RecordFilter::OfTopic(std::string_view record) const {
  if (wanted_.topic.empty()) return true;
  const RecordSubject subject = SubjectOf(record);
  if (!subject.topic.is_zero()) {
    const std::string* name = names_.FindTopic(subject.topic);
    return name != nullptr && *name == wanted_.topic;
  }
  return StatePath({"topics", wanted_.topic}).Covers(names_.NamesIn(record).path);
}

bool RecordFilter::OfClient(const MetadataBatch& batch) const {
  if (wanted_.client.empty()) return true;
  const absl::StatusOr<Cause> cause = DecodeCause(batch.cause);
  return cause.ok() && IsCausedBy(*cause, wanted_.client);
}

}  // namespace quorate
