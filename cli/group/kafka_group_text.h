// cli/group/kafka_group_text.h
//
// Consumer groups in the words of kafka-consumer-groups.sh, which scripts read. Each text ends its
// lines itself; the empty line before a table is Kafka's.
//
// Pure.
#pragma once

#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/status.h"
#include "admin/group_changes.h"
#include "admin/group_view.h"

namespace quorate {

// Of --list: names alone, or with the columns that are asked for.
std::string KafkaListText(const std::vector<GroupLine>& groups, bool with_type, bool with_state);

// What is said on stderr before a group is described; empty for a group at work.
std::string KafkaStateNote(const GroupView& group);
// Of --describe: with --offsets or nothing, with --members, with --state. `coordinator` is its
// address.
std::string KafkaOffsetsText(const GroupView& group, bool verbose);
std::string KafkaMembersText(const GroupView& group, bool verbose);
std::string KafkaStateText(const GroupView& group, const std::string& coordinator, bool verbose);

// Of --reset-offsets: the offsets by group, as a table or, with --export, as lines that --from-file
// takes, which begin with the group if `with_group`.
std::string KafkaResetText(const std::map<std::string, GroupOffsets>& groups);
std::string KafkaExportText(const std::map<std::string, GroupOffsets>& groups, bool with_group);

// What went wrong, by group; OK for those that are gone.
using GroupOutcomes = std::map<std::string, absl::Status>;
// Of --delete.
std::string KafkaDeletedText(const GroupOutcomes& groups);

// What became of the offset of each partition: OK where it is gone.
// Of --delete-offsets. `whole`: whether there is such a group. A partition of -1 stands for a topic
// that is not there.
std::string KafkaDeletedOffsetsText(const std::string& group, const absl::Status& whole,
                                    const PartitionResults& partitions);

// Why the whole tool failed.
std::string KafkaFailure(std::string_view why);

}  // namespace quorate
