// broker/handlers/backup/cut_taker.h
//
// CutTaker finds the high watermarks and the metadata that the whole cluster had at one instant.
//
//   prepare all -> pause all -> confirm the committed metadata, and wait for it -> resume all
//
// The pauses overlap, and the image was the committed one at some time within all of them. So the
// cut is a state that a crash could have left. The first step opens the connections, so that a
// broker that is unreachable pauses no other one.
//
// Thread-compatible: owned by the data loop, and kept alive by its own calls.
#pragma once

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
absl::Status KeepReportsOfLeaders(const MetadataImage& image, bool ignores_epochs, pb::Cut* cut);

// One attempt.
class CutTaker : public std::enable_shared_from_this<CutTaker> {
 public:
  struct Env {
    EventLoop* loop = nullptr;
    ImageView* images = nullptr;
    BrokerLinks* links = nullptr;
    AdminCalls* admin = nullptr;
  };
  // Gets the reports of all brokers. ERRORS: kUnavailable; another attempt may succeed.
  using Done = absl::AnyInvocable<void(absl::StatusOr<pb::Cut>, const ImagePtr&)>;

  CutTaker(const Env& env, RequestContext context, kafka::TakeCutRequest request, Done done)
      : env_(env), context_(std::move(context)), request_(request), done_(std::move(done)) {}
  void Start();

 private:
  // Calls `next` once all brokers have responded or failed.
  void AskAll(kafka::CutStep step, void (CutTaker::*next)());
  void Pause();
  void ConfirmMetadata();
  void Resume();
  void Finish();

  const Env env_;
  const RequestContext context_;
  kafka::TakeCutRequest request_;
  Done done_;
  std::vector<NodeId> brokers_;
  size_t outstanding_ = 0;
  absl::Status failure_;  // the first one
  MonoTime paused_at_;
  ImagePtr image_;
  pb::Cut cut_;
};

}  // namespace quorate
