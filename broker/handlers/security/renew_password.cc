// RenewPassword (31003): a user's new password, beside which the old one counts for a while. So his
// programs can be given it one after the other, and none is kept out meanwhile.
#include "proto/kafka/messages/renew_password.h"

#include <algorithm>
#include <string>
#include <utility>

#include "absl/strings/str_format.h"
#include "base/event_loop.h"
#include "base/status_macros.h"
#include "broker/handlers/admin_calls.h"
#include "broker/handlers/serve.h"
#include "metadata/users.h"
#include "proto/kafka/error.h"
#include "proto/kafka/status_to_error.h"
#include "proto/quorate/controller.pb.h"
#include "security/login/scram.h"

namespace quorate {
namespace {

using kafka::KafkaError;
using kafka::RenewPasswordRequest;
using kafka::RenewPasswordResponse;

absl::Status NoPassword(const std::string& user) {
  return kafka::KafkaStatus(KafkaError::kResourceNotFound,
                            absl::StrFormat("user '%s' has no such password to renew", user));
}

// How a new password has to be salted. Whoever begins a login hears it, too.
RenewPasswordResponse TellSalts(const std::string& user, const MetadataImage& image) {
  RenewPasswordResponse response;
  for (const ScramMechanism mechanism : kScramMechanisms) {
    const auto known = FindCredential(image, user, mechanism);
    if (!known) continue;
    response.credentials.push_back(
        {static_cast<int8_t>(mechanism), SharedBytes::Copy(known->salt), known->iterations});
  }
  return response.credentials.empty() ? ResponseWith<RenewPasswordResponse>(NoPassword(user))
                                      : response;
}

absl::StatusOr<pb::AlterUsersRequest> Changes(const RenewPasswordRequest& request,
                                              const MetadataImage& image, WallMillis until) {
  pb::AlterUsersRequest changes;
  for (const auto& credential : request.credentials) {
    const auto mechanism = ScramMechanismOf(credential.mechanism);
    const auto old = mechanism ? FindCredential(image, request.user, *mechanism) : std::nullopt;
    if (!old) return NoPassword(request.user);
    Q_ASSIGN_OR_RETURN(
        const pb::MetadataRecord record,
        RecordWithGrace(image, request.user, *mechanism,
                        CredentialOfSalted(*mechanism, credential.salted_password.view(), old->salt,
                                           old->iterations),
                        until));
    *changes.add_credentials() = record.user_credential();
  }
  return changes;
}

void RenewPassword(const RequestContext& context, const RenewPasswordRequest& request,
                   Reply<RenewPasswordResponse> reply, ImageView* images, AdminCalls* admin,
                   EventLoop* loop) {
  if (!reply.access().AllowsCluster(AclOperation::kAlter)) return reply.Refuse(NoRightOnCluster());
  const ImagePtr image = images->image();
  if (request.credentials.empty()) return reply.Send(TellSalts(request.user, *image));
  const auto changes =
      Changes(request, *image, loop->clock().WallNow() + std::max<int64_t>(request.grace_ms, 0));
  if (!changes.ok()) return reply.Refuse(changes.status());
  admin->Forward<pb::AlterUsersResponse>(
      context, "Controller.AlterUsers", *changes, kAdminTimeout,
      [reply = std::move(reply)](const absl::StatusOr<pb::AlterUsersResponse>& answer) mutable {
        if (!answer.ok()) return reply.Refuse(answer.status());
        reply.Send({});
      });
}

}  // namespace

void ServeRenewPassword(HandlerRegistry& registry, const BrokerParts& parts) {
  Serve(registry, Listeners::kClient, Rights::kAsked, parts, RenewPassword);
}

}  // namespace quorate
