#include "broker/control/lease_renewal.h"

#include <algorithm>
#include <utility>

#include "base/event_loop.h"
#include "proto/quorate/controller.pb.h"

namespace quorate {
namespace {

// The shortest of these has waited for no commit and no busy thread.
constexpr size_t kRoundTripsKept = 4;

}  // namespace

LeaseRenewal::LeaseRenewal(EventLoop* loop, const ControllerChannel* channel,
                           const LeaseSetup& setup, std::function<void()> renew)
    : loop_(loop),
      channel_(*channel),
      stalls_(setup.keeper.stalls),
      lease_(loop, setup.session_timeout, std::move(renew)) {
  if (setup.keeper.loop != nullptr) keeper_.emplace(setup.keeper);
}

void LeaseRenewal::AddTo(pb::HeartbeatRequest* request) {
  if (stalls_ != nullptr) stalls_->Measure(request->mutable_stall());
  if (round_trips_.size() == kRoundTripsKept)
    request->set_round_trip_us(std::ranges::min(round_trips_).count());
}

void LeaseRenewal::OnRegistered(BrokerEpoch epoch) {
  if (keeper_) keeper_->Postpone(epoch, channel_.Routes());
}

void LeaseRenewal::OnResponse(BrokerEpoch epoch, const pb::HeartbeatResponse& response,
                              MonoTime sent) {
  round_trips_.push_back(loop_->Now() - sent);
  if (round_trips_.size() > kRoundTripsKept) round_trips_.pop_front();
  OnRegistered(epoch);
  if (response.lease_ms() < 0) return;  // The controller could not confirm that it leads.
  // An older controller names no index, so a lapse lasts until it is waived: by then the metadata
  // of a fencing has arrived.
  if (response.lease_ms() == 0 && !lease_.MayAcknowledge()) return;
  lease_.OnGrant(
      {sent, Millis(response.lease_ms()), LogIndex(response.lease_index()), response.is_fenced()});
}

void LeaseRenewal::Stop() {
  lease_.Stop();
  if (keeper_) keeper_->Stop();
}

}  // namespace quorate
