#include "client/rdkafka/java_properties.h"

#include <algorithm>

#include "absl/strings/ascii.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_replace.h"

namespace quorate {
namespace {

// A numeric property whose name, range or unit differs in librdkafka.
struct JavaNumber {
  const char* java;
  const char* rdkafka;
  int64_t min;
  int64_t max;
  int64_t unit = 1;
};

constexpr JavaNumber kJavaNumbers[] = {
    {"batch.size", "batch.size", 1, INT32_MAX},
    {"buffer.memory", "queue.buffering.max.kbytes", 1, INT32_MAX, 1024},
    {"connections.max.idle.ms", "connections.max.idle.ms", 0, INT32_MAX},
    {"fetch.max.bytes", "fetch.max.bytes", 0, 2'147'483'135},
    {"fetch.max.wait.ms", "fetch.wait.max.ms", 0, 300'000},
    {"fetch.min.bytes", "fetch.min.bytes", 1, 100'000'000},
    {"max.partition.fetch.bytes", "max.partition.fetch.bytes", 1, 1'000'000'000},
    {"max.poll.interval.ms", "max.poll.interval.ms", 1, 86'400'000},
    {"max.request.size", "message.max.bytes", 1000, 1'000'000'000},
    {"receive.buffer.bytes", "socket.receive.buffer.bytes", 0, 100'000'000},
    {"request.timeout.ms", "request.timeout.ms", 1, 900'000},
    {"retry.backoff.ms", "retry.backoff.ms", 1, 300'000},
    {"send.buffer.bytes", "socket.send.buffer.bytes", 0, 100'000'000},
};

// Keys, and prefixes that end with a dot.
constexpr std::string_view kJavaOnlyKeys[] = {"auto.include.jmx.reporter",
                                              "client.dns.lookup",
                                              "compression.gzip.level",
                                              "compression.lz4.level",
                                              "compression.zstd.level",
                                              "default.api.timeout.ms",
                                              "enable.metrics.push",
                                              "exclude.internal.topics",
                                              "group.protocol",
                                              "group.remote.assignor",
                                              "interceptor.classes",
                                              "key.deserializer",
                                              "key.serializer",
                                              "max.poll.records",
                                              "metadata.max.idle.ms",
                                              "metadata.recovery.",
                                              "metric.reporters",
                                              "metrics.",
                                              "partitioner.",
                                              "retry.backoff.max.ms",
                                              "sasl.client.",
                                              "sasl.login.",
                                              "security.providers",
                                              "share.",
                                              "socket.connection.setup.timeout.max.ms",
                                              "ssl.keymanager.algorithm",
                                              "ssl.protocol",
                                              "ssl.provider",
                                              "ssl.secure.random.implementation",
                                              "ssl.trustmanager.algorithm",
                                              "transaction.two.phase.commit.enable",
                                              "value.deserializer",
                                              "value.serializer"};

bool IsJavaOnly(std::string_view key) {
  return std::ranges::any_of(kJavaOnlyKeys, [key](std::string_view known) {
    return known.ends_with('.') ? key.starts_with(known) : key == known;
  });
}

std::string LowerValueOf(const ClientProperties& properties, const char* key) {
  const auto found = properties.find(key);
  return found == properties.end() ? "" : absl::AsciiStrToLower(found->second);
}

void TranslateJavaNumbers(ClientProperties* properties) {
  for (const JavaNumber& rule : kJavaNumbers) {
    auto entry = properties->extract(rule.java);
    if (entry.empty()) continue;
    if (int64_t number = 0; absl::SimpleAtoi(entry.mapped(), &number) && number >= -1)
      entry.mapped() = std::to_string(std::clamp(number / rule.unit, rule.min, rule.max));
    properties->try_emplace(rule.rdkafka, entry.mapped());
  }
}

}  // namespace

std::vector<std::string> TranslateJavaProperties(ClientProperties* properties) {
  TranslateJavaNumbers(properties);
  ClientProperties& all = *properties;
  if (LowerValueOf(all, "auto.offset.reset") == "none") all["auto.offset.reset"] = "error";
  if (LowerValueOf(all, "group.protocol") == "classic") all.erase("group.protocol");
  if (LowerValueOf(all, "partitioner.ignore.keys") == "true") {
    all.erase("partitioner.ignore.keys");
    all.try_emplace("partitioner", "random");
  }
  if (auto level = all.extract("compression." + LowerValueOf(all, "compression.type") + ".level"))
    all.try_emplace("compression.level", level.mapped());
  if (const auto strategy = all.find("partition.assignment.strategy"); strategy != all.end()) {
    absl::StrReplaceAll({{"org.apache.kafka.clients.consumer.", ""},
                         {"RangeAssignor", "range"},
                         {"StickyAssignor", "cooperative-sticky"},
                         {"RoundRobinAssignor", "roundrobin"},
                         {"CooperativeStickyAssignor", "cooperative-sticky"}},
                        &strategy->second);
    // librdkafka cannot mix eager and cooperative assignors, as Java's default list does.
    if (strategy->second.find("cooperative") != std::string::npos)
      strategy->second = strategy->second.substr(0, strategy->second.find(','));
  }
  std::vector<std::string> removed;
  for (const auto& [key, value] : all) {
    if (IsJavaOnly(key)) removed.push_back(key);
  }
  for (const std::string& key : removed) all.erase(key);
  return removed;
}

void DefaultToIdempotence(ClientProperties* properties) {
  constexpr int kMaxInFlight = 5;
  for (const auto& [key, value] : *properties) {
    int number = 0;
    if (!absl::SimpleAtoi(value, &number)) continue;
    // librdkafka has two names for each of these.
    if ((key.ends_with("acks") && number != -1) || (key.ends_with("retries") && number == 0) ||
        (key.starts_with("max.in.flight") && number > kMaxInFlight))
      return;
  }
  properties->try_emplace("enable.idempotence", "true");
}

}  // namespace quorate
