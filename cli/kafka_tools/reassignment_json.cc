#include "cli/kafka_tools/reassignment_json.h"

#include <algorithm>
#include <nlohmann/json.hpp>

#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_split.h"
#include "base/json_fields.h"
#include "base/json_parse.h"
#include "cli/terminal/partition_csv.h"
#include "metadata/config/config_text.h"

namespace quorate {
namespace {

using nlohmann::json;

absl::StatusOr<json> JsonEntries(const std::string& text, const char* key) {
  json file = ParseJson(text);
  if (file.is_discarded()) {
    const size_t position = FindJsonError(text);
    const auto line = 1 + std::ranges::count(text.substr(0, position - 1), '\n');
    return absl::InvalidArgumentError(
        absl::StrFormat("line %d (byte %d) is not valid JSON", line, position));
  }
  if (!file.is_object()) return absl::InvalidArgumentError("the file is not one valid JSON object");
  if (file.contains("version") && file["version"] != 1)
    return absl::InvalidArgumentError("the version must be the number 1");
  if (!file[key].is_array() || file[key].empty())
    return absl::InvalidArgumentError(absl::StrFormat("the list '%s' is missing or empty", key));
  return std::move(file[key]);
}

// Returns what is wrong with the entry, or nothing.
std::string AddPlannedPartition(const json& entry, ReplicaLayout* layout) {
  PartitionName name;
  std::vector<int32_t> ids;
  JsonFields fields(entry);
  fields.Read("topic", &name.first);
  fields.Read("partition", &name.second);
  fields.Read("replicas", &ids);
  std::vector<std::string> paths(ids.size(), "any");
  fields.ReadOptional("log_dirs", &paths);
  if (!fields.ok()) return fields.error();
  if (entry["partition"] != name.second || entry["replicas"] != json(ids))
    return "partitions and broker ids must be 32-bit integers";
  if (ids.empty()) return "the list of replicas is empty";
  if (std::set(ids.begin(), ids.end()).size() < ids.size()) return "a replica is listed twice";
  if (paths.size() != ids.size()) return "log_dirs needs one value for each replica";
  if (!layout->replicas.emplace(name, ids).second)
    return KafkaPartitionName(name) + " is listed twice";
  for (size_t i = 0; i < ids.size(); ++i) {
    if (paths[i] != "any") layout->paths[ids[i]][name] = paths[i];
  }
  return "";
}

// What is no integer stays a string, which AddPlannedPartition rejects.
json PlannedNumber(const std::string& text) {
  const std::optional<int64_t> number = ParseInteger(text);
  return number ? json(*number) : json(text);
}

std::vector<std::string> PlannedList(const std::string& field, const char* separators) {
  std::vector<std::string> items =
      absl::StrSplit(field, absl::ByAnyChar(separators), absl::SkipWhitespace());
  for (std::string& item : items) item = std::string(TrimBlanks(item));
  return items;
}

absl::StatusOr<ReplicaLayout> ParseReassignmentTable(const std::vector<std::string>& lines) {
  Q_ASSIGN_OR_RETURN(const PartitionCsv table, SplitPartitionCsv(lines));
  const std::optional<size_t> named = table.Column({"newreplicas", "replicas"});
  if (table.header && !(table.TopicColumn() && table.PartitionColumn() && named))
    return table.header->Error("the header row needs the columns topic, partition and replicas");
  if (table.rows.empty()) return absl::InvalidArgumentError("the plan is empty");
  const size_t replicas = named.value_or(2);
  const size_t width = table.header ? table.header->fields.size() : 3;
  ReplicaLayout layout;
  for (const CsvRow& row : table.rows) {
    if (row.fields.size() < 3) return row.Error("JSON or topic,partition,replicas expected");
    std::string ids = row.Field(replicas);
    if (row.fields.size() > width && replicas + 1 != width)
      return row.Error("it has more fields than the header row; put the replicas in quotes");
    for (size_t i = width; i < row.fields.size(); ++i) ids += "," + row.fields[i];
    json entry = {{"topic", row.Field(table.TopicColumn().value_or(0))},
                  {"partition", PlannedNumber(row.Field(table.PartitionColumn().value_or(1)))}};
    for (const std::string& id : PlannedList(ids, "[],;: "))
      entry["replicas"].push_back(PlannedNumber(id));
    for (const std::string& path : PlannedList(row.Field(table.Column({"logdirs"})), "[],;\""))
      entry["log_dirs"].push_back(path);
    const std::string problem = AddPlannedPartition(entry, &layout);
    if (!problem.empty()) return row.Error(problem);
  }
  return layout;
}

// Whether --generate or --execute prints this line beside a plan.
bool IsTextAroundPlan(const std::string& line) {
  for (const char* start :
       {"Current partition", "Proposed partition", "Save this", "Warning: You must",
        "The inter-broker", "The replica-alter-dir", "Successfully started"}) {
    if (line.starts_with(start)) return true;
  }
  return false;
}

}  // namespace

absl::StatusOr<ReplicaLayout> ParseReassignmentPlan(const std::string& text) {
  std::vector<std::string> lines = absl::StrSplit(text, '\n');
  if (text.find('{') == std::string::npos) return ParseReassignmentTable(lines);
  if (std::ranges::count_if(
          lines, [](const std::string& line) { return line.starts_with("{\"version\""); }) > 1) {
    return absl::InvalidArgumentError(
        "the file has more than one plan; keep either the current or the proposed assignment");
  }
  std::ranges::replace_if(lines, IsTextAroundPlan, std::string());
  return ParseReassignmentJson(absl::StrJoin(lines, "\n"));
}

std::string KafkaPartitionName(const PartitionName& name) {
  return absl::StrFormat("%s-%d", name.first, name.second);
}

absl::StatusOr<ReplicaLayout> ParseReassignmentJson(const std::string& text) {
  Q_ASSIGN_OR_RETURN(const json entries, JsonEntries(text, "partitions"));
  ReplicaLayout layout;
  for (const json& entry : entries) {
    const size_t number = layout.replicas.size() + 1;
    const std::string problem = AddPlannedPartition(entry, &layout);
    if (!problem.empty())
      return absl::InvalidArgumentError(absl::StrFormat("entry %d: %s", number, problem));
  }
  return layout;
}

absl::StatusOr<std::vector<std::string>> ParseTopicsJson(const std::string& text) {
  Q_ASSIGN_OR_RETURN(const json entries, JsonEntries(text, "topics"));
  std::vector<std::string> topics;
  for (const json& entry : entries) {
    JsonFields fields(entry);
    fields.Read("topic", &topics.emplace_back());
    if (!fields.ok())
      return absl::InvalidArgumentError(
          absl::StrFormat("entry %d: %s", topics.size(), fields.error()));
  }
  return topics;
}

std::string ReassignmentJson(ReplicaLayout layout) {
  const auto dump = [](const json& value) {
    return value.dump(-1, ' ', false, json::error_handler_t::replace);
  };
  std::vector<std::string> entries;
  for (const auto& [name, ids] : layout.replicas) {
    std::vector<std::string> paths;
    for (const int32_t id : ids)
      paths.push_back(layout.paths[id].emplace(name, "any").first->second);
    // Formatted by hand, because the library would sort the keys.
    entries.push_back(absl::StrFormat(R"({"topic":%s,"partition":%d,"replicas":%s,"log_dirs":%s})",
                                      dump(name.first), name.second, dump(ids), dump(paths)));
  }
  return absl::StrFormat(R"({"version":1,"partitions":[%s]})", absl::StrJoin(entries, ","));
}

}  // namespace quorate
