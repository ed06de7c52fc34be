#include "checking/checked_history.h"

#include "absl/strings/numbers.h"
#include "checking/keyed_record.h"

namespace quorate::sim {

void CheckedHistory::Watch(SimClient& client) {
  client.on_overdue = [this] { answers_.OnOverdue(); };
  client.on_wrong_answer = [this](const absl::Status& what) {
    OnOutrage("protocol", std::string(what.message()), {});  // scenario L7
  };
}

ConsumerOptions CheckedHistory::KeyReaderOptions(const std::string& reader) {
  ConsumerOptions options;
  options.compacted = true;
  options.on_committed = [this, reader](const PartitionName& partition, const Record& record) {
    const auto read = ParseKeyedRecord(partition, record);
    if (!read) {
      return OnOutrage("integrity", "a record of a compacted topic was never sent",
                       {partition, record.offset.value()});
    }
    last_values_.OnRead(reader, partition, record.offset.value(), *read);
  };
  return options;
}

ConsumerOptions CheckedHistory::CommittedReaderOptions(bool last) {
  ConsumerOptions options;
  options.last = last;
  options.on_committed = [this, last](const PartitionName& partition, const Record& record) {
    TransactionName name;
    if (!absl::SimpleAtoi(std::string(record.key.value_or("")), &name.client) ||
        !absl::SimpleAtoi(std::string(record.value.value_or("")), &name.number)) {
      return OnOutrage("integrity", "a record in a transaction was never sent",
                       {partition, record.offset.value()});
    }
    transactions_.OnRead(name, partition, record.offset.value(), last);
  };
  return options;
}

void CheckedHistory::OnRead(const std::string& reader, bool last, const PartitionName& partition,
                            int64_t offset, const RecordName& record) {
  reads_.OnRead(reader, last, partition, offset, record);
  if (last) records_.OnFinalRead(partition, offset, record);
}

}  // namespace quorate::sim
