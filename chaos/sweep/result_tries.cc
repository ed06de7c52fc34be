#include "chaos/sweep/result_tries.h"

#include <algorithm>
#include <set>
#include <string>
#include <utility>

#include "absl/strings/str_format.h"
#include "chaos/results/poison.h"

namespace quorate::chaos {
namespace {

using kafka::ApiKey;

// The failures at the first, second, ... request of a kind under a backlog.
std::vector<std::vector<Mishap>> UnderBacklog(const Moment& first) {
  using enum Mishap;
  if (first.origin == Origin::kInput) return {{}, {}, {kKill}};
  if (first.origin == Origin::kDependency) return {{}, {kKill, kLose, kDisconnect}};
  switch (first.api) {
    case ApiKey::kFetch:
      return {{kKillDuring, kTerminate, kZombie, kRebalance, kOutage},
              {kKillDuring, kScaleOut, kSlowRestart},
              {kKillDuring, kTerminate, kZombie, kRebalance},
              {kKillDuring, kScaleOut}};
    case ApiKey::kShareFetch:
      return {{kKillDuring, kTerminate, kZombie, kOutage},
              {kKillDuring, kScaleOut},
              {kKillDuring, kTerminate}};
    case ApiKey::kShareAcknowledge:
      return {{kKill, kKillBefore, kRefuse}, {kKill, kLose}};
    case ApiKey::kProduce:
      return {{kKillBefore, kLose, kReject, kDelayKill, kSlowPartition, kKeepRefusing,
               kRejectPartition},
              {kRejectPartition},
              {kKill, kKillBefore, kRefuse, kReject, kTerminate, kZombie, kOutage}};
    case ApiKey::kOffsetCommit:
      return {{kKill, kKillBefore, kReject, kKeepRefusing}, {kKill, kRefuse, kReject, kZombie}};
    case ApiKey::kTxnOffsetCommit:
      return {{kReject}, {kReject}};
    case ApiKey::kEndTxn:
      return {{kKill, kKeepRefusing, kFence}, {kKillBefore, kLose, kOutage}};
    default:
      return {};
  }
}

// How long the application worked on a read, as far as its requests show it.
Micros ProcessingTime(const std::vector<Moment>& moments, size_t read) {
  constexpr Micros kAssumed = Millis(100);
  constexpr Micros kMax = Millis(1500);  // a later commit is a timer's
  for (size_t i = read + 1; i < moments.size() && moments[i].round == moments[read].round; ++i) {
    const Micros time(moments[i].at_us - moments[read].at_us);
    const bool is_own =
        moments[i].origin == Origin::kKafka && moments[i].service == moments[read].service;
    if (is_own && !moments[i].is_read() && time <= kMax) return time;
  }
  return kAssumed;
}

void AddBacklogMoments(const Moment& first, Micros processing, std::vector<Moment>* moments) {
  int32_t nth = 0;
  for (const std::vector<Mishap>& mishaps : UnderBacklog(first)) {
    ++nth;
    if (mishaps.empty()) continue;
    Moment& moment = moments->emplace_back(first);
    moment.names = {absl::StrFormat("%s (backlog %d)", first.kind(), nth)};
    moment.planned = mishaps;
    moment.backlog = nth;
    if (first.is_read()) moment.delay = processing * (4 + 3 * nth) / 5;
  }
}

// The failures that hand partitions over depend on the kind of group that a service is in.
void FitToGroup(const std::string& service, std::vector<Moment>* moments) {
  const auto has = [&](ApiKey api) {
    return std::ranges::any_of(
        *moments, [&](const Moment& one) { return one.service == service && one.Is(api); });
  };
  if (has(ApiKey::kJoinGroup)) return;
  const bool joins_by_heartbeat = has(ApiKey::kConsumerGroupHeartbeat) ||
                                  has(ApiKey::kShareGroupHeartbeat) ||
                                  has(ApiKey::kStreamsGroupHeartbeat);
  for (Moment& moment : *moments) {
    if (moment.service != service) continue;
    if (joins_by_heartbeat) {
      // Only another member makes these protocols revoke a partition.
      std::ranges::replace(moment.planned, Mishap::kRebalance, Mishap::kScaleOut);
      continue;
    }
    // Without a group, no instance can take over from another.
    for (const Mishap mishap : {Mishap::kZombie, Mishap::kRebalance, Mishap::kScaleOut})
      std::erase(moment.planned, mishap);
  }
}

}  // namespace

void AddResultTries(std::vector<Moment>* moments) {
  std::set<std::string> services;
  std::set<std::pair<std::string, Origin>> started;
  std::set<std::string> kinds;
  std::vector<Moment> backlog;
  for (size_t i = 0; i < moments->size(); ++i) {
    Moment& moment = (*moments)[i];
    services.insert(moment.service);
    if (moment.round == 0 && started.emplace(moment.service, moment.origin).second) {
      moment.planned = moment.mishaps();
      moment.planned.push_back(Mishap::kOutage);
    }
    if (moment.round == 0 || !moment.is_work()) continue;
    const bool is_first = kinds.insert(moment.kind()).second;
    const Micros processing = ProcessingTime(*moments, i);
    if (is_first) AddBacklogMoments(moment, processing, &backlog);
    moment.planned = moment.mishaps();
    if (moment.origin == Origin::kDependency) {
      if (is_first) moment.planned.push_back(Mishap::kOutage);
    } else if (moment.Is(ApiKey::kProduce)) {
      moment.planned.push_back(Mishap::kReject);
      if (is_first)
        moment.planned.insert(moment.planned.end(),
                              {Mishap::kDelayKill, Mishap::kLongDelay, Mishap::kZombie});
    } else if (moment.is_read()) {
      // Each round takes another seventh of the processing time.
      moment.delay = processing * (1 + (moment.round + 1) % 6) / 7;
      moment.planned.push_back(Mishap::kKillDuring);
      if (is_first)
        moment.planned.insert(moment.planned.end(), {Mishap::kTerminate, Mishap::kZombie});
    }
  }
  moments->insert(moments->end(), backlog.begin(), backlog.end());
  for (const std::string& service : services) FitToGroup(service, moments);
}

void AddPoisonTries(std::vector<Moment>* moments) {
  const auto read = std::ranges::find_if(*moments, &Moment::is_read);
  const std::string client = read == moments->end() ? "" : read->client;
  for (const std::string_view poison : kPoisons) {
    moments->push_back({.names = {absl::StrFormat("%s%s", kPoisonPrefix, poison)},
                        .api = ApiKey::kFetch,
                        .client = client,
                        .planned = {Mishap::kPoison}});
  }
}

}  // namespace quorate::chaos
