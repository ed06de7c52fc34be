#include "broker/replica/observers.h"

#include <utility>

#include "base/event_loop.h"
#include "storage/log_producers.h"

namespace quorate {

void Observers::Set(const std::string& topic, PartitionObserver* observer) {
  if (observer == nullptr) {
    observers_.erase(topic);
    return;
  }
  observers_[topic] = observer;
  for (const auto& [id, partition] : *env_.partitions) {
    if (partition->log_name().topic == topic && partition->Is<replica::Leading>())
      OnBecomeLeader(*partition);
  }
}

void Observers::Tell(const Partition& partition, std::function<void(PartitionObserver*)> call) {
  const std::string& topic = partition.log_name().topic;
  if (!observers_.contains(topic)) return;
  env_.loop->Post(guard_.Wrap([this, topic, call = std::move(call)] {
    const auto observer = observers_.find(topic);
    if (observer != observers_.end()) call(observer->second);
  }));
}

void Observers::OnBecomeLeader(const Partition& partition) {
  Tell(partition, [id = partition.id(), epoch = partition.metadata().leader_epoch](
                      PartitionObserver* observer) { observer->OnBecomeLeader(id, epoch); });
  if (env_.on_open_transactions && partition.log()->producers().table().FirstOpenTransaction())
    env_.loop->Post(guard_.Wrap([this, id = partition.id()] { env_.on_open_transactions(id); }));
}

void Observers::OnStopLeading(const Partition& partition) {
  Tell(partition,
       [id = partition.id()](PartitionObserver* observer) { observer->OnStopLeading(id); });
}

void Observers::OnHighWatermarkMoved(const Partition& partition) {
  if (observers_.empty() || !observers_.contains(partition.log_name().topic)) return;
  const bool posted = !moved_.empty();
  moved_.insert(partition.id());
  if (!posted) env_.loop->Post(guard_.Wrap([this] { TellHighWatermarks(); }));
}

void Observers::TellHighWatermarks() {
  for (const TopicPartition& id : std::exchange(moved_, {})) {
    const auto partition = env_.partitions->find(id);
    if (partition == env_.partitions->end()) continue;
    const auto observer = observers_.find(partition->second->log_name().topic);
    if (observer == observers_.end()) continue;
    observer->second->OnHighWatermark(id, partition->second->high_watermark());
  }
}

}  // namespace quorate
