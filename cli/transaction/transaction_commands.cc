// quorate transaction: whose transactions are open, since when, and where; aborting them.
// What an open one wrote, and all behind it, readers of committed records have to wait for.
#include "cli/transaction/transaction_commands.h"

#include <algorithm>
#include <memory>
#include <nlohmann/json.hpp>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/str_format.h"
#include "admin/transactions.h"
#include "base/posix/posix_clock.h"
#include "base/status_macros.h"
#include "cli/shared/metadata_source.h"
#include "cli/shared/with_brokers.h"
#include "cli/terminal/command_line.h"
#include "cli/terminal/output.h"
#include "cli/terminal/table.h"
#include "cli/terminal/terminal.h"
#include "client/blocking/blocking_brokers.h"
#include "proto/kafka/status_to_error.h"

namespace quorate {
namespace {

using kafka::KafkaError;
using nlohmann::json;

constexpr int kAbortTries = 10;

struct TransactionOptions {
  ClientOptions client;
  std::string id;
  bool all = false;
  bool dry_run = false;  // of `abort`
};

std::string TransactionPartitionsText(const DescribedTransaction& state) {
  std::string text;
  for (const auto& topic : state.topics) {
    for (const int32_t partition : topic.partitions) {
      text += absl::StrFormat("%s%s-%d", text.empty() ? "" : ",", topic.topic, partition);
    }
  }
  return text.empty() ? "-" : text;
}

json TransactionJson(const DescribedTransaction& state) {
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

void PrintTransactions(const std::vector<DescribedTransaction>& states,
                       const ClientOptions& options) {
  if (options.json()) {
    json transactions = json::array();
    for (const DescribedTransaction& state : states) transactions.push_back(TransactionJson(state));
    const json out = {{"schema", "quorate.transactions/1"}, {"transactions", transactions}};
    return PrintJson(out);
  }
  const WallMillis now = PosixClock().WallNow();
  std::vector<std::vector<std::string>> rows;
  for (const DescribedTransaction& state : states) {
    const int64_t start = state.transaction_start_time_ms;
    rows.push_back(
        {state.transactional_id, state.transaction_state,
         start < 0 ? "-" : absl::StrFormat("%d s", std::max<int64_t>(now - start, 0) / 1000),
         absl::StrFormat("%d s", state.transaction_timeout_ms / 1000),
         std::to_string(state.producer_id), std::to_string(state.producer_epoch),
         TransactionPartitionsText(state)});
  }
  PrintTable({"TRANSACTIONAL-ID", "STATE", "AGE", "TIMEOUT", "PRODUCER", "EPOCH", "PARTITIONS"},
             rows);
}

int ListTransactions(const TransactionOptions& options) {
  auto clients = ConnectBrokers(options.client);
  if (!clients.ok()) {
    return ReportUnreached("transactions not listed", clients.status(), options.client);
  }
  const auto states = quorate::ListTransactions(*clients, options.all).Take(CommandGaps());
  if (states.empty() && CommandGaps()->empty() && !options.client.json()) {
    PrintLine(options.all ? "There are no transactional ids" : "No transaction is open");
    return kExitDone;
  }
  PrintTransactions(states, options.client);
  return kExitDone;
}

int DescribeOne(const TransactionOptions& options) {
  auto clients = ConnectBrokers(options.client);
  int32_t coordinator = -1;
  const auto found =
      clients.ok() ? FindTransaction(*clients, options.id, &coordinator) : clients.status();
  if (!found.ok()) return ReportUnreached("not described", found.status(), options.client);
  PrintTransactions({*found}, options.client);
  return kExitDone;
}

absl::Status Abort(BrokerChannel& coordinator, const TransactionOptions& options, int timeout_ms) {
  for (int i = 0; i < kAbortTries; ++i) {
    // Quorate's coordinator waits for the markers each time, and Apache Kafka's does not.
    if (i > 0) coordinator.Sleep(Millis(50 * i));
    const absl::Status status = FenceProducer(coordinator, options.id, timeout_ms).status();
    if (kafka::CarriedError(status) != KafkaError::kConcurrentTransactions) return status;
  }
  return absl::DeadlineExceededError(
      "it is decided, but some of its partitions cannot be written: " +
      Suggest(options.client, Suggestion("cluster info")));
}

int AbortOne(const TransactionOptions& options) {
  auto clients = ConnectBrokers(options.client);
  int32_t coordinator = -1;
  const auto found =
      clients.ok() ? FindTransaction(*clients, options.id, &coordinator) : clients.status();
  if (!found.ok()) return ReportUnreached("not aborted", found.status(), options.client);
  const DescribedTransaction& state = *found;
  const auto report = [&](const std::string& text) {
    if (!options.client.json()) return PrintLine(text);
    PrintJson(nlohmann::json{{"schema", "quorate.transaction.abort/1"},
                             {"transactional_id", options.id},
                             {"was_open", state.transaction_state == "Ongoing"},
                             {"dry_run", options.dry_run}});
  };
  if (state.transaction_state != "Ongoing") {
    report(absl::StrFormat("Nothing done: no transaction of %s is open (%s)", options.id,
                           state.transaction_state));
    return kExitDone;
  }
  if (options.dry_run) {
    report(absl::StrFormat(
        "Would abort the transaction of %s, open for %d s: what it wrote to %s is never read by "
        "read_committed consumers. Its producer %d gets an error and must be restarted",
        options.id,
        std::max<int64_t>(PosixClock().WallNow() - state.transaction_start_time_ms, 0) / 1000,
        TransactionPartitionsText(state), state.producer_id));
    return kExitDone;
  }
  const absl::Status aborted =
      Abort(clients->At(coordinator), options, state.transaction_timeout_ms);
  if (!aborted.ok()) return ReportError("not aborted", aborted);
  report(absl::StrFormat(
      "Aborted the transaction of %s. Its producer gets an error and must be restarted",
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
  Q_ASSIGN_OR_RETURN(const MetadataImage image,
                     ReadPresentImage(client, MetadataAddress::OnKafka::kReadLogOrApis));
  if (!AreCoordinatorsOnline(image)) {
    return absl::FailedPreconditionError("a coordinator is offline, and may know the transaction");
  }
  Q_ASSIGN_OR_RETURN(BlockingBrokers clients, ConnectBrokers(client));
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
    return ReportError("not aborted", producer.status(),
                       Suggest(options.client, Suggestion("why")));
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
      "abort-hanging", "Abort a hanging transaction, which no coordinator knows, in one partition");
  command.Add("--topic", &options->topic, "The topic, as shown by `quorate why`").Required();
  command.Add("--partition", &options->partition, "The partition's number").Required();
  command.Add("--start-offset", &options->start_offset, "The transaction's first offset")
      .Required();
  command.AddFlag("--dry-run", &options->dry_run, "Only show what would be aborted");
  AddClientOptions(command, &options->client);
  command.OnRun([options] { return AbortHanging(*options); });
}

}  // namespace

void RegisterTransactionCommands(Command app) {
  Command transaction = app.AddCommand("transaction", "List, describe and abort transactions");
  auto options = std::make_shared<TransactionOptions>();
  Command list = transaction.AddCommand("list", "List open transactions, oldest first");
  AddClientOptions(list, &options->client);
  list.AddFlag("--all", &options->all, "Include transactional ids without an open transaction");
  list.OnRun([options] { return ListTransactions(*options); });
  const auto add = [&](const char* verb, const char* sentence,
                       int (*run)(const TransactionOptions&)) {
    auto own = std::make_shared<TransactionOptions>();
    Command command = transaction.AddCommand(verb, sentence);
    command.Add("id,--id", &own->id, "The transactional.id of the producer").Required();
    AddClientOptions(command, &own->client);
    command.OnRun([own, run] { return run(*own); });
    return std::pair(command, own);
  };
  add("describe", "Describe one transactional id", &DescribeOne);
  auto [abort, own] = add("abort", "Abort an open transaction and fence its producer", &AbortOne);
  abort.AddFlag("--dry-run", &own->dry_run, "Only show what would be aborted");
  AddAbortHanging(transaction);
}

}  // namespace quorate
