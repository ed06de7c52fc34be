#include "broker/txn/transaction_shard.h"

#include <glog/logging.h>

#include <array>
#include <utility>

#include "broker/txn/transaction_record.h"

namespace quorate {
namespace {

std::array<ProducerId, 2> ProducersOf(const std::optional<Transaction>& value) {
  if (!value.has_value()) return {kNoProducerId, kNoProducerId};
  return {value->producer_id, value->previous_producer_id};
}

}  // namespace

void TransactionShard::Apply(const CoordinatorBatch& batch) {
  for (const LogRecord& record : batch.records) {
    auto decoded = DecodeTransactionRecord(record);
    if (!decoded.ok()) {
      if (++skipped_records_ <= 10) {
        LOG(WARNING) << kTransactionTopic << '-' << partition_
                     << ": a record is skipped: " << decoded.status().message();
      }
      continue;
    }
    SetValue(decoded->id, std::move(decoded->value));
    ForgetIfBlank(decoded->id);
  }
}

void TransactionShard::SetValue(const std::string& id, std::optional<Transaction> value) {
  auto& [key, slot] = *slots_.try_emplace(id).first;
  const auto before = ProducersOf(slot.value);
  const auto after = ProducersOf(value);
  slot.value = std::move(value);
  if (before == after) return;
  for (const ProducerId producer : before) {
    if (IdFor(producer) == &key) ids_by_producer_.erase(producer);
  }
  for (const ProducerId producer : after) {
    if (producer != kNoProducerId) ids_by_producer_[producer] = &key;
  }
}

const std::string* TransactionShard::IdFor(ProducerId producer) const {
  const auto it = ids_by_producer_.find(producer);
  return it == ids_by_producer_.end() ? nullptr : it->second;
}

void TransactionShard::Serve(LeaderEpoch epoch) {
  epoch_ = epoch;
  if (!slots_.empty()) {
    LOG(INFO) << kTransactionTopic << '-' << partition_ << ": " << slots_.size()
              << " transactional ids loaded, leader epoch " << epoch;
  }
  on_serve_(*this);
}

void TransactionShard::Stop(kafka::KafkaError why) {
  for (auto& [id, slot] : slots_) {
    for (TransactionRequest& request : slot.requests) request.done(why, nullptr);
  }
}

TransactionSlot* TransactionShard::Find(const std::string& id) {
  const auto it = slots_.find(id);
  return it == slots_.end() ? nullptr : &it->second;
}

void TransactionShard::ForgetIfBlank(const std::string& id) {
  const auto it = slots_.find(id);
  if (it != slots_.end() && it->second.IsBlank()) slots_.erase(it);
}

}  // namespace quorate
