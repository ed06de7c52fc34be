// console/web/message_html.h
//
// A message as one row, which expands to its headers and formatted value.
//
// Pure.
#pragma once

#include "absl/status/statusor.h"
#include "console/web/html.h"
#include "console/web/message_stretch.h"
#include "console/web/value_text.h"

namespace quorate {

// How a row is shown, and where it links to.
struct MessageRowOptions {
  std::string topic;
  std::string url;      // of the message alone
  std::string key_url;  // of all messages with its key; may be empty
  ValueForm form = ValueForm::kAuto;
  size_t room = 0;                // bytes of markup for the value
  bool is_alone = false;          // it is expanded, and has all its headers
  bool mixes_partitions = false;  // the offset alone does not identify it on the page
  // What the schema registry makes of the key and the value; null if they have no schema.
  const absl::StatusOr<std::string>* decoded_key = nullptr;
  const absl::StatusOr<std::string>* decoded_value = nullptr;
};

// The headings above the rows.
Html MessageColumns();
Html MessageRow(const ShownMessage& message, const MessageRowOptions& options);

// True if it has a key that fits into a link.
bool HasShortKey(const ShownMessage& message);

}  // namespace quorate
