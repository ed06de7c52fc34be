#include "cli/chaos/service_flags.h"

#include <utility>
#include <vector>

#include "absl/strings/str_format.h"
#include "absl/strings/strip.h"
#include "admin/record_codec.h"
#include "base/printable.h"
#include "base/status_macros.h"
#include "chaos/runner/chaos_program.h"
#include "chaos/runner/id_command.h"
#include "chaos/runner/test_registry.h"
#include "cli/shared/registry_access.h"
#include "cli/terminal/text_file.h"

namespace quorate {
namespace {

// An unset shell variable must not turn a check off.
Option AddCommandOption(Command command, const char* name, std::string* value, const char* help) {
  return command.Add(name, value, help).Check({"", [](const std::string& text) {
                                                 return text.empty() ? "the value is empty" : "";
                                               }});
}

void AddInputOptions(Command command, chaos::ServiceOptions* options) {
  command.Add(
      "--input", &options->input,
      "Input topic of the application, filled with numbers; TOPIC=FILE sends one record per line");
  AddCommandOption(command, "--input-command", &options->input_command,
                   "Shell command that feeds input {n}, whose value is on its standard input; exit "
                   "code 0 means accepted");
  command
      .Add("--input-format", &options->input_format,
           "The lines of FILE: text, binary values in base64, or records as `quorate consume -o "
           "jsonl` prints them")
      .OneOf({"text", "base64", "records"})
      .ShowDefault();
  AddCommandOption(command, "--input-id", &options->input_id,
                   "Where an input holds its id, as for --match (default: its number, or the key "
                   "of records)");
  AddCommandOption(command, "--input-schema", &options->input_schema,
                   "Avro, Protobuf or JSON Schema file that is registered for the input topic, and "
                   "encodes the JSON lines of FILE; implies --schema-registry");
  command.Add(
      "--input-reference", &options->input_references,
      "NAME=FILE of a schema that --input-schema uses: an Avro type, a Protobuf import or a "
      "JSON $ref; can be repeated, each after those that it uses");
  command.AddFlag(
      "--poison", &options->poison,
      "Also send a tombstone, a null key, an empty value, invalid UTF-8 and a duplicate");
}

void AddResultOptions(Command command, chaos::ServiceOptions* options) {
  command
      .Add("--results", &options->results,
           "Topic where each input must have its result; A+B: in either topic; A,B: in both")
      .SplitAt(',');
  AddCommandOption(
      command, "--match", &options->match,
      "Where a result holds the ids of its inputs: key, header:NAME, or a command that "
      "reads values and prints a line of ids for each")
      .ShowDefault();
  AddCommandOption(command, "--results-command", &options->results_command,
                   "Shell command that prints a line for each stored result, with its input's id");
  command
      .Add("--expect", &options->expect,
           "Results per input: one, or as many as without faults (baseline), for filters and "
           "fan-out")
      .OneOf({"one", "baseline"})
      .ShowDefault();
  AddCommandOption(command, "--verify-command", &options->verify_command,
                   "Shell command that checks an invariant after {n} inputs, whose values are on "
                   "its standard input");
  command.AddFlag("--allow-duplicates", &options->allow_duplicates,
                  "Report duplicate results as notes instead of findings");
  command.AddFlag("--no-results", &options->no_results,
                  "Let an application that consumes pass although its results are not compared");
  command
      .Add("--stall-timeout", &options->stall_timeout,
           "Seconds that a slow application may need for a result, if the usual wait is too short")
      .Between(1, 3600);
}

absl::StatusOr<std::vector<std::string>> IdsOfInputs(const std::string& source,
                                                     const chaos::InputSet& inputs) {
  const std::string header(absl::StripPrefix(source, "header:"));
  std::vector<std::string> texts;
  for (int64_t number = 1; number <= inputs.size(); ++number) {
    const chaos::InputRecord record = inputs.At(number);
    std::string& text = texts.emplace_back();
    if (chaos::IsIdCommand(source)) text = record.value.value_or("");
    if (source == "key") text = record.key.value_or("");
    for (const auto& [name, value] : record.headers) {
      if (name == header && header != source) text = value.value_or("");
    }
  }
  if (!chaos::IsIdCommand(source)) return texts;
  size_t failed = SIZE_MAX;
  auto ids = RunIdCommand("--input-id", source, texts, {}, /*may_fail=*/false, &failed);
  if (failed == SIZE_MAX) return ids;
  return absl::InvalidArgumentError(absl::StrFormat(
      "line %d: %s", inputs.At(static_cast<int64_t>(failed) + 1).line, ids.status().message()));
}

absl::Status ReadInputFile(const chaos::ServiceOptions& options, chaos::InputSet* inputs) {
  const absl::StatusOr<std::vector<std::string>> lines = ReadLines(options.file());
  if (absl::IsInvalidArgument(lines.status())) {
    return absl::InvalidArgumentError(absl::StrFormat(
        "%s. For binary values, write each as a line of base64, and add --input-format base64",
        lines.status().message()));
  }
  Q_RETURN_IF_ERROR(lines.status());
  auto parsed = chaos::InputSet::Parse(*lines, options.input_format,
                                       !options.input_id.empty() || !options.input_schema.empty());
  if (!parsed.ok()) {
    return absl::InvalidArgumentError(
        absl::StrFormat("%s, %s", Printable(options.file()), parsed.status().message()));
  }
  *inputs = *std::move(parsed);
  return absl::OkStatus();
}

// Reads the schema, and checks each line before any cluster starts.
absl::Status ReadInputSchema(chaos::ServiceUnderTest* service) {
  const chaos::ServiceOptions& options = service->options;
  Q_ASSIGN_OR_RETURN(const StoredSchema schema, ReadSchemaFile(options.input_schema));
  service->input_schema_type = schema.type;
  service->input_schema_text = schema.text;
  for (const std::string& reference : options.input_references) {
    const size_t equals = reference.find('=');
    Q_ASSIGN_OR_RETURN(const StoredSchema used,
                       ReadSchemaFile(reference.substr(equals + 1), schema.type));
    service->input_references.emplace_back(reference.substr(0, equals), used.text);
  }
  const absl::StatusOr<RecordCodec> codec = InputSchemaOf(*service).Parse();
  if (!codec.ok()) {
    return absl::InvalidArgumentError(
        absl::StrFormat("%s: %s", Printable(options.input_schema), codec.status().message()));
  }
  const int64_t count = options.file().empty() ? 1 : service->inputs.size();
  for (int64_t number = 1; number <= count; ++number) {
    const chaos::InputRecord record = service->inputs.At(number);
    const absl::Status encoded = codec->Encode(record.value.value_or("")).status();
    if (encoded.ok()) continue;
    return absl::InvalidArgumentError(
        options.file().empty()
            ? "--input-schema does not take numbers; give lines of JSON with --input TOPIC=FILE"
            : absl::StrFormat("%s, line %d does not match --input-schema: %s",
                              Printable(options.file()), record.line, encoded.message()));
  }
  return absl::OkStatus();
}

}  // namespace

void AddServiceOptions(Command command, chaos::ServiceOptions* options, std::string* config) {
  command.TakeRest(&options->program, "");
  AddCommandOption(command, "--config", config,
                   "TOML file with these options; the command line takes precedence");
  command.Add("--service", &options->services,
              "NAME=COMMAND of one of the application's processes; can be repeated");
  command.Add("--dependency", &options->dependencies,
              "NAME=HOST:PORT of a database or service that the application reaches at {NAME}, "
              "where it fails too; can be repeated");
  command.Add("--topic", &options->topics,
              "NAME[:PARTITIONS] of a topic to create, such as a retry topic; can be repeated");
  command.Add("--setup", &options->setup, "Shell command to run before the application starts");
  command.AddFlag("--schema-registry", &options->schema_registry,
                  "Serve a schema registry at $SCHEMA_REGISTRY_URL and {schema-registry}; --match "
                  "then sees decoded results");
  AddInputOptions(command, options);
  AddResultOptions(command, options);
}

std::string SubjectOf(const std::string& config, const chaos::ServiceOptions& options) {
  if (!config.empty()) return config;
  return ShortNameOf(options.services.empty() ? options.program : options.services);
}

absl::Status LoadInputs(int64_t enough, chaos::ServiceUnderTest* service) {
  const chaos::ServiceOptions& options = service->options;
  chaos::InputSet& inputs = service->inputs;
  if (!options.file().empty()) Q_RETURN_IF_ERROR(ReadInputFile(options, &inputs));
  if (!options.input_schema.empty()) Q_RETURN_IF_ERROR(ReadInputSchema(service));
  const bool is_by_key = options.input_id.empty() && inputs.has_own_keys() && options.has_results();
  if (inputs.size() == 0 || (options.input_id.empty() && !is_by_key)) return absl::OkStatus();
  if (options.file().empty()) inputs.Limit(enough);
  auto ids = IdsOfInputs(is_by_key ? "key" : options.input_id, inputs);
  const absl::Status set = ids.ok() ? inputs.SetIds(*std::move(ids)) : ids.status();
  if (set.ok()) return set;
  return absl::InvalidArgumentError(absl::StrFormat(
      "%s, %s%s", options.file().empty() ? "--input-id" : Printable(options.file()), set.message(),
      is_by_key ? "; if the keys are no unique ids, name those with --input-id" : ""));
}

}  // namespace quorate
