// ListTransactions (66): the transactional ids that this broker coordinates.
#include "proto/kafka/messages/list_transactions.h"

#include <re2/re2.h>

#include <algorithm>
#include <optional>
#include <string>

#include "base/event_loop.h"
#include "broker/handlers/serve.h"
#include "broker/txn/transaction_coordinator.h"
#include "proto/kafka/error.h"

namespace quorate {
namespace {

using kafka::KafkaError;
using kafka::ListTransactionsRequest;
using kafka::ListTransactionsResponse;

bool IsState(const std::string& name) {
  for (int state = 0; state <= static_cast<int>(TransactionState::kCompleteAbort); ++state) {
    if (name == ToString(static_cast<TransactionState>(state))) return true;
  }
  return false;
}

template <typename Values, typename Value>
bool PassesTransactionFilter(const Values& filter, const Value& value) {
  return filter.empty() || std::find(filter.begin(), filter.end(), value) != filter.end();
}

void ListTransactions(const RequestContext&, const ListTransactionsRequest& request,
                      Reply<ListTransactionsResponse> reply, EventLoop* loop,
                      TransactionCoordinator* transactions) {
  ListTransactionsResponse response;
  Access& access = reply.access();
  access.NeedsNothing();  // what the client may not see is left out
  std::vector<std::string> states;
  for (const std::string& name : request.state_filters) {
    (IsState(name) ? states : response.unknown_state_filters).push_back(name);
  }
  std::optional<RE2> pattern;
  if (!request.transactional_id_pattern.value_or("").empty()) {
    pattern.emplace(*request.transactional_id_pattern, RE2::Quiet);
    if (!pattern->ok()) {
      response.error_code = Code(KafkaError::kInvalidRegularExpression);
      return reply.Send(response);
    }
  }
  const auto listing = transactions->List();
  if (listing.loading) response.error_code = Code(KafkaError::kCoordinatorLoadInProgress);
  const WallMillis now = loop->clock().WallNow();
  for (const auto& [id, transaction] : listing.transactions) {
    const bool wanted =
        (request.state_filters.empty() ||
         (!states.empty() && PassesTransactionFilter(states, ToString(transaction.state)))) &&
        PassesTransactionFilter(request.producer_id_filters, transaction.producer_id.value()) &&
        (request.duration_filter < 0 ||
         (transaction.start_time >= 0 && now - transaction.start_time > request.duration_filter)) &&
        (!pattern.has_value() || RE2::FullMatch(id, *pattern));
    if (!wanted || !access.Shows(AclOperation::kDescribe, ResourceType::kTransactionalId, id)) {
      continue;
    }
    auto& out = response.transaction_states.emplace_back();
    out.transactional_id = id;
    out.producer_id = transaction.producer_id.value();
    out.transaction_state = ToString(transaction.state);
  }
  reply.Send(response);
}

}  // namespace

void ServeListTransactions(HandlerRegistry& registry, const BrokerParts& parts) {
  Serve(registry, Listeners::kClient, Rights::kAsked, parts, ListTransactions);
}

}  // namespace quorate
