#include "security/tls/tls_network.h"

#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "base/network_contract.h"
#include "base/posix/posix_network_world.h"
#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "security/keys/authority.h"
#include "security/keys/key_store.h"
#include "security/tls/node_uri.h"

namespace quorate {
namespace {

int64_t NowMs() { return PosixClock().WallNow(); }

// What `request` gets from `authority`, and the authorities that are trusted.
TlsKeys KeysFrom(const Authority& authority, const CertificateRequest& request,
                 const Authority& trusted) {
  const IssuedCertificate issued = authority.Issue(request, NowMs()).value();
  const KeyStore own = ReadKeyStore(issued.certificate + issued.key, {}).value();
  const KeyStore others = ReadKeyStore(trusted.certificate_pem(), {}).value();
  return {own.keys.front().key, own.keys.front().chain, others.trusted};
}

Authority NewAuthority(const char* name) {
  return Authority::Make(name, NowMs(), std::chrono::hours(24)).value();
}

// The authorities of all tests: making one takes a moment.
const Authority& Ours() {
  static const auto* const authority = new Authority(NewAuthority("ours"));
  return *authority;
}
const Authority& Theirs() {
  static const auto* const authority = new Authority(NewAuthority("theirs"));
  return *authority;
}

CertificateRequest ServerRequest() {
  CertificateRequest request;
  request.common_name = "server";
  request.hosts = {"localhost", "127.0.0.1"};
  request.for_server = true;
  return request;
}

CertificateRequest ClientRequest() {
  CertificateRequest request;
  request.common_name = "alice";
  request.for_client = true;
  return request;
}

std::shared_ptr<const CurrentTls> Current(const TlsSettings& settings) {
  return std::make_shared<const CurrentTls>(TlsContext::Make(settings).value());
}

TlsSettings ServerSettings() {
  TlsSettings settings;
  settings.keys = KeysFrom(Ours(), ServerRequest(), Ours());
  return settings;
}

TlsSettings ClientSettings() {
  TlsSettings settings;
  settings.side = TlsSide::kClient;
  settings.keys.trusted = ServerSettings().keys.trusted;
  return settings;
}

class TlsNetworkWorld : public PosixNetworkWorld {
 public:
  TlsNetworkWorld() { Use(ServerSettings(), ClientSettings()); }
  ~TlsNetworkWorld() override { StopLoops(); }

  // Before anything is connected.
  void Use(const TlsSettings& server, const TlsSettings& client, bool or_plain = false) {
    server_.emplace(&server_loop(), &PosixNetworkWorld::server(),
                    TlsNetwork::Options{Current(server), nullptr, pool(), or_plain});
    client_.emplace(&client_loop(), &PosixNetworkWorld::client(),
                    TlsNetwork::Options{nullptr, Current(client), nullptr, or_plain});
  }
  Network& server() override { return *server_; }
  Network& client() override { return plain_client_ ? PosixNetworkWorld::client() : *client_; }
  void SpeakPlainly() { plain_client_ = true; }

 private:
  std::optional<TlsNetwork> server_, client_;
  bool plain_client_ = false;
};

INSTANTIATE_TYPED_TEST_SUITE_P(Tls, NetworkContract, TlsNetworkWorld);

class TlsNetworkTest : public NetworkContract<TlsNetworkWorld> {
 public:
  void TestBody() override {}

 protected:
  // What a client with `client` is told by a server with `server`: OK if both find together.
  absl::Status Meet(const TlsSettings& server, const TlsSettings& client) {
    OnServer([this] {
      server_end_.connection_.reset();
      server_end_.received_.clear();
      server_end_.closed_.reset();
    });
    world_.Use(server, client);
    Listen();
    const absl::Status connected = Connect(at_);
    if (!connected.ok()) return connected;
    // In TLS 1.3 a client learns with the first answer that it is refused.
    OnClient([this] { client_end_.Send("hello"); });
    EXPECT_TRUE(EventuallyServer(
        [this] { return server_end_.received_ == "hello" || server_end_.closed_.has_value(); }));
    std::optional<absl::Status> closed;
    OnServer([&] { closed = server_end_.closed_; });
    return closed.value_or(absl::OkStatus());
  }

  PeerProof ProofOfClient() {
    PeerProof proof;
    OnServer([&] { proof = server_end_.connection_->proof(); });
    return proof;
  }

  // The client sends one more byte while the server handles the end of its first `length` bytes.
  bool ReadsALateByteInTheSameTurn(size_t length) {
    std::optional<size_t> in_turn;
    OnServer([&] {
      server_end_.received_.clear();
      server_end_.on_read_ = [&] {
        if (server_end_.received_.size() != length) return;
        OnClient([this] { client_end_.Send("x"); });
        EXPECT_TRUE(
            EventuallyClient([this] { return client_end_.connection_->unsent_bytes() == 0; }));
        world_.server_loop().Post([&] { in_turn = server_end_.received_.size(); });
      };
    });
    OnClient([&] { client_end_.Send(Pattern(length)); });
    EXPECT_TRUE(EventuallyServer(
        [&] { return in_turn.has_value() && server_end_.received_.size() > length; }));
    OnServer([this] { server_end_.on_read_ = nullptr; });
    return in_turn > length;
  }
};

TEST_F(TlsNetworkTest, OnlyLargeReadsAreBatchedAndOnlyOnRequest) {
  ASSERT_TRUE(Meet(ServerSettings(), ClientSettings()).ok());
  ReadsALateByteInTheSameTurn(6000);  // enlarges the session's input buffer
  EXPECT_FALSE(ReadsALateByteInTheSameTurn(6000));
  OnServer([this] { server_end_.batches_reads_ = true; });
  EXPECT_FALSE(ReadsALateByteInTheSameTurn(100));
  // A busy kernel may deliver on loopback after the send has returned.
  bool is_batched = false;
  for (int i = 0; i < 20 && !is_batched; ++i) is_batched = ReadsALateByteInTheSameTurn(6000);
  EXPECT_TRUE(is_batched);
}

TEST_F(TlsNetworkTest, AClientWithoutACertificateProvesNothing) {
  ASSERT_TRUE(Meet(ServerSettings(), ClientSettings()).ok());
  EXPECT_EQ(ProofOfClient().subject, "");
  EXPECT_EQ(ProofOfClient().node, kNoNode);
}

TEST_F(TlsNetworkTest, ACertificateProvesItsSubject) {
  for (const ClientCertificate asked :
       {ClientCertificate::kRequested, ClientCertificate::kRequired}) {
    TlsSettings server = ServerSettings();
    server.client_certificate = asked;
    TlsSettings client = ClientSettings();
    client.keys = KeysFrom(Ours(), ClientRequest(), Ours());
    ASSERT_TRUE(Meet(server, client).ok());
    EXPECT_EQ(ProofOfClient().subject, "CN=alice");
  }
}

TEST_F(TlsNetworkTest, ARequestedCertificateMayBeMissingARequiredOneMayNot) {
  TlsSettings server = ServerSettings();
  server.client_certificate = ClientCertificate::kRequested;
  EXPECT_TRUE(Meet(server, ClientSettings()).ok());
  server.client_certificate = ClientCertificate::kRequired;
  const absl::Status refused = Meet(server, ClientSettings());
  EXPECT_EQ(refused.code(), absl::StatusCode::kInvalidArgument);
  EXPECT_THAT(std::string(refused.message()), testing::HasSubstr("shows no certificate"));
}

TEST_F(TlsNetworkTest, ACertificateOfAnotherAuthorityIsRefused) {
  TlsSettings server = ServerSettings();
  server.client_certificate = ClientCertificate::kRequired;
  TlsSettings client = ClientSettings();
  client.keys = KeysFrom(Theirs(), ClientRequest(), Ours());
  const absl::Status refused = Meet(server, client);
  EXPECT_THAT(std::string(refused.message()), testing::HasSubstr("certificate"));
  EXPECT_EQ(refused.code(), absl::StatusCode::kInvalidArgument);
}

TEST_F(TlsNetworkTest, AServerOfAnotherAuthorityIsRefused) {
  TlsSettings server = ServerSettings();
  server.keys = KeysFrom(Theirs(), ServerRequest(), Theirs());
  const absl::Status refused = Meet(server, ClientSettings());
  EXPECT_EQ(refused.code(), absl::StatusCode::kInvalidArgument) << refused;
}

TEST_F(TlsNetworkTest, AServerHasToBeTheOneThatWasAskedFor) {
  CertificateRequest request = ServerRequest();
  request.hosts = {"elsewhere.example"};
  TlsSettings server = ServerSettings();
  server.keys = KeysFrom(Ours(), request, Ours());
  TlsSettings client = ClientSettings();
  EXPECT_FALSE(Meet(server, client).ok());
  client.check_host = false;
  EXPECT_TRUE(Meet(server, client).ok());
}

TEST_F(TlsNetworkTest, BetweenNodesOnlyNodesAreLetIn) {
  CertificateRequest node;
  node.common_name = "node 7";
  node.uri = NodeUri(NodeId(7));
  node.for_server = true;
  node.for_client = true;
  TlsSettings server;
  server.between_nodes = true;
  server.keys = KeysFrom(Ours(), node, Ours());
  TlsSettings client = server;
  client.side = TlsSide::kClient;
  ASSERT_TRUE(Meet(server, client).ok());
  EXPECT_EQ(ProofOfClient().node, NodeId(7));
  // The same authority, but no node.
  client.keys = KeysFrom(Ours(), ClientRequest(), Ours());
  EXPECT_EQ(Meet(server, client).code(), absl::StatusCode::kInvalidArgument);
}

TEST_F(TlsNetworkTest, AClientThatSpeaksNoTlsIsToldApart) {
  world_.SpeakPlainly();
  Join();
  // ApiVersions, as a Kafka client begins.
  OnClient([this] { client_end_.Send(std::string("\0\0\0\x0e\0\x12\0\0\0\0\0\1\0\4test", 18)); });
  ASSERT_TRUE(EventuallyServer([this] { return server_end_.closed_.has_value(); }));
  EXPECT_THAT(std::string(server_end_.closed_->message()),
              testing::HasSubstr("does not speak TLS"));
}

TEST_F(TlsNetworkTest, BothKindsOfClientsMayBeServedOnOnePort) {
  world_.Use(ServerSettings(), ClientSettings(), /*or_plain=*/true);
  ASSERT_TRUE(Meet(ServerSettings(), ClientSettings()).ok());
  world_.Use(ServerSettings(), ClientSettings(), /*or_plain=*/true);
  OnServer([this] {
    listener_.reset();
    server_end_.received_.clear();
  });
  world_.SpeakPlainly();
  accepts_ = 0;
  Join();
  const std::string bytes = Pattern(1'000'000);
  OnClient([&] { client_end_.Send(bytes); });
  EXPECT_TRUE(EventuallyServer([&] { return server_end_.received_.size() == bytes.size(); }));
  EXPECT_TRUE(server_end_.received_ == bytes);
  OnServer([&] { server_end_.Send(bytes); });
  EXPECT_TRUE(EventuallyClient([&] { return client_end_.received_.size() == bytes.size(); }));
}

TEST_F(TlsNetworkTest, AServerThatSpeaksNoTlsIsNoServer) {
  // A listener that closes what it does not understand.
  OnServer([this] {
    auto listener = world_.PosixNetworkWorld::server().Listen(
        world_.server_address(), [this](std::unique_ptr<Connection> connection) {
          server_end_.on_read_ = [this] { server_end_.connection_->Close(); };
          server_end_.Take(std::move(connection));
        });
    ASSERT_TRUE(listener.ok());
    listener_ = *std::move(listener);
    at_ = listener_->local();
  });
  const absl::Status refused = Connect(at_);
  EXPECT_EQ(refused.code(), absl::StatusCode::kUnavailable) << refused;
}

TEST_F(TlsNetworkTest, AServerWithoutTlsMayBeGoodEnough) {
  OnServer([this] {
    auto listener = world_.PosixNetworkWorld::server().Listen(
        world_.server_address(), [this](std::unique_ptr<Connection> connection) {
          server_end_.on_read_ = [this] {
            if (server_end_.received_ != "hello") server_end_.connection_->Close();
          };
          server_end_.received_.clear();
          server_end_.Take(std::move(connection));
        });
    ASSERT_TRUE(listener.ok());
    listener_ = *std::move(listener);
    at_ = listener_->local();
  });
  world_.Use(ServerSettings(), ClientSettings(), /*or_plain=*/true);
  ASSERT_TRUE(Connect(at_).ok());
  OnClient([this] { client_end_.Send("hello"); });
  EXPECT_TRUE(EventuallyServer([this] { return server_end_.received_ == "hello"; }));
}

TEST_F(TlsNetworkTest, ANewCertificateServesNewConnections) {
  const auto current = std::make_shared<CurrentTls>(*TlsContext::Make(ServerSettings()));
  const auto before = current->Get();
  current->Replace(*TlsContext::Make(ServerSettings()));
  EXPECT_NE(current->Get(), before);
}

}  // namespace
}  // namespace quorate
