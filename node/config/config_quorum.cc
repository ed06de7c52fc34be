// How a node finds the metadata quorum. Part of ConfigBuilder (config_builder.h).
#include <algorithm>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "absl/strings/str_format.h"
#include "metadata/config/config_text.h"
#include "node/config/config_builder.h"
#include "node/config/initial_controllers.h"

namespace quorate {

absl::Status ConfigBuilder::FillInitialControllers() {
  if (config_.Int(kInitialBrokersKey) > 0 &&
      (!IsFilled(kInitialControllersKey) || IsFilled("controller.quorum.voters"))) {
    Warn(absl::StrFormat("%s: %s has no effect: it needs %s, and no controller.quorum.voters",
                         config_.Where(kInitialBrokersKey), kInitialBrokersKey,
                         kInitialControllersKey));
  }
  if (!IsFilled(kInitialControllersKey)) return absl::OkStatus();
  const auto first = ParseInitialControllers(config_.Text(kInitialControllersKey));
  if (!first.ok())
    return config_.ErrorAt(kInitialControllersKey, std::string(first.status().message()));
  if (IsFilled("controller.quorum.voters")) {
    Warn(absl::StrFormat("%s: %s has no effect: controller.quorum.voters defines a static quorum",
                         config_.Where(kInitialControllersKey), kInitialControllersKey));
    return absl::OkStatus();
  }
  for (const InitialController& one : *first) {
    if (!IsFilled("controller.quorum.bootstrap.servers"))
      config_.bootstrap_servers.push_back(one.endpoint);
    std::optional<ListenerConfig>& own = config_.controller_listener;
    if (one.id == config_.node_id && own && IsAnyHost(own->advertised.host))
      own->advertised = one.endpoint;
  }
  // A first voter that starts after the others gets a new directory id (bootstrap/peer_survey.h).
  constexpr char kAutoJoin[] = "controller.quorum.auto.join.enable";
  if (config_.is_controller && !IsSet(kAutoJoin)) {
    config_.values[kAutoJoin] = {"true", true};
    config_.origins[kAutoJoin] = kInitialControllersKey;
  }
  return absl::OkStatus();
}

absl::Status ConfigBuilder::FillVoters() {
  for (const std::string& item : SplitList(config_.Text("controller.quorum.bootstrap.servers"))) {
    // A protocol in front, as clients take it, says nothing here.
    const size_t protocol = item.find("://");
    const std::optional<Endpoint> endpoint = ParseEndpoint(
        std::string_view(item).substr(protocol == std::string::npos ? 0 : protocol + 3));
    if (!endpoint || endpoint->host.empty()) {
      return Bad("controller.quorum.bootstrap.servers",
                 absl::StrFormat("'%s' is not host:port%s", item, ClueTo(item)));
    }
    config_.bootstrap_servers.push_back(*endpoint);
  }
  if (config_.Bool("controller.quorum.auto.join.enable") && !config_.is_controller) {
    return Bad("controller.quorum.auto.join.enable", "only a controller can join the voters");
  }
  if (!IsFilled("controller.quorum.voters")) {
    if (config_.bootstrap_servers.empty()) {
      return Bad("controller.quorum.voters",
                 "list all controllers as id@host:port, e.g. 1@localhost:9093; or set "
                 "controller.quorum.bootstrap.servers, for controllers that come and go");
    }
    return absl::OkStatus();
  }
  for (const std::string& item : SplitList(config_.Text("controller.quorum.voters"))) {
    const size_t at = item.find('@');
    const std::optional<int64_t> id =
        at == std::string::npos ? std::nullopt : ParseInteger(item.substr(0, at));
    const std::optional<Endpoint> endpoint =
        at == std::string::npos ? std::nullopt
                                : ParseEndpoint(std::string_view(item).substr(at + 1));
    if (!id || *id < 0 || *id > INT32_MAX || !endpoint || endpoint->host.empty()) {
      return Bad("controller.quorum.voters",
                 absl::StrFormat("'%s' is not id@host:port%s", item, ClueTo(item)));
    }
    const NodeId node(static_cast<int32_t>(*id));
    const auto known = std::ranges::find(config_.voters, node, &VoterConfig::id);
    if (known == config_.voters.end()) {
      config_.voters.push_back({node, *endpoint});
    } else if (known->endpoint != *endpoint) {
      return Bad("controller.quorum.voters", absl::StrFormat("id %d appears twice", *id));
    }
  }
  const auto self = std::ranges::find(config_.voters, config_.node_id, &VoterConfig::id);
  const bool is_voter = self != config_.voters.end();
  if (config_.is_controller && !is_voter) {
    return Bad("controller.quorum.voters",
               absl::StrFormat("must list this controller, node %d", config_.node_id.value()));
  }
  if (!config_.is_controller && is_voter) {
    return Bad("controller.quorum.voters",
               absl::StrFormat("lists node %d, whose process.roles has no controller",
                               config_.node_id.value()));
  }
  if (is_voter) AdvertiseAsVoter(self->endpoint);
  return absl::OkStatus();
}

void ConfigBuilder::AdvertiseAsVoter(const Endpoint& listed) {
  if (config_.controller_listener->bind.port != listed.port &&
      config_.controller_listener->advertised.port != listed.port) {
    Warn(absl::StrFormat(
        "%s: others look for node %d at %s, as controller.quorum.voters says, and it listens at "
        "port %d: is node.id another node's?",
        config_.file, config_.node_id.value(), listed.ToString(),
        config_.controller_listener->bind.port));
  }
  // All others know this controller by its entry. Through loopback they would find themselves.
  Endpoint& advertised = config_.controller_listener->advertised;
  const bool misleads = !IsOpenHost(advertised.host) && IsOpenHost(listed.host);
  if (misleads && !IsAnyHost(advertised.host) && config_.voters.size() > 1) {
    Warn(absl::StrFormat("%s: other nodes cannot reach this controller at %s, so it advertises %s",
                         config_.Where("advertised.listeners"), advertised.ToString(),
                         listed.ToString()));
    advertised = listed;
  }
  if (IsAnyHost(advertised.host)) advertised = listed;
}

}  // namespace quorate
