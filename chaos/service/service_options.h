// chaos/service/service_options.h
//
// How a user describes a service to `quorate chaos run` and `sweep`: its processes, where its
// inputs go, where its results are, and what is expected of them. docs/chaos-reference.md has the
// meanings.
//
// Values.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/status.h"

namespace quorate::chaos {

// One process of the application.
struct ServiceProcess {
  std::string name;  // empty if it is the only one
  std::vector<std::string> words;
};

// The values of the options, as they were given.
struct ServiceOptions {
  std::vector<std::string> program;
  std::vector<std::string> services;      // NAME=COMMAND
  std::vector<std::string> dependencies;  // NAME=HOST:PORT
  std::vector<std::string> topics;        // NAME[:PARTITIONS]
  std::string setup;
  bool schema_registry = false;

  std::string input;  // TOPIC, TOPIC=FILE, or =FILE beside `input_command`
  std::string input_command;
  std::string input_format = "text";
  std::string input_id;      // empty: the input's number, or its key in the format "records"
  std::string input_schema;  // a file
  std::vector<std::string> input_references;  // NAME=FILE
  bool poison = false;

  std::vector<std::string> results;  // topics; "A+B": each input has its results in either
  std::string match = "key";
  std::string results_command;
  std::string verify_command;
  std::string expect = "one";
  bool allow_duplicates = false;
  bool no_results = false;  // It may pass although its results are not compared.
  int stall_timeout = 0;    // seconds; 0: the default

  std::string topic() const { return input.substr(0, input.find('=')); }
  std::string file() const;  // empty: there is none
  bool has_application() const { return !program.empty() || !services.empty(); }
  bool has_registry() const { return schema_registry || !input_schema.empty(); }
  bool has_inputs() const { return !input.empty() || !input_command.empty(); }
  // Whether the test itself produces the inputs, and so knows their offsets.
  bool produces_inputs() const { return !input.empty() && input_command.empty(); }
  bool has_results() const { return !results.empty() || !results_command.empty(); }
  bool expects_baseline() const { return expect == "baseline"; }
  // Whether all runs use the same external store.
  bool shares_store() const;
  // Whether the results must be read before the service ends, although a shutdown may store more.
  bool serves_results() const { return results_command.find("{port") != std::string::npos; }

  // ERRORS: kInvalidArgument, naming the option. The functions below require that it has passed.
  absl::Status Check() const;
  std::vector<ServiceProcess> Processes() const;
  std::map<std::string, std::string> Dependencies() const;  // addresses, by name
  std::map<std::string, int32_t> Topics() const;            // all to create, and their partitions
  // For a shell: the options, and last the application.
  std::string Arguments() const;
};

// For reports: "service billing", or "the application" for the only one.
std::string NameOfService(const std::string& name);
// Whether --match or --input-id has this value because it is a command.
bool IsIdCommand(std::string_view value);
// The words that run `command` in a shell that lets it shut down at SIGTERM.
std::vector<std::string> ServiceShell(const std::string& command);

}  // namespace quorate::chaos
