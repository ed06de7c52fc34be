#include "chaos/service/service_options.h"

#include <algorithm>
#include <set>
#include <utility>

#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_split.h"
#include "base/printable.h"
#include "base/status_macros.h"
#include "chaos/work.h"

namespace quorate::chaos {
namespace {

constexpr int32_t kDefaultPartitions = 4;
constexpr int32_t kMaxTopicPartitions = 1000;

std::pair<std::string, std::string> SplitAt(const std::string& text, char separator) {
  return absl::StrSplit(text, absl::MaxSplits(separator, 1));
}

absl::Status RefuseIf(bool is_wrong, const std::string& message) {
  return is_wrong ? absl::InvalidArgumentError(message) : absl::OkStatus();
}

bool IsPerRun(const std::string& command) {
  return absl::StrContains(command, "{folder}") || absl::StrContains(command, "{try}") ||
         absl::StrContains(command, "{port");
}

absl::Status CheckNamed(const std::vector<std::string>& values, const char* option,
                        const char* form) {
  std::set<std::string> names;
  for (const std::string& one : values) {
    const auto [name, value] = SplitAt(one, '=');
    const bool is_name = !name.empty() && std::ranges::all_of(name, [](char c) {
      return absl::ascii_isalnum(c) || c == '-' || c == '_';
    });
    Q_RETURN_IF_ERROR(
        RefuseIf(!is_name || absl::StripAsciiWhitespace(value).empty(),
                 absl::StrFormat("%s: %s is expected, with a name of letters, digits, - and _",
                                 option, form)));
    Q_RETURN_IF_ERROR(RefuseIf(!names.insert(name).second,
                               absl::StrFormat("%s: the name %s is given twice", option, name)));
  }
  return absl::OkStatus();
}

absl::Status CheckProcesses(const ServiceOptions& options) {
  Q_RETURN_IF_ERROR(RefuseIf(!options.program.empty() && !options.services.empty(),
                             "use either --service or a command after --"));
  Q_RETURN_IF_ERROR(CheckNamed(options.services, "--service", "NAME=COMMAND"));
  Q_RETURN_IF_ERROR(CheckNamed(options.dependencies, "--dependency", "NAME=HOST:PORT"));
  const std::string commands =
      absl::StrJoin(options.program, " ") + absl::StrJoin(options.services, " ");
  for (const auto& [name, address] : options.Dependencies()) {
    Q_RETURN_IF_ERROR(RefuseIf(
        name == "port" || name == "folder" || name == "bootstrap" || name == "try" || name == "n" ||
            (name == "schema-registry" && options.has_registry()),
        absl::StrFormat("--dependency: {%s} has another meaning; choose another name", name)));
    Q_RETURN_IF_ERROR(RefuseIf(
        !absl::StrContains(commands, "{" + name + "}") &&
            !absl::StrContains(commands, "{" + name + ".port}"),
        absl::StrFormat("--dependency: the application must connect to {%s}, or to {%s.host} and "
                        "{%s.port}; put that in its command",
                        name, name, name)));
  }
  for (const std::string& topic : options.topics) {
    const auto [name, count] = SplitAt(topic, ':');
    int32_t partitions = 1;
    const bool has_count = name == topic || absl::SimpleAtoi(count, &partitions);
    Q_RETURN_IF_ERROR(
        RefuseIf(name.empty() || !has_count || partitions < 1 || partitions > kMaxTopicPartitions,
                 absl::StrFormat("--topic %s: NAME or NAME:PARTITIONS is expected, with 1 to %d",
                                 Printable(topic), kMaxTopicPartitions)));
  }
  return absl::OkStatus();
}

absl::Status CheckInputs(const ServiceOptions& options) {
  const bool has_file = !options.file().empty();
  Q_RETURN_IF_ERROR(RefuseIf(options.input != options.topic() && !has_file,
                             "--input: a file is expected after `=`"));
  Q_RETURN_IF_ERROR(RefuseIf(options.produces_inputs() && options.topic().empty(),
                             "--input: a topic is expected before `=`, or else --input-command"));
  Q_RETURN_IF_ERROR(RefuseIf(options.input_format != "text" && !has_file,
                             "--input-format needs --input TOPIC=FILE"));
  Q_RETURN_IF_ERROR(
      RefuseIf(options.input_id.starts_with("header:") && options.input_format != "records",
               "--input-id: only inputs of --input-format records have headers"));
  Q_RETURN_IF_ERROR(RefuseIf(!options.input_id.empty() && !options.has_results(),
                             "--input-id needs --results or --results-command"));
  Q_RETURN_IF_ERROR(
      RefuseIf(!options.input_schema.empty() &&
                   (!options.produces_inputs() || options.input_format != "text"),
               "--input-schema needs --input with lines of JSON, and excludes --input-command"));
  for (const std::string& reference : options.input_references) {
    const auto [name, file] = SplitAt(reference, '=');
    Q_RETURN_IF_ERROR(RefuseIf(options.input_schema.empty() || name.empty() || file.empty(),
                               "--input-reference takes NAME=FILE, and needs --input-schema"));
  }
  Q_RETURN_IF_ERROR(RefuseIf(options.poison && !options.input_command.empty(),
                             "--poison cannot be combined with --input-command"));
  return RefuseIf(options.poison && options.input.empty(), "--poison needs --input");
}

absl::Status CheckResults(const ServiceOptions& options) {
  for (const auto& [option, is_given] : {std::pair("--results", !options.results.empty()),
                                         {"--results-command", !options.results_command.empty()},
                                         {"--verify-command", !options.verify_command.empty()},
                                         {"--stall-timeout", options.stall_timeout > 0}}) {
    Q_RETURN_IF_ERROR(RefuseIf(is_given && !options.has_inputs(),
                               absl::StrFormat("%s needs --input or --input-command", option)));
  }
  Q_RETURN_IF_ERROR(RefuseIf(
      options.no_results && (options.has_results() || !options.verify_command.empty()),
      "--no-results cannot be combined with --results, --results-command or --verify-command"));
  Q_RETURN_IF_ERROR(RefuseIf(options.allow_duplicates && !options.has_results(),
                             "--allow-duplicates needs --results-command or --results"));
  Q_RETURN_IF_ERROR(RefuseIf(options.expects_baseline() && !options.has_results(),
                             "--expect baseline needs --results or --results-command"));
  Q_RETURN_IF_ERROR(
      RefuseIf(options.match != "key" && options.results.empty() && options.has_results(),
               "--match is for --results; --results-command prints the keys itself"));
  std::set<std::string> taken = {"", options.produces_inputs() ? options.topic() : ""};
  for (const std::string& kind : options.results) {
    for (const std::string& name : TopicsOf(kind)) {
      Q_RETURN_IF_ERROR(
          RefuseIf(!taken.insert(name).second,
                   absl::StrFormat("--results %s: a topic of its own is expected, for "
                                   "--input and for each kind of results",
                                   Printable(kind))));
    }
  }
  return absl::OkStatus();
}

}  // namespace

std::string NameOfService(const std::string& name) {
  return name.empty() ? "the application" : "service " + name;
}

bool IsIdCommand(std::string_view value) {
  return !value.empty() && value != "key" && !value.starts_with("header:");
}

std::vector<std::string> ServiceShell(const std::string& command) {
  // A trap runs only after the command has ended. Without it, the shell would end first.
  return {"/bin/sh", "-c", "trap exit TERM; " + command};
}

std::string ServiceOptions::file() const { return SplitAt(input, '=').second; }

bool ServiceOptions::shares_store() const {
  return !results_command.empty() && !IsPerRun(results_command);
}

absl::Status ServiceOptions::Check() const {
  Q_RETURN_IF_ERROR(CheckResults(*this));
  Q_RETURN_IF_ERROR(CheckInputs(*this));
  return CheckProcesses(*this);
}

std::vector<ServiceProcess> ServiceOptions::Processes() const {
  if (services.empty()) return {{"", program}};
  std::vector<ServiceProcess> processes;
  for (const std::string& service : services) {
    const auto [name, command] = SplitAt(service, '=');
    processes.push_back({services.size() > 1 ? name : "", ServiceShell(command)});
  }
  return processes;
}

std::map<std::string, std::string> ServiceOptions::Dependencies() const {
  std::map<std::string, std::string> addresses;
  for (const std::string& one : dependencies) addresses.insert(SplitAt(one, '='));
  return addresses;
}

std::map<std::string, int32_t> ServiceOptions::Topics() const {
  std::map<std::string, int32_t> all;
  if (!topic().empty()) all[topic()] = kDefaultPartitions;
  for (const std::string& kind : results) {
    for (const std::string& name : TopicsOf(kind)) all[name] = kDefaultPartitions;
  }
  for (const std::string& one : topics) {
    const auto [name, count] = SplitAt(one, ':');
    if (!absl::SimpleAtoi(count, &all[name])) all[name] = kDefaultPartitions;
  }
  return all;
}

std::string ServiceOptions::Arguments() const {
  std::vector<std::string> words;
  const auto add = [&words](const char* option, const std::string& value, const char* usual = "") {
    if (value != usual) words.insert(words.end(), {option, ShellWord(value)});
  };
  add("--setup", setup);
  add("--input", input);
  add("--input-command", input_command);
  add("--input-format", input_format, "text");
  add("--input-id", input_id);
  add("--input-schema", input_schema);
  for (const std::string& one : input_references) add("--input-reference", one);
  add("--results", absl::StrJoin(results, ","));
  add("--results-command", results_command);
  add("--match", match, "key");
  add("--expect", expect, "one");
  add("--verify-command", verify_command);
  add("--stall-timeout", std::to_string(stall_timeout), "0");
  for (const std::string& one : topics) add("--topic", one);
  for (const std::string& one : dependencies) add("--dependency", one);
  for (const std::string& one : services) add("--service", one);
  if (allow_duplicates) words.emplace_back("--allow-duplicates");
  if (no_results) words.emplace_back("--no-results");
  if (schema_registry) words.emplace_back("--schema-registry");
  if (poison) words.emplace_back("--poison");
  if (!program.empty()) words.emplace_back("--");
  for (const std::string& word : program) words.push_back(ShellWord(word));
  return absl::StrJoin(words, " ");
}

}  // namespace quorate::chaos
