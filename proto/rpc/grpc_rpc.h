// proto/rpc/grpc_rpc.h
//
// base/rpc.h over gRPC: method "Raft.Fetch" is the unary gRPC method /quorate/Raft.Fetch, its
// messages are the bytes given. gRPC's threads only move messages into loops. gRPC's headers stay
// inside this folder.
//
// A process that dies breaks its calls at once (its sockets close); a peer that hangs or a link
// that swallows packets is noticed by pings within a second and `ping_timeout`. Messages: up to
// 64 MiB.
//
// With certificates, both sides are nodes of one cluster, and RpcCall::peer says which one calls.
#pragma once

#include <functional>
#include <memory>
#include <string>

#include "base/posix/descriptor_share.h"
#include "base/rpc.h"

namespace quorate {

// By what nodes know each other. The caller has seen that it can be used.
struct RpcCertificates {
  std::string key;          // this node's private key and certificates
  std::string authorities;  // who signs those of nodes
  // Both are PEM files, which are read again each second; else they are PEM texts. gRPC does not
  // validate them, so they must not be files that an operator writes.
  bool are_files = true;
  // The node changes over: as a server it also takes calls in the clear, and as a client it makes
  // them where TLS fails. Nobody is kept out so.
  bool or_plain = false;
  bool in_use() const { return !key.empty(); }  // else calls are plain, and callers prove nothing
};

// Takes over the socket of a client that speaks the Kafka protocol; called on the listener's
// thread.
using KafkaSocketSink = std::function<void(int socket)>;

// A server that is not started. Stop and the destructor may be called on any thread, loops
// included, and wait until gRPC has let go of the open calls (milliseconds). Calls may outlive it;
// their answers then go nowhere. No handler runs after Stop if Stop is called on the handler's
// loop or after that loop has stopped.
// Messages of statuses are cut after 2,000 bytes. `take_kafka` applies if plaintext is accepted.
std::unique_ptr<RpcServer> NewGrpcRpcServer(const RpcCertificates& certificates = {},
                                            Millis ping_timeout = Millis(1000),
                                            KafkaSocketSink take_kafka = nullptr,
                                            const DescriptorShare::Policy& share = {});

// A client with connections of its own. Destroying it cancels the open calls, drops their `done`
// and waits until gRPC has let go of them (milliseconds). No `done` runs afterwards if that
// happens on the calls' loop or after that loop has stopped.
std::unique_ptr<RpcClient> NewGrpcRpcClient(const RpcCertificates& certificates = {},
                                            Millis ping_timeout = Millis(1000));

}  // namespace quorate
