// controller/report_error.h
//
// ReportError: how one item of a controller's response, such as a topic, says why it was refused.
//
// Pure.
#pragma once

#include <string>

#include "absl/status/status.h"
#include "proto/kafka/status_to_error.h"

namespace quorate {

// Sets the error and the error message of `out` to those of `status`, unless `status` is OK.
template <typename Out>
void ReportError(const absl::Status& status, Out* out) {
  if (status.ok()) return;
  out->set_error(kafka::Code(kafka::ErrorFor(status)));
  out->set_error_message(std::string(status.message()));
}

}  // namespace quorate
