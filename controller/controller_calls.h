// controller/controller_calls.h
//
// The steps that all calls of ControllerService share: admit, commit, answer. Private to the files
// of that class.
//
// Runs on the Raft loop.
#pragma once

#include <memory>
#include <string>
#include <string_view>
#include <utility>

#include "absl/strings/str_format.h"
#include "base/fault_point.h"
#include "controller/controller_service.h"
#include "proto/kafka/status_to_error.h"
#include "proto/quorate/controller.pb.h"

namespace quorate {

template <typename Response>
void SetLogIndex(Response* response, LogIndex index) {
  if constexpr (requires { response->set_log_index(0); }) response->set_log_index(index.value());
}

// Scenarios B6 and F4.
template <typename Response>
bool AnswersTooEarly(const ControllerBugSwitches& bugs) {
  return (bugs.answer_isr_before_commit && std::is_same_v<Response, pb::AlterPartitionResponse>) ||
         (bugs.answer_producer_ids_before_commit &&
          std::is_same_v<Response, pb::AllocateProducerIdsResponse>);
}

// "a, b and 3 more"
template <typename Items>
std::string NamesOf(const Items& items) {
  std::string out;
  for (int i = 0; i < items.size() && i < 3; ++i) out += (i > 0 ? ", " : "") + items[i].name();
  if (items.size() > 3) out += absl::StrFormat(" and %d more", items.size() - 3);
  return out;
}

template <typename Response>
void ControllerService::Refuse(std::unique_ptr<RpcCall> call, const absl::Status& status) {
  Response response;
  FillHeader(status, response.mutable_header());
  call->Reply(response.SerializeAsString());
}

template <typename Response, typename Request>
bool ControllerService::Admit(std::unique_ptr<RpcCall>* call, Guard guard, Request* request) {
  const std::string_view bytes = (*call)->request();
  if (!request->ParseFromArray(bytes.data(), static_cast<int>(bytes.size()))) {
    (*call)->Fail(absl::InvalidArgumentError("the request does not parse"));
    return false;
  }
  // Who has proven to be a node speaks for this node, or for a tool.
  const NodeId claimed(request->caller().broker_id());
  const NodeId proven = (*call)->peer();
  if (proven != kNoNode && claimed != kNoNode && claimed != proven) {
    (*call)->Fail(absl::PermissionDeniedError(
        absl::StrFormat("node %d speaks for node %d", proven.value(), claimed.value())));
    return false;
  }
  absl::Status status;
  if (!c_.active() || BUGGIFY("controller.refuse_as_inactive", 0.005)) {
    status = kafka::KafkaStatus(
        kafka::KafkaError::kNotController,
        absl::StrFormat("controller %d is not active", c_.config_.node_id.value()));
  } else if (guard == Guard::kBroker) {
    status = c_.cluster_.EpochGuard(c_.speculative(), request->caller());
  } else if (guard == Guard::kClient && (c_.writes_.waiting() >= c_.config_.max_waiting ||
                                         BUGGIFY("controller.refuse_as_full", 0.1))) {
    status =
        kafka::KafkaStatus(kafka::KafkaError::kRequestTimedOut,
                           absl::StrFormat("%d operations wait for the metadata quorum already",
                                           c_.writes_.waiting()));
  } else if (guard == Guard::kClient) {
    status = c_.cluster_.ClientGuard(c_.speculative(), request->caller());
  }
  if (status.ok()) return true;
  Refuse<Response>(std::move(*call), status);
  return false;
}

template <typename Response>
void ControllerService::CommitAndReply(ChangeSet changes, const Cause& cause, bool validate_only,
                                       Response response, std::unique_ptr<RpcCall> call) {
  if (validate_only) {
    FillHeader(absl::OkStatus(), response.mutable_header());
    call->Reply(response.SerializeAsString());
    return;
  }
  if (AnswersTooEarly<Response>(c_.config_.bugs)) {
    FillHeader(absl::OkStatus(), response.mutable_header());
    SetLogIndex(&response, c_.quorum_->log_end_index());
    call->Reply(response.SerializeAsString());
    c_.writes_.Commit(std::move(changes), cause, [](absl::StatusOr<LogIndex>) {});
    return;
  }
  c_.writes_.Commit(std::move(changes), cause,
                    [controller = &c_, response = std::move(response),
                     call = std::move(call)](absl::StatusOr<LogIndex> result) mutable {
                      ControllerService service(controller);
                      if (!result.ok()) {
                        service.Refuse<Response>(std::move(call), result.status());
                        return;
                      }
                      FAILPOINT("controller.before_reply");
                      service.FillHeader(absl::OkStatus(), response.mutable_header());
                      SetLogIndex(&response, *result);
                      call->Reply(response.SerializeAsString());
                    });
}

}  // namespace quorate
