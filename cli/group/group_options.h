// cli/group/group_options.h
//
// What the commands under `quorate group` have in common.
#pragma once

#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "admin/group_view.h"
#include "cli/shared/offset_goal.h"
#include "cli/terminal/terminal.h"

namespace quorate {

struct GroupOptions {
  ClientOptions client;
  std::vector<std::string> groups;
  bool all_groups = false;
  std::vector<std::string> topics;  // as PartitionsNamed takes them
  bool all_topics = false;
  bool kafka_output = false;
  bool dry_run = false;
  bool yes = false;

  struct Listed {  // of `list`; the words that filter, "all", or empty: not asked for
    std::string states;
    std::string types;
  } list;
  struct Shown {  // of `describe`
    bool offsets = false;
    bool members = false;
    bool state = false;
    bool verbose = false;
  } show;
  GoalWords goal;           // of `reset`
  bool export_csv = false;  // of `reset`
  bool is_share = false;    // of `reset`: the groups are share groups, also those that it creates
  std::string pattern;      // of `validate-regex`
};

// Those that options.groups names; all groups of consumers if it names none, or with
// options.all_groups. Kafka's tool leaves out share and streams groups.
// ERRORS: as AdminClient.
absl::StatusOr<std::vector<std::string>> GroupsAsked(BrokerClients& clients,
                                                     const GroupOptions& options);

// ViewGroup. A group that is not there is GROUP_ID_NOT_FOUND, with the nearest one that is.
absl::StatusOr<GroupView> ViewOrNearest(BrokerClients& clients, const std::string& group,
                                        bool shows_lag = false);

// ViewOrNearest, but Kafka's tool does not find a share or streams group.
absl::StatusOr<GroupView> ViewAsked(BrokerClients& clients, const GroupOptions& options,
                                    const std::string& group, bool shows_lag = false);

// "2 members: billing-1 at 10.0.0.7, ..".
std::string MembersText(const GroupView& group);

// What kafka-consumer-groups.sh says on stdout of what went wrong. Its exit code is 0 all the same.
int ReportAsKafka(const std::string& error);

// Each returns the exit code.
int ListGroups(const GroupOptions& options);
int DescribeGroups(const GroupOptions& options);
int ResetGroups(const GroupOptions& options);
int DeleteGroups(const GroupOptions& options);
int DeleteGroupOffsets(const GroupOptions& options);
int ValidateGroupRegex(const GroupOptions& options);

}  // namespace quorate
