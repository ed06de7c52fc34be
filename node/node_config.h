// node/node_config.h
//
// What server.properties means for each part of a node: fields that settings fill
// (node_settings.h), and what several settings decide together.
//
// Pure.
#pragma once

#include "broker/broker_options.h"
#include "controller/controller_config.h"
#include "metadata/metadata_image.h"
#include "node/config/server_config.h"
#include "node/node_directory.h"
#include "node/process_limits.h"
#include "raft/raft_config.h"

namespace quorate {

RaftConfig MakeRaftConfig(const ServerConfig& config, const NodeIdentity& identity);
ControllerConfig MakeControllerConfig(const ServerConfig& config, const NodeIdentity& identity);
BrokerOptions MakeBrokerOptions(const ServerConfig& config, const NodeIdentity& identity);
AuthorizerSettings MakeAuthorizerSettings(const ServerConfig& config);
ProcessLimits MakeProcessLimits(const ServerConfig& config);
// The settings that the file gives.
ConfigMap StaticConfigs(const ServerConfig& config);

// `config`, in which what is set for this node in `image` counts before the file. A stored value
// that is not allowed counts as not set. Defaults of topics are left out: their users look them up.
ServerConfig WithDynamicSettings(ServerConfig config, const MetadataImage& image);

}  // namespace quorate
