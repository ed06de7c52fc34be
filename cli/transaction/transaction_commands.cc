// quorate transaction: whose transactions are open, since when, and where; aborting them.
// What an open one wrote, and all behind it, readers of committed records have to wait for.
#include <algorithm>
#include <memory>
#include <nlohmann/json.hpp>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/str_format.h"
#include "base/posix/posix_clock.h"
#include "base/status_macros.h"
#include "cli/commands/commands.h"
#include "cli/metadata/metadata_source.h"
#include "cli/terminal/command_line.h"
#include "cli/terminal/output.h"
#include "cli/terminal/table.h"
#include "cli/terminal/terminal.h"
#include "cli/transaction/hanging_transactions.h"
#include "client/blocking/admin_client.h"
#include "proto/kafka/messages/describe_cluster.h"
#include "proto/kafka/messages/describe_transactions.h"
#include "proto/kafka/messages/init_producer_id.h"
#include "proto/kafka/messages/list_transactions.h"
#include "proto/kafka/status_to_error.h"

namespace quorate {
namespace {

using kafka::KafkaError;
using nlohmann::json;
using State = kafka::DescribeTransactionsResponse::TransactionState;

constexpr int kAbortTries = 10;

struct TransactionOptions {
  ClientOptions client;
  std::string id;
  bool all = false;
  bool dry_run = false;  // of `abort`
};

absl::StatusOr<std::vector<State>> DescribeTransactions(AdminClient& client,
                                                        std::vector<std::string> ids,
                                                        int timeout_ms) {
  kafka::DescribeTransactionsRequest request;
  request.transactional_ids = std::move(ids);
  Q_ASSIGN_OR_RETURN(auto answer, client.Call(request, timeout_ms));
  return std::move(answer.transaction_states);
}

absl::StatusOr<std::vector<Endpoint>> BrokersOf(const ClientOptions& options) {
  Q_ASSIGN_OR_RETURN(const auto first, AdminClient::Connect(options.access, options.timeout_ms));
  Q_ASSIGN_OR_RETURN(const auto cluster,
                     first->Call(kafka::DescribeClusterRequest(), options.timeout_ms));
  Q_RETURN_IF_ERROR(CheckCode(cluster.error_code));
  std::vector<Endpoint> brokers;
  for (const auto& broker : cluster.brokers) brokers.push_back({broker.host, broker.port});
  return brokers;
}

// Of all brokers, the oldest first; open ones only, unless `all`.
absl::StatusOr<std::vector<State>> Collect(const ClientOptions& options, bool all) {
  Q_ASSIGN_OR_RETURN(const std::vector<Endpoint> brokers, BrokersOf(options));
  std::vector<State> found;
  for (const Endpoint& broker : brokers) {
    Q_ASSIGN_OR_RETURN(const auto client, AdminClient::Connect(options.access.At(broker.ToString()),
                                                               options.timeout_ms));
    kafka::ListTransactionsRequest request;
    if (!all) request.state_filters = {"Ongoing", "PrepareCommit", "PrepareAbort"};
    // Older brokers have no newer version.
    Q_ASSIGN_OR_RETURN(const auto listed, client->Call(request, options.timeout_ms, 1));
    Q_RETURN_IF_ERROR(CheckCode(listed.error_code));
    std::vector<std::string> ids;
    for (const auto& one : listed.transaction_states) ids.push_back(one.transactional_id);
    if (ids.empty()) continue;
    Q_ASSIGN_OR_RETURN(auto states,
                       DescribeTransactions(*client, std::move(ids), options.timeout_ms));
    for (State& state : states) {
      if (state.error_code == 0) found.push_back(std::move(state));  // else it is forgotten by now
    }
  }
  std::sort(found.begin(), found.end(), [](const State& a, const State& b) {
    return std::pair(a.transaction_start_time_ms, a.transactional_id) <
           std::pair(b.transaction_start_time_ms, b.transactional_id);
  });
  return found;
}

std::string TransactionPartitionsText(const State& state) {
  std::string text;
  for (const auto& topic : state.topics) {
    for (const int32_t partition : topic.partitions) {
      text += absl::StrFormat("%s%s-%d", text.empty() ? "" : ",", topic.topic, partition);
    }
  }
  return text.empty() ? "-" : text;
}

json TransactionJson(const State& state) {
  json partitions = json::array();
  for (const auto& topic : state.topics) {
    for (const int32_t partition : topic.partitions) {
      partitions.push_back({{"topic", topic.topic}, {"partition", partition}});
    }
  }
  const int64_t start = state.transaction_start_time_ms;
  return {{"transactional_id", state.transactional_id},
          {"state", state.transaction_state},
          {"start_time_ms", start < 0 ? json() : json(start)},
          {"timeout_ms", state.transaction_timeout_ms},
          {"producer_id", state.producer_id},
          {"producer_epoch", state.producer_epoch},
          {"partitions", std::move(partitions)}};
}

void PrintTransactions(const std::vector<State>& states, const ClientOptions& options) {
  if (options.json()) {
    json transactions = json::array();
    for (const State& state : states) transactions.push_back(TransactionJson(state));
    const json out = {{"schema", "quorate.transactions/1"}, {"transactions", transactions}};
    return PrintJson(out);
  }
  const WallMillis now = PosixClock().WallNow();
  std::vector<std::vector<std::string>> rows;
  for (const State& state : states) {
    const int64_t start = state.transaction_start_time_ms;
    rows.push_back(
        {state.transactional_id, state.transaction_state,
         start < 0 ? "-" : absl::StrFormat("%d s", std::max<int64_t>(now - start, 0) / 1000),
         absl::StrFormat("%d s", state.transaction_timeout_ms / 1000),
         std::to_string(state.producer_id), std::to_string(state.producer_epoch),
         TransactionPartitionsText(state)});
  }
  PrintTable(
      {"TRANSACTIONAL-ID", "STATE", "BEGAN-BEFORE", "TIMEOUT", "PRODUCER", "EPOCH", "PARTITIONS"},
      rows);
}

int ListTransactions(const TransactionOptions& options) {
  const auto states = Collect(options.client, options.all);
  if (!states.ok()) {
    return ReportUnreached("transactions not listed", states.status(), options.client);
  }
  if (states->empty() && !options.client.json()) {
    PrintLine(options.all ? "There are no transactional ids" : "No transaction is open");
    return kExitDone;
  }
  PrintTransactions(*states, options.client);
  return kExitDone;
}

struct Found {
  std::unique_ptr<AdminClient> coordinator;
  State state;
};

// Asks all brokers: to look for a coordinator the usual way makes the topic of transactions.
absl::StatusOr<Found> FindTransaction(const TransactionOptions& options) {
  Q_ASSIGN_OR_RETURN(const std::vector<Endpoint> brokers, BrokersOf(options.client));
  for (const Endpoint& broker : brokers) {
    Q_ASSIGN_OR_RETURN(auto client,
                       AdminClient::Connect(options.client.access.At(broker.ToString()),
                                            options.client.timeout_ms));
    Q_ASSIGN_OR_RETURN(auto states,
                       DescribeTransactions(*client, {options.id}, options.client.timeout_ms));
    if (states.size() != 1) return absl::DataLossError("no answer for the id");
    if (states[0].error_code == Code(KafkaError::kNotCoordinator)) continue;
    Q_RETURN_IF_ERROR(CheckCode(states[0].error_code));
    return Found{std::move(client), std::move(states[0])};
  }
  return kafka::KafkaStatus(KafkaError::kTransactionalIdNotFound);
}

int DescribeOne(const TransactionOptions& options) {
  const absl::StatusOr<Found> found = FindTransaction(options);
  if (!found.ok()) return ReportUnreached("not described", found.status(), options.client);
  PrintTransactions({found->state}, options.client);
  return kExitDone;
}

// As a new producer under the id would: the coordinator aborts what is open, and fences who wrote
// it.
absl::Status Abort(AdminClient& coordinator, const TransactionOptions& options, int timeout_ms) {
  kafka::InitProducerIdRequest request;
  request.transactional_id = options.id;
  request.transaction_timeout_ms = timeout_ms;
  for (int i = 0; i < kAbortTries; ++i) {
    Q_ASSIGN_OR_RETURN(const auto answer, coordinator.Call(request, options.client.timeout_ms));
    // The coordinator has waited for the markers already.
    if (answer.error_code == Code(KafkaError::kConcurrentTransactions)) continue;
    return CheckCode(answer.error_code);
  }
  return absl::DeadlineExceededError(WithLogin(
      options.client,
      "it is decided, but some of its partitions cannot be written: quorate cluster info"));
}

int AbortOne(const TransactionOptions& options) {
  const absl::StatusOr<Found> found = FindTransaction(options);
  if (!found.ok()) return ReportUnreached("not aborted", found.status(), options.client);
  const State& state = found->state;
  if (state.transaction_state != "Ongoing") {
    PrintLine(absl::StrFormat("Nothing done: no transaction of %s is open (%s)", options.id,
                              state.transaction_state));
    return kExitDone;
  }
  if (options.dry_run) {
    PrintLine(absl::StrFormat(
        "Would abort the transaction of %s, open for %d s: what it wrote to %s is never read by "
        "readers of committed records. Its producer %d gets an error and has to be started anew",
        options.id,
        std::max<int64_t>(PosixClock().WallNow() - state.transaction_start_time_ms, 0) / 1000,
        TransactionPartitionsText(state), state.producer_id));
    return kExitDone;
  }
  const absl::Status aborted = Abort(*found->coordinator, options, state.transaction_timeout_ms);
  if (!aborted.ok()) return ReportError("not aborted", aborted);
  PrintLine(
      absl::StrFormat("Aborted the transaction of %s. Its producer gets an error and has to be "
                      "started anew",
                      options.id));
  return kExitDone;
}

struct HangingOptions {
  ClientOptions client;
  std::string topic;
  int partition = 0;
  int64_t start_offset = 0;
  bool dry_run = false;
};

// Returns the producer's id.
absl::StatusOr<int64_t> AbortIfHanging(const HangingOptions& options) {
  const ClientOptions& client = options.client;
  Q_ASSIGN_OR_RETURN(const MetadataImage image, ReadPresentImage(client));
  if (!AreCoordinatorsOnline(image)) {
    return absl::FailedPreconditionError("a coordinator is offline, and may know the transaction");
  }
  Q_ASSIGN_OR_RETURN(const auto first, AdminClient::Connect(client.access, client.timeout_ms));
  Q_ASSIGN_OR_RETURN(BrokerClients clients, BrokerClients::Of(*first, client.timeout_ms));
  Q_ASSIGN_OR_RETURN(const auto hanging, FindHangingTransactions(clients, image, options.topic));
  for (const HangingTransaction& one : hanging) {
    if (one.topic != options.topic || one.partition != options.partition ||
        one.start_offset != options.start_offset) {
      continue;
    }
    if (!options.dry_run) Q_RETURN_IF_ERROR(AbortHangingTransaction(clients, one));
    return one.producer_id;
  }
  return absl::NotFoundError("no transaction that the coordinators have lost starts there");
}

int AbortHanging(const HangingOptions& options) {
  const absl::StatusOr<int64_t> producer = AbortIfHanging(options);
  if (!producer.ok()) {
    return ReportError("not aborted", producer.status(), Suggest(options.client, "why"));
  }
  if (options.client.json()) {
    PrintJson(nlohmann::json{{"schema", "quorate.transaction.abort-hanging/1"},
                             {"producer_id", *producer},
                             {"dry_run", options.dry_run}});
  } else {
    PrintLine(absl::StrFormat("%s the transaction of producer %d in %s/%d",
                              options.dry_run ? "Would abort" : "Aborted", *producer, options.topic,
                              options.partition));
  }
  return kExitDone;
}

void AddAbortHanging(Command transaction) {
  auto options = std::make_shared<HangingOptions>();
  Command command = transaction.AddCommand(
      "abort-hanging", "Abort a transaction in one partition that no coordinator knows any more");
  command.Add("--topic", &options->topic, "As `quorate why` names it").Required();
  command.Add("--partition", &options->partition, "The partition's number").Required();
  command.Add("--start-offset", &options->start_offset, "The transaction's first offset")
      .Required();
  command.AddFlag("--dry-run", &options->dry_run, "Only show what would be aborted");
  AddClientOptions(command, &options->client);
  command.OnRun([options] { return AbortHanging(*options); });
}

}  // namespace

void RegisterTransactionCommands(Command app) {
  Command transaction =
      app.AddCommand("transaction", "Look at transactions, abort one that was left open");
  auto options = std::make_shared<TransactionOptions>();
  Command list = transaction.AddCommand("list", "Open transactions, the oldest first");
  AddClientOptions(list, &options->client);
  list.AddFlag("--all", &options->all, "Every transactional id that is known, open or not");
  list.OnRun([options] { return ListTransactions(*options); });
  const auto add = [&](const char* verb, const char* sentence,
                       int (*run)(const TransactionOptions&)) {
    auto own = std::make_shared<TransactionOptions>();
    Command command = transaction.AddCommand(verb, sentence);
    command.Add("id", &own->id, "The transactional.id of the producer").Required();
    AddClientOptions(command, &own->client);
    command.OnRun([own, run] { return run(*own); });
    return std::pair(command, own);
  };
  add("describe", "One transactional id", &DescribeOne);
  auto [abort, own] = add("abort", "End an open transaction, and shut its producer out", &AbortOne);
  abort.AddFlag("--dry-run", &own->dry_run, "Only show what would be aborted");
  AddAbortHanging(transaction);
}

}  // namespace quorate
