// node/certificate_renewal.h
#pragma once

#include <string>
#include <vector>

#include "base/clock.h"
#include "node/node_certificates.h"

namespace quorate {

// Has a node's certificates read again at an interval, and says once what is wrong with a new one.
// Owned by one thread.
class CertificateRenewal {
 public:
  CertificateRenewal(const Clock* clock, NodeCertificates* certificates, Micros interval)
      : clock_(clock),
        certificates_(certificates),
        interval_(interval),
        next_(clock->Now() + interval) {}

  // To be called often. BLOCKS once in an interval: small files.
  void Look();

 private:
  const Clock* const clock_;
  NodeCertificates* const certificates_;
  const Micros interval_;
  MonoTime next_;
  std::vector<std::string> said_;
};

}  // namespace quorate
