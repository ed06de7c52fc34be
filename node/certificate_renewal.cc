#include "node/certificate_renewal.h"

#include <glog/logging.h>

#include <utility>

namespace quorate {

void CertificateRenewal::Look() {
  if (clock_->Now() < next_) return;
  next_ = clock_->Now() + interval_;
  std::vector<std::string> problems = certificates_->ReadAgain(clock_->WallNow());
  if (problems == said_) return;
  for (const std::string& problem : problems) {
    LOG(WARNING) << "the certificate in use stays: " << problem;
  }
  said_ = std::move(problems);
}

}  // namespace quorate
