#include "chaos/runner/input_source.h"

#include <algorithm>
#include <optional>
#include <utility>

#include "absl/strings/str_format.h"
#include "absl/strings/str_replace.h"
#include "base/check.h"
#include "base/posix/posix_clock.h"
#include "base/status_macros.h"
#include "chaos/runner/user_command.h"
#include "client/rdkafka/rdkafka_client.h"

namespace quorate {
namespace {

constexpr int kSourceFlushTimeoutMs = 15'000;
constexpr Millis kFirstCallPause{50};
constexpr Millis kLongestCallPause{400};

class TopicSource final : public InputSource {
 public:
  TopicSource(const chaos::InputSet& inputs, std::string topic, std::optional<RecordCodec> codec)
      : inputs_(inputs), topic_(std::move(topic)), codec_(std::move(codec)) {}

  absl::Status Connect(const ClusterAccess& brokers) {
    const auto on_report = [this](const DeliveryReport& report) {
      error_.Update(report.status);
      if (report.status.ok() && report.opaque != 0)
        accepted_.push_back({static_cast<int64_t>(report.opaque), report.partition, report.offset});
    };
    // Inputs outlast any outage of the cluster, and continue right after it.
    Q_ASSIGN_OR_RETURN(producer_, Producer::Create(brokers,
                                                   {{"enable.idempotence", "true"},
                                                    {"delivery.timeout.ms", "0"},
                                                    {"reconnect.backoff.max.ms", "500"}},
                                                   on_report));
    return absl::OkStatus();
  }

  absl::Status SendUpTo(int64_t last) override {
    for (; requested_ < last; ++requested_)
      Q_RETURN_IF_ERROR(Produce(inputs_.At(requested_ + 1), requested_ + 1));
    return absl::OkStatus();
  }
  absl::Status Poll() override {
    producer_->Poll(0);
    return error_;
  }
  absl::Status Flush() override {
    Q_RETURN_IF_ERROR(producer_->Flush(kSourceFlushTimeoutMs));
    return error_;
  }
  absl::Status SendUnusual(const chaos::InputRecord& record) override { return Produce(record, 0); }

 private:
  absl::Status Produce(const chaos::InputRecord& record, int64_t number) {
    std::vector<ClientHeader> headers;
    headers.reserve(record.headers.size());
    for (const auto& [name, value] : record.headers) headers.push_back({name, value});
    std::optional<std::string> value = record.value;
    // An unusual value that is no input's has no line, and goes as it is.
    if (codec_ && value && record.line != 0) {
      Q_ASSIGN_OR_RETURN(value, codec_->Encode(*value));
    }
    return producer_->Produce(topic_, record.key, value, headers, number);
  }

  const chaos::InputSet& inputs_;
  const std::string topic_;
  const std::optional<RecordCodec> codec_;
  absl::Status error_;
  std::unique_ptr<Producer> producer_;
};

class CommandSource final : public InputSource {
 public:
  CommandSource(const chaos::InputSet& inputs, std::string command, KeptCluster cluster,
                std::function<void(int64_t)> on_accepted)
      : inputs_(inputs),
        command_(std::move(command)),
        cluster_(std::move(cluster)),
        on_accepted_(std::move(on_accepted)) {}

  absl::Status SendUpTo(int64_t last) override {
    requested_ = std::max(requested_, last);
    return Poll();
  }

  absl::Status Poll() override {
    if (call_ != nullptr) {
      const std::optional<CommandOutcome> outcome = call_->Wait(Millis(0));
      if (!outcome) return absl::OkStatus();
      call_.reset();
      Q_RETURN_IF_ERROR(Take(outcome->status));
    }
    if (next() > requested_ || clock_.Now() < next_call_) return absl::OkStatus();
    const std::string command = absl::StrReplaceAll(command_, {{"{n}", std::to_string(next())}});
    Q_ASSIGN_OR_RETURN(
        call_, UserCommand::Start(
                   {"--input-command", command, inputs_.At(next()).value.value_or("")}, cluster_));
    return absl::OkStatus();
  }

  absl::Status Flush() override { return absl::OkStatus(); }
  absl::Status SendUnusual(const chaos::InputRecord& /*record*/) override {
    return absl::UnimplementedError("--input-command cannot send unusual inputs");
  }
  std::string Refusal() const override {
    return failure_.ok() ? "" : absl::StrFormat("input %d (%s)", next(), failure_.message());
  }

 private:
  int64_t next() const { return std::ssize(accepted_) + 1; }

  absl::Status Take(const absl::Status& outcome) {
    QCHECK_LE(next(), requested_);
    if (absl::IsNotFound(outcome) || absl::IsResourceExhausted(outcome)) return outcome;
    const bool is_retried = !std::exchange(failure_, outcome).ok();
    pause_ = is_retried ? std::min(2 * pause_, kLongestCallPause) : kFirstCallPause;
    if (!outcome.ok()) {
      next_call_ = clock_.Now() + pause_;
      return absl::OkStatus();
    }
    accepted_.push_back({.number = next(), .is_retried = is_retried});
    if (on_accepted_) on_accepted_(accepted_.back().number);
    return absl::OkStatus();
  }

  const PosixClock clock_;
  const chaos::InputSet& inputs_;
  const std::string command_;
  const KeptCluster cluster_;
  const std::function<void(int64_t)> on_accepted_;
  std::unique_ptr<UserCommand> call_;  // for next()
  absl::Status failure_;               // of the last call
  Millis pause_ = kFirstCallPause;
  MonoTime next_call_;
};

}  // namespace

absl::StatusOr<std::unique_ptr<InputSource>> NewTopicSource(const chaos::InputSet& inputs,
                                                            const std::string& topic,
                                                            const ClusterAccess& brokers,
                                                            std::optional<RecordCodec> codec) {
  auto source = std::make_unique<TopicSource>(inputs, topic, std::move(codec));
  Q_RETURN_IF_ERROR(source->Connect(brokers));
  return source;
}

std::unique_ptr<InputSource> NewCommandSource(const chaos::InputSet& inputs, std::string command,
                                              KeptCluster cluster,
                                              std::function<void(int64_t number)> on_accepted) {
  return std::make_unique<CommandSource>(inputs, std::move(command), std::move(cluster),
                                         std::move(on_accepted));
}

}  // namespace quorate
