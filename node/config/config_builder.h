// node/config/config_builder.h
//
// ConfigBuilder makes a ServerConfig out of properties; each step checks one matter. Private to
// node/config.
#pragma once

#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "absl/status/statusor.h"
#include "metadata/config/properties.h"
#include "node/config/server_config.h"

namespace quorate {

class ConfigBuilder {
 public:
  ConfigBuilder(const ConfigTable& table, std::string file, std::vector<std::string>* warnings)
      : table_(table), warnings_(warnings) {
    config_.table = &table;
    config_.file = std::move(file);
  }

  absl::Status Take(const Property& property);
  absl::StatusOr<ServerConfig> Finish();

 private:
  absl::Status Bad(std::string_view key, std::string_view allowed) const;
  bool IsSet(std::string_view key) const {
    return config_.origins.find(key) != config_.origins.end();
  }
  // Whether `key` was set to more than blanks: an empty variable of a template sets nothing.
  bool IsFilled(std::string_view key) const {
    return IsSet(key) && !config_.values.find(key)->second.first.empty();
  }
  void Warn(std::string line) { warnings_->push_back(std::move(line)); }

  absl::Status TakeUnknown(const std::string& where, const Property& property);
  // OK if `value` may stand for `key`, which was written as `name`.
  absl::Status CheckValue(const std::string& where, std::string_view name, const ConfigKey& key,
                          const std::string& value);
  absl::Status TakeListenersOwn(const std::string& where, const Property& property);
  void FillDefaults();
  absl::Status FillRoles();
  absl::Status FillListeners();
  absl::Status FillAdvertised();
  absl::Status FillConnectionAddresses();
  absl::Status FillInterBroker();
  absl::Status FillHttp();
  absl::Status CheckPorts() const;
  absl::Status FillInitialControllers();
  absl::Status FillVoters();
  // `listed` is this controller's entry in controller.quorum.voters.
  void AdvertiseAsVoter(const Endpoint& listed);
  absl::Status FillDirectories();
  absl::StatusOr<std::optional<Endpoint>> HttpPlace(std::string_view key, bool* tls) const;
  bool IsAlone() const;
  bool TrustsAnonymous() const;
  absl::Status CheckNodePortsByDefault() const;
  absl::Status FillLogins(ListenerConfig* listener) const;
  absl::Status CheckNamesOfListeners();
  absl::Status CheckAuthorizer() const;
  absl::Status CheckCertificates();
  absl::Status CheckNodes();
  absl::Status CheckInsecure() const;
  absl::Status BadOpen(const ListenerConfig& listener) const;
  absl::Status CheckTogether() const;
  void ShortenHeartbeat();
  absl::StatusOr<std::vector<ListenerConfig>> ParseListeners(std::string_view key);
  std::optional<std::string> ProtocolOf(const std::string& listener) const;
  bool IsForControllers(const std::string& listener) const;

  const ConfigTable& table_;
  ServerConfig config_;
  // By the known key that an unknown one is most like: where it stands, and what is wrong with it.
  std::map<std::string, std::string, std::less<>> near_misses_;
  bool after_secret_ = false;  // the next line may be a part of it
  bool of_zookeeper_ = false;  // the file was written for it
  std::vector<std::string>* warnings_;
};

// What is probably wrong with `value`, to follow what is allowed ("; leave the quotes out"); empty
// if nothing comes to mind.
std::string_view ClueTo(std::string_view value);

}  // namespace quorate
