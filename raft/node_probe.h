// raft/node_probe.h
//
// ProbeNode finds out whether a controller responds at an address. A voter fetches from anywhere,
// but at a wrong address it can neither vote nor lead.
//
// Call it on `loop`.
#pragma once

#include "absl/functional/any_invocable.h"
#include "absl/status/status.h"
#include "base/clock.h"
#include "base/ids.h"
#include "base/network.h"
#include "base/rpc.h"

namespace quorate {

// `done` runs on `loop`. ERRORS to it: kNotFound if no node or another one responds.
void ProbeNode(RpcClient& client, EventLoop* loop, NodeId node, const Endpoint& endpoint,
               Micros timeout, absl::AnyInvocable<void(const absl::Status&)> done);

}  // namespace quorate
