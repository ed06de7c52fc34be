// quorate schema list, show, add, check, delete, compatibility, claim, release
#include "cli/schema/schema_commands.h"

#include <algorithm>
#include <memory>
#include <nlohmann/json.hpp>
#include <optional>

#include "absl/strings/ascii.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_split.h"
#include "base/edit_distance.h"
#include "base/printable.h"
#include "base/status_macros.h"
#include "cli/shared/registry_access.h"
#include "cli/shared/with_brokers.h"
#include "cli/terminal/output.h"
#include "cli/terminal/table.h"

namespace quorate {
namespace {

struct SchemaOptions {
  ClientOptions client;
  RegistryOptions registry;
  std::string subject;
  int version = kLatestVersion;
  int id = 0;
  std::string file;
  std::string type;
  std::vector<std::string> references;
  std::string level;
  bool normalize = false;
  bool is_strict = false;
  bool is_new = false;
  bool with_deleted = false;
  bool is_permanent = false;
  bool dry_run = false;
  bool yes = false;
};

// Returns the exit code, or an error that is still to be reported.
using SchemaVerb = absl::StatusOr<int> (*)(const SchemaOptions&, const RegistryChannel&);

int PrintSchemaResult(const SchemaOptions& options, const std::string& verb, nlohmann::json json,
                      const std::string& text) {
  json["schema"] = "quorate.schema." + verb + "/1";
  options.client.json() ? PrintJson(std::move(json)) : PrintLine(text);
  return kExitDone;
}

absl::StatusOr<int> ListSchemas(const SchemaOptions& options, const RegistryChannel& registry) {
  if (options.subject.empty()) {
    Q_ASSIGN_OR_RETURN(const auto subjects, ListSubjects(registry, options.with_deleted));
    if (options.client.json())
      return PrintSchemaResult(options, "list", {{"subjects", subjects}}, "");
    for (const std::string& subject : subjects) PrintLine(Printable(subject));
    if (subjects.empty()) SayOnStderr("There are no subjects.");
    return kExitDone;
  }
  Q_ASSIGN_OR_RETURN(const auto live,
                     ListSchemaVersions(registry, options.subject, options.with_deleted));
  std::vector<std::vector<std::string>> rows;
  nlohmann::json versions = nlohmann::json::array();
  for (const int32_t number : live) {
    Q_ASSIGN_OR_RETURN(const auto one, ReadSchemaVersion(registry, options.subject, number));
    rows.push_back({std::to_string(number), std::to_string(one.id), Printable(one.schema->type),
                    one.is_deleted ? "deleted" : "active"});
    versions.push_back({{"version", number},
                        {"id", one.id},
                        {"type", one.schema->type},
                        {"deleted", one.is_deleted}});
  }
  if (options.client.json())
    return PrintSchemaResult(options, "versions",
                             {{"subject", options.subject}, {"versions", versions}}, "");
  PrintTable({"VERSION", "ID", "TYPE", "STATE"}, rows);
  return kExitDone;
}

absl::StatusOr<int> ShowSchema(const SchemaOptions& options, const RegistryChannel& registry) {
  nlohmann::json json = {{"id", options.id}};
  StoredSchema schema;
  if (options.id != 0) {
    Q_ASSIGN_OR_RETURN(schema, ReadSchemaById(registry, options.id));
  } else {
    Q_ASSIGN_OR_RETURN(const auto one,
                       ReadSchemaVersion(registry, options.subject, options.version));
    json = {{"id", one.id}, {"subject", one.subject}, {"version", one.version}};
    schema = *one.schema;
  }
  json["type"] = schema.type;
  json["text"] = schema.text;
  json["references"] = nlohmann::json::array();
  for (const SchemaReference& one : schema.references)
    json["references"].push_back(
        {{"name", one.name}, {"subject", one.subject}, {"version", one.version}});
  if (options.client.json()) return PrintSchemaResult(options, "show", std::move(json), "");
  for (const absl::string_view line :
       absl::StrSplit(absl::StripTrailingAsciiWhitespace(schema.text), '\n'))
    PrintLine(Printable(std::string(line)));
  return kExitDone;
}

// NAME=SUBJECT[:VERSION]
absl::StatusOr<SchemaReference> ParseReferenceFlag(const std::string& text) {
  const size_t equals = text.find('=');
  if (equals == 0 || equals == std::string::npos || equals + 1 == text.size())
    return absl::InvalidArgumentError("--reference takes NAME=SUBJECT or NAME=SUBJECT:VERSION");
  SchemaReference reference{text.substr(0, equals), text.substr(equals + 1), kLatestVersion};
  const size_t colon = reference.subject.rfind(':');
  int32_t version = 0;
  if (colon != std::string::npos &&
      absl::SimpleAtoi(reference.subject.substr(colon + 1), &version)) {
    reference.subject.resize(colon);
    reference.version = version;
  }
  return reference;
}

absl::StatusOr<StoredSchema> SchemaOfOptions(const SchemaOptions& options) {
  Q_ASSIGN_OR_RETURN(StoredSchema schema, ReadSchemaFile(options.file, options.type));
  for (const std::string& text : options.references) {
    Q_ASSIGN_OR_RETURN(schema.references.emplace_back(), ParseReferenceFlag(text));
  }
  return schema;
}

// Any schema passes under a misspelled subject. ERRORS: kNotFound if one has nearly this name.
absl::Status CheckIsNoTypo(const std::string& subject, const RegistryChannel& registry) {
  Q_ASSIGN_OR_RETURN(const auto subjects, ListSubjects(registry, /*with_deleted=*/false));
  const std::string typed = absl::AsciiStrToLower(subject);
  const size_t too_far = std::min<size_t>(3, typed.size() / 4 + 1);
  for (const std::string& known : subjects) {
    const std::string name = absl::AsciiStrToLower(known);
    if (EditDistance(typed, name, too_far) == too_far && name != typed + "-value" &&
        name != typed + "-key")
      continue;
    return absl::NotFoundError(
        absl::StrFormat("subject '%s' does not exist, but '%s' does. If it is meant to be a new "
                        "subject, add --new",
                        subject, known));
  }
  return absl::OkStatus();
}

absl::StatusOr<int> CheckSchema(const SchemaOptions& options, const RegistryChannel& registry,
                                const StoredSchema& schema) {
  Q_ASSIGN_OR_RETURN(const auto conflicts, FindSchemaConflicts(registry, options.subject, schema));
  const auto latest = ReadSchemaVersion(registry, options.subject, kLatestVersion);
  if (options.is_strict || !absl::IsNotFound(latest.status())) Q_RETURN_IF_ERROR(latest.status());
  const bool exists = latest.ok();
  if (!exists && !options.is_new) Q_RETURN_IF_ERROR(CheckIsNoTypo(options.subject, registry));
  Q_ASSIGN_OR_RETURN(const std::string level, ReadCompatibility(registry, options.subject));
  std::string text = Printable(
      exists ? absl::StrFormat("The %s schema is %s with subject '%s' at the level %s.",
                               schema.type, conflicts.empty() ? "compatible" : "incompatible",
                               options.subject, level)
             : absl::StrFormat(
                   "Subject '%s' does not exist, so nothing was compared. The %s schema is valid.",
                   options.subject, schema.type));
  for (const std::string& conflict : conflicts) text += "\n  " + Printable(conflict);
  PrintSchemaResult(options, "check",
                    {{"subject", options.subject},
                     {"level", level},
                     {"subject_exists", exists},
                     {"compatible", conflicts.empty()},
                     {"conflicts", conflicts}},
                    text);
  return conflicts.empty() ? kExitDone : kExitProblemsFound;
}

absl::StatusOr<int> AddSchema(const SchemaOptions& options, const RegistryChannel& registry,
                              const StoredSchema& schema) {
  Q_ASSIGN_OR_RETURN(auto found,
                     FindSchemaVersion(registry, options.subject, schema, options.normalize));
  const bool is_new = !found;
  if (is_new && options.dry_run) {
    if (options.registry.url.empty())
      Q_RETURN_IF_ERROR(
          RegisterSchema(DryRunOf(registry), options.subject, schema, options.normalize).status());
    return CheckSchema(options, registry, schema);
  }
  if (is_new) {
    Q_RETURN_IF_ERROR(
        RegisterSchema(registry, options.subject, schema, options.normalize).status());
    Q_ASSIGN_OR_RETURN(found,
                       FindSchemaVersion(registry, options.subject, schema, options.normalize));
  }
  if (!found) return absl::AbortedError("it was registered, and another client has deleted it");
  return PrintSchemaResult(options, "add",
                           {{"subject", options.subject},
                            {"version", found->version},
                            {"id", found->id},
                            {"new", is_new}},
                           absl::StrFormat("%s version %d of subject '%s', with ID %d.",
                                           is_new ? "Registered the " + schema.type + " schema as"
                                                  : "The schema is already",
                                           found->version, Printable(options.subject), found->id));
}

absl::StatusOr<int> DeleteSchema(const SchemaOptions& options, const RegistryChannel& registry) {
  const std::optional<int32_t> version =
      options.version == kLatestVersion ? std::nullopt : std::optional(options.version);
  Q_ASSIGN_OR_RETURN(auto versions,
                     ListSchemaVersions(registry, options.subject, options.is_permanent));
  if (version) std::erase_if(versions, [&](int32_t one) { return one != *version; });
  if (versions.empty()) {
    return RegistryError(RegistryErrorCode::kVersionNotFound,
                         absl::StrFormat("Version %d not found.", options.version));
  }
  const std::string what = absl::StrFormat(
      "%s %s of subject '%s'%s", versions.size() == 1 ? "version" : "versions", JoinIds(versions),
      Printable(options.subject), options.is_permanent ? " permanently" : "");
  if (!options.dry_run) {
    const std::string warning = options.is_permanent ? " Its records may become unreadable." : "";
    if (!Confirmed(options.yes, "Delete " + what + "?" + warning))
      return ReportError("nothing deleted", NotConfirmed());
    Q_RETURN_IF_ERROR(DeleteSchemas(registry, options.subject, version, options.is_permanent));
  } else if (options.registry.url.empty()) {
    Q_RETURN_IF_ERROR(DeleteSchemas(DryRunOf(registry), options.subject, version,
                                    options.is_permanent, /*dry_run=*/true));
  }
  return PrintSchemaResult(options, "delete",
                           {{"subject", options.subject},
                            {"versions", versions},
                            {"permanent", options.is_permanent},
                            {"dry_run", options.dry_run}},
                           (options.dry_run ? "Would delete " : "Deleted ") + what + ".");
}

absl::StatusOr<int> ChangeCompatibility(const SchemaOptions& options,
                                        const RegistryChannel& registry) {
  Q_ASSIGN_OR_RETURN(const std::string before, ReadCompatibility(registry, options.subject));
  const std::string level = options.level.empty() ? before : options.level;
  if (!options.level.empty() && (!options.dry_run || options.registry.url.empty()))
    Q_RETURN_IF_ERROR(
        SetCompatibility(options.dry_run ? DryRunOf(registry) : registry, options.subject, level));
  const std::string owner =
      options.subject.empty() ? "the registry" : "subject '" + options.subject + "'";
  return PrintSchemaResult(
      options, "compatibility",
      {{"subject", options.subject}, {"level", level}, {"dry_run", options.dry_run}},
      Printable(options.level.empty()
                    ? level
                    : absl::StrFormat("%s the compatibility level of %s to %s; it was %s.",
                                      options.dry_run ? "Would set" : "Set", owner, level,
                                      before)));
}

int RunSchemaVerb(const SchemaOptions& options, const std::string& what,
                  absl::FunctionRef<absl::StatusOr<int>(const RegistryChannel&)> run) {
  const absl::StatusOr<RegistryChannel> registry =
      ConnectRegistry(options.client, options.registry);
  const absl::StatusOr<int> code = registry.ok() ? run(*registry) : registry.status();
  return code.ok() ? *code
                   : ReportRegistryError(what, code.status(), options.client, options.registry);
}

int ChangeSchemasOwner(const SchemaOptions& options, bool owns) {
  const char* const what = owns ? "_schemas not claimed" : "_schemas not released";
  const char* const question =
      owns ? "Make Quorate the only writer of _schemas? An external registry then fails to write."
           : "Stop the schema registry? Its clients then get errors.";
  if (!options.dry_run && !Confirmed(options.yes, question))
    return ReportError(what, NotConfirmed());
  const absl::Status status = RunOnce(options.client, OwnSchemasTopic, owns, options.dry_run);
  if (!status.ok()) return ReportRejected(what, status, options.client);
  return PrintSchemaResult(
      options, "owner", {{"owned", owns}, {"dry_run", options.dry_run}},
      options.dry_run ? absl::StrFormat("Would %s the topic _schemas.", owns ? "claim" : "release")
      : owns          ? "The schema registry owns the topic _schemas."
                      : "The schema registry is off, and clients may write to the topic _schemas.");
}

using SharedSchemaOptions = std::shared_ptr<SchemaOptions>;

Command AddSchemaVerb(Command noun, const std::string& verb, const std::string& sentence,
                      const SharedSchemaOptions& options, const std::string& failure,
                      SchemaVerb run) {
  Command command = noun.AddCommand(verb, sentence);
  command.Add("subject,--subject", &options->subject, "The subject, such as orders-value");
  AddClientOptions(command, &options->client);
  AddRegistryOptions(command, &options->registry);
  if (run == nullptr) return command;
  command.OnRun([options, failure, run] {
    return RunSchemaVerb(*options, failure,
                         [&](const auto& registry) { return run(*options, registry); });
  });
  return command;
}

Command AddSchemaFileVerb(Command noun, const std::string& verb, const std::string& sentence,
                          const SharedSchemaOptions& options, decltype(&AddSchema) run) {
  const std::string failure = "schema not " + verb + "ed";
  Command command = AddSchemaVerb(noun, verb, sentence, options, failure, nullptr);
  command.Get("--subject").Required();
  command.Add("file,--file", &options->file, "The schema, or - for standard input").Required();
  command.Add("--type", &options->type,
              "avro, protobuf or json; by default what the file looks like");
  command.Add("--reference", &options->references,
              "NAME=SUBJECT[:VERSION] of a schema that this one uses: an Avro type, a Protobuf "
              "import or a JSON $ref; may be repeated");
  command.OnRun([options, failure, run] {
    const absl::StatusOr<StoredSchema> schema = SchemaOfOptions(*options);
    if (!schema.ok()) return ReportUsage(failure, schema.status());
    return RunSchemaVerb(*options, failure,
                         [&](const auto& registry) { return run(*options, registry, *schema); });
  });
  return command;
}

void AddSchemaChangeFlags(Command command, SchemaOptions* options, bool asks) {
  command.AddFlag("--dry-run", &options->dry_run, "Only check, and show what would change");
  if (asks) command.AddFlag("-y,--yes", &options->yes, "Do not ask for confirmation");
}

void AddSchemaReaders(Command noun, const SharedSchemaOptions& options) {
  Command list = AddSchemaVerb(noun, "list", "List the subjects, or the versions of one", options,
                               "schemas not listed", ListSchemas);
  list.AddFlag("--deleted", &options->with_deleted, "Include those that are soft-deleted");
  list.Footer("Examples:\n  quorate schema list\n  quorate schema list orders-value");

  Command show =
      AddSchemaVerb(noun, "show", "Print a schema", options, "schema not shown", ShowSchema);
  const Option version =
      show.Add("--version", &options->version, "By default the latest").Between(1, INT32_MAX);
  show.Add("--id", &options->id, "The schema with this ID, in place of a subject")
      .Between(1, INT32_MAX)
      .Excludes(version)
      .Excludes(show.Get("--subject"));
  show.RequireIf(show.Get("--subject"), [options] { return options->id == 0; });
  show.Footer(
      "Examples:\n  quorate schema show orders-value --version 2\n  quorate schema show --id 7");

  Command check = AddSchemaFileVerb(noun, "check", "Test a schema's compatibility with a subject",
                                    options, CheckSchema);
  const Option strict =
      check.AddFlag("--strict", &options->is_strict, "Fail if the subject does not exist");
  check
      .AddFlag("--new", &options->is_new,
               "Accept a subject that does not exist, even if another has nearly its name")
      .Excludes(strict);
  check.Footer(
      "The exit code is 4 if it is incompatible.\nExample:\n"
      "  quorate schema check orders-value order.avsc");
}

}  // namespace

void RegisterSchemaCommands(Command app) {
  Command noun = app.AddCommand("schema", "Manage Avro, Protobuf and JSON schemas");
  const auto options = std::make_shared<SchemaOptions>();
  AddSchemaReaders(noun, options);

  Command add = AddSchemaFileVerb(noun, "add", "Register a schema as a subject's next version",
                                  options, AddSchema);
  add.AddFlag("--normalize", &options->normalize,
              "Ignore orders and spellings that have no meaning");
  AddSchemaChangeFlags(add, options.get(), /*asks=*/false);
  add.Footer(
      "Examples:\n  quorate schema add orders-value order.avsc\n"
      "  quorate schema add orders-value order.proto --reference money.proto=money:1");

  Command remove = AddSchemaVerb(noun, "delete", "Delete a subject, or one of its versions",
                                 options, "nothing deleted", DeleteSchema);
  remove.Get("--subject").Required();
  remove.Add("--version", &options->version, "Only this version").Between(1, INT32_MAX);
  remove.AddFlag("--permanent", &options->is_permanent,
                 "Also remove the IDs, which records may need");
  AddSchemaChangeFlags(remove, options.get(), /*asks=*/true);
  remove.Footer("Example:\n  quorate schema delete orders-value --version 2 --yes");

  Command level = AddSchemaVerb(noun, "compatibility",
                                "Show or set the compatibility level of a subject, or the default",
                                options, "schema compatibility", ChangeCompatibility);
  level.Add("--set", &options->level, "The new level")
      .OneOf({"NONE", "BACKWARD", "BACKWARD_TRANSITIVE", "FORWARD", "FORWARD_TRANSITIVE", "FULL",
              "FULL_TRANSITIVE"});
  AddSchemaChangeFlags(level, options.get(), /*asks=*/false);
  level.Footer(
      "Examples:\n  quorate schema compatibility\n  quorate schema compatibility orders-value "
      "--set FULL");

  for (const bool owns : {true, false}) {
    const std::string verb = owns ? "claim" : "release";
    Command command = noun.AddCommand(
        verb, owns ? "Start the schema registry, as the only writer of the topic _schemas"
                   : "Stop the schema registry, and give the topic _schemas back");
    AddClientOptions(command, &options->client);
    AddSchemaChangeFlags(command, options.get(), /*asks=*/true);
    command.Footer(owns ? "Example:\n  quorate schema claim --yes"
                        : "Example:\n  quorate schema release --yes");
    command.OnRun([options, owns] { return ChangeSchemasOwner(*options, owns); });
  }
}

}  // namespace quorate
