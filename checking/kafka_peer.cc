#include "checking/kafka_peer.h"

#include <algorithm>
#include <chrono>

#include "absl/strings/str_format.h"
#include "base/check.h"
#include "base/event_loop.h"
#include "proto/kafka/messages/api_versions.h"

namespace quorate::sim {
namespace {

constexpr Micros kConnectTimeout = std::chrono::seconds(3);

}  // namespace

KafkaPeer::KafkaPeer(EventLoop* loop, Network* network, const Endpoint& to, std::string client_id,
                     Micros delay, Versions versions)
    : loop_(loop),
      connection_(loop, {.client_id = std::move(client_id)}, [this](const absl::Status& why) {
        if (absl::IsDataLoss(why) && on_wrong_answer) on_wrong_answer(why);
      }) {
  if (versions == Versions::kNegotiated) Negotiate();
  if (delay == Micros(0)) {
    Connect(network, to);
  } else {
    loop_->RunAfter(delay, guard_.Wrap([this, network, to] { Connect(network, to); }));
  }
}

KafkaPeer::~KafkaPeer() { loop_->Cancel(timer_); }

void KafkaPeer::Connect(Network* network, const Endpoint& to) {
  network->Connect(to, kConnectTimeout,
                   guard_.Wrap([this](absl::StatusOr<std::unique_ptr<Connection>> stream) {
                     if (!stream.ok()) return connection_.Fail(stream.status());
                     connected_ = true;
                     connection_.Start(*std::move(stream));
                   }));
}

// The deadlines of the deferred calls limit the wait.
void KafkaPeer::Negotiate() {
  is_negotiating_ = true;
  const auto on_response = [this](const absl::StatusOr<kafka::ApiVersionsResponse>& response) {
    is_negotiating_ = false;
    if (response.ok()) {
      for (const auto& api : response->api_keys)
        served_[kafka::ApiKey{api.api_key}] = {api.min_version, api.max_version};
    }
    if (served_.empty()) connection_.Fail(absl::UnavailableError("the broker lists no API"));
    for (auto& call : std::exchange(deferred_, {})) call();
  };
  connection_.Call(kafka::ApiVersionsRequest(), 0, on_response);
}

int16_t KafkaPeer::VersionFor(kafka::ApiKey api, int16_t wanted) {
  if (served_.empty()) return wanted;
  const kafka::ApiVersionRange& known = kafka::ApiFor(api);
  if (const auto range = served_.find(api); range != served_.end()) {
    const int16_t nearest = std::min(std::max(wanted, range->second.first), range->second.second);
    if (known.Decodes(nearest)) return nearest;
  }
  connection_.Fail(absl::UnimplementedError(
      absl::StrFormat("the broker does not serve %s in version %d or later",
                      std::string(known.name), known.codec_min_version)));
  return wanted;
}

void KafkaPeer::CallAny(kafka::ApiKey key, int16_t version, const kafka::Tree& request,
                        Patience patience,
                        absl::AnyInvocable<void(absl::StatusOr<kafka::Tree>)> done) {
  QCHECK(!is_negotiating_);
  Expect(patience);
  auto decode = [this, key, version,
                 done = std::move(done)](absl::StatusOr<kafka::Reader> in) mutable {
    OnAnswer(absl::OkStatus());
    if (!in.ok()) return done(in.status());
    auto response = kafka::DecodeResponse(*in, key, version);
    if (!response.ok()) return done(absl::DataLossError(response.status().message()));
    done(std::move(response));
  };
  Sent(connection_.CallAny(
      key, version, [&](kafka::Writer& out) { kafka::EncodeRequest(out, key, version, request); },
      std::move(decode)));
}

void KafkaPeer::Tell(kafka::ApiKey key, int16_t version, const kafka::Tree& request) {
  Sent(connection_.CallAny(
      key, version, [&](kafka::Writer& out) { kafka::EncodeRequest(out, key, version, request); },
      nullptr));
}

void KafkaPeer::Sent(size_t size) {
  if (!broken() && on_request) on_request(size);
}

void KafkaPeer::Expect(Patience patience) {
  if (broken()) return;
  patience.time = std::max(patience.time * patience_factor, min_timeout);
  deadlines_.push_back({loop_->Now() + patience.time, patience.overdue_then});
  if (timer_ == TimerId::kNone) {
    timer_ = loop_->RunAfter(patience.time, [this] { CheckDeadlines(); });
  }
}

void KafkaPeer::OnAnswer(const absl::Status& status) {
  if (broken()) return;
  deadlines_.pop_front();
  if (absl::IsDataLoss(status) && on_wrong_answer) on_wrong_answer(status);
}

void KafkaPeer::CheckDeadlines() {
  timer_ = TimerId::kNone;
  if (broken() || deadlines_.empty()) return;
  // Answers come in order: one that may take long holds back those behind it.
  MonoTime next = MonoTime::Max();
  bool overdue = true;
  for (const Deadline& deadline : deadlines_) {
    overdue = overdue && deadline.overdue_then;
    next = std::min(next, deadline.at);
  }
  if (loop_->Now() >= next) {
    if (overdue && on_overdue && connected_) on_overdue();
    return connection_.Fail(absl::DeadlineExceededError("no response in time"));
  }
  timer_ = loop_->RunAt(next, [this] { CheckDeadlines(); });
}

}  // namespace quorate::sim
