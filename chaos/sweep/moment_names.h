// chaos/sweep/moment_names.h
//
// MomentNames says what the requests of one run carry, so that another run finds the same moment
// however its records are batched:
//
//   read orders:17, write invoices:17    a record that is an input, or whose key is an input's id
//   write payments#3                     the third record without such a key
//   commit orders:17                     a commit that goes past that record; also txn-commit
//                                        or a share consumer's request that accepts or rejects it
//   end-txn after orders:17              a step of a transaction, after the highest input that was
//   read join-group (2)                       any other request; the second of that name
//
// What repeats without effect has no name: metadata, idle heartbeats, empty fetches, commits that
// move nothing, and all but the first of the requests that only look something up.
//
// Thread-compatible.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "chaos/director.h"
#include "chaos/evidence.h"
#include "chaos/group_heartbeat.h"
#include "chaos/service/input_set.h"
#include "chaos/share_traffic.h"
#include "storage/records/record_iterator.h"

namespace quorate::chaos {

class MomentNames {
 public:
  using Names = std::vector<std::string>;
  // Of a run that has so many, the rest gets none.
  static constexpr size_t kMost = 100'000;

  // `input`: the topic of the inputs, if there is one. `inputs` outlives this; if it is null, the
  // inputs in that topic are numbers.
  explicit MomentNames(std::string input, const InputSet* inputs = nullptr);

  // For a fetch, only the acknowledgements that it carries: its response tells what it reads.
  Names OfRequest(const Director::Asked& asked, const TopicNames& topics);
  // `frame`: the response to `fetch`, a Fetch or a ShareFetch, with its header.
  Names OfFetch(const Director::Asked& fetch, const SharedBytes& frame, const TopicNames& topics);

  // Somebody has asked for records of the input's topic.
  bool input_is_awaited() const { return input_is_awaited_; }

 private:
  // "join-group", "leave-group" or "acknowledge-assignment".
  Names OfHeartbeat(const GroupHeartbeat& heartbeat);
  Names OfAcknowledgements(const ShareTraffic& traffic);
  void AddRead(const PartitionKey& partition, const Record& record, Names* names);
  Names OfProduce(const Director::Asked& asked, const TopicNames& topics);
  template <typename Request>
  Names OfCommit(const std::string& verb, const Director::Asked& asked, const TopicNames& topics);
  // "orders:17" or, if `input` is 0, "payments#3"; `verb` says in which count.
  std::string RecordName(const std::string& verb, const std::string& topic, int64_t input);
  // The number of the input that a record is, or names by its key; 0: none.
  int64_t InputIn(const std::string& topic, const Record& record);
  // With its number, if there was one of that name before.
  void Add(const std::string& name, Names* names);
  bool is_full() const { return named_ >= kMost; }

  const std::string input_;
  const InputSet* const inputs_;
  // Inputs with their own keys that have not been read yet, by content; the first one last.
  std::map<uint64_t, std::vector<int64_t>> unread_;
  std::string highest_topic_;  // of `highest_input_`
  bool input_is_awaited_ = false;
  int64_t highest_input_ = 0;               // that was read; 0: none
  std::map<std::string, int64_t> times_;    // that each name was given
  std::map<std::string, int64_t> records_;  // without an input's key, by "write payments"
  size_t named_ = 0;
  std::map<std::string, std::set<std::pair<std::string, int32_t>>>
      owned_;                                                    // as last reported, by member
  std::map<PartitionKey, std::map<int64_t, std::string>> read_;  // RecordName, by offset
  std::map<std::pair<std::string, PartitionKey>, int64_t> committed_;  // by group
};

}  // namespace quorate::chaos
