// quorate group reset: a group without members goes on at other offsets.
#include <algorithm>
#include <map>
#include <nlohmann/json.hpp>
#include <string>
#include <vector>

#include "absl/strings/str_format.h"
#include "cli/group/group_options.h"
#include "cli/group/kafka_group_text.h"
#include "cli/group/reset_plan.h"
#include "cli/shared/with_brokers.h"
#include "cli/terminal/output.h"
#include "cli/terminal/table.h"
#include "cli/terminal/text.h"
#include "proto/kafka/error.h"
#include "proto/kafka/status_to_error.h"

namespace quorate {
namespace {

using nlohmann::json;
using Plans = std::map<std::string, ResetPlan>;  // by group

GroupPlace PlaceIn(const ResetPlan& plan, const PartitionName& name) {
  const auto found = plan.view.positions.find(name);
  return found == plan.view.positions.end() ? GroupPlace() : found->second;
}

// A reset makes a share group forget the records that it has finished beyond its start offset.
std::string ChangeText(const GroupPlace& at, int64_t offset, bool is_kept) {
  if (at.committed < 0 || is_kept) return "-";
  const int64_t finished =
      at.share_lag ? std::max<int64_t>(at.end - at.committed - *at.share_lag, 0) : 0;
  if (offset <= at.committed) {
    const int64_t again = at.committed - offset + finished;
    return again == 0 ? "-" : absl::StrFormat("%d replayed", again);
  }
  if (finished == 0) return absl::StrFormat("%d skipped", offset - at.committed);
  return absl::StrFormat("up to %d skipped, up to %d replayed",
                         std::min(offset - at.committed, at.lag()),
                         std::min(finished, std::max<int64_t>(at.end - offset, 0)));
}

void ShowPlans(const Plans& plans) {
  std::vector<std::vector<std::string>> rows;
  for (const auto& [group, plan] : plans) {
    for (const auto& [name, offset] : plan.offsets) {
      const GroupPlace at = PlaceIn(plan, name);
      rows.push_back({group, name.first, std::to_string(name.second),
                      at.committed < 0 ? "-" : std::to_string(at.committed), std::to_string(offset),
                      ChangeText(at, offset, plan.kept.contains(name))});
    }
  }
  PrintTable({"GROUP", "TOPIC", "PARTITION", "COMMITTED", "NEW OFFSET", "RECORDS"}, rows);
}

void PrintResetAsJson(const Plans& plans, bool dry_run) {
  json out = {{"schema", "quorate.group.reset/1"}, {"dry_run", dry_run}, {"groups", json::array()}};
  for (const auto& [group, plan] : plans) {
    json partitions = json::array();
    for (const auto& [name, offset] : plan.offsets) {
      partitions.push_back({{"topic", name.first},
                            {"partition", name.second},
                            {"committed_offset", PlaceIn(plan, name).committed},
                            {"new_offset", offset}});
    }
    out["groups"].push_back({{"group", group}, {"partitions", partitions}});
  }
  PrintJson(out);
}

// As --export and Kafka's tool have it.
void PrintOffsets(const Plans& plans, const GroupOptions& options) {
  std::map<std::string, GroupOffsets> offsets;
  for (const auto& [group, plan] : plans) offsets[group] = plan.offsets;
  const bool with_group = options.groups.size() != 1;
  if (options.kafka_output) {
    Print(options.export_csv ? KafkaExportText(offsets, with_group) + "\n"
                             : KafkaResetText(offsets));
  } else {
    Print(KafkaExportText(offsets, with_group));
  }
}

// Removes the plans that fail, and names them as gaps. ERRORS: every plan has failed.
absl::Status Commit(BrokerClients& clients, Plans* plans) {
  absl::Status first;
  Gaps failed;
  std::erase_if(*plans, [&](const auto& entry) {
    const auto& [group, plan] = entry;
    GroupOffsets offsets = plan.offsets;
    for (const PartitionName& name : plan.kept) offsets.erase(name);
    if (offsets.empty()) return false;
    const absl::Status status = ResetOffsets(clients, plan.view, offsets);
    if (status.ok()) return false;
    const bool has_members = kafka::ErrorFor(status) == kafka::KafkaError::kUnknownMemberId ||
                             kafka::ErrorFor(status) == kafka::KafkaError::kNonEmptyGroup;
    failed.push_back(absl::StrFormat(
        "group '%s': %s", group,
        has_members ? "a consumer has joined it meanwhile" : std::string(status.message())));
    first.Update(absl::Status(status.code(), failed.back()));
    return true;
  });
  if (failed.size() > 1 || !plans->empty()) AddGaps(std::move(failed), CommandGaps());
  return plans->empty() ? first : absl::OkStatus();
}

int ReportResetError(const absl::Status& status, const GroupOptions& options,
                     const std::string& what) {
  if (!options.kafka_output) return ReportError(what, status);
  return ReportAsKafka(KafkaFailure(absl::IsNotFound(status)
                                        ? "This server does not host this topic-partition."
                                        : std::string(status.message())));
}

int Reset(BrokerClients& clients, const GroupOptions& options, const ResetWish& wish,
          const std::string& what) {
  absl::StatusOr<Plans> plans = PlansFor(clients, options, wish);
  if (!plans.ok()) return ReportResetError(plans.status(), options, what);
  const bool is_table = !options.kafka_output && !options.client.json() && !options.export_csv;
  if (is_table) ShowPlans(*plans);
  for (const auto& [group, plan] : *plans) {
    if (plan.missing.empty() || options.kafka_output) continue;
    Note(absl::StrFormat(
        "note: %s. The reset creates it%s", plan.missing,
        options.is_share ? " as a share group" : "; for a share group, add --share"));
  }
  const bool only_shows = options.dry_run || (options.kafka_output && !options.yes);
  if (!only_shows) {
    if (!Confirmed(options.yes,
                   absl::StrFormat("Reset the offsets of %s?",
                                   plans->size() == 1 ? "group " + Printable(plans->begin()->first)
                                                      : Counted(std::ssize(*plans), "group")))) {
      return ReportError(what, NotConfirmed());
    }
    const absl::Status done = Commit(clients, &*plans);
    if (!done.ok()) return ReportResetError(done, options, what);
  }
  if (options.client.json()) {
    PrintResetAsJson(*plans, options.dry_run);
  } else if (!is_table) {
    PrintOffsets(*plans, options);
  } else {
    PrintLine(options.dry_run ? "Nothing was changed. To apply this, replace --dry-run with --yes"
              : CommandGaps()->empty() ? "Done"
                                       : "Partly done");
  }
  return kExitDone;
}

}  // namespace

int ResetGroups(const GroupOptions& options) {
  const std::string what = options.groups.size() == 1
                               ? absl::StrFormat("group '%s' not reset", options.groups[0])
                               : "groups not reset";
  const absl::StatusOr<ResetWish> wish = WishOf(options);
  if (!wish.ok()) return ReportUsage(what, wish.status());
  if (options.kafka_output && !options.dry_run && !options.yes) {
    Note("WARN: No action will be performed as the --execute option is missing.");
  }
  return WithBrokers(options.client, what,
                     [&](BrokerClients& clients) { return Reset(clients, options, *wish, what); });
}

}  // namespace quorate
