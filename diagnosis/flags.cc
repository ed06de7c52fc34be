#include "diagnosis/flags.h"

#include <algorithm>
#include <set>
#include <string_view>
#include <utility>
#include <vector>

#include "absl/strings/str_format.h"
#include "base/status_macros.h"
#include "diagnosis/findings.h"
#include "history/access_words.h"
#include "metadata/acls.h"
#include "metadata/cause.h"
#include "proto/quorate/metadata.pb.h"

namespace quorate {
namespace {

constexpr std::string_view kUser = "User:";
constexpr WallMillis kAtOnceMs = 10'000;
constexpr size_t kMostText = 400;

std::string WhoOf(const Cause& cause) {
  const std::string user = cause.principal.substr(kUser.size());
  if (user == "ANONYMOUS") return cause.client_id.empty() ? "a client" : cause.client_id;
  return cause.client_id.empty() ? user : absl::StrFormat("%s (%s)", user, cause.client_id);
}

std::string SettingText(const pb::ConfigRecord& config) {
  std::string of = config.resource_name();
  if (config.resource_type() == pb::ConfigRecord::BROKER) {
    of = of.empty() ? "all brokers" : "broker " + of;
  } else if (config.resource_type() == pb::ConfigRecord::GROUP) {
    of = "group " + of;
  }
  return absl::StrFormat("%s%s for %s", config.name(),
                         config.has_value() ? "=" + config.value() : " unset", of);
}

// What the records of a decision say.
struct Gist {
  std::vector<std::string> created;
  std::vector<std::string> settings;
  std::vector<std::string> acls;
  std::vector<std::string> users;
  std::set<std::string> topics;  // "": brokers
  bool is_of_broker = false;     // one that has started, stops or has failed
  bool has_start = false;
  int32_t stops = -1;  // the broker that begins to
  int32_t fenced = -1;
  int64_t shrunk = 0;  // partitions

  void Add(const pb::MetadataRecord& record) {
    if (record.has_topic()) {
      created.push_back(record.topic().name());
      topics.insert(record.topic().name());
    } else if (record.has_config()) {
      const bool of_topic = record.config().resource_type() == pb::ConfigRecord::TOPIC;
      settings.push_back(SettingText(record.config()));
      topics.insert(of_topic ? record.config().resource_name() : "");
    } else if (record.has_acl()) {
      if (const auto acl = AclOf(record.acl()); acl.ok()) acls.push_back(AclSentence(*acl));
      const bool of_topic = record.acl().resource_type() == pb::AclRecord::TOPIC &&
                            record.acl().pattern_type() == pb::AclRecord::LITERAL &&
                            record.acl().resource_name() != kAnyName;
      topics.insert(of_topic ? record.acl().resource_name() : "");
    } else if (record.has_user_credential()) {
      const auto& credential = record.user_credential();
      const std::string text =
          (credential.gone() ? "deleted" : "set") + (" the password of user " + credential.user());
      if (users.empty() || users.back() != text) users.push_back(text);
    } else if (record.has_deleted_topic()) {
      topics.insert(record.deleted_topic().name());
    }
    const pb::BrokerChangeRecord& change = record.broker_change();
    if (change.in_controlled_shutdown()) stops = change.broker_id();
    if (change.fenced()) fenced = change.broker_id();
    has_start = has_start || record.has_register_broker();
    is_of_broker = is_of_broker || record.has_register_broker() || change.fenced() ||
                   change.in_controlled_shutdown() || change.has_failed_directories();
  }
};

}  // namespace

absl::Status FlagFinder::Follow(MetadataPast* past, const MetadataImage& image, WallMillis since,
                                size_t batches) {
  if (next_ == LogIndex(0)) {
    Q_ASSIGN_OR_RETURN(next_, past->log().SegmentBefore(since));
  }
  next_ = std::max(next_, past->log().begin());
  if (next_ >= image.index()) return absl::OkStatus();
  return past->log().Read(next_, [&](const MetadataBatchView& batch) -> absl::StatusOr<bool> {
    if (batch.end() > image.index()) return false;  // it may not be committed
    if (!batch.control() && batch.append_time() >= since) {
      if (batches-- == 0) return false;
      Q_RETURN_IF_ERROR(Take(batch, image));
    }
    next_ = batch.end();
    return true;
  });
}

absl::Status FlagFinder::Take(const MetadataBatchView& batch, const MetadataImage& image) {
  Gist gist;
  Q_RETURN_IF_ERROR(batch.ForEachRecord([&](LogIndex, std::string_view bytes) {
    pb::MetadataRecord record;
    if (!record.ParseFromArray(bytes.data(), static_cast<int>(bytes.size())))
      return absl::OkStatus();
    gist.Add(record);
    const pb::PartitionChangeRecord& change = record.partition_change();
    if (change.has_isr() && change.topic_id().size() == sizeof(Uuid)) {
      const TopicPartition id = {Uuid::FromBytes(change.topic_id()),
                                 PartitionIndex(change.partition())};
      gist.shrunk += Shrinks(id, static_cast<size_t>(change.isr().values_size()), image);
    }
    return absl::OkStatus();
  }));
  Q_ASSIGN_OR_RETURN(const auto decoded, batch.Decode());
  const Cause cause = DecodeCause(decoded->cause).value_or(Cause());
  Flag flag = {batch.first(), batch.end(), batch.append_time(), "", cause.reason};
  if (cause.principal.starts_with(kUser)) {
    flag.who = WhoOf(cause).substr(0, kMostText);
    if (gist.topics.size() == 1) flag.topic = *gist.topics.begin();
    flag.is_setting = cause.trigger.ends_with("AlterConfigs") && !gist.settings.empty();
    if (flag.is_setting) {
      flag.what = SomeOf(gist.settings);
    } else if (cause.trigger == "CreateTopics" && !gist.created.empty()) {
      flag.what = "created " + SomeOf(gist.created);
    } else if (cause.trigger.ends_with("Acls") && !gist.acls.empty()) {
      flag.what =
          (cause.trigger == "CreateAcls" ? "created ACL: " : "deleted ACL: ") + SomeOf(gist.acls);
    } else if (!gist.users.empty()) {
      flag.what = SomeOf(gist.users);
    } else {
      flag.what = absl::StrFormat("%s, %s", cause.trigger, cause.reason);
    }
  } else if (gist.has_start) {
    stopping_.erase(cause.broker.value());
  } else if (gist.stops >= 0) {
    stopping_.insert(gist.stops);
    flag.what = absl::StrFormat("broker %d was told to stop", gist.stops);
  } else if (stopping_.contains(gist.fenced)) {
    return absl::OkStatus();  // that is no failure, and has its flag
  } else if (!gist.is_of_broker && cause.trigger != "directory-stalled") {
    if (gist.shrunk == 0 || cause.trigger != "AlterPartition") return absl::OkStatus();
    flag.what = absl::StrFormat("followers of broker %d fell out of sync", cause.broker.value());
  }
  flag.is_start = gist.has_start;
  flag.what.resize(std::min(flag.what.size(), kMostText));
  Add(std::move(flag), cause.trigger);
  return absl::OkStatus();
}

bool FlagFinder::Shrinks(const TopicPartition& id, size_t in_sync, const MetadataImage& image) {
  const PartitionState* const state = image.FindPartition(id);
  const size_t all = state == nullptr || !state->move.empty() ? 0 : state->replicas.size();
  const auto known = in_sync_.find(id);
  const size_t before = known == in_sync_.end() ? all : known->second;
  if (in_sync < all) {
    in_sync_[id] = in_sync;
  } else {
    in_sync_.erase(id);
  }
  return in_sync < std::min(before, all);
}

void FlagFinder::Add(Flag flag, const std::string& trigger) {
  const bool same_trigger = std::exchange(last_trigger_, trigger) == trigger;
  if (!flags_.empty() && same_trigger) {
    Flag& last = flags_.back();
    // A setting stands for itself: it is what people look for.
    const bool is_alike = flag.who.empty() ? flag.what == last.what : !flag.is_setting;
    if (is_alike && last.who == flag.who && flag.time - last.time < kAtOnceMs) {
      ++last.more;
      last.end = flag.end;
      if (last.topic != flag.topic) last.topic.clear();
      return;
    }
  }
  flags_.push_back(std::move(flag));
  if (flags_.size() > kMost) flags_.pop_front();
}

}  // namespace quorate
