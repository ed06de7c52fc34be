#include "chaos/control.h"

#include <algorithm>
#include <map>
#include <nlohmann/json.hpp>
#include <utility>
#include <vector>

#include "absl/strings/numbers.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_split.h"
#include "absl/time/time.h"
#include "base/error_reason.h"
#include "base/event_loop.h"
#include "chaos/jump.h"
#include "chaos/rule.h"
#include "chaos/verdict.h"
#include "chaos/verdict_json.h"

namespace quorate::chaos {
namespace {

using nlohmann::json;

constexpr char kRules[] = "/v1/rules";
constexpr char kNodes[] = "/v1/nodes/";
constexpr char kBrokers[] = "/v1/brokers";
constexpr char kVerdict[] = "/v1/verdict";
constexpr char kTimeline[] = "/v1/timeline";
constexpr char kServices[] = "/v1/services";
constexpr char kClients[] = "/v1/clients";
constexpr char kClock[] = "/v1/clock";
constexpr char kFailures[] = "/v1/failures";
constexpr absl::Duration kLife = absl::Minutes(10);
constexpr absl::Duration kLongestLife = absl::Hours(24);
constexpr size_t kMaxBody = 64 << 20;  // inputs that did not come out once each

HttpResponse Say(const json& body, int status = 200) {
  return {.status = status,
          .body = body.dump(2, ' ', false, json::error_handler_t::replace) + "\n"};
}

HttpResponse ErrorResponse(const absl::Status& why) {
  const int status = absl::IsNotFound(why)             ? 404
                     : absl::IsResourceExhausted(why)  ? 409
                     : absl::IsFailedPrecondition(why) ? 409
                                                       : 400;
  json body = {{"error", std::string(why.message())}};
  if (HasReason(why, ErrorReason::kLosesMajority)) body["loses_majority"] = true;
  return Say(body, status);
}

json RuleAsJson(const RuleEntry& entry, MonoTime now) {
  return {{"id", entry.id},
          {"rule", entry.rule.text},
          {"struck", entry.struck},
          {"last_client", entry.last_client},
          {"spent", entry.spent()},
          {"ends_in_ms", std::chrono::duration_cast<Millis>(entry.ends - now).count()}};
}

// The value of "name=value" behind the question mark; empty if it is not there.
std::string QueryOf(const std::string& target, const std::string& name) {
  const size_t question = target.find('?');
  if (question == std::string::npos) return "";
  for (const auto& part : absl::StrSplit(target.substr(question + 1), '&')) {
    const std::pair<std::string, std::string> pair = absl::StrSplit(part, absl::MaxSplits('=', 1));
    if (pair.first == name) return pair.second;
  }
  return "";
}

// How long a rule lives: "?for=30s", else kLife.
absl::StatusOr<Micros> LifeOf(const std::string& target) {
  absl::Duration life = kLife;
  if (target.find('?') != std::string::npos) {
    const std::string text = QueryOf(target, "for");
    if (!absl::ParseDuration(text, &life) || life <= absl::ZeroDuration() || life > kLongestLife) {
      return absl::InvalidArgumentError(
          absl::StrFormat("'%s': for=30s is expected, up to 24h", text));
    }
  }
  return Micros(absl::ToInt64Microseconds(life));
}

absl::Status NotOurs() {
  return absl::FailedPreconditionError(
      "this proxy did not start the cluster's processes; `quorate cluster up --chaos` does");
}

}  // namespace

ChaosControl::ChaosControl(EventLoop* loop, Network* network, ChaosProxy* proxy, Hands hands)
    : loop_(loop),
      proxy_(proxy),
      hands_(std::move(hands)),
      server_(loop, network, {.max_body = kMaxBody},
              [this](const HttpMessage& request, HttpServer::Reply reply) {
                Handle(request, std::move(reply));
              }) {}

void ChaosControl::Handle(const HttpMessage& request, HttpServer::Reply reply) {
  if (!IsMeantForLoopback(request)) {
    return reply(Say(
        {{"error", "only requests from local processes are accepted, not from web pages"}}, 403));
  }
  const std::string path = request.target.substr(0, request.target.find('?'));
  if (path.starts_with(kNodes)) return HandleNode(request, path, std::move(reply));
  if (path == kBrokers && request.method == "GET") {
    json brokers = json::array();
    for (const Endpoint& broker : proxy_->brokers()) brokers.push_back(broker.ToString());
    return reply(Say({{"schema", "quorate.chaos.brokers/1"}, {"brokers", brokers}}));
  }
  if (path == kClients && request.method == "GET") {
    const std::string service = QueryOf(request.target, "service");
    return reply(service.empty() ? HandleClients() : HandleService(service));
  }
  if (path == kServices && request.method == "POST") {
    proxy_->NameServices();
    return reply(Say(json::object()));
  }
  if (path == kVerdict) return HandleVerdict(request.body, std::move(reply));
  if (path == kTimeline && request.method == "GET") {
    return reply({.body = VerdictJson(proxy_->witness().evidence(), Verdict(), loop_->Now())});
  }
  if (path == kFailures && request.method == "POST") {
    proxy_->witness().OnFailure(request.body, path == request.target
                                                  ? Micros(0)
                                                  : LifeOf(request.target).value_or(Micros(0)));
    return reply(Say(json::object()));
  }
  if (path == kClock && request.method == "POST") return HandleClock(request, std::move(reply));
  if (path == kRules || path.starts_with(std::string(kRules) + "/")) {
    return reply(HandleRules(request, path));
  }
  reply(ErrorResponse(
      absl::NotFoundError(absl::StrFormat("there are %s, %s, %s, %s, %s and %sN/...", kRules,
                                          kBrokers, kClients, kVerdict, kClock, kNodes))));
}

HttpResponse ChaosControl::HandleRules(const HttpMessage& request, const std::string& path) {
  RuleBook& rules = proxy_->rules();
  const MonoTime now = loop_->Now();
  const bool all = path == kRules;
  if (request.method == "GET" && all) {
    json list = json::array();
    for (const RuleEntry& entry : rules.List(now)) list.push_back(RuleAsJson(entry, now));
    return Say({{"schema", "quorate.chaos.rules/1"}, {"rules", list}});
  }
  if (request.method == "POST" && all) {
    const absl::StatusOr<Micros> life = LifeOf(request.target);
    if (!life.ok()) return ErrorResponse(life.status());
    absl::StatusOr<Rule> rule = ParseRule(request.body);
    if (!rule.ok()) return ErrorResponse(rule.status());
    const absl::StatusOr<int64_t> id = rules.Add(*std::move(rule), now, *life);
    if (!id.ok()) return ErrorResponse(id.status());
    return Say(RuleAsJson(rules.List(now).back(), now), 201);
  }
  if (request.method == "DELETE") {
    if (all) {
      rules.Clear();
      return Say(json::object());
    }
    int64_t id = 0;
    if (!absl::SimpleAtoi(path.substr(sizeof(kRules)), &id)) {
      return ErrorResponse(absl::InvalidArgumentError("a rule is named by its number"));
    }
    const absl::Status removed = rules.Remove(id);
    return removed.ok() ? Say(json::object()) : ErrorResponse(removed);
  }
  return Say({{"error", request.method + " is not for " + path}}, 405);
}

HttpResponse ChaosControl::HandleClients() {
  const Evidence& evidence = proxy_->witness().evidence();
  json clients = json::array();
  for (const Client& client : evidence.clients) {
    clients.push_back({{"client", client.id},
                       {"host", client.host},
                       {"library", client.software},
                       {"library_version", client.version}});
  }
  std::set<std::string> topics;
  for (const auto& [partition, records] : evidence.sent) topics.insert(partition.first);
  for (const auto& [topic, unanswered] : evidence.unanswered) topics.insert(topic);
  std::set<std::string> read;
  for (const auto& [partition, next] : evidence.fetched) read.insert(partition.first);
  return Say({{"schema", "quorate.chaos.clients/1"},
              {"clients", clients},
              {"refusals", proxy_->refusals()},
              {"topics_written", topics},
              {"topics_read", read},
              {"transactional_ids", evidence.transactional_ids},
              {"groups", proxy_->witness().Groups()}});
}

HttpResponse ChaosControl::HandleService(const std::string& name) {
  const Evidence& evidence = proxy_->witness().evidence();
  const auto is_own = [&](int32_t client) { return evidence.clients[client].service == name; };
  std::set<std::string> groups;
  for (const auto& [id, group] : evidence.groups) {
    if (std::ranges::any_of(group.clients, is_own)) groups.insert(id);
  }
  std::set<std::string> topics;
  for (const auto& [partition, records] : evidence.sent) {
    const auto has_sent = [&](const auto& one) { return is_own(one.second.sendings[0].client); };
    if (std::ranges::any_of(records, has_sent)) topics.insert(partition.first);
  }
  std::set<std::string> ids;
  for (const auto& [id, client] : evidence.transactional_clients) {
    if (is_own(client)) ids.insert(id);
  }
  return Say({{"topics_written", topics}, {"transactional_ids", ids}, {"groups", groups}});
}

void ChaosControl::HandleVerdict(const std::string& body, HttpServer::Reply reply) {
  absl::StatusOr<std::vector<Work>> works = ParseWorks(body);
  if (!works.ok()) return reply(ErrorResponse(works.status()));
  auto judge = [this, works = *std::move(works), read_at = loop_->Now(),
                reply = std::move(reply)](const absl::StatusOr<FinalLogs>& logs) mutable {
    if (!logs.ok()) return reply(ErrorResponse(logs.status()));
    const Evidence& evidence = proxy_->witness().evidence();
    reply({.body = VerdictJson(evidence, Judge(evidence, *logs, works, read_at), loop_->Now())});
  };
  hands_.read_logs(proxy_->witness().Partitions(), std::move(judge));
}

void ChaosControl::HandleClock(const HttpMessage& request, HttpServer::Reply reply) {
  const absl::StatusOr<Millis> by = ParseJump(QueryOf(request.target, "by"));
  if (!by.ok()) return reply(ErrorResponse(by.status()));
  if (hands_.age == nullptr) return reply(ErrorResponse(NotOurs()));
  hands_.age(*by, [this, by = *by, reply = std::move(reply)](const absl::Status& status) mutable {
    if (!status.ok()) return reply(ErrorResponse(status));
    proxy_->witness().OnFailure(
        absl::StrFormat("clock +%s", absl::FormatDuration(absl::Milliseconds(by.count()))));
    reply(Say(json::object()));
  });
}

void ChaosControl::HandleNode(const HttpMessage& request, const std::string& path,
                              HttpServer::Reply reply) {
  const std::vector<std::string> parts =
      absl::StrSplit(path.substr(std::string(kNodes).size()), '/');
  int32_t node = kAllNodes;
  if (request.method != "POST" || parts.size() != 2 ||
      (parts[0] != "all" && (!absl::SimpleAtoi(parts[0], &node) || node < 0))) {
    return reply(
        ErrorResponse(absl::InvalidArgumentError("POST " + std::string(kNodes) + "2/kill")));
  }
  const bool is_outage = parts[1] == "outage";
  if (hands_.order_node == nullptr && !is_outage) return reply(ErrorResponse(NotOurs()));
  std::map<std::string, std::string> options;
  for (const char* const option : kEventOptions) options[option] = QueryOf(request.target, option);
  const absl::StatusOr<EventTiming> timing = ParseEventTiming(parts[1], options);
  if (!timing.ok()) return reply(ErrorResponse(timing.status()));
  if (node == kAllNodes && timing->linger > Micros(0)) {
    return reply(ErrorResponse(
        absl::InvalidArgumentError("--linger needs a broker that is left to send metadata")));
  }
  // Who has several orders for one event tells of it by himself.
  const bool breaks = parts[1] != "start" && parts[1] != "resume" && parts[1] != "heal" &&
                      QueryOf(request.target, "quiet") != "1";
  const std::string what =
      breaks ? absl::StrFormat("%s %s%s", parts[1],
                               node == kAllNodes ? "all nodes" : "node " + parts[0], timing->Text())
             : "";
  auto done = [this, what, node, timing = *timing,
               reply = std::move(reply)](const absl::Status& status) mutable {
    if (status.ok()) proxy_->OnDeparture(node, timing);
    if (status.ok() && !what.empty())
      proxy_->witness().OnFailure(what, timing.span(), timing.old_address != OldAddress::kKept);
    reply(status.ok() ? Say(json::object()) : ErrorResponse(status));
  };
  if (is_outage) return done(proxy_->BeginOutage(node, timing->duration));
  const bool anyway = QueryOf(request.target, "anyway") == "1";
  hands_.order_node(node, parts[1], anyway, *timing, std::move(done));
}

}  // namespace quorate::chaos
