// AlterConfigs (33) names all configs that a resource is to have, IncrementalAlterConfigs (44) what
// changes: set, delete, append, subtract. The controller decides.
#include "proto/kafka/messages/alter_configs.h"

#include <map>
#include <set>
#include <string>
#include <string_view>
#include <utility>

#include "base/printable.h"
#include "broker/control/broker_config.h"
#include "broker/control/image_view.h"
#include "broker/control/node_answers.h"
#include "broker/handlers/admin_calls.h"
#include "broker/handlers/configs/config_rights.h"
#include "broker/handlers/serve.h"
#include "metadata/config/config_key.h"
#include "metadata/config/group_config.h"
#include "proto/kafka/error.h"
#include "proto/kafka/messages/incremental_alter_configs.h"
#include "proto/quorate/controller.pb.h"
#include "proto/quorate/question.pb.h"

namespace quorate {
namespace {

using kafka::KafkaError;
using Forwarded = pb::AlterConfigsRequest;
using ResourceKey = std::pair<int8_t, std::string>;

// Why the request itself is wrong about `config`; empty if it is not.
template <typename Config>
std::string_view ValidateAlteredConfig(const Config& config) {
  if constexpr (requires { config.config_operation; }) {
    if (config.config_operation < 0 || config.config_operation > 3) {
      return "unknown config operation";
    }
  } else if (!config.value.has_value()) {
    return "a config has no value";
  }
  return "";
}

// The bounds are settings of brokers, which a dedicated controller need not have.
absl::Status CheckGroupBounds(const Forwarded::Resource& resource, bool is_incremental,
                              const GroupDefaults& defaults) {
  const ConfigMap* const stored =
      defaults.image->FindConfigs(ConfigResourceType::kGroup, resource.name());
  ConfigMap configs = is_incremental && stored != nullptr ? *stored : ConfigMap();
  for (const Forwarded::Entry& entry : resource.entries()) {
    configs.erase(entry.name());
    if (entry.operation() == Forwarded::SET) configs[entry.name()] = entry.value();
  }
  absl::Status valid;
  for (const Forwarded::Entry& entry : resource.entries())
    valid.Update(CheckGroupConfigBounds(configs, entry.name(), defaults));
  return valid;
}

template <typename Resource, typename Result>
void Prepare(const Resource& asked, bool repeated, const GroupDefaults& defaults, Access& access,
             Forwarded* forward, Result* out) {
  out->resource_type = asked.resource_type;
  out->resource_name = asked.resource_name;
  const KafkaError refusal =
      CheckConfigs(access, AclOperation::kAlterConfigs, asked.resource_type, asked.resource_name);
  if (repeated) {
    return SetError(out, KafkaError::kInvalidRequest, "the request names this resource twice");
  }
  if (refusal != KafkaError::kNone) return SetError(out, refusal);
  if (asked.resource_type != kTopicResource && asked.resource_type != kBrokerResource &&
      asked.resource_type != kGroupResource) {
    return SetError(out, KafkaError::kInvalidRequest,
                    "only configs of topics, brokers and groups can be altered");
  }
  if (asked.resource_type == kGroupResource && !IsUtf8(asked.resource_name))
    return SetError(out, KafkaError::kInvalidRequest, "the group id is not valid UTF-8");
  Forwarded::Resource resource;
  resource.set_type(static_cast<pb::ConfigRecord::ResourceType>(asked.resource_type));
  resource.set_name(asked.resource_name);
  std::set<std::string> keys;
  for (const auto& config : asked.configs) {
    if (!keys.insert(config.name).second) {
      return SetError(out, KafkaError::kInvalidRequest,
                      "the request names the key " + config.name + " twice");
    }
    if (const std::string_view wrong = ValidateAlteredConfig(config); !wrong.empty()) {
      return SetError(out, KafkaError::kInvalidRequest, std::string(wrong));
    }
    auto* entry = resource.add_entries();
    entry->set_name(config.name);
    if constexpr (requires { config.config_operation; }) {
      entry->set_operation(static_cast<Forwarded::Operation>(config.config_operation));
    }
    if (config.value.has_value()) entry->set_value(*config.value);
  }
  if (asked.resource_type == kGroupResource) {
    constexpr bool kIsIncremental = requires { asked.configs[0].config_operation; };
    const absl::Status valid = CheckGroupBounds(resource, kIsIncremental, defaults);
    if (!valid.ok()) return SetError(out, KafkaError::kInvalidConfig, std::string(valid.message()));
  }
  *forward->add_resources() = std::move(resource);
}

// Puts the controller's answer where no error is yet.
template <typename Response>
void FillAlteredConfigs(const absl::StatusOr<pb::AlterConfigsResponse>& answer,
                        Response* response) {
  std::map<ResourceKey, const pb::AlterConfigsResponse::Resource*> answers;
  if (answer.ok()) {
    for (const auto& resource : answer->resources()) {
      answers[{static_cast<int8_t>(resource.type()), resource.name()}] = &resource;
    }
  }
  for (auto& out : response->responses) {
    if (out.error_code != 0) continue;
    const auto found = answers.find({out.resource_type, out.resource_name});
    if (found != answers.end()) {
      CopyError(*found->second, &out);
    } else if (answer.ok()) {
      SetError(&out, KafkaError::kUnknownServerError,
               "the controller's response omits this resource");
    } else {
      SetError(&out, answer.status());
    }
  }
}

// Takes the TLS configs of listeners out of `resource`.
pb::NodeQuestion TakeKeyReloads(Forwarded::Resource* resource, bool validate_only) {
  pb::NodeQuestion question;
  for (int i = resource->entries_size() - 1; i >= 0; --i) {
    const Forwarded::Entry& entry = resource->entries(i);
    if (!IsListenerTlsKey(entry.name()) || entry.operation() != Forwarded::SET) continue;
    question.mutable_reload_keys()->set_validate_only(validate_only);
    auto* const config = question.mutable_reload_keys()->add_configs();
    config->set_name(entry.name());
    config->set_value(entry.value());
    resource->mutable_entries()->DeleteSubrange(i, 1);
  }
  return question;
}

template <typename Request, typename Response>
void Alter(std::string_view method, const RequestContext& context, const Request& request,
           Reply<Response> reply, AdminCalls* admin, const BrokerConfig* broker, NodeAnswers* node,
           ImageView* images) {
  Response response;
  Forwarded forward;
  forward.set_validate_only(request.validate_only);
  std::multiset<ResourceKey> keys;
  for (const auto& resource : request.resources) {
    keys.insert({resource.resource_type, resource.resource_name});
  }
  const GroupDefaults defaults{images->image().get(), broker->node_id, &broker->static_configs,
                               broker->settings};
  reply.access().AsksForEach(request.resources);
  for (const auto& resource : request.resources) {
    const bool repeated = keys.count({resource.resource_type, resource.resource_name}) > 1;
    Prepare(resource, repeated, defaults, reply.access(), &forward,
            &response.responses.emplace_back());
  }
  const std::string self = std::to_string(broker->node_id.value());
  int own = -1;
  pb::NodeQuestion reload;
  for (int i = 0; i < forward.resources_size() && node != nullptr; ++i) {
    if (forward.resources(i).type() != pb::ConfigRecord::BROKER ||
        forward.resources(i).name() != self)
      continue;
    own = i;
    reload = TakeKeyReloads(forward.mutable_resources(i), request.validate_only);
  }
  auto send = [=, reply = std::move(reply)](const absl::StatusOr<std::string>& reloaded) mutable {
    for (auto& out : response.responses) {
      if (reloaded.ok() || out.resource_type != kBrokerResource || out.resource_name != self)
        continue;
      SetError(&out, KafkaError::kInvalidConfig, std::string(reloaded.status().message()));
    }
    if (!reloaded.ok()) forward.mutable_resources()->DeleteSubrange(own, 1);
    if (forward.resources().empty()) return reply.Send(response);
    admin->Forward<pb::AlterConfigsResponse>(
        context, method, std::move(forward), kAdminTimeout,
        [response = std::move(response),
         reply = std::move(reply)](const absl::StatusOr<pb::AlterConfigsResponse>& answer) mutable {
          FillAlteredConfigs(answer, &response);
          reply.Send(response);
        });
  };
  if (!reload.has_reload_keys()) return send(std::string());
  node->Answer(reload.SerializeAsString(), std::move(send));
}

void AlterConfigs(const RequestContext& context, const kafka::AlterConfigsRequest& request,
                  Reply<kafka::AlterConfigsResponse> reply, AdminCalls* admin,
                  const BrokerConfig* broker, NodeAnswers* node, ImageView* images) {
  Alter("Controller.ReplaceConfigs", context, request, std::move(reply), admin, broker, node,
        images);
}

void IncrementalAlterConfigs(const RequestContext& context,
                             const kafka::IncrementalAlterConfigsRequest& request,
                             Reply<kafka::IncrementalAlterConfigsResponse> reply, AdminCalls* admin,
                             const BrokerConfig* broker, NodeAnswers* node, ImageView* images) {
  Alter("Controller.AlterConfigs", context, request, std::move(reply), admin, broker, node, images);
}

}  // namespace

void ServeAlterConfigs(HandlerRegistry& registry, const BrokerParts& parts) {
  Serve(registry, Listeners::kClient, Rights::kAsked, parts, AlterConfigs);
}

void ServeIncrementalAlterConfigs(HandlerRegistry& registry, const BrokerParts& parts) {
  Serve(registry, Listeners::kClient, Rights::kAsked, parts, IncrementalAlterConfigs);
}

}  // namespace quorate
