// sim/strange/strange_client.h
//
// StrangeClient: sends what no library sends. Each request begins as a valid one of some API and
// version (request_form.h), made from what this cluster just answered; then none, one or two of its
// fields get an odd value (oddity.h). The answer has to be the one that the rule for it names
// (answer_rules.h), or an error that faults explain. It changes only what it made itself.
//
// Everything happens on its process' loop.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "base/random.h"
#include "checking/history.h"
#include "checking/sim_client.h"
#include "proto/kafka/message_tree.h"
#include "sim/strange/answer_rules.h"
#include "sim/strange/request_form.h"

namespace quorate::sim {

struct StrangeOptions {
  // Of the first request; each has a random stream of its own, by its number.
  int first_number = 0;
  uint64_t seed = 0;
  std::vector<std::pair<int, int>> skipped;  // numbers that are left out, inclusive
  Micros pause_high{260'000};                // between two requests
  bool believes_answers = false;             // looks at none
  std::string topic;                         // which strange clients write to and nobody else does
  std::function<bool()> may_ask = {};        // false: the next ones are left out
};

// What came of all requests, for the summary of many runs.
struct StrangeTally {
  std::map<std::string, uint64_t> succeeded;  // by API and version; 0 if it was asked in vain
  std::map<std::string, uint64_t> errors;     // by name
};

class StrangeClient {
 public:
  // `tell` gets each request's number and what it is, for stories.
  StrangeClient(SimClient& client, StrangeOptions options, History& history,
                std::function<void(int, const std::string&)> tell);

  void Start();
  void Stop() { stopped_ = true; }
  // Whether a request for a topic of this name was one that need not be refused.
  static bool MayHaveMade(std::string_view topic);
  const StrangeTally& tally() const { return tally_; }

 private:
  struct Asked {
    int number = 0;
    kafka::ApiKey key{};
    int16_t version = 0;
    std::vector<Change> changes;
    int32_t sequence = -1;  // of the batch, if an idempotent producer sends it
  };

  void Ask();
  void Send(Random& random, int number);
  KnownNames NamesNow(Random& random) const;
  // One record; of an idempotent producer, if there is one, with its next number or another one.
  std::string NextBatch(Random& random) const;
  // Those that it draws from.
  std::vector<const kafka::ExampleRequest*> Examples() const;
  // The right broker most of the time; nullptr if it is not known.
  KafkaPeer* PeerFor(kafka::Addressee to, Random& random);
  void Alter(const kafka::ExampleRequest& form, Random& random, MadeRequest* request, Asked* asked);
  void OnAnswer(const Asked& asked, const absl::StatusOr<kafka::Tree>& answer);
  // Remembers ids that the next requests need.
  void Learn(const Asked& asked, const kafka::Tree& answer);

  SimClient& client_;
  const StrangeOptions options_;
  const std::vector<const kafka::ExampleRequest*> examples_;
  History& history_;
  const std::function<void(int, const std::string&)> tell_;
  StrangeTally tally_;
  int next_number_;
  bool stopped_ = false;
  int32_t coordinator_ = -1;
  std::string member_;
  int64_t generation_ = -1;
  int64_t session_ = 0;
  int64_t session_epoch_ = 0;
  int64_t producer_ = -1;
  int32_t sequence_ = 0;  // of its next batch, by the answers
};

}  // namespace quorate::sim
