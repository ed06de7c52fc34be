#include "cli/why/why_first_use.h"

#include <algorithm>
#include <map>

#include "absl/strings/numbers.h"
#include "base/status_macros.h"
#include "cli/config/described_configs.h"
#include "cluster/topic_metadata.h"
#include "diagnosis/first_use_findings.h"
#include "proto/kafka/messages/describe_cluster.h"

namespace quorate {
namespace {

// The topics that nobody has needed yet.
absl::StatusOr<std::vector<FirstUse>> NotMadeYet(BrokerClients& clients) {
  Q_ASSIGN_OR_RETURN(AdminClient* const any, clients.Any());
  std::vector<std::string> topics;
  for (const FirstUse& use : kFirstUses) topics.emplace_back(use.topic);
  Q_ASSIGN_OR_RETURN(const auto answer, MetadataOf(*any, topics, clients.timeout_ms()));
  std::vector<FirstUse> absent;
  for (const FirstUse& use : kFirstUses) {
    const bool there = std::ranges::any_of(answer.topics, [&use](const auto& topic) {
      return topic.name == use.topic && !topic.partitions.empty();
    });
    if (!there) absent.push_back(use);
  }
  return absent;
}

// The most that any broker asks for: a client may come to that one.
absl::StatusOr<std::map<std::string, int32_t>> WantedReplicas(BrokerClients& clients) {
  std::vector<std::string> keys;
  for (const FirstUse& use : kFirstUses) keys.emplace_back(use.replicas_key);
  Q_ASSIGN_OR_RETURN(const BrokerSettings settings, SettingsOfBrokers(clients, keys));
  std::map<std::string, int32_t> wanted;
  for (const auto& [key, values] : settings) {
    for (const auto& [broker, text] : values) {
      int32_t value = 0;
      if (absl::SimpleAtoi(text, &value)) wanted[key] = std::max(wanted[key], value);
    }
  }
  return wanted;
}

// Also those that are down: they count when the topic is made.
absl::StatusOr<int32_t> BrokersKnown(BrokerClients& clients) {
  Q_ASSIGN_OR_RETURN(AdminClient* const any, clients.Any());
  kafka::DescribeClusterRequest request;
  request.include_fenced_brokers = true;
  Q_ASSIGN_OR_RETURN(const auto cluster, any->Call(request, clients.timeout_ms()));
  Q_RETURN_IF_ERROR(CheckCode(cluster.error_code));
  return static_cast<int32_t>(cluster.brokers.size());
}

absl::StatusOr<WhyFindings> FindFirstUseProblems(BrokerClients& clients) {
  WhyFindings findings;
  Q_ASSIGN_OR_RETURN(const std::vector<FirstUse> absent, NotMadeYet(clients));
  if (absent.empty()) return findings;
  Q_ASSIGN_OR_RETURN(const auto wanted, WantedReplicas(clients));
  Q_ASSIGN_OR_RETURN(const int32_t brokers, BrokersKnown(clients));
  for (const FirstUse& use : absent) {
    const auto found = wanted.find(std::string(use.replicas_key));
    if (found == wanted.end()) continue;
    if (auto finding = CannotBegin(use, found->second, brokers)) {
      findings.push_back(*std::move(finding));
    }
  }
  return findings;
}

}  // namespace

WhyFindings WhyCannotBegin(BrokerClients& clients, std::vector<std::string>* missing) {
  absl::StatusOr<WhyFindings> findings = FindFirstUseProblems(clients);
  if (findings.ok()) return *std::move(findings);
  missing->push_back("whether groups and transactions can begin: " +
                     std::string(findings.status().message()));
  return {};
}

}  // namespace quorate
