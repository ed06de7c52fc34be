// chaos/work.h
//
// Work: applications take inputs, and each has a known number of results. Those that did not come
// out so are judged by what the witness saw of the groups that read them.
//
// Pure.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "chaos/evidence.h"
#include "chaos/finding.h"

namespace quorate::chaos {

// An input that has too few results, or too many.
struct WorkItem {
  PartitionKey input;
  int64_t offset = 0;  // -1: it came by --input-command
  std::string name;    // by which results name it: its id
  // Its results, each as often as it is there: partition of the results' topic, and hash.
  std::vector<std::pair<int32_t, uint64_t>> results;
  bool is_overtaken = false;   // a later input of its partition has a result
  bool is_sent_twice = false;  // by --poison
  int64_t number = 0;
  int32_t expected = 1;
  bool is_retried = false;  // by --input-command

  bool lacks_results() const { return std::ssize(results) < expected; }
};

// In place of a topic, for the results that --results-command prints.
inline constexpr char kResultStore[] = "the result store";
// Likewise, for a Work that only has the outcome of --verify-command.
inline constexpr char kInvariant[] = "the invariant";

struct Work {
  // A topic, several ("invoices+invoices.DLT"), or kResultStore. Empty: the results are unknown,
  // and `items` are all inputs.
  std::string results;
  bool by_key = true;  // results name their inputs by their own keys
  std::vector<WorkItem> items;
  bool allows_duplicates = false;
  bool has_poison = false;         // unusual inputs are tried too
  std::string poison_at_gap = {};  // the unusual input next to the first missing result, if any
  std::string baseline = {};       // see Expectation::Summary
  std::string violation = {};      // how --verify-command has failed
  std::string refusal = {};        // the input that --input-command does not get accepted, and why
  bool had_failed_call = false;    // to a dependency

  bool is_external() const { return results == kResultStore; }
};

// Whether results or an invariant were checked, and nothing is missing.
bool AreResultsRight(const std::vector<Work>& works);

// The topics among which each input has one result.
std::vector<std::string> TopicsOf(const std::string& results);

void JudgeWork(const Evidence& evidence, const FinalLogs& logs, const Work& work,
               Findings* findings);

}  // namespace quorate::chaos
