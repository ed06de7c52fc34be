#include "client/login_network.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <array>
#include <chrono>
#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <utility>

#include "base/sim/links.h"
#include "base/sim/process.h"
#include "base/sim/sim_network.h"
#include "base/sim/world.h"
#include "client/kafka_client_connection.h"
#include "proto/kafka/messages/metadata.h"
#include "proto/kafka/messages/sasl_authenticate.h"
#include "proto/kafka/messages/sasl_handshake.h"
#include "security/login/password.h"
#include "security/login/plain.h"
#include "security/login/scram.h"

namespace quorate::sim {
namespace {

using std::chrono::seconds;

class SameSecrets final : public SecretSource {
 public:
  void Fill(std::span<char> bytes) override { std::fill(bytes.begin(), bytes.end(), 'x'); }
};

// Knows alice, and one connection at a time.
class Broker final : public Connection::Handler {
 public:
  enum class Mood { kServes, kSilent, kCloses };

  void Accept(std::unique_ptr<Connection> stream) {
    stream_ = std::move(stream);
    stream_->Start(this);
  }

  // Connection::Handler. A client that logs in sends one frame at a time.
  std::span<char> ReadBuffer() override { return buffer_; }
  void OnRead(size_t length) override {
    received_.append(buffer_.data(), length);
    if (received_.size() < 4) return;
    size_t size = 0;
    for (const char byte : received_.substr(0, 4)) size = size << 8 | static_cast<uint8_t>(byte);
    if (received_.size() < 4 + size) return;
    HandleFrame(SharedBytes::FromString(std::exchange(received_, "").substr(4)));
  }
  void OnClosed(const absl::Status&) override {}

  void HandleFrame(SharedBytes frame) {
    if (mood == Mood::kCloses) return stream_->Close();
    if (mood == Mood::kSilent) return;
    kafka::Reader in(std::move(frame));
    const kafka::RequestHeader header = DecodeRequestHeader(in).value();
    const int16_t version = header.api_version;
    const auto reply = [&](const auto& response) {
      stream_->Send(ResponseFrame(header.correlation_id, version, response));
    };
    if (header.key() == kafka::ApiKey::kSaslHandshake) {
      Begin(kafka::DecodeMessage<kafka::SaslHandshakeRequest>(in, version)->mechanism);
      return reply(kafka::SaslHandshakeResponse());
    }
    if (header.key() != kafka::ApiKey::kSaslAuthenticate) return reply(kafka::MetadataResponse());
    const auto request = kafka::DecodeMessage<kafka::SaslAuthenticateRequest>(in, version);
    const absl::StatusOr<std::string> answer = Answer(request->auth_bytes.view());
    kafka::SaslAuthenticateResponse response;
    response.error_code = answer.ok() ? 0 : 58;
    response.auth_bytes = SharedBytes::FromString(answer.value_or(""));
    reply(response);
  }

  Mood mood = Mood::kServes;

 private:
  void Begin(const std::string& name) {
    scram_.reset();
    const auto mechanism = ScramMechanismOf(name);
    if (!mechanism) return;
    const auto find = [mechanism](std::string_view) {
      return CredentialOf(*mechanism, "sesame", "salt", kLeastScramIterations);
    };
    scram_.emplace(*mechanism, find, "nonce", "disguise");
  }
  absl::StatusOr<std::string> Answer(std::string_view token) {
    if (scram_) return scram_->Answer(token);
    if (token == FormatPlain({"alice", "sesame"})) return std::string();
    return absl::UnauthenticatedError("wrong");
  }

  std::unique_ptr<Connection> stream_;
  std::array<char, 1024> buffer_{};
  std::string received_;
  std::optional<ScramServer> scram_;
};

class LoginNetworkTest : public ::testing::Test {
 protected:
  void SetUp() override {
    for (const char* host : {"broker", "client"}) internet.AddHost(host);
    world.RunAs(broker_process.loop(), [this] {
      const auto accept = [this](std::unique_ptr<Connection> stream) {
        broker.Accept(std::move(stream));
      };
      listener = broker_network.Listen({"broker", 9092}, accept).value();
    });
  }
  // Connects, and asks something.
  absl::Status Ask(const std::string& mechanism, const std::string& password) {
    absl::Status outcome = absl::UnknownError("nothing came of it");
    auto* const loop = &client_process.loop();
    LoginNetwork network(loop, &client_network, {mechanism, "alice", password}, &secrets);
    KafkaClientConnection client(loop, {.client_id = "test"});
    world.RunAs(*loop, [&] {
      network.Connect({"broker", 9092}, seconds(3), [&](auto stream) {
        if (!stream.ok()) {
          outcome = stream.status();
          return;
        }
        client.Start(*std::move(stream));
        client.Call(kafka::MetadataRequest(), 9, [&](auto answer) { outcome = answer.status(); });
      });
    });
    world.RunUntil(world.now() + seconds(5));
    world.RunAs(*loop, [&] { client.Close(); });
    return outcome;
  }

  World world{1};
  Links links{world};
  Internet internet{links};
  Process broker_process{world, "broker", 1};
  Process client_process{world, "client", 2};
  SimNetwork broker_network{internet, broker_process};
  SimNetwork client_network{internet, client_process};
  SameSecrets secrets;
  Broker broker;
  std::unique_ptr<Listener> listener;
};

TEST_F(LoginNetworkTest, AConnectionIsItsUsersOnceItHasLoggedIn) {
  for (const char* mechanism : {"PLAIN", "SCRAM-SHA-256", "SCRAM-SHA-512"}) {
    EXPECT_EQ(Ask(mechanism, "sesame"), absl::OkStatus()) << mechanism;
  }
}

TEST_F(LoginNetworkTest, AWrongPasswordGivesNoConnection) {
  for (const char* mechanism : {"PLAIN", "SCRAM-SHA-256"}) {
    EXPECT_TRUE(absl::IsUnauthenticated(Ask(mechanism, "shut"))) << mechanism;
  }
}

TEST_F(LoginNetworkTest, TheTimeoutIsForTheLoginAsWell) {
  broker.mood = Broker::Mood::kSilent;
  EXPECT_TRUE(absl::IsDeadlineExceeded(Ask("PLAIN", "sesame")));
}

TEST_F(LoginNetworkTest, AConnectionThatEndsMeanwhileIsUnavailable) {
  broker.mood = Broker::Mood::kCloses;
  EXPECT_TRUE(absl::IsUnavailable(Ask("PLAIN", "sesame")));
}

}  // namespace
}  // namespace quorate::sim
