#include "registry/formats/protobuf/message_indexes.h"

#include <algorithm>
#include <cstdint>
#include <optional>
#include <vector>

#include "absl/status/status.h"
#include "absl/strings/str_format.h"
#include "registry/formats/protobuf/wire_message.h"

namespace quorate::protobuf_format {
namespace {

// Fails for a negative number.
std::optional<uint64_t> TakeIndex(std::string_view* bytes) {
  const std::optional<uint64_t> zigzag = TakeVarint(bytes);
  if (!zigzag || *zigzag % 2 != 0) return std::nullopt;
  return *zigzag / 2;
}

}  // namespace

std::string MessageIndexesOf(const pb::Descriptor& message) {
  std::vector<int> innermost_first;
  for (const pb::Descriptor* type = &message; type != nullptr; type = type->containing_type()) {
    innermost_first.push_back(type->index());
  }
  if (innermost_first.size() == 1 && innermost_first[0] == 0) innermost_first.clear();
  std::string bytes;
  AppendVarint(2 * innermost_first.size(), &bytes);
  for (auto index = innermost_first.rbegin(); index != innermost_first.rend(); ++index) {
    AppendVarint(2 * static_cast<uint64_t>(*index), &bytes);
  }
  return bytes;
}

absl::StatusOr<const pb::Descriptor*> TakeMessageIndexes(const pb::FileDescriptor& file,
                                                         std::string_view* payload) {
  constexpr char kMalformed[] = "the record's message indexes are truncated or malformed";
  std::string_view rest = *payload;
  const std::optional<uint64_t> count = TakeIndex(&rest);
  if (!count) return absl::InvalidArgumentError(kMalformed);
  const pb::Descriptor* message = nullptr;
  for (uint64_t level = 0; level < std::max<uint64_t>(*count, 1); ++level) {
    const std::optional<uint64_t> index = *count == 0 ? 0 : TakeIndex(&rest);
    if (!index) return absl::InvalidArgumentError(kMalformed);
    const uint64_t types = level == 0 ? file.message_type_count() : message->nested_type_count();
    if (*index >= types) {
      return absl::InvalidArgumentError(
          absl::StrFormat("%s has no message with the record's index %d",
                          level == 0 ? "the schema" : "'" + message->full_name() + "'", *index));
    }
    const int found = static_cast<int>(*index);
    message = level == 0 ? file.message_type(found) : message->nested_type(found);
  }
  *payload = rest;
  return message;
}

}  // namespace quorate::protobuf_format
