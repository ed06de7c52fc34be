#include "chaos/verdict_json.h"

#include <chrono>
#include <nlohmann/json.hpp>
#include <optional>

#include "absl/status/status.h"
#include "base/json_fields.h"
#include "base/json_parse.h"
#include "chaos/silence.h"

namespace quorate::chaos {
namespace {

using nlohmann::json;

int64_t Ms(Micros time) { return std::chrono::duration_cast<Millis>(time).count(); }

json AsJson(const Finding& finding, MonoTime begin, MonoTime now) {
  return {{"kind", KindName(finding.kind)},
          {"text", finding.ToString()},
          {"records", finding.records},
          {"topic", finding.topic},
          {"client", finding.client.id},
          {"service", finding.client.service},
          {"client_host", finding.client.host},
          {"library", finding.client.software},
          {"library_version", finding.client.version},
          {"reader", finding.reader},
          {"beside", finding.beside},
          {"at_ms", Ms(finding.at - begin)},
          {"before_ms", Ms(now - finding.at)},
          {"settings_were_right", finding.settings_were_right()},
          {"advice", finding.advice}};
}

json EventsOf(const Evidence& evidence) {
  json events = json::array();
  for (const Failure& failure : evidence.failures) {
    events.push_back({{"what", failure.what},
                      {"at_ms", Ms(failure.at - evidence.begin)},
                      {"until_ms", Ms(failure.until - evidence.begin)},
                      {"times", failure.times}});
  }
  return events;
}

}  // namespace

std::string VerdictJson(const Evidence& evidence, const Verdict& judged, MonoTime now) {
  json found = json::array();
  json notes = json::array();
  for (const Finding& finding : judged.findings) {
    (finding.is_note ? notes : found).push_back(AsJson(finding, evidence.begin, now));
  }
  int64_t records = evidence.deleted;
  for (const auto& [partition, sent] : evidence.sent) records += static_cast<int64_t>(sent.size());
  for (const auto& [topic, unanswered] : evidence.unanswered) records += unanswered.records;
  int64_t failures = 0;
  for (const Failure& failure : evidence.failures) failures += failure.times;
  json seconds = json::array();
  for (const Second& second : evidence.timeline) {
    seconds.push_back({second.written, second.read, Ms(second.slowest)});
  }
  const std::optional<Silence> silence = LongestSilence(evidence);
  const json verdict = {
      {"silence", silence ? json(silence->ToString(evidence.begin)) : json()},
      {"schema", "quorate.chaos.verdict/1"},
      {"findings", found},
      {"notes", notes},
      {"checked", judged.coverage.checked},
      {"not_checked", judged.coverage.not_checked},
      {"results_checked", judged.coverage.covers_results},
      {"consumes", judged.coverage.consumes},
      {"checked_kinds", judged.coverage.kinds},
      {"unproven", judged.coverage.unproven},
      {"clients", evidence.clients.size()},
      {"failures", failures},
      {"records_written", records},
      {"records_not_judged", evidence.forgotten + judged.not_judged},
      {"records_pending", judged.pending},
      {"events", EventsOf(evidence)},
      {"duration_ms", evidence.timeline.empty() ? 0 : Ms(now - evidence.begin)},
      {"seconds", {{"columns", {"written", "read", "slowest_ms"}}, {"rows", seconds}}}};
  return verdict.dump(2, ' ', false, json::error_handler_t::replace) + "\n";
}

Coverage CoverageIn(const std::string& verdict) {
  const json parsed = ParseJson(verdict);
  JsonFields fields(parsed);
  Coverage coverage;
  fields.ReadOptional("checked", &coverage.checked);
  fields.ReadOptional("not_checked", &coverage.not_checked);
  fields.ReadOptional("results_checked", &coverage.covers_results);
  fields.ReadOptional("unproven", &coverage.unproven);
  fields.ReadOptional("consumes", &coverage.consumes);
  std::vector<std::string> kinds;
  fields.ReadOptional("checked_kinds", &kinds);
  coverage.kinds = {kinds.begin(), kinds.end()};
  return coverage;
}

std::string WorksJson(const std::vector<Work>& works) {
  json all = json::array();
  for (const Work& work : works) {
    json items = json::array();
    for (const WorkItem& item : work.items) {
      items.push_back({{"topic", item.input.first},
                       {"partition", item.input.second},
                       {"offset", item.offset},
                       {"name", item.name},
                       {"overtaken", item.is_overtaken},
                       {"sent_twice", item.is_sent_twice},
                       {"number", item.number},
                       {"expected", item.expected},
                       {"retried", item.is_retried},
                       {"results", item.results}});
    }
    all.push_back({{"results", work.results},
                   {"by_key", work.by_key},
                   {"allow_duplicates", work.allows_duplicates},
                   {"poison", work.has_poison},
                   {"poison_at_gap", work.poison_at_gap},
                   {"baseline", work.baseline},
                   {"violation", work.violation},
                   {"refusal", work.refusal},
                   {"failed_call", work.had_failed_call},
                   {"items", items}});
  }
  return json{{"works", all}}.dump(-1, ' ', false, json::error_handler_t::replace);
}

absl::StatusOr<std::vector<Work>> ParseWorks(const std::string& text) {
  std::vector<Work> works;
  if (text.empty()) return works;
  const json parsed = ParseJson(text);
  JsonFields fields(parsed);
  fields.ReadEach("works", [&works](auto& one) {
    Work& work = works.emplace_back();
    one.Read("results", &work.results);
    one.ReadOptional("by_key", &work.by_key);
    one.ReadOptional("allow_duplicates", &work.allows_duplicates);
    one.ReadOptional("poison", &work.has_poison);
    one.ReadOptional("poison_at_gap", &work.poison_at_gap);
    one.ReadOptional("baseline", &work.baseline);
    one.ReadOptional("violation", &work.violation);
    one.ReadOptional("refusal", &work.refusal);
    one.ReadOptional("failed_call", &work.had_failed_call);
    one.ReadEach("items", [&work](auto& given) {
      WorkItem& item = work.items.emplace_back();
      given.Read("topic", &item.input.first);
      given.Read("partition", &item.input.second);
      given.Read("offset", &item.offset);
      given.Read("name", &item.name);
      given.ReadOptional("overtaken", &item.is_overtaken);
      given.ReadOptional("sent_twice", &item.is_sent_twice);
      given.ReadOptional("number", &item.number);
      given.ReadOptional("expected", &item.expected);
      given.ReadOptional("retried", &item.is_retried);
      given.Read("results", &item.results);
    });
  });
  if (!fields.ok()) return absl::InvalidArgumentError(fields.error());
  return works;
}

}  // namespace quorate::chaos
