// diagnosis/log_findings.h
//
// What a broker reports about its logs and the metadata does not show: logs that it cannot read,
// and quarantined records.
//
// Pure.
#pragma once

#include <cstdint>
#include <string>

#include "diagnosis/findings.h"
#include "proto/quorate/question.pb.h"

namespace quorate {

// `subject`: "" for all, orders or orders/3.
WhyFindings LogFindings(int32_t broker, const pb::Disks& disks, const std::string& subject = "");

}  // namespace quorate
