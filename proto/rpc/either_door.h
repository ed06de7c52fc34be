// proto/rpc/either_door.h
//
// EitherDoor: the port of a gRPC server. gRPC's own listener has no limit on connections, and stops
// permanently once it finds no free descriptor. The port can also serve several protocols: TLS and
// plaintext while a cluster's nodes change over, and Kafka's for its tools. The first byte tells
// them apart. Only the .cc files of proto/rpc include this.
#pragma once

#include <grpcpp/server_builder.h>

#include <memory>
#include <vector>

#include "absl/status/status.h"
#include "base/network.h"
#include "base/posix/first_byte_listener.h"
#include "base/posix/loop_thread.h"
#include "base/posix/posix_clock.h"
#include "proto/rpc/grpc_rpc.h"

namespace quorate {

// Owned by one thread; has one of its own.
class EitherDoor {
 public:
  // Callers of the server that `builder` makes may come through this door. It outlives the door.
  // `with_tls` and `take_kafka` may be null. Without `accepts_plaintext`, all callers need TLS.
  EitherDoor(grpc::ServerBuilder* builder, std::shared_ptr<grpc::ServerCredentials> with_tls,
             bool accepts_plaintext, KafkaSocketSink take_kafka,
             const DescriptorShare::Policy& share);
  ~EitherDoor() { Close(); }

  // Lets them in. REQUIRES: the server has started. ERRORS: as Network::Listen.
  absl::Status Open(const Endpoint& at);
  // Lets in nobody else. Idempotent.
  void Close();

 private:
  using Acceptor = std::unique_ptr<grpc::experimental::ExternalConnectionAcceptor>;

  void Dispatch(int socket, char first_byte);

  const Acceptor tls_;
  const Acceptor plain_;
  const KafkaSocketSink take_kafka_;
  DescriptorShare share_;  // of all listeners
  PosixClock clock_;
  LoopThread thread_{"rpc-door", &clock_};
  std::vector<std::unique_ptr<FirstByteListener>> listeners_;  // the thread's while it runs
};

}  // namespace quorate
