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

bool IsText(const std::string& name) { return IsUtf8(name) && Printable(name) == name; }

std::string KindOf(const pb::Refusal& refusal) {
  pb::Refusal kind = refusal;
  if (!refusal.client_id().empty()) kind.clear_client_host();
  return kind.SerializeAsString();
}

FindingScope ScopeOf(const ClientTrouble& trouble) {
  const pb::Refusal& refusal = trouble.refusal;
  FindingScope scope = {.brokers = trouble.brokers, .group = refusal.group()};
  scope.brokers.erase(-1);  // One disk tells it, whose node is known.
  if (!refusal.topic().empty()) scope.topics = {refusal.topic()};
  if (refusal.others()) return scope;
  for (const std::string& host : trouble.hosts) scope.clients.insert({refusal.client_id(), host});
  if (scope.clients.empty()) scope.clients.insert({refusal.client_id(), ""});
  return scope;
}

}  // namespace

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
  // The clients and groups of a cluster test, which fences and expires them on purpose.
  if (client_id.starts_with("quorate-chaos-")) return true;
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
  const pb::Refusal& refusal = trouble.refusal;
  const RefusalWords words = WordsFor(refusal);
  WhyFinding finding(refusal.fault() == pb::Refusal::NONE ? Problem::kClientRejected
                                                          : Problem::kClientCannotConnect,
                     ScopeOf(trouble), {{"error", words.why}, {"count", trouble.count}});
  if (finding.problem == Problem::kClientRejected) {
    finding.evidence["error_code"] = refusal.error();
    finding.evidence.insert(words.asked.empty() ? Facts::value_type("is_any_request", true)
                                                : Facts::value_type("request", words.asked));
  }
  finding.weight = trouble.goes_on() ? Weight::kNow : Weight::kWas;
  finding.since = trouble.run_since;
  if (trouble.run_since > trouble.since) finding.evidence["first_time_ms"] = trouble.since;
  if (trouble.count > 1) finding.evidence["last_time_ms"] = trouble.last;
  const Facts names = {{"topic", refusal.topic().empty() ? "TOPIC" : refusal.topic()},
                       {"group", refusal.group().empty() ? "GROUP" : refusal.group()}};
  finding.remedies = {
      {trouble.has_topic ? Remedy::kCheckPartitionNumber : Remedy::kForError, names, words.help}};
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
    if (!client.empty())
      findings.back().remedies = {{Remedy::kExplainClient, {{"client", client}}}};
  }
  if (left_out > 0) findings.back().evidence["more_clients"] = left_out;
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
    WhyFinding finding(Problem::kSlowSync, {.brokers = {broker}},
                       {{"path", key.second}, {"sync_ms", longest[key]}, {"count", event.total()}});
    finding.since = event.since_ms();
    slow.insert_or_assign(key, std::move(finding));
  }
  WhyFindings findings;
  for (auto& [key, finding] : slow) findings.push_back(std::move(finding));
  return findings;
}

}  // namespace quorate
