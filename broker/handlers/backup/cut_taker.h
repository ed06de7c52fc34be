// broker/handlers/backup/cut_taker.h
//
// CutTaker finds the high watermarks and the metadata that the whole cluster had at one instant.
//
//   prepare all -> confirm the committed metadata, and wait for it ->
//   pause all -> confirm the committed metadata, and wait for it -> resume all
//
// The pauses overlap, and the image was the committed one at some time within all of them. So the
// cut is a state that a crash could have left. The first line is a rehearsal: it opens the
// connections, so that an unreachable node pauses no broker, and it measures how long a pause must
// be.
//
// Thread-compatible: owned by the data loop, and kept alive by its own calls.
#pragma once

#include <algorithm>
#include <utility>
#include <vector>

#include "absl/functional/any_invocable.h"
#include "absl/status/statusor.h"
#include "broker/control/broker_links.h"
#include "broker/handlers/admin_calls.h"
#include "proto/kafka/cut_step.h"
#include "proto/kafka/messages/take_cut.h"
#include "proto/quorate/backup.pb.h"

namespace quorate {

// Keeps one report for each partition of `image`: that of its leader, in its epoch.
// ERRORS: kUnavailable naming a partition without such a report, or whose leader may not know all
// that is committed.
absl::Status KeepReportsOfLeaders(const MetadataImage& image, pb::Cut* cut);

// How long brokers are asked to pause: twice the rehearsal, and twice that after each pause that
// was too short.
class PauseLength {
 public:
  explicit PauseLength(Micros limit) : limit_(limit) {}

  Micros limit() const { return limit_; }
  Micros For(Micros rehearsal) const;
  void OnTooShort() { doublings_ = std::min(doublings_ + 1, 16); }
  void OnLongEnough() { doublings_ = 0; }

 private:
  const Micros limit_;
  int doublings_ = 0;
};

// One attempt.
class CutTaker : public std::enable_shared_from_this<CutTaker> {
 public:
  struct Env {
    EventLoop* loop = nullptr;
    ImageView* images = nullptr;
    BrokerLinks* links = nullptr;
    AdminCalls* admin = nullptr;
    PauseLength* pause_length = nullptr;
  };
  // Gets the reports of all brokers. ERRORS: kUnavailable; another attempt may succeed.
  using Done = absl::AnyInvocable<void(absl::StatusOr<pb::Cut>, const ImagePtr&)>;

  CutTaker(const Env& env, RequestContext context, kafka::TakeCutRequest request, Done done)
      : env_(env), context_(std::move(context)), request_(request), done_(std::move(done)) {}
  void Start();

 private:
  // Calls `next` once all brokers have responded or failed.
  void AskAll(kafka::CutStep step, void (CutTaker::*next)());
  // Calls `next` once the image is the committed one, or at `deadline_`.
  void ConfirmMetadata(void (CutTaker::*next)());
  void Rehearse() { ConfirmMetadata(&CutTaker::Pause); }
  void Pause();
  void OnPaused() { ConfirmMetadata(&CutTaker::Resume); }
  void Resume();
  void Finish();

  const Env env_;
  const RequestContext context_;
  kafka::TakeCutRequest request_;
  Done done_;
  std::vector<NodeId> brokers_;
  size_t outstanding_ = 0;
  absl::Status failure_;  // the first one
  MonoTime begun_;        // the rehearsal, and then the pause
  MonoTime deadline_;
  bool has_paused_ = false;
  ImagePtr image_;
  pb::Cut cut_;
};

}  // namespace quorate
