#include "chaos/sweep/try_director.h"

#include <algorithm>
#include <chrono>
#include <tuple>

#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "base/check.h"
#include "chaos/evidence.h"
#include "chaos/group_heartbeat.h"
#include "chaos/message_reading.h"
#include "chaos/service/service_options.h"
#include "proto/kafka/messages/consumer_group_heartbeat.h"
#include "proto/kafka/messages/init_producer_id.h"
#include "proto/kafka/messages/join_group.h"
#include "proto/kafka/messages/produce.h"

namespace quorate::chaos {
namespace {

using kafka::ApiKey;

constexpr size_t kLinesBefore = 8;  // of a story, before the mishap
constexpr size_t kLines = 40;
constexpr size_t kNamesInALine = 4;

Rule RuleOf(std::string text, Effect::Kind kind,
            kafka::KafkaError error = kafka::KafkaError::kNone) {
  Rule rule;
  rule.text = std::move(text);
  rule.effect = {.kind = kind, .error = error};
  return rule;
}

std::optional<kafka::ProduceRequest> ProduceIn(const Director::Asked& asked) {
  if (asked.header.key() != ApiKey::kProduce) return std::nullopt;
  return ReadBody<kafka::ProduceRequest>(asked.body, asked.header.api_version);
}

std::optional<int32_t> FirstPartitionIn(const Director::Asked& produce) {
  for (const auto& topic : ProduceIn(produce).value_or(kafka::ProduceRequest()).topic_data) {
    if (!topic.partition_data.empty()) return topic.partition_data.front().index;
  }
  return std::nullopt;
}

// The request, if it is a heartbeat that joins a group.
std::optional<GroupHeartbeat> JoiningHeartbeatIn(const Director::Asked& asked) {
  auto heartbeat = GroupHeartbeatIn(asked.header, asked.body);
  return heartbeat && heartbeat->epoch == 0 ? heartbeat : std::nullopt;
}

// What the proxy does for a failure that begins at `asked`, if anything.
std::optional<Rule> RuleFor(const Aim& aim, const Director::Asked& asked,
                            bool uses_consumer_protocol) {
  using enum Mishap;
  const ApiKey api = asked.header.key();
  Rule rule = RuleOf(aim.ToString(), Effect::Kind::kError, UsualError(api));
  rule.apis = {api};
  rule.times = 1;
  switch (aim.mishap) {
    case kRefuse:
      return rule;
    case kLose:
      rule.effect = {.kind = Effect::Kind::kClose};
      return rule;
    case kLoseTail:
      rule.effect.error = kafka::KafkaError::kNone;
      return rule;
    case kReject:
      rule.effect.error = PermanentError(api, uses_consumer_protocol);
      return rule;
    case kRejectPartition:
      rule.effect.error = PermanentError(api);
      rule.partition = FirstPartitionIn(asked);
      return rule;
    case kRebalance:
      rule.apis = {ApiKey::kHeartbeat};
      rule.effect.error = kafka::KafkaError::kRebalanceInProgress;
      return rule;
    case kDelayKill:
    case kLongDelay:
      rule.effect = {.kind = Effect::Kind::kSilence};
      break;
    case kSlowPartition:
      rule.partition = FirstPartitionIn(asked);
      break;
    case kKeepRefusing:
      break;
    case kOutage:
      return RuleOf(rule.text, Effect::Kind::kClose);
    case kSlowRestart:
      rule.apis = {ApiKey::kOffsetFetch};
      rule.effect.error = UsualError(ApiKey::kOffsetFetch);
      break;
    default:
      return std::nullopt;
  }
  rule.times = 0;
  return rule;
}

std::string LineOf(const MomentNames::Names& names) {
  const size_t shown = std::min(names.size(), kNamesInALine);
  std::string line = absl::StrJoin(names.begin(), names.begin() + shown, ", ");
  if (shown < names.size()) absl::StrAppendFormat(&line, " and %d more", names.size() - shown);
  return line;
}

MomentNames::Names OfService(const std::string& service, MomentNames::Names names) {
  for (std::string& name : names) name.insert(0, service.empty() ? "" : service + " ");
  return names;
}

}  // namespace

TryDirector::TryDirector(const Clock* clock, std::string input, std::optional<Aim> aim, Hand kill,
                         Hand pause, const InputSet* inputs)
    : clock_(clock),
      begin_(clock->Now()),
      aim_(std::move(aim)),
      kill_(std::move(kill)),
      pause_(std::move(pause)),
      unused_names_(std::move(input), inputs) {
  progress_.last_moment = progress_.last_work = begin_;
}

void TryDirector::Tell(const std::string& text) {
  const double seconds = std::chrono::duration<double>(clock_->Now() - begin_).count();
  story_.push_back(absl::StrFormat("%6.2f s  %s", seconds, text));
}

TryDirector::Party& TryDirector::PartyOf(const std::string& service) {
  const auto known = parties_.find(service);
  if (known != parties_.end()) return known->second;
  return parties_.emplace(service, Party{unused_names_}).first->second;
}

bool TryDirector::See(const Asked& asked, ApiKey api, const MomentNames::Names& names) {
  if (names.empty()) return false;
  Moment moment{names, api, asked.header.client_id.value_or(""), asked.answered};
  if (const auto write = ProduceIn(asked)) moment.leader_only = write->acks == 1;
  moment.service = asked.service;
  return See(std::move(moment));
}

bool TryDirector::See(Moment moment) {
  QCHECK(!moment.names.empty());
  seen_.insert(moment.names.begin(), moment.names.end());
  moment.names = OfService(moment.service, std::move(moment.names));
  moment.round = round_;
  moment.at_us = (clock_->Now() - begin_).count();
  progress_.has_begun = true;
  progress_.last_moment = clock_->Now();
  // A repeated call may be a poll, which must not look like progress.
  const bool may_be_poll = moment.origin == Origin::kDependency && moment.name().ends_with(')');
  if (moment.is_work() && !may_be_poll) progress_.last_work = progress_.last_moment;
  Tell(LineOf(moment.names));
  const Moment& seen = moments_.emplace_back(std::move(moment));
  if (aim_ && aim_->backlog > 0) {
    return round_ > 0 && aim_->moment.starts_with(seen.kind() + " (") &&
           ++of_aimed_kind_ == aim_->backlog;
  }
  // Each name is given once.
  return aim_ && std::ranges::count(seen.names, aim_->moment) > 0;
}

void TryDirector::Pass(const std::string& service, const MomentNames::Names& names) {
  passed_.insert(names.begin(), names.end());
  for (std::string& name : OfService(service, names)) passed_.insert(std::move(name));
}

void TryDirector::Begin(const Moment& at) {
  QCHECK(aim_.has_value());
  const Mishap mishap = aim_->mishap;
  progress_.struck = true;
  progress_.target = at.service;
  progress_.struck_at = clock_->Now();
  last_before_mishap_ = last_connection_;
  mishap_line_ = story_.size();
  Tell("-> " + at.Describe(mishap, UsesConsumerProtocol(moments_)));
  if (mishap == Mishap::kZombie && aim_->delay == Micros(0)) pause_(at.service);
  if (mishap != Mishap::kKill && mishap != Mishap::kKillBefore && mishap != Mishap::kSlowRestart)
    return;
  kill_(at.service);
  PartyOf(at.service).is_killed = PartyOf(at.service).is_deaf = true;
}

std::optional<Rule> TryDirector::Strike(const Asked& asked) {
  Begin({.names = {}, .api = asked.header.key(), .client = "", .service = asked.service});
  lasting_ = RuleFor(*aim_, asked, UsesConsumerProtocol(moments_));
  if (!PartyOf(asked.service).is_killed) return ApplyLasting(asked);
  return RuleOf(kProgramKilled, Effect::Kind::kClose);
}

std::optional<Rule> TryDirector::ApplyLasting(const Asked& asked) {
  const ApiKey api = asked.header.key();
  if (lasting_ && LastsForOutageTime(aim_->mishap) &&
      clock_->Now() - progress_.struck_at >= kOutageTime) {
    Tell("the failure is over");
    lasting_.reset();
  }
  if (!lasting_ || !lasting_->FitsApi(api) || asked.service != progress_.target)
    return std::nullopt;
  // A transactional application keeps one broker for lookups. With none, librdkafka can hang
  // whatever the application does (its issue 5511).
  const bool is_lookup =
      api == ApiKey::kApiVersions || api == ApiKey::kMetadata || api == ApiKey::kFindCoordinator;
  if (aim_->mishap == Mishap::kOutage && is_lookup &&
      !PartyOf(asked.service).known.transactional_ids.empty())
    return std::nullopt;
  return lasting_->times == 1 ? std::exchange(lasting_, std::nullopt) : lasting_;
}

bool TryDirector::IsReachable(std::string_view dependency) {
  const MutexLock lock(&mu_);
  return !progress_.struck || aim_->mishap != Mishap::kOutage || aimed_call_.client != dependency ||
         clock_->Now() - progress_.struck_at >= kOutageTime;
}

DependencyDirector::Fate TryDirector::OnCall(const Call& call) {
  const MutexLock lock(&mu_);
  const std::string service(call.service);
  Party& party = PartyOf(service);
  if (party.is_killed) return Fate::kClose;
  progress_.connected.insert(service);
  const std::string name = party.calls.Of(call.dependency, call.bytes, inputs_sent_);
  if (name.empty()) return Fate::kPass;
  Pass(service, {name});
  if (!See({.names = {name},
            .client = std::string(call.dependency),
            .origin = Origin::kDependency,
            .service = service}))
    return Fate::kPass;
  aimed_call_ = moments_.back();
  if (aim_->mishap == Mishap::kKill || aim_->mishap == Mishap::kLose) return Fate::kDoomed;
  Begin(aimed_call_);
  return Fate::kClose;
}

void TryDirector::OnDoomedResponse() {
  const MutexLock lock(&mu_);
  QCHECK(aimed_call_.origin == Origin::kDependency);
  Begin(aimed_call_);
}

void TryDirector::OnInputsSent(int64_t count) {
  const MutexLock lock(&mu_);
  inputs_sent_ = std::max(inputs_sent_, count);
}

void TryDirector::OnAccepted(const std::string& service, int64_t input) {
  const MutexLock lock(&mu_);
  const std::string name = absl::StrFormat("accept input:%d", input);
  Pass(service, {name});
  if (See({.names = {name}, .client = "", .origin = Origin::kInput, .service = service}))
    Begin(moments_.back());
}

std::optional<Rule> TryDirector::OnRequest(const Asked& asked, const TopicNames& topics) {
  const MutexLock lock(&mu_);
  last_connection_ = std::max(last_connection_, asked.connection);
  Party& party = PartyOf(asked.service);
  const ApiKey api = asked.header.key();
  if (api == ApiKey::kShareFetch) share_connections_.insert(asked.connection);
  if (party.is_deaf || asked.connection <= party.last_dead) {
    // A silent connection would outlive its process, and keep its records locked.
    const auto doomed = pending_.find(doomed_);
    const bool closes =
        share_connections_.contains(asked.connection) &&
        (doomed == pending_.end() || doomed->second.asked.connection != asked.connection);
    return RuleOf(kProgramKilled, closes ? Effect::Kind::kClose : Effect::Kind::kSilence);
  }
  progress_.connected.insert(asked.service);
  if (auto rule = ApplyLasting(asked)) return rule;
  const std::optional<GroupHeartbeat> heartbeat = JoiningHeartbeatIn(asked);
  if (heartbeat && api == ApiKey::kShareGroupHeartbeat)
    progress_.share_groups.insert(heartbeat->group);
  const bool joins = api == ApiKey::kJoinGroup || heartbeat;
  if (joins) progress_.joined.insert(asked.service);
  if (IsRead(api)) progress_.fetching.insert(asked.service);
  if (progress_.struck && asked.service == progress_.target) {
    progress_.joins += joins ? 1 : 0;
    progress_.has_successor |= IsRead(api) && asked.connection > last_before_mishap_;
  }
  if (api == ApiKey::kInitProducerId) {
    const auto request =
        ReadBody<kafka::InitProducerIdRequest>(asked.body, asked.header.api_version);
    if (request && request->transactional_id)
      party.known.transactional_ids.insert(*request->transactional_id);
  }
  MomentNames::Names names = party.names.OfRequest(asked, topics);
  progress_.awaits_input |= party.names.input_is_awaited();
  if (See(asked, api == ApiKey::kShareFetch ? ApiKey::kShareAcknowledge : api, names)) {
    const Mishap mishap = aim_->mishap;
    const bool takes_effect =
        mishap == Mishap::kKill || mishap == Mishap::kLose || mishap == Mishap::kOutage;
    if (!takes_effect || !asked.answered) return Strike(asked);
    doomed_ = asked.number;
    party.is_deaf = mishap == Mishap::kKill;
    if (party.is_deaf) pause_(asked.service);  // so that nothing reaches its database either
  }
  if (!asked.answered) {
    Pass(asked.service, names);
  } else if (!names.empty() || IsRead(api)) {
    Pending& pending = pending_[asked.number] = {asked, std::move(names)};
    if (api == ApiKey::kProduce) pending.asked.body = {};  // it may be large
  }
  return std::nullopt;
}

std::optional<Rule> TryDirector::OnAnswer(uint64_t number, const SharedBytes& frame,
                                          const TopicNames& topics) {
  const MutexLock lock(&mu_);
  auto node = pending_.extract(number);
  if (node.empty()) return std::nullopt;
  auto& [asked, names] = node.mapped();
  const ApiKey api = asked.header.key();
  Party& party = PartyOf(asked.service);
  // A ShareFetch is doomed already if the fault aims at its acknowledgements.
  if (IsRead(api) && !party.is_deaf && number != doomed_) {
    const MomentNames::Names read = party.names.OfFetch(asked, frame, topics);
    if (See(asked, api, read)) doomed_ = number;
    names.insert(names.end(), read.begin(), read.end());
  }
  NoteMember(asked, frame, number == doomed_);
  // Some mishaps begin at a response, and let it pass.
  std::optional<Rule> rule = number == doomed_ ? Strike(asked) : std::nullopt;
  if (!rule) Pass(asked.service, names);
  return rule;
}

void TryDirector::NoteMember(const Asked& join, const SharedBytes& frame, bool is_lost) {
  const int16_t version = join.header.api_version;
  std::string group;
  std::string sent_id;
  std::string id;
  if (const auto heartbeat = JoiningHeartbeatIn(join)) {
    group = heartbeat->group;
    id = sent_id = heartbeat->member;
    // Only in a consumer group can the coordinator choose the id.
    if (join.header.key() == ApiKey::kConsumerGroupHeartbeat) {
      const auto answer = ReadAnswer<kafka::ConsumerGroupHeartbeatResponse>(frame, version);
      id = answer ? answer->member_id.value_or("") : "";
    }
  } else if (join.header.key() == ApiKey::kJoinGroup) {
    const auto request = ReadBody<kafka::JoinGroupRequest>(join.body, version);
    const auto answer = ReadAnswer<kafka::JoinGroupResponse>(frame, version);
    if (request && answer)
      std::tie(group, sent_id, id) =
          std::tie(request->group_id, request->member_id, answer->member_id);
  }
  if (id.empty()) return;
  progress_.is_member = true;
  Party& party = PartyOf(join.service);
  (is_lost && sent_id.empty() ? party.unknown : party.known).members[group].insert(id);
}

TryDirector::Progress TryDirector::progress() const {
  const MutexLock lock(&mu_);
  return progress_;
}

bool TryDirector::WasKilled(const std::string& service) const {
  const MutexLock lock(&mu_);
  return parties_.contains(service) && parties_.at(service).is_killed;
}

bool TryDirector::HasPassed(const std::set<std::string>& names) const {
  const MutexLock lock(&mu_);
  return std::includes(passed_.begin(), passed_.end(), names.begin(), names.end());
}

bool TryDirector::HasSeen(const std::set<std::string>& names) const {
  const MutexLock lock(&mu_);
  return std::ranges::includes(seen_, names);
}

void TryDirector::MarkStruck() {
  const MutexLock lock(&mu_);
  Strike({});
}

bool TryDirector::StrikeNoMore() {
  const MutexLock lock(&mu_);
  return std::exchange(of_aimed_kind_, aim_->backlog) >= aim_->backlog;
}

void TryDirector::Kill() {
  const MutexLock lock(&mu_);
  Tell(NameOfService(progress_.target) + " is killed");
  kill_(progress_.target);
  Party& party = PartyOf(progress_.target);
  party.is_killed = party.is_deaf = true;
}

TryDirector::Leftovers TryDirector::TakeLeftovers(bool has_ended, const std::string& service) {
  const MutexLock lock(&mu_);
  Party& party = PartyOf(service);
  Leftovers left = has_ended ? std::exchange(party.known, {}) : Leftovers();
  for (auto& [group, ids] : std::exchange(party.unknown.members, {}))
    left.members[group].merge(ids);
  return left;
}

void TryDirector::ReturnLeftovers(Leftovers left, const std::string& service) {
  const MutexLock lock(&mu_);
  Leftovers& known = PartyOf(service).known;
  known.transactional_ids.merge(left.transactional_ids);
  for (auto& [group, ids] : left.members) known.members[group].merge(ids);
}

void TryDirector::Resume(const std::string& service) {
  const MutexLock lock(&mu_);
  Party& party = PartyOf(service);
  // What a program sent before it ended by itself may still arrive.
  if (party.is_deaf) party.last_dead = last_connection_;
  party.is_deaf = party.is_killed = false;
  if (lasting_ && service == progress_.target && !LastsForOutageTime(aim_->mishap))
    lasting_.reset();
}

void TryDirector::BeginRound(int32_t round) {
  const MutexLock lock(&mu_);
  round_ = round;
}

void TryDirector::Note(const std::string& text) {
  const MutexLock lock(&mu_);
  Tell(text);
}

std::vector<Moment> TryDirector::moments() const {
  const MutexLock lock(&mu_);
  return moments_;
}

std::vector<std::string> TryDirector::Story() const {
  const MutexLock lock(&mu_);
  const size_t begin = mishap_line_ - std::min(mishap_line_, kLinesBefore);
  return {story_.begin() + begin, story_.begin() + std::min(begin + kLines, story_.size())};
}

}  // namespace quorate::chaos
