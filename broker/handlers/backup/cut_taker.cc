#include "broker/handlers/backup/cut_taker.h"

#include <map>
#include <string>
#include <utility>

#include "absl/strings/str_format.h"
#include "base/check.h"
#include "base/fault_point.h"
#include "broker/handlers/backup/cut_pause.h"
#include "proto/quorate/controller.pb.h"

namespace quorate {

absl::Status KeepReportsOfLeaders(const MetadataImage& image, pb::Cut* cut) {
  std::map<TopicPartition, pb::PartitionCut> reports;
  for (pb::PartitionCut& report : *cut->mutable_partitions()) {
    if (report.topic_id().size() != 16) continue;
    const TopicPartition id{Uuid::FromBytes(report.topic_id()), PartitionIndex(report.partition())};
    const PartitionState* const state = image.FindPartition(id);
    if (MUTANT("cut-ignores-epochs") ||
        (state != nullptr && state->leader == NodeId(report.leader()) &&
         state->leader_epoch == LeaderEpoch(report.leader_epoch())))
      reports[id] = std::move(report);
  }
  cut->clear_partitions();
  for (const auto& [topic_id, topic] : image.topics()) {
    for (const auto& [index, state] : topic.partitions) {
      const auto report = reports.find({topic_id, index});
      const char* problem = nullptr;
      if (report == reports.end()) {
        problem = state.leader == kNoNode ? "has no leader" : "is not served by its leader yet";
      } else if (report->second.high_watermark() < report->second.epoch_start() &&
                 !MUTANT("cut-ignores-epochs")) {
        problem = "has a new leader that still waits for enough in-sync replicas";
      }
      if (problem != nullptr) {
        return kafka::KafkaStatus(
            state.leader == kNoNode ? kafka::KafkaError::kReplicaNotAvailable
                                    : kafka::KafkaError::kLeaderNotAvailable,
            absl::StrFormat("partition %s-%d %s", topic.name, index.value(), problem));
      }
      *cut->add_partitions() = std::move(report->second);
    }
  }
  QCHECK_EQ(int64_t{cut->partitions_size()}, image.partition_count());
  return absl::OkStatus();
}

Micros PauseLength::For(Micros rehearsal) const {
  const Micros first = std::max<Micros>(2 * rehearsal, CutPause::kDefaultPause);
  return std::min(first * (1 << doublings_), limit_);
}

void CutTaker::Start() {
  begun_ = env_.loop->Now();
  deadline_ = begun_ + std::max<Micros>(env_.pause_length->limit() / 2, CutPause::kDefaultPause);
  for (const auto& [id, broker] : env_.images->image()->brokers()) {
    if (!broker.fenced) brokers_.push_back(id);
  }
  if (brokers_.empty()) return done_(absl::UnavailableError("all brokers are fenced"), nullptr);
  AskAll(kafka::kPrepareCut, &CutTaker::Rehearse);
}

void CutTaker::AskAll(kafka::CutStep step, void (CutTaker::*next)()) {
  QCHECK_EQ(outstanding_, size_t{0});
  request_.step = step;
  outstanding_ = brokers_.size();
  for (const NodeId broker : brokers_) {
    auto on_response = [this, self = shared_from_this(), broker,
                        next](const absl::StatusOr<kafka::TakeCutResponse>& response) {
      std::string problem;
      if (!response.ok()) {
        problem = "it is down, or too old for backups: " + std::string(response.status().message());
      } else if (response->error_code != 0 ||
                 !cut_.MergeFromString(std::string(response->cut.view()))) {
        problem = response->error_message.value_or("its response is malformed");
      }
      if (!problem.empty())
        failure_.Update(
            absl::UnavailableError(absl::StrFormat("broker %d: %s", broker.value(), problem)));
      if (--outstanding_ == 0) (this->*next)();
    };
    env_.links->Call(broker, request_, kafka::TakeCutRequest::kMaxVersion, std::move(on_response));
  }
}

void CutTaker::Pause() {
  if (!failure_.ok()) return Finish();
  const MonoTime now = env_.loop->Now();
  const Micros pause = env_.pause_length->For(now - begun_);
  request_.pause_ms = static_cast<int32_t>(pause / Millis(1));
  begun_ = now;
  deadline_ = now + pause;
  has_paused_ = true;
  AskAll(kafka::kPauseForCut, &CutTaker::OnPaused);
}

void CutTaker::ConfirmMetadata(void (CutTaker::*next)()) {
  if (!failure_.ok()) return (this->*next)();
  const auto on_image = [this, self = shared_from_this(), next](bool is_current) {
    if (!is_current)
      failure_ =
          absl::UnavailableError("the active controller did not confirm the metadata in time");
    image_ = env_.images->image();
    (this->*next)();
  };
  // The controller confirms its leadership before it describes the quorum.
  env_.admin->Forward<pb::DescribeQuorumResponse>(
      context_, "Controller.DescribeQuorum", pb::DescribeQuorumRequest(),
      deadline_ - env_.loop->Now(),
      [this, on_image](const absl::StatusOr<pb::DescribeQuorumResponse>& quorum) {
        if (!quorum.ok()) return on_image(false);
        cut_.set_time_ms(quorum->wall_time_ms());
        cut_.set_first_batch(quorum->status().first_batch());
        env_.images->WaitFor(LogIndex(quorum->status().commit_index()), deadline_, on_image);
      });
}

void CutTaker::Resume() { AskAll(kafka::kResumeAfterCut, &CutTaker::Finish); }

void CutTaker::Finish() {
  const MonoTime now = env_.loop->Now();
  if (!failure_.ok()) {
    if (has_paused_ && now >= deadline_) env_.pause_length->OnTooShort();
    return done_(failure_, nullptr);
  }
  env_.pause_length->OnLongEnough();
  QCHECK(image_ != nullptr);
  cut_.set_pause_us((now - begun_).count());
  cut_.set_metadata_index(image_->index().value());
  done_(std::move(cut_), image_);
}

}  // namespace quorate
