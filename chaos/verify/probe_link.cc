#include "chaos/verify/probe_link.h"

namespace quorate::verify {

sim::KafkaPeer& ProbeLink::PeerAt(const Endpoint& to) {
  is_fresh_ = peer_ == nullptr || peer_->broken() || to != address_;
  if (!is_fresh_) return *peer_;
  if (peer_ != nullptr) peer_->Close();
  previous_ = std::move(peer_);
  address_ = to;
  peer_ = std::make_unique<sim::KafkaPeer>(&ground_.loop, &ground_.network, to, ground_.name,
                                           Micros(0), sim::KafkaPeer::Versions::kNegotiated);
  if (is_obsolete_ && !std::exchange(is_checking_, true)) CheckObsolete();
  return *peer_;
}

void ProbeLink::CheckObsolete() {
  ground_.loop.RunAfter(Millis(20), [this] {
    if (peer_->is_negotiating() && is_obsolete_()) peer_->Close();
    is_checking_ = peer_->is_negotiating();
    if (is_checking_) CheckObsolete();
  });
}

}  // namespace quorate::verify
