#include "broker/replica/follower/leader_fetchers.h"

#include <utility>

#include "base/event_loop.h"

namespace quorate {

LeaderFetchers::LeaderFetchers(FetcherEnv env)
    : lost_leaders_(env.shared->loop->clock()), env_(env) {
  env_.lost_leaders = &lost_leaders_;
}

void LeaderFetchers::OnFollowingChanged(Partition* partition) {
  env_.shared->loop->AssertOnLoop();
  if (is_stopped_) return;
  const NodeId leader = partition->metadata().leader;
  const bool follows = partition->Is<replica::Following>() && leader != kNoNode;
  const auto known = followed_.find(partition->id());
  if (known != followed_.end() && (!follows || known->second != leader)) {
    const auto fetcher = fetchers_.find(known->second);
    if (fetcher != fetchers_.end()) {
      fetcher->second->Remove(partition->id());
      if (fetcher->second->empty() && !std::exchange(drop_posted_, true)) {
        env_.shared->loop->Post(guard_.Wrap([this] { DropIdle(); }));
      }
    }
    followed_.erase(partition->id());
  }
  if (!follows) return;
  followed_[partition->id()] = leader;
  std::unique_ptr<ReplicaFetcher>& fetcher = fetchers_[leader];
  if (fetcher == nullptr) {
    fetcher = std::make_unique<ReplicaFetcher>(&env_, leader);
    fetcher->SetEndpoint(env_.shared->endpoint_of(leader));
  }
  fetcher->Add(partition);
}

void LeaderFetchers::OnBrokerChanged(NodeId broker) {
  const auto fetcher = fetchers_.find(broker);
  if (fetcher != fetchers_.end()) fetcher->second->SetEndpoint(env_.shared->endpoint_of(broker));
}

void LeaderFetchers::Stop() {
  is_stopped_ = true;
  fetchers_.clear();
  followed_.clear();
}

void LeaderFetchers::DropIdle() {
  drop_posted_ = false;
  std::erase_if(fetchers_, [](const auto& one) { return one.second->empty(); });
}

}  // namespace quorate
