// chaos/work.h
//
// Work: applications read inputs from one topic and write their results to another, once each.
// Those that did not come out so are judged by what the witness saw of the group that read them.
//
// Pure.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "chaos/evidence.h"
#include "chaos/finding.h"

namespace quorate::chaos {

// An input that has no result, or several.
struct WorkItem {
  PartitionKey input;
  int64_t offset = 0;
  std::string name;  // by which results name it: its key
  // Its results, each as often as it is there: partition of the results' topic, and hash.
  std::vector<std::pair<int32_t, uint64_t>> results;
  bool is_overtaken = false;   // a later input of its partition has a result
  bool is_sent_twice = false;  // by --poison
};

// In place of a topic, for the results that --results-command prints.
inline constexpr char kResultStore[] = "the result store";

struct Work {
  // A topic, several ("invoices+invoices.DLT"), or kResultStore. Empty: the results are unknown,
  // and `items` are all inputs.
  std::string results;
  bool by_key = true;  // results name their inputs by their own keys
  std::vector<WorkItem> items;
  bool allows_duplicates = false;
  bool has_poison = false;         // unusual inputs are tried too
  std::string poison_at_gap = {};  // the unusual input next to the first missing result, if any

  bool is_external() const { return results == kResultStore; }
};

// For a group that resumed at the end of a partition. If it did not begin there the first time,
// auto.offset.reset is not the cause.
Remedy RemedyForReset(const Evidence& evidence, const std::string& group,
                      const PartitionKey& partition);

// Whether a jump is a finding even if no result is known to be missing.
bool IsUnintended(const Evidence& evidence, const Jump& jump);

// The topics among which each input has one result.
std::vector<std::string> TopicsOf(const std::string& results);

void JudgeWork(const Evidence& evidence, const Work& work, Findings* findings);

}  // namespace quorate::chaos
