#include "broker/group/managed_group.h"

#include <algorithm>
#include <array>

#include "base/check.h"

namespace quorate {

std::string_view ToString(GroupType type) {
  constexpr std::array<std::string_view, 4> kNames = {"classic", "consumer", "share", "streams"};
  return kNames.at(static_cast<size_t>(type));
}

std::optional<ManagedKey> ParseManagedKey(std::string_view key) {
  constexpr size_t kHeaderBytes = 4;  // the record type, and the length of the group id
  if (key.size() < kHeaderBytes || key[0] != 0) return std::nullopt;
  const int type = static_cast<uint8_t>(key[1]);
  const bool is_share = type >= 10 && type <= 15;
  const bool is_streams = type == 17 || (type >= 19 && type <= 23);
  const size_t length = (static_cast<uint8_t>(key[2]) * size_t{256}) + static_cast<uint8_t>(key[3]);
  if ((!is_share && !is_streams) || key.size() < kHeaderBytes + length) return std::nullopt;
  return ManagedKey{is_share ? GroupType::kShare : GroupType::kStreams,
                    std::string(key.substr(kHeaderBytes, length)),
                    key.size() > kHeaderBytes + length};
}

void TopicsHash::Add(const Uuid& topic, size_t partitions) {
  for (const char byte : topic.ToBytes() + std::to_string(partitions))
    hash_ = (hash_ ^ static_cast<uint8_t>(byte)) * 0x100000001b3;
}

GroupListing ManagedGroup::Listing() const {
  const std::string type(ToString(type_));
  return {id_, type, std::string(State()), type};
}

std::vector<LogRecord> ManagedGroup::TombstonesFor(std::vector<LogRecord> records) {
  std::ranges::reverse(records);
  for (LogRecord& record : records) record.value.reset();
  return records;
}

void ManagedGroup::RaiseEpoch(std::vector<LogRecord> unit, const ManagedContext& context) {
  ++group_.epoch;
  exists_ = true;
  unit.push_back(EpochRecord());
  if (size() == 0) {
    target_ = {group_.epoch, context.time.wall};  // the retention of the offsets starts now
    next_job_ = context.time.now;
    unit.push_back(TargetEpochRecord());
  }
  Write(std::move(unit));
}

void ManagedGroup::RenewSession(ManagedMember& member, const ManagedContext& context) {
  member.session_deadline = context.time.now + context.timings.session_timeout;
  WakeAt(member.session_deadline);
}

bool ManagedGroup::MayStartJob(const ManagedContext& context) {
  if (group_.epoch <= target_.epoch || size() == 0 || is_computing_) return false;
  if (context.time.now < next_job_) {
    WakeAt(next_job_);
    return false;
  }
  is_computing_ = true;
  return true;
}

bool ManagedGroup::EndJob(int32_t epoch, const ManagedContext& context) {
  QCHECK(is_computing_);
  QCHECK_LE(epoch, group_.epoch);
  is_computing_ = false;
  if (epoch <= target_.epoch) return false;
  target_ = {epoch, context.time.wall};
  next_job_ = context.time.now + context.timings.assignment_interval;
  Note(GroupEvent::Kind::kRebalanced, nullptr);
  return true;
}

Micros ManagedGroup::IntervalFor(bool awaits_assignment, const ManagedContext& context) {
  constexpr Micros kShortInterval = Millis(250);
  const Micros usual = context.timings.heartbeat_interval;
  return awaits_assignment ? std::min(usual, kShortInterval) : usual;
}

GroupEvent& ManagedGroup::Note(GroupEvent::Kind kind, const ManagedMember* member) {
  GroupEvent& event = output_.events.emplace_back();
  event.group = id_;
  event.kind = kind;
  event.generation = group_.epoch;
  event.members = size();
  if (member == nullptr) return event;
  event.member_id = member->id;
  event.client_id = member->client_id;
  event.client_host = member->client_host;
  return event;
}

}  // namespace quorate
