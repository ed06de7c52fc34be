// broker/auth/authorizer.h
//
// Authorizer decides what users may do on this broker, as Apache Kafka's StandardAuthorizer does:
// super users may do everything, all others what the cluster's ACLs say.
//
//   image --> OnImage --> AclIndex <-- RightUses <-- Access::Allows <-- handlers
//
// Access is the hand with which one request asks it. On trial (report_only) all requests go on, and
// only what is remembered tells what the rules would refuse.
//
// Thread-compatible: owned by the broker's loop.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "base/clock.h"
#include "broker/auth/authorizer_settings.h"
#include "broker/auth/right_uses.h"
#include "broker/net/frame_handler.h"
#include "metadata/metadata_delta.h"
#include "metadata/metadata_image.h"
#include "security/rights/acl.h"
#include "security/rights/acl_index.h"

namespace quorate {

class Audit;

inline constexpr char kMetadataLogHidden[] =
    "the metadata log shows the configs of every topic and group, and an ACL denies this user "
    "Describe or DescribeConfigs on one";

// What becomes of a request that lacks the right.
enum class Lacking {
  kRefused,  // it cannot have what it names
  kGoesOn,   // it has another way, or gets less
};

class Authorizer {
 public:
  // `audit` hears of refusals, and outlives it; may be null.
  explicit Authorizer(AuthorizerSettings settings, Audit* audit = nullptr)
      : settings_(std::move(settings)), audit_(audit) {}
  virtual ~Authorizer() = default;

  // The ACLs of `image`, to which `delta` leads, count from now on.
  void OnImage(const MetadataImage& image, const MetadataDelta& delta);

  bool enabled() const { return settings_.enabled; }
  const AuthorizerSettings& settings() const { return settings_; }

  // By the rules, whether they count or are only reported. Remembers the use, and a refusal unless
  // the request goes on. `memo`: of the client's connection. Virtual for tests, which note what is
  // asked.
  virtual bool Has(const RightAsked& asked, MonoTime now, Lacking lacking,
                   RightUses::Memo* memo) const;
  // See AclIndex::AllowsAny.
  bool HasAny(const AclSubject& who, AclOperation operation, ResourceType type) const;
  // True if a DENY hides a topic or its configs from `who`.
  bool HidesAnyTopic(const AclSubject& who) const;
  // The same for topics and groups, whose configs the metadata log would show.
  bool HidesMetadataLog(const AclSubject& who) const;
  // The same as Has, but nothing is remembered: nobody uses the right.
  bool WouldHave(const AclSubject& who, AclOperation operation, ResourceType type,
                 std::string_view name) const {
    return Decide({who, "", operation, type, name}).allowed;
  }

  // What the rules say. Virtual for MistakenAuthorizer.
  virtual AclDecision Decide(const RightAsked& asked) const;

  const RightUses& uses() const { return uses_; }

 private:
  bool HidesAny(const AclSubject& who, ResourceType kind) const;
  // Returns false.
  bool Refuse(const RightAsked& asked, const AclDecision& decision, Lacking lacking) const;

  const AuthorizerSettings settings_;
  Audit* const audit_;
  AclIndex acls_;
  uint64_t rules_ = 1;  // the version of acls_
  mutable RightUses uses_;
};

// What one request may do. Knows whether anything was asked: an answer for which nobody asked must
// not leave the broker. A value of the broker's loop; the authoriser outlives it.
class Access {
 public:
  // `authorizer` may be null: everything is allowed.
  Access(const Authorizer* authorizer, std::shared_ptr<const ConnectionInfo> connection,
         const std::optional<std::string>& client_id, MonoTime received)
      : authorizer_(authorizer), connection_(std::move(connection)), received_(received) {
    if (client_id && !IsOpen()) client_id_ = *client_id;
  }

  // For what the request names: without the right it is refused that.
  bool Allows(AclOperation operation, ResourceType type, std::string_view name) {
    return Has(operation, type, name, Lacking::kRefused) || IsTrial();
  }
  bool AllowsTopic(AclOperation operation, std::string_view name) {
    return Allows(operation, ResourceType::kTopic, name);
  }
  bool AllowsGroup(AclOperation operation, std::string_view name) {
    return Allows(operation, ResourceType::kGroup, name);
  }
  bool AllowsTransaction(AclOperation operation, std::string_view name) {
    return Allows(operation, ResourceType::kTransactionalId, name);
  }
  bool AllowsCluster(AclOperation operation) {
    return Allows(operation, ResourceType::kCluster, kClusterName);
  }
  bool AllowsAnyTopic(AclOperation operation) {
    asked_ = true;
    return IsOpen() || authorizer_->HasAny(who(), operation, ResourceType::kTopic) || IsTrial();
  }

  // For one of several rights that each would do. The last of them has to be asked by Allows.
  bool HasOnCluster(AclOperation operation) {
    return Has(operation, ResourceType::kCluster, kClusterName, Lacking::kGoesOn);
  }
  // For what the request did not name: without the right it is left out.
  bool Shows(AclOperation operation, ResourceType type, std::string_view name) {
    return Has(operation, type, name, Lacking::kGoesOn) || IsTrial();
  }

  // As Shows, but it is not remembered as a use.
  bool WouldAllow(AclOperation operation, ResourceType type, std::string_view name) const {
    return IsOpen() || IsTrial() || authorizer_->WouldHave(who(), operation, type, name);
  }
  bool HidesAnyTopic() const { return !IsOpen() && authorizer_->HidesAnyTopic(who()); }
  bool HidesMetadataLog() const { return !IsOpen() && authorizer_->HidesMetadataLog(who()); }

  // Those of the operations `possible` on a resource that a client may do: bits by their numbers.
  int32_t Operations(ResourceType type, std::string_view name, int32_t possible);

  // Nothing has to be asked for this request.
  void NeedsNothing() { asked_ = true; }
  // The caller asks for each of `things`: if there are none, nothing has to be asked.
  template <typename Things>
  void AsksForEach(const Things& things) {
    if (things.empty()) NeedsNothing();
  }
  bool asked() const { return asked_ || IsOpen(); }
  // Nobody is asked on this broker, or a node asks for itself.
  bool IsOpen() const {
    return authorizer_ == nullptr || !authorizer_->enabled() || connection_->internal ||
           connection_->node != kNoNode;
  }

 private:
  bool Has(AclOperation operation, ResourceType type, std::string_view name, Lacking lacking) {
    asked_ = true;
    return IsOpen() || authorizer_->Has({who(), client_id_, operation, type, name}, received_,
                                        lacking, &connection_->rights.Get<RightUses::Memo>());
  }
  // What the rules say is only reported.
  bool IsTrial() const { return authorizer_->settings().report_only; }
  AclSubject who() const { return {connection_->principal, connection_->peer.host}; }

  const Authorizer* authorizer_;
  std::shared_ptr<const ConnectionInfo> connection_;
  std::string client_id_;
  MonoTime received_;
  bool asked_ = false;
};

}  // namespace quorate
