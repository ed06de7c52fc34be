#include "diagnosis/client_troubles.h"

#include <algorithm>
#include <iterator>
#include <map>
#include <string_view>
#include <tuple>
#include <utility>

#include "absl/strings/escaping.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "admin/suggestion.h"
#include "base/printable.h"
#include "history/moment.h"
#include "metadata/cause.h"
#include "proto/kafka/error.h"

namespace quorate {
namespace {

using Weight = WhyFinding::Weight;

// As AdminClient and the console name themselves.
constexpr std::string_view kOwnTools[] = {"quorate-cli", "quorate-console"};
// What passes by itself is worth a word if it does not.
constexpr WallMillis kPassesMs = 10'000;
constexpr size_t kMostClients = 10;
// A disk is slow, and did not only stumble.
constexpr int64_t kVerySlowMs = 1000;
constexpr WallMillis kStumbleMs = 10'000;

// What a broker remembers of a long name (node/incidents.cc), bytes.
constexpr size_t kMaxNameBytes = 200;
// What is shown of one.
constexpr size_t kShownBytes = 60;

bool IsText(const std::string& name) { return IsUtf8(name) && Printable(name) == name; }

// What is no text is shown by its bytes.
std::string Shown(const std::string& name) {
  if (!IsUtf8(name)) return "'" + absl::CHexEscape(name) + "'";
  return name.size() <= kShownBytes ? name : name.substr(0, kShownBytes) + "...";
}

std::string KindOf(const pb::Refusal& refusal) {
  pb::Refusal kind = refusal;
  if (!refusal.client_id().empty()) kind.clear_client_host();
  return kind.SerializeAsString();
}

std::string Hosts(const std::set<std::string>& hosts) {
  std::string text = hosts.empty() ? "" : *hosts.begin();
  if (hosts.size() > 1) text += absl::StrFormat(" and %d more hosts", hosts.size() - 1);
  return text;
}

// "shop at 10.1.2.3"; many clients as one.
std::string Who(const ClientTrouble& trouble) {
  if (trouble.refusal.others()) return "others (more clients than a broker tells apart)";
  if (trouble.refusal.client_id().empty()) return "a client at " + Hosts(trouble.hosts);
  return absl::StrFormat("%s at %s", Shown(trouble.refusal.client_id()), Hosts(trouble.hosts));
}

std::string What(const ClientTrouble& trouble, const RefusalWords& words) {
  const std::string who = Who(trouble);
  if (trouble.refusal.fault() != pb::Refusal::NONE) {
    return absl::StrFormat("%s cannot connect: %s", who, words.why);
  }
  return absl::StrFormat("%s %s refused%s%s: %s", who, trouble.refusal.others() ? "are" : "is",
                         words.asked.empty() ? "" : " ", words.asked, words.why);
}

}  // namespace

std::string Times(int64_t count) {
  return count == 1 ? "once" : absl::StrFormat("%d times", count);
}

std::string ClientTrouble::Client() const {
  const bool has_name = !refusal.client_id().empty() && IsText(refusal.client_id());
  return has_name ? refusal.client_id() : refusal.client_host();
}

bool ClientTrouble::Concerns(const std::string& client) const {
  const std::string& id = refusal.client_id();
  if (id == client || hosts.contains(client) || NamesPrincipal(client, refusal.principal()))
    return true;
  return id.size() == kMaxNameBytes && client.compare(0, kMaxNameBytes, id) == 0;
}

bool ClientTrouble::goes_on() const {
  const bool is_resolved = has_topic && last - since < kPassesMs;
  return age < kStillMs && !is_resolved;
}

bool ClientTrouble::harms() const {
  const RefusalWeight weight = WordsFor(refusal).weight;
  return weight == RefusalWeight::kHarm ||
         (weight == RefusalWeight::kPassing && last - run_since >= kPassesMs);
}

bool IsOwnTool(const std::string& client_id) {
  return std::find(std::begin(kOwnTools), std::end(kOwnTools), client_id) != std::end(kOwnTools);
}

std::vector<ClientTrouble> SumUp(const std::vector<RememberedEvent>& events) {
  std::map<std::string, ClientTrouble> kinds;
  // How many are counted already of each run without a pause.
  std::map<std::tuple<int32_t, std::string, WallMillis>, int64_t> counted;
  for (const auto& [broker, age, event] : events) {
    if (!event.has_refusal()) continue;
    const pb::Refusal& refusal = event.refusal();
    ClientTrouble& trouble = kinds[KindOf(refusal)];
    if (trouble.count == 0) trouble.since = event.since_ms();
    trouble.refusal = refusal;
    trouble.since = std::min(trouble.since, event.since_ms());
    const WallMillis last = event.last_ms() > 0 ? event.last_ms() : event.time_ms();
    if (last >= trouble.last) trouble.run_since = event.since_ms();
    trouble.last = std::max(trouble.last, last);
    trouble.age = age;
    if (!refusal.client_host().empty()) trouble.hosts.insert(refusal.client_host());
    trouble.brokers.insert(broker);
    int64_t& before = counted[{broker, refusal.SerializeAsString(), event.since_ms()}];
    trouble.count += event.total() - std::exchange(before, event.total());
  }
  std::vector<ClientTrouble> troubles;
  for (auto& [kind, trouble] : kinds) troubles.push_back(std::move(trouble));
  std::stable_sort(troubles.begin(), troubles.end(),
                   [](const auto& a, const auto& b) { return a.count > b.count; });
  return troubles;
}

void ResolveNewTopics(const MetadataImage& image, std::vector<ClientTrouble>* troubles) {
  for (ClientTrouble& one : *troubles) {
    one.has_topic = one.refusal.error() == Code(kafka::KafkaError::kUnknownTopicOrPartition) &&
                    WordsFor(one.refusal).weight == RefusalWeight::kHarm &&
                    image.FindTopicByName(one.refusal.topic()) != nullptr;
  }
}

WhyFinding FindingOf(const ClientTrouble& trouble) {
  const RefusalWords words = WordsFor(trouble.refusal);
  WhyFinding finding;
  finding.kind =
      trouble.refusal.fault() == pb::Refusal::NONE ? "client-refused" : "client-cannot-connect";
  finding.weight = trouble.goes_on() ? Weight::kNow : Weight::kWas;
  finding.what = What(trouble, words);
  finding.since = trouble.run_since;
  finding.because = Times(trouble.count);
  if (trouble.run_since > trouble.since) finding.because += " since " + TimeText(trouble.since);
  if (trouble.count > 1) finding.because += ", the last time at " + TimeText(trouble.last);
  if (*trouble.brokers.begin() >= 0) {  // else one disk tells it, whose node is known
    finding.because += absl::StrFormat(", by broker%s %s", trouble.brokers.size() == 1 ? "" : "s",
                                       absl::StrJoin(trouble.brokers, ", "));
  }
  finding.next = words.help;
  if (trouble.has_topic)
    finding.next =
        "the topic exists now; if the error continues, check the client's partition number";
  return finding;
}

WhyFindings RefusedNow(const std::vector<ClientTrouble>& troubles) {
  WhyFindings findings;
  std::map<std::string, size_t> found;  // by client
  size_t left_out = 0;
  for (const ClientTrouble& trouble : troubles) {
    if (trouble.of_own_tool() || !trouble.goes_on() || !trouble.harms()) continue;
    const std::string client = trouble.Client();
    if (found.contains(client)) continue;  // its worst is there already
    if (findings.size() == kMostClients) {
      ++left_out;
      continue;
    }
    found[client] = findings.size();
    findings.push_back(FindingOf(trouble));
    if (!client.empty()) findings.back().next = Suggestion("why client {client}", client).text();
  }
  if (left_out > 0) {
    findings.back().what += absl::StrFormat("; and so are %d more clients", left_out);
  }
  return findings;
}

WhyFindings SlowNow(const std::vector<RememberedEvent>& events) {
  std::map<std::pair<int32_t, std::string>, WhyFinding> slow;
  std::map<std::pair<int32_t, std::string>, int64_t> longest;
  for (const auto& [broker, age, event] : events) {
    if (!event.has_slow_sync() || age >= ClientTrouble::kStillMs) continue;
    const std::pair key(broker, event.slow_sync().directory());
    longest[key] = std::max(longest[key], event.slow_sync().longest_ms());
    const bool goes_on = event.time_ms() - event.since_ms() >= kStumbleMs;
    if (longest[key] < kVerySlowMs && !goes_on) continue;
    WhyFinding& finding = slow[key];
    finding.weight = Weight::kNext;
    finding.kind = "slow-sync";
    finding.what = absl::StrFormat(
        "the disk of %s on broker %d is slow: it took %d ms to make records durable", key.second,
        broker, longest[key]);
    finding.since = event.since_ms();
    finding.because = absl::StrFormat("it took longer than usual %s; producers wait for it",
                                      Times(event.total()));
    finding.next = "quorate doctor   # measures it";
  }
  WhyFindings findings;
  for (auto& [key, finding] : slow) findings.push_back(std::move(finding));
  return findings;
}

}  // namespace quorate
