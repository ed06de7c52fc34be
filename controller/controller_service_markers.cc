// The calls of ControllerService by which restored topics hear how transactions ended.
#include <memory>
#include <utility>

#include "controller/controller_calls.h"
#include "controller/marker_debts.h"
#include "proto/quorate/markers.pb.h"

namespace quorate {

void ControllerService::OweMarkers(std::unique_ptr<RpcCall> call) {
  pb::OweMarkersRequest request;
  if (!Admit<pb::MarkersResponse>(&call, Guard::kBroker, &request)) return;
  ChangeSet changes = c_.writes_.Begin();
  NoteOwedMarkers(request, &changes);
  const Cause cause =
      CauseOf(request.caller(), "EndTxn", "transactions ended that may be open in a deleted topic");
  CommitAndReply(std::move(changes), cause, false, pb::MarkersResponse(), std::move(call));
}

void ControllerService::SettleMarkers(std::unique_ptr<RpcCall> call) {
  pb::SettleMarkersRequest request;
  if (!Admit<pb::MarkersResponse>(&call, Guard::kBroker, &request)) return;
  ChangeSet changes = c_.writes_.Begin();
  ForgetWrittenMarkers(request, &changes);
  const Cause cause = CauseOf(request.caller(), "WriteTxnMarkers",
                              "a restored topic has the ends of its transactions");
  CommitAndReply(std::move(changes), cause, false, pb::MarkersResponse(), std::move(call));
}

}  // namespace quorate
