// The operations of ControllerService: for each call that changes the metadata, what it adds to the
// metadata log and why.
#include <algorithm>
#include <string>

#include "absl/strings/str_format.h"
#include "base/event_loop.h"
#include "base/fault_point.h"
#include "base/printable.h"
#include "base/status_macros.h"
#include "controller/access_control.h"
#include "controller/cause_text.h"
#include "controller/controller_service.h"
#include "controller/marker_debts.h"
#include "controller/producer_ids.h"
#include "controller/schema_registry_control.h"
#include "controller/token_control.h"
#include "metadata/features.h"
#include "metadata/kinds.h"
#include "metadata/quotas.h"
#include "metadata/schema_registry.h"
#include "proto/kafka/status_to_error.h"

namespace quorate {
namespace {

// "a, b and 3 more"
template <typename Items>
std::string NamesOf(const Items& items) {
  std::string out;
  for (int i = 0; i < items.size() && i < 3; ++i) out += (i > 0 ? ", " : "") + items[i].name();
  if (items.size() > 3) out += absl::StrFormat(" and %d more", items.size() - 3);
  return out;
}

}  // namespace

ControllerService::Outcome ControllerService::RegisterBroker(
    const pb::RegisterBrokerRequest& request, ChangeSet* changes,
    pb::RegisterBrokerResponse* response) {
  const NodeId id(request.caller().broker_id());
  const BrokerImage* old = c_.speculative().FindBroker(id);
  const bool has_moved = old != nullptr && request.has_new_address();
  const bool alive = old != nullptr && c_.leases_.IsAlive(id, old->epoch);
  const auto on_epoch = [leases = &c_.leases_, id, response](BrokerEpoch epoch) {
    leases->Touch(id, epoch);
    response->set_broker_epoch(epoch.value());
  };
  const absl::Status registered = c_.cluster_.Register(request, alive, changes, on_epoch);
  if (kafka::CarriedError(registered) == kafka::KafkaError::kDuplicateBrokerRegistration &&
      !request.listeners().empty()) {
    const pb::ListenerEndpoint& first = request.listeners(0);
    c_.reports_.NoteRefusedTwin(id, absl::StrFormat("%s:%d", first.host(), first.port()),
                                c_.clock_->WallNow());
  }
  Q_RETURN_IF_ERROR(registered);
  c_.reports_.ForgetTwin(id);
  if (has_moved) c_.turns_.NoteNewAddress(id);
  return Purpose{"RegisterBroker", absl::StrFormat(cause_text::kBrokerStarted, id.value())};
}

ControllerService::Outcome ControllerService::TakeTurn(const pb::TakeTurnRequest& request,
                                                       ChangeSet* changes,
                                                       pb::TakeTurnResponse* response) {
  const RestartCheck check = c_.turns_.Take(NodeId(request.node_id()), changes->image(),
                                            c_.quorum_->Status(), c_.loop_->Now());
  response->set_waits_for(check.waits_for);
  for (const std::string& outage : check.costs) response->add_outages(outage);
  return Purpose{"TakeTurn", "", /*validate_only=*/true};
}

ControllerService::Outcome ControllerService::AlterPartition(
    const pb::AlterPartitionRequest& request, ChangeSet* changes,
    pb::AlterPartitionResponse* response) {
  if (request.term() != 0 && Term(request.term()) != c_.writes_.term()) {
    return kafka::KafkaStatus(kafka::KafkaError::kRequestTimedOut,
                              "an AlterPartition for the controller of another term");
  }
  if (!c_.reports_.NoteProposal(NodeId(request.caller().broker_id()),
                                BrokerEpoch(request.caller().broker_epoch()), request.sequence())) {
    return kafka::KafkaStatus(kafka::KafkaError::kRequestTimedOut,
                              "a copy of an AlterPartition that was answered before");
  }
  c_.replication_.AlterPartitions(request, changes, response);
  const auto count = [&](auto is) {
    return static_cast<int>(
        std::count_if(request.partitions().begin(), request.partitions().end(), is));
  };
  const int damaged =
      count([](const auto& partition) { return partition.damaged() || partition.unreadable(); });
  const int full = count([](const auto& partition) { return partition.disk_full(); });
  std::string reason =
      absl::StrFormat(cause_text::kIsrChanged, request.caller().broker_id(),
                      Counted(request.partitions_size() - damaged - full, "partition"));
  if (damaged > 0) {
    reason = absl::StrFormat(cause_text::kLogsCorrupt, request.caller().broker_id(),
                             Counted(damaged, "partition"));
  }
  if (full > 0) {
    reason = absl::StrFormat(cause_text::kDiskFull, request.caller().broker_id(),
                             Counted(full, "partition"));
  }
  if (const int starved = count([](const auto& one) { return one.lacks_descriptors(); })) {
    reason = absl::StrFormat(cause_text::kNoDescriptors, request.caller().broker_id(),
                             Counted(starved, "partition"));
  }
  return Purpose{"AlterPartition", reason};
}

ControllerService::Outcome ControllerService::AllocateProducerIds(
    const pb::AllocateProducerIdsRequest& request, ChangeSet* changes,
    pb::AllocateProducerIdsResponse* response) {
  const int32_t count =
      BUGGIFY("controller.producer_id_block_1", 0.9) ? 1 : c_.config_.producer_id_block;
  ProducerId first = changes->image().next_producer_id();
  if (!MUTANT("answer-producer-ids-before-commit") && !MUTANT("reuse-producer-ids")) {
    first = FirstFreeProducerId(first, c_.clock_->WallNow(), c_.random_);
  }
  c_.cluster_.AllocateProducerIds(request.caller(), first, count, changes);
  response->set_first(first.value());
  response->set_count(count);
  return Purpose{"AllocateProducerIds",
                 absl::StrFormat(cause_text::kProducerIds, request.caller().broker_id())};
}

ControllerService::Outcome ControllerService::CreateTopics(const pb::CreateTopicsRequest& request,
                                                           ChangeSet* changes,
                                                           pb::CreateTopicsResponse* response) {
  c_.topics_.Create(request, changes, response,
                    BudgetOf(request.caller(), request.validate_only()));
  return Purpose{"CreateTopics",
                 request.automatic() ? cause_text::kAutoCreated + NamesOf(request.topics()) : "",
                 request.validate_only()};
}

ControllerService::Outcome ControllerService::DeleteTopics(const pb::DeleteTopicsRequest& request,
                                                           ChangeSet* changes,
                                                           pb::DeleteTopicsResponse* response) {
  c_.topics_.Delete(request, changes, response, BudgetOf(request.caller(), false));
  return Purpose{"DeleteTopics", cause_text::kRequested + NamesOf(response->topics())};
}

ControllerService::Outcome ControllerService::RestoreTopics(const pb::RestoreTopicsRequest& request,
                                                            ChangeSet* changes,
                                                            pb::RestoreTopicsResponse* response) {
  c_.deleted_topics_.Restore(request, changes, response);
  return Purpose{"RestoreTopics", cause_text::kRequested + NamesOf(response->topics()),
                 request.validate_only()};
}

ControllerService::Outcome ControllerService::OweMarkers(const pb::OweMarkersRequest& request,
                                                         ChangeSet* changes, pb::MarkersResponse*) {
  NoteOwedMarkers(request, changes);
  return Purpose{"EndTxn", cause_text::kMarkersOwed};
}

ControllerService::Outcome ControllerService::SettleMarkers(const pb::SettleMarkersRequest& request,
                                                            ChangeSet* changes,
                                                            pb::MarkersResponse*) {
  ForgetWrittenMarkers(request, changes);
  return Purpose{"WriteTxnMarkers", cause_text::kMarkersWritten};
}

ControllerService::Outcome ControllerService::CreatePartitions(
    const pb::CreatePartitionsRequest& request, ChangeSet* changes,
    pb::CreatePartitionsResponse* response) {
  c_.topics_.AddPartitions(request, changes, response,
                           BudgetOf(request.caller(), request.validate_only()));
  return Purpose{"CreatePartitions", cause_text::kRequested + NamesOf(request.topics()),
                 request.validate_only()};
}

ControllerService::Outcome ControllerService::ElectLeaders(const pb::ElectLeadersRequest& request,
                                                           ChangeSet* changes,
                                                           pb::ElectLeadersResponse* response) {
  c_.replication_.ElectAsAsked(request, changes, response);
  if (request.unclean()) c_.log_election_.AllowUnclean(*response, changes->image());
  return Purpose{"ElectLeaders",
                 absl::StrFormat(cause_text::kElection,
                                 request.unclean() ? cause_text::kUncleanElection
                                                   : cause_text::kPreferredElection,
                                 request.all() ? "all partitions" : NamesOf(request.topics()))};
}

ControllerService::Outcome ControllerService::MovePartitions(
    const pb::MovePartitionsRequest& request, ChangeSet* changes,
    pb::MovePartitionsResponse* response) {
  c_.moves_.Move(request, changes, response);
  return Purpose{"AlterPartitionReassignments",
                 cause_text::kReassignment + NamesOf(request.topics())};
}

ControllerService::Outcome ControllerService::ChangeBroker(const pb::ChangeBrokerRequest& request,
                                                           ChangeSet* changes,
                                                           pb::ChangeBrokerResponse*) {
  using Request = pb::ChangeBrokerRequest;
  Q_RETURN_IF_ERROR(c_.moves_.ChangeBroker(request, c_.quorum_->Status(), changes));
  const char* const what = request.change() == Request::DRAIN     ? "drain"
                           : request.change() == Request::UNDRAIN ? "undrain"
                                                                  : "remove";
  return Purpose{request.change() == Request::UNREGISTER ? "UnregisterBroker" : "ChangeBroker",
                 absl::StrFormat(cause_text::kBrokerChange, what, request.broker_id()),
                 request.validate_only()};
}

ControllerService::Outcome ControllerService::Upgrade(const pb::UpgradeRequest& request,
                                                      ChangeSet* changes,
                                                      pb::UpgradeResponse* response) {
  const QuorumStatus quorum = c_.quorum_->Status();
  if (request.finish()) Q_RETURN_IF_ERROR(UpgradeControl::Finish(quorum, changes));
  c_.upgrade_.Describe(changes->image(), quorum, c_.loop_->Now(), response);
  return Purpose{"Upgrade", cause_text::kUpgrade, request.validate_only() || !request.finish()};
}

ControllerService::Outcome ControllerService::UpdateFeatures(
    const pb::UpdateFeaturesRequest& request, ChangeSet* changes, pb::UpdateFeaturesResponse*) {
  Q_RETURN_IF_ERROR(UpgradeControl::UpdateFeatures(request, c_.quorum_->Status(), changes));
  return Purpose{"UpdateFeatures", cause_text::kFeatures, request.validate_only()};
}

ControllerService::Outcome ControllerService::TellLogs(const pb::TellLogsRequest& request,
                                                       ChangeSet* changes, pb::TellLogsResponse*) {
  c_.log_election_.OnLogs(request, changes);
  return Purpose{"logs-compared", cause_text::kLogsCompared};
}

ControllerService::Outcome ControllerService::AlterConfigs(const pb::AlterConfigsRequest& request,
                                                           ChangeSet* changes,
                                                           pb::AlterConfigsResponse* response) {
  c_.configs_.Alter(request, ConfigControl::Naming::kChanges, changes, response);
  return Purpose{"IncrementalAlterConfigs", cause_text::kRequested + NamesOf(request.resources()),
                 request.validate_only()};
}

ControllerService::Outcome ControllerService::ReplaceConfigs(const pb::AlterConfigsRequest& request,
                                                             ChangeSet* changes,
                                                             pb::AlterConfigsResponse* response) {
  c_.configs_.Alter(request, ConfigControl::Naming::kAll, changes, response);
  return Purpose{"AlterConfigs", cause_text::kRequested + NamesOf(request.resources()),
                 request.validate_only()};
}

ControllerService::Outcome ControllerService::AlterUsers(const pb::AlterUsersRequest& request,
                                                         ChangeSet* changes,
                                                         pb::AlterUsersResponse* response) {
  Q_RETURN_IF_ERROR(AccessControl::AlterUsers(request, c_.quorum_->Status(), changes, response));
  std::string users;
  for (const auto& credential : request.credentials()) {
    users += (users.empty() ? "" : ", ") + credential.user();
  }
  return Purpose{"AlterUserScramCredentials", cause_text::kRequested + users};
}

ControllerService::Outcome ControllerService::AlterAcls(const pb::AlterAclsRequest& request,
                                                        ChangeSet* changes,
                                                        pb::AlterAclsResponse* response) {
  Q_RETURN_IF_ERROR(AccessControl::AlterAcls(request, c_.quorum_->Status(), changes, response));
  const bool adds = request.added_size() > 0;
  return Purpose{adds ? "CreateAcls" : "DeleteAcls",
                 adds ? cause_text::kAclsCreated : cause_text::kAclsDeleted};
}

MutationBudget ControllerService::BudgetOf(const pb::CallerHeader& caller, bool validate_only) {
  if (!HasQuotas(c_.speculative())) return {};
  return c_.topics_.quotas().BudgetOf(c_.speculative(), caller, validate_only, c_.loop_->Now());
}

absl::Status ControllerService::RequireLevelFor(std::string_view features, int32_t level,
                                                ChangeSet* changes) {
  c_.upgrade_.MaybeRaise(level, c_.quorum_->Status(), c_.loop_->Now(), changes);
  if (FeatureLevel(changes->image(), kMetadataLevelFeature, 0) >= level) return absl::OkStatus();
  return kafka::KafkaStatus(kafka::KafkaError::kUnsupportedVersion,
                            absl::StrFormat("the previous version has no %s: upgrade and start "
                                            "every node, then run `quorate upgrade finish`",
                                            features));
}

ControllerService::Outcome ControllerService::AlterQuotas(const pb::AlterQuotasRequest& request,
                                                          ChangeSet* changes,
                                                          pb::AlterQuotasResponse*) {
  Q_RETURN_IF_ERROR(RequireLevelFor("quotas and delegation tokens", kQuotasLevel, changes));
  Q_RETURN_IF_ERROR(AlterQuotaEntries(request, changes));
  return Purpose{"AlterClientQuotas", cause_text::kQuotas, request.validate_only()};
}

ControllerService::Outcome ControllerService::AlterToken(const pb::AlterTokenRequest& request,
                                                         ChangeSet* changes,
                                                         pb::AlterTokenResponse* response) {
  Q_RETURN_IF_ERROR(RequireLevelFor("quotas and delegation tokens", kQuotasLevel, changes));
  // The broker retries.
  if (!c_.clock_->Read())
    return kafka::KafkaStatus(kafka::KafkaError::kNotController,
                              "the cluster time is not known yet");
  Q_ASSIGN_OR_RETURN(
      *response->mutable_token(),
      AlterTokenEntry(request, c_.config_, c_.clock_->WallNow(), *c_.random_, changes));
  const std::string verb = request.operation() == pb::AlterTokenRequest::CREATE  ? "Create"
                           : request.operation() == pb::AlterTokenRequest::RENEW ? "Renew"
                                                                                 : "Expire";
  return Purpose{verb + "DelegationToken", cause_text::kToken + response->token().token_id()};
}

ControllerService::Outcome ControllerService::ChangeSchemaRegistry(
    const pb::ChangeSchemaRegistryRequest& request, ChangeSet* changes,
    pb::ChangeSchemaRegistryResponse*) {
  using Request = pb::ChangeSchemaRegistryRequest;
  Q_RETURN_IF_ERROR(RequireLevelFor("schema registry", kSchemaRegistryLevel, changes));
  if (request.change() == Request::RESERVE_IDS) {
    Q_RETURN_IF_ERROR(ReserveSchemaIds(request.next_id(), c_.random_, changes));
    return Purpose{"ReserveSchemaIds", "the schema registry reserved IDs"};
  }
  if (request.change() == Request::RELEASE) {
    ReleaseSchemasTopic(changes);
    return Purpose{"OwnSchemas", "the schema registry gave _schemas back", request.validate_only()};
  }
  if (request.change() == Request::CLAIM ||
      (request.change() == Request::CLAIM_UNLESS_RELEASED &&
       SchemaRegistryOf(changes->image()).owner() == pb::SchemaRegistryRecord::UNDECIDED))
    Q_RETURN_IF_ERROR(ClaimSchemasTopic(request.replication_factor(), &c_.topics_, changes));
  return Purpose{"OwnSchemas", "the schema registry claimed _schemas", request.validate_only()};
}

}  // namespace quorate
