// cli/records/consume_options.h
//
// The options of `quorate consume`, and what follows from them.
//
// Pure.
#pragma once

#include <string>
#include <vector>

#include "cli/shared/registry_access.h"
#include "cli/terminal/terminal.h"
#include "client/rdkafka/rdkafka_client.h"

namespace quorate {

// What the command line says.
struct ConsumeOptions {
  ClientOptions client;
  std::string topic;
  std::string include;  // a pattern of topics, in place of one
  std::string formatter;
  std::string formatter_config;
  bool skip_on_error = false;
  bool decodes = false;
  RegistryOptions registry;
  std::string group;
  int partition = -1;
  std::string offset = "latest";
  bool from_beginning = false;
  int64_t max_messages = -1;
  int64_t idle_ms = -1;
  bool exit_at_end = false;
  std::string output = "text";
  std::string isolation;
  std::vector<std::string> properties;
  std::vector<std::string> client_properties;
  // Whether they were typed.
  bool has_partition = false;
  bool has_offset = false;
  bool has_timeout = false;
};

// ERRORS: kInvalidArgument for options that conflict.
absl::Status CheckTogether(const ConsumeOptions& options);

// The consumer's properties; `given` overrides the defaults.
ClientProperties ConsumerPropertiesFor(const ConsumeOptions& options,
                                       const ClientProperties& given);

// Takes the group and the start from client properties, as Kafka's console consumer does.
void HeedProperties(const ClientProperties& given, ConsumeOptions* options);

// The offset for Consumer::Assign. ERRORS: kInvalidArgument.
absl::StatusOr<int64_t> StartOffset(const ConsumeOptions& options);

}  // namespace quorate
