#include "proto/rpc/either_door.h"

#include <set>
#include <utility>

#include "absl/strings/str_format.h"
#include "base/check.h"
#include "base/posix/socket_address.h"
#include "base/status_macros.h"

namespace quorate {
namespace {

constexpr char kFirstByteOfTls = 0x16;
constexpr auto kSockets = grpc::ServerBuilder::experimental_type::ExternalConnectionType::FROM_FD;

// The addresses on which gRPC itself would listen: all that a name has, and both families for a
// wildcard.
absl::StatusOr<std::set<Endpoint>> ListenAddressesOf(const Endpoint& at) {
  if (at.host.empty() || at.host == "0.0.0.0" || at.host == "::")
    return std::set<Endpoint>{{"", at.port}};
  const auto resolved = ResolveBlocking(at);
  if (!resolved.ok())
    return absl::InvalidArgumentError(
        absl::StrFormat("listen on %s: no such address", at.ToString()));
  std::set<Endpoint> addresses;
  for (const SocketAddress& address : *resolved) addresses.insert(address.ToEndpoint());
  return addresses;
}

}  // namespace

EitherDoor::EitherDoor(grpc::ServerBuilder* builder,
                       std::shared_ptr<grpc::ServerCredentials> with_tls, bool accepts_plaintext,
                       KafkaSocketSink take_kafka, const DescriptorShare::Policy& share)
    : tls_(with_tls == nullptr ? nullptr
                               : builder->experimental().AddExternalConnectionAcceptor(
                                     kSockets, std::move(with_tls))),
      plain_(!accepts_plaintext ? nullptr
                                : builder->experimental().AddExternalConnectionAcceptor(
                                      kSockets, grpc::InsecureServerCredentials())),
      take_kafka_(std::move(take_kafka)),
      share_(share) {
  QCHECK(tls_ != nullptr || plain_ != nullptr);
}

absl::Status EitherDoor::Open(const Endpoint& at) {
  Q_ASSIGN_OR_RETURN(const std::set<Endpoint> addresses, ListenAddressesOf(at));
  absl::Status unusable;
  for (const Endpoint& address : addresses) {
    auto listener = FirstByteListener::Make(
        thread_.loop(), address, [this](int socket, char first) { Dispatch(socket, first); },
        &share_);
    if (absl::IsInvalidArgument(listener.status())) {  // as ::1 on a machine without IPv6
      unusable = listener.status();
      continue;
    }
    Q_RETURN_IF_ERROR(listener.status());
    listeners_.push_back(*std::move(listener));
  }
  if (listeners_.empty()) return unusable;
  thread_.Start();
  return absl::OkStatus();
}

void EitherDoor::Dispatch(int socket, char first_byte) {
  // A Kafka request begins with its size, which is below 16 MiB.
  if (first_byte == 0 && plain_ != nullptr && take_kafka_) return take_kafka_(socket);
  grpc::experimental::ExternalConnectionAcceptor::NewConnectionParameters connection;
  connection.fd = socket;
  const bool is_tls = plain_ == nullptr || (first_byte == kFirstByteOfTls && tls_ != nullptr);
  (is_tls ? tls_ : plain_)->HandleNewConnection(&connection);
}

void EitherDoor::Close() {
  thread_.StopAndJoin();
  listeners_.clear();
}

}  // namespace quorate
