#include "diagnosis/checks.h"

#include "absl/strings/str_format.h"
#include "admin/configs.h"
#include "admin/nodes.h"
#include "admin/suggestion.h"
#include "admin/topics.h"
#include "admin/transactions.h"
#include "diagnosis/acl_findings.h"
#include "diagnosis/address_checks.h"
#include "diagnosis/certificate_findings.h"
#include "diagnosis/clock_findings.h"
#include "diagnosis/controller_checks.h"
#include "diagnosis/disk_findings.h"
#include "diagnosis/first_use_findings.h"
#include "diagnosis/group_findings.h"
#include "diagnosis/health_findings.h"
#include "diagnosis/kafka_checks.h"
#include "diagnosis/log_findings.h"
#include "diagnosis/membership_findings.h"
#include "diagnosis/open_files_findings.h"
#include "diagnosis/quorum_findings.h"
#include "diagnosis/quota_checks.h"
#include "diagnosis/reassignment_checks.h"
#include "diagnosis/responsive_brokers.h"
#include "diagnosis/service_checks.h"
#include "diagnosis/timestamp_checks.h"
#include "metadata/config/config_text.h"
#include "metadata/partition_recovery.h"
#include "proto/kafka/group_apis.h"

namespace quorate {
namespace {

// `quorate why` asks for some more than what counts as now: clocks differ.
constexpr WallMillis kLatelyMs = 10 * 60 * 1000;

std::vector<RememberedEvent> EventsIn(const std::map<int32_t, pb::NodeAnswer>& responses) {
  std::vector<RememberedEvent> events;
  for (const auto& [id, response] : responses) {
    for (const pb::NodeEvent& event : response.events().events())
      events.push_back({id, response.time_ms() - event.time_ms(), event});
  }
  std::ranges::stable_sort(events, {}, [](const auto& one) { return one.event.time_ms(); });
  return events;
}

bool MayHaveLostTransactions(const MetadataImage& image) {
  const TopicImage* const topic = image.FindTopicByName(kTransactionTopic);
  bool may_have = RescuesBefore(image.index()) > 0;
  if (topic == nullptr) return may_have;
  for (const auto& [index, state] : topic->partitions) {
    may_have |= FirstCompleteEpoch(state) > LeaderEpoch(0);
  }
  return may_have;
}

// Of the disk that has the smallest part left; nothing if that is not known.
void NoteSpace(NodeId broker, const pb::Disks& disks,
               std::map<NodeId, CheckResults::Space>* space) {
  for (const auto& directory : disks.directories()) {
    if (directory.total_bytes() <= 0 || directory.free_bytes() < 0) continue;
    const CheckResults::Space here = {directory.free_bytes(), directory.total_bytes()};
    const auto share = [](const CheckResults::Space& one) {
      return static_cast<double>(one.free_bytes) / static_cast<double>(one.total_bytes);
    };
    const auto [known, is_first] = space->emplace(broker, here);
    if (!is_first && share(here) < share(known->second)) known->second = here;
  }
}

void CheckMachines(BrokerClients& clients, CheckResults* out) {
  if (clients.is_kafka()) {
    for (const auto& [id, address] : clients.brokers()) {
      const absl::StatusOr<pb::Disks> disks = ReadKafkaDisks(clients.At(id));
      if (disks.ok()) AddFindings(FullDisks(id, *disks, clients.clock().WallNow()), &out->causes);
      if (!disks.ok())
        out->missing.push_back(
            absl::StrFormat("disks of broker %d: %s", id, disks.status().message()));
    }
    return;
  }
  pb::NodeQuestion disks;
  disks.mutable_describe_disks()->set_below_percent(kTightPercent);
  pb::NodeQuestion certificates;
  certificates.mutable_list_certificates();
  for (const auto& [id, response] :
       AskQuorateBrokers(clients, disks, "disks").Take(&out->missing)) {
    NoteSpace(NodeId(id), response.disks(), &out->space);
    AddFindings(FullDisks(id, response.disks(), response.time_ms()), &out->causes);
    AddFindings(LogFindings(id, response.disks()), &out->causes);
    AddFindings(ExhaustedOpenFiles(id, response.disks().open_files()), &out->causes);
    if (auto clock = WrongClock(id, response)) out->causes.push_back(*std::move(clock));
    // A broker of an older version has none, and does not know the question.
    if (const auto listed = AskNode(clients.At(id), certificates); listed.ok()) {
      AddFindings(CertificateTroubles(id, *listed), &out->causes);
      AddFindings(KeySetTroubles(id, *listed), &out->causes);
    }
  }
}

// For a topic that does not exist yet. Returns whether the brokers' settings could be read.
bool CheckFirstUse(BrokerClients& clients, const FirstUse& use, size_t brokers,
                   WhyFindings* findings, Gaps* gaps) {
  const std::string key(use.replicas_key);
  absl::StatusOr<BrokerSettings> settings = SettingsOfBrokers(clients, {key}).Take(gaps);
  if (!settings.ok()) {
    gaps->push_back("whether groups and transactions can begin: " +
                    std::string(settings.status().message()));
    return false;
  }
  int64_t wanted = 0;  // the highest value, as a client may come to any broker
  for (const auto& [id, text] : (*settings)[key])
    wanted = std::max(wanted, ParseInteger(text).value_or(0));
  if (auto finding = CannotBegin(use, static_cast<int32_t>(wanted), static_cast<int32_t>(brokers)))
    findings->push_back(*std::move(finding));
  return true;
}

std::vector<RememberedEvent> AskGroupEvents(BrokerClients& clients, const std::string& group,
                                            bool of_deliveries, Gaps* gaps) {
  pb::NodeQuestion question;
  question.mutable_read_events()->set_group(group);
  auto events = EventsIn(AskQuorateBrokers(clients, question, "group events").Take(gaps));
  std::erase_if(events, [of_deliveries](const RememberedEvent& one) {
    return IsDeliveryEvent(one.event.group().kind()) != of_deliveries;
  });
  return events;
}

void CheckClients(BrokerClients& clients, const MetadataImage& image, CheckResults* out) {
  const std::vector<RememberedEvent> incidents = AskIncidents(clients, kLatelyMs, &out->missing);
  std::vector<ClientTrouble> troubles = SumUp(incidents);
  ResolveNewTopics(image, &troubles);
  for (const ClientTrouble& trouble : troubles) {
    if (!trouble.of_own_tool()) out->rejected.push_back(CurrentFindingOf(clients, trouble));
  }
  WhyFindings refused = RefusedNow(troubles);
  if (refused.empty()) {  // Some denials cause no error, as in report-only mode.
    Gaps named_above;
    refused = DeniedRequests(clients, "", &named_above);
    std::erase_if(refused,
                  [](const WhyFinding& one) { return one.weight == WhyFinding::Weight::kWas; });
  }
  // Report-only denials keep the exit code at 0: the rolling restart into that mode waits for it.
  for (WhyFinding& one : refused) {
    if (one.weight == WhyFinding::Weight::kNext) one.weight = WhyFinding::Weight::kWas;
  }
  AddFindings(std::move(refused), &out->findings);
  AddFindings(SlowNow(incidents), &out->findings);
}

void CheckControllers(BrokerClients& clients, const MetadataImage& image, bool has_controller,
                      CheckResults* out) {
  out->controllers = PollControllersIfAble(clients, &out->missing);
  // This comes last: during an election it delays all later responses of its connection.
  if (has_controller) {
    const absl::StatusOr<QuorumView> quorum = DescribeQuorum(clients);
    if (quorum.ok()) out->quorum = *quorum;
    // A cluster with ZooKeeper has no quorum.
    if (!quorum.ok() &&
        kafka::CarriedError(quorum.status()) != kafka::KafkaError::kUnsupportedVersion)
      out->missing.push_back("controllers: " + std::string(quorum.status().message()));
  }
  if (out->quorum) {
    const WhyFindings split = SecondQuorum(*out->quorum, out->controllers);
    out->causes.insert(out->causes.begin(), split.begin(), split.end());
    if (split.empty()) AddFindings(RejectedNodes(out->controllers), &out->causes);
  }
  AddFindings(UnreachableVoters(out->controllers), &out->findings);
  AddFindings(CheckVoterAddresses(clients, out->quorum), &out->findings);
  for (const PolledController& one : out->controllers) {
    if (!one.view.ok() || (out->quorum && one.view->node_id != out->quorum->leader_id)) continue;
    for (const int32_t node : one.view->forked_nodes) out->forked.emplace(node);
  }
  out->forked = ForkedMembers(std::move(out->forked), image, out->quorum);
}

}  // namespace

std::vector<RememberedEvent> GroupEvents(BrokerClients& clients, const std::string& group,
                                         std::vector<std::string>* missing) {
  return AskGroupEvents(clients, group, /*of_deliveries=*/false, missing);
}

std::vector<RememberedEvent> DeliveryEvents(BrokerClients& clients, const std::string& group,
                                            Gaps* gaps) {
  return AskGroupEvents(clients, group, /*of_deliveries=*/true, gaps);
}

std::vector<RememberedEvent> AskIncidents(BrokerClients& clients, WallMillis span,
                                          std::vector<std::string>* missing) {
  pb::NodeQuestion question;
  question.mutable_read_incidents()->set_since_ms(clients.clock().WallNow() - span);
  return EventsIn(AskQuorateBrokers(clients, question, "client errors").Take(missing));
}

WhyFindings WhyLogs(BrokerClients& clients, const std::string& subject,
                    std::vector<std::string>* missing) {
  pb::NodeQuestion question;
  question.mutable_describe_disks()->set_below_percent(1);  // so that partitions are not measured
  WhyFindings findings;
  for (const auto& [id, response] : AskQuorateBrokers(clients, question, "logs").Take(missing))
    AddFindings(LogFindings(id, response.disks(), subject), &findings);
  return findings;
}

WhyFindings WhyHangingTransactions(BrokerClients& clients, const MetadataImage& image,
                                   const std::string& subject, std::vector<std::string>* missing) {
  // A coordinator that is offline may know the transactions.
  // Apache Kafka has left transactions hanging without either (KIP-664).
  const bool may_have = clients.is_kafka() ? image.FindTopicByName(kTransactionTopic) != nullptr
                                           : MayHaveLostTransactions(image);
  if (!may_have || !AreCoordinatorsOnline(image)) return {};
  const std::string topic = subject.substr(0, subject.find('/'));
  const auto hanging = FindHangingTransactions(clients, image, topic);
  if (!hanging.ok()) {
    missing->push_back("open transactions: " + std::string(hanging.status().message()));
    return {};
  }
  WhyFindings findings;
  for (const HangingTransaction& one : *hanging) {
    const std::string name = absl::StrFormat("%s/%d", one.topic, one.partition);
    if (subject != topic && subject != name) continue;
    findings.push_back({Problem::kTransactionHanging,
                        {.partitions = {{one.topic, one.partition}}},
                        {{"offset", one.start_offset}, {"producer_id", one.producer_id}}});
    if (clients.is_kafka()) findings.back().because = Because::kNoCoordinator;
  }
  return findings;
}

WhyFindings WhyCannotBegin(BrokerClients& clients, const MetadataImage& image,
                           std::vector<std::string>* missing) {
  WhyFindings findings;
  for (const FirstUse& use : kFirstUses) {
    if (!use.is_common || image.FindTopicByName(use.topic) != nullptr) continue;
    // Also those that are down count.
    if (!CheckFirstUse(clients, use, image.brokers().size(), &findings, missing)) break;
  }
  return findings;
}

WhyFindings WhyShareGroupsCannotBegin(BrokerClients& clients, Gaps* gaps) {
  WhyFindings findings;
  const absl::Status known = MetadataOfTopic(clients, std::string(kShareStateTopic)).status();
  if (kafka::CarriedError(known) == kafka::KafkaError::kUnknownTopicOrPartition)
    CheckFirstUse(clients, *FirstUseOf(kShareStateTopic), clients.brokers().size(), &findings,
                  gaps);
  return findings;
}

WhyFindings MetadataFindings(const Troubles& troubles) {
  WhyFindings findings = DuplicateAddresses(troubles.image);
  AddFindings(FindingsIn(troubles, ""), &findings);
  AddFindings(IneffectiveAcls(troubles.image), &findings);
  return findings;
}

CheckResults CheckNodes(BrokerClients& all, const MetadataImage& image, const NodeScan& scan) {
  BrokerHealthView health = scan.health.value_or(BrokerHealthView());
  if (!scan.health && scan.has_controller) health = ReadBrokerHealth(all);
  // Without a controller, the metadata still lists the brokers that are down.
  WhyFindings silent =
      scan.is_client && scan.has_controller ? CheckAddresses(all, image, &health) : WhyFindings();
  CheckResults out;
  out.stalled = StalledBrokers(health);
  ResponsiveBrokers clients(&all, out.stalled);
  out.causes = HealthFindings(health, image);
  CheckMachines(clients, &out);
  AddFindings(std::move(silent), &out.causes);
  AddFindings(DuplicateBrokerIds(health, image, clients.clock().WallNow()), &out.findings);
  AddFindings(DifferentTokenKeys(clients), &out.findings);
  AddFindings(CheckReplicaSelectors(clients), &out.findings);
  if (scan.has_controller) {
    AddFindings(WhyHangingTransactions(clients, image, "", &out.missing), &out.findings);
    AddFindings(WhyCannotBegin(clients, image, &out.missing), &out.findings);
    AddFindings(CheckSchemaRegistry(clients, image), &out.findings);
    AddFindings(CheckTimestamps(clients, image, ""), &out.findings);
    AddFindings(CheckReassignmentSpeeds(clients, image, ""), &out.findings);
  }
  CheckClients(clients, image, &out);
  CheckControllers(clients, image, scan.has_controller, &out);
  return out;
}

WhyFindings AllFindings(const WhyFindings& metadata, const CheckResults& nodes,
                        const CheckResults& groups) {
  WhyFindings all = nodes.causes;
  AddFindings(metadata, &all);
  if (nodes.quorum) AddSilentVoters(*nodes.quorum, &all);
  AddFindings(nodes.findings, &all);
  AddFindings(groups.findings, &all);
  AddForkedNodes(nodes.forked, &all);
  return all;
}

WhyFindings RejectedOn(BrokerClients& clients, const MetadataImage& image, const std::string& topic,
                       Gaps* gaps) {
  std::vector<ClientTrouble> troubles = SumUp(AskIncidents(clients, kLatelyMs, gaps));
  std::erase_if(troubles, [&](const ClientTrouble& one) { return one.refusal.topic() != topic; });
  ResolveNewTopics(image, &troubles);
  return RefusedNow(troubles);
}

WhyFindings RejectedMembers(BrokerClients& clients, const std::string& group, Gaps* gaps) {
  constexpr size_t kMaxFindings = 10;
  WhyFindings findings;
  for (const ClientTrouble& one : SumUp(AskIncidents(clients, kLatelyMs, gaps))) {
    if (!one.of_own_tool() && one.refusal.group() == group && one.goes_on() && one.harms() &&
        findings.size() < kMaxFindings)
      findings.push_back(CurrentFindingOf(clients, one));
  }
  return findings;
}

WhyFinding CurrentFindingOf(BrokerClients& clients, const ClientTrouble& trouble) {
  WhyFinding finding = FindingOf(trouble);
  if (trouble.refusal.api_key() != static_cast<int32_t>(kafka::ApiKey::kConsumerGroupHeartbeat) ||
      trouble.refusal.error() != Code(kafka::KafkaError::kUnsupportedVersion))
    return finding;
  const auto apis = SupportedApis(clients);
  if (!apis.ok()) return finding;
  for (const auto& feature : apis->finalized_features) {
    if (feature.name != "group.version" || feature.max_version_level < 1) continue;
    finding.remedies = {{Remedy::kRestartClient}};
  }
  return finding;
}

}  // namespace quorate
