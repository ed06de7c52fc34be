// TakeCut (31006): the state of the whole cluster at one instant, for a backup.
#include <algorithm>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "base/fault_point.h"
#include "base/status_macros.h"
#include "broker/control/broker_config.h"
#include "broker/handlers/backup/cut_pause.h"
#include "broker/handlers/backup/cut_taker.h"
#include "broker/handlers/serve.h"
#include "broker/replica/replica_api.h"
#include "metadata/config/topic_defaults.h"
#include "metadata/image_records.h"
#include "metadata/secrets.h"

namespace quorate {
namespace {

using CutReply = Reply<kafka::TakeCutResponse>;

void SendCut(CutReply& reply, const absl::Status& status, const pb::Cut& cut = {}) {
  if (!status.ok()) {
    return reply.Refuse(kafka::KafkaStatus(
        kafka::CarriedError(status).value_or(kafka::KafkaError::kLeaderNotAvailable),
        std::string(status.message())));
  }
  kafka::TakeCutResponse response;
  response.cut = SharedBytes::FromString(cut.SerializeAsString());
  reply.Send(response);
}

absl::Status CheckReadsAllTopics(const MetadataImage& image, Access& access) {
  if (access.HidesMetadataLog())
    return kafka::KafkaStatus(kafka::KafkaError::kTopicAuthorizationFailed,
                              "a backup needs the ACL Read on all topics, and no ACL that denies "
                              "Describe or DescribeConfigs on a topic or group");
  for (const auto& [name, id] : image.topic_ids()) {
    if (access.AllowsTopic(AclOperation::kRead, name)) continue;
    return kafka::KafkaStatus(kafka::KafkaError::kTopicAuthorizationFailed,
                              "a backup needs the ACL Read on all topics, and lacks it on " + name);
  }
  return absl::OkStatus();
}

class CutHandler {
 public:
  explicit CutHandler(const BrokerParts& parts)
      : env_{std::get<EventLoop*>(parts), std::get<ImageView*>(parts),
             std::get<BrokerLinks*>(parts), std::get<AdminCalls*>(parts), &pause_length_},
        config_(std::get<const BrokerConfig*>(parts)),
        replicas_(std::get<ReplicaApi*>(parts)),
        pause_(env_.loop, replicas_->barriers()),
        pause_length_(config_->backup_pause_max) {}

  void Handle(const RequestContext& context, const kafka::TakeCutRequest& request, CutReply reply) {
    const absl::Status allowed = Authorize(context, request, reply.access());
    if (!allowed.ok()) return SendCut(reply, allowed);
    if (request.step == kafka::kTakeCut) return Take(context, request, std::move(reply));
    pb::Cut reports;
    const absl::Status status = RunStep(request, context.internal(), &reports);
    SendCut(reply, status, reports);
  }

 private:
  absl::Status Authorize(const RequestContext& context, const kafka::TakeCutRequest& request,
                         Access& access) const {
    using enum AclOperation;
    const auto denied =
        std::bind_front(kafka::KafkaStatus, kafka::KafkaError::kClusterAuthorizationFailed);
    for (const AclOperation operation : {kDescribe, kDescribeConfigs, kClusterAction}) {
      if (!access.AllowsCluster(operation))
        return denied(
            "a backup needs the ACLs Describe, DescribeConfigs and ClusterAction on the cluster");
    }
    if (request.step != kafka::kTakeCut) return absl::OkStatus();
    const bool uses_tls = std::ranges::any_of(config_->listeners, [&](const auto& listener) {
      return listener.name == context.listener() && listener.security_protocol.ends_with("SSL");
    });
    if (request.with_credentials && (!uses_tls || !access.AllowsCluster(kAlter)))
      return denied(
          "a backup with credentials needs a TLS listener, and the ACL Alter on the cluster");
    return CheckReadsAllTopics(*env_.images->image(), access);
  }

  absl::Status RunStep(const kafka::TakeCutRequest& request, bool is_from_broker,
                       pb::Cut* reports) {
    if (request.step == kafka::kReleaseCut) {
      pause_.ReleaseCleanup();
      return absl::OkStatus();
    }
    if (is_from_broker && request.step == kafka::kPrepareCut) return pause_.CheckReady();
    if (is_from_broker && request.step == kafka::kResumeAfterCut)
      return pause_.Resume(request.pause_id);
    if (!is_from_broker || request.step != kafka::kPauseForCut)
      return kafka::KafkaStatus(kafka::KafkaError::kInvalidRequest, "an unknown step");
    const Micros asked = request.pause_ms > 0 ? Millis(request.pause_ms) : CutPause::kDefaultPause;
    Q_RETURN_IF_ERROR(pause_.Pause(request.pause_id, request.holds_cleanup,
                                   std::min(asked, pause_length_.limit())));
    replicas_->AddLeadersTo(reports);
    if (MUTANT("cut-without-pause")) replicas_->barriers()->commits.Open();
    return absl::OkStatus();
  }

  void Take(const RequestContext& context, kafka::TakeCutRequest request, CutReply reply) {
    request.pause_id =
        env_.loop->Now().since_zero().count() ^ (int64_t{config_->node_id.value()} << 32);
    auto done = [this, request, reply = std::move(reply)](absl::StatusOr<pb::Cut> cut,
                                                          const ImagePtr& image) mutable {
      if (!cut.ok()) return SendCut(reply, cut.status());
      const absl::Status status = Complete(*image, request.with_credentials, &*cut);
      SendCut(reply, status, *cut);
    };
    std::make_shared<CutTaker>(env_, context, request, std::move(done))->Start();
  }

  absl::Status Complete(const MetadataImage& image, bool with_credentials, pb::Cut* cut) const {
    Q_RETURN_IF_ERROR(KeepReportsOfLeaders(image, cut));
    cut->set_cluster_id(config_->cluster_id);
    const auto add = [&](std::vector<std::string> records) {
      for (std::string& record : records) {
        if (!with_credentials) BlankSecrets(record);
        cut->mutable_image()->add_records(std::move(record));
      }
      return absl::OkStatus();
    };
    Q_RETURN_IF_ERROR(WriteImageRecords(image, 1 << 20, add));
    return add(TopicDefaultRecords(image, config_->static_configs));
  }

  const CutTaker::Env env_;
  const BrokerConfig* const config_;
  ReplicaApi* const replicas_;
  CutPause pause_;
  PauseLength pause_length_;
};

}  // namespace

void ServeTakeCut(HandlerRegistry& registry, const BrokerParts& parts) {
  registry.Register<kafka::TakeCutRequest, kafka::TakeCutResponse>(
      Listeners::kBoth, Rights::kAsked,
      std::bind_front(&CutHandler::Handle, std::make_shared<CutHandler>(parts)));
}

}  // namespace quorate
