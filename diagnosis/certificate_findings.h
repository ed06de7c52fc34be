// diagnosis/certificate_findings.h
//
// What is wrong with the certificates that a broker shows, in words.
//
// Pure.
#pragma once

#include <cstdint>

#include "diagnosis/findings.h"
#include "proto/quorate/question.pb.h"

namespace quorate {

// Those that are over or end within 30 days, and those whose successor cannot be used. `answer`: of
// `broker` to ListCertificates.
WhyFindings CertificateTroubles(int32_t broker, const pb::NodeAnswer& answer);

// The OAuth key sets that the broker lacks or cannot refresh, from the same answer.
WhyFindings KeySetTroubles(int32_t broker, const pb::NodeAnswer& answer);

}  // namespace quorate
