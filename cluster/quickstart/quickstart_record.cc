#include "cluster/quickstart/quickstart_record.h"

#include <nlohmann/json.hpp>
#include <utility>

#include "absl/status/statusor.h"
#include "base/json_fields.h"
#include "base/json_parse.h"
#include "cluster/runtime_directory.h"

namespace quorate {

absl::Status WriteQuickstartRecord(FileSystem& files, const QuickstartRecord& record) {
  const nlohmann::json fields = {{"cluster_id", record.cluster_id},
                                 {"servers", record.servers},
                                 {"command_config", record.command_config}};
  return files.WriteFileAtomically(
      record.record_path(), fields.dump(-1, ' ', false, nlohmann::json::error_handler_t::replace));
}

std::vector<QuickstartRecord> ReadQuickstartRecords(FileSystem& files) {
  const absl::StatusOr<std::string> directory = FindRuntimeDirectory();
  if (!directory.ok()) return {};
  std::vector<QuickstartRecord> records;
  for (const std::string& name : files.List(*directory).value_or(std::vector<std::string>())) {
    if (!name.ends_with(".record")) continue;
    QuickstartRecord record;
    record.path = *directory + "/" + name.substr(0, name.rfind('.'));
    const nlohmann::json parsed = ParseJson(files.ReadFile(record.record_path()).value_or(""));
    JsonFields fields(parsed);
    fields.Read("cluster_id", &record.cluster_id);
    fields.Read("servers", &record.servers);
    fields.Read("command_config", &record.command_config);
    if (fields.ok() && !record.servers.empty()) records.push_back(std::move(record));
  }
  return records;
}

}  // namespace quorate
