// chaos/service/input_set.h
//
// The inputs that a test can give to a service. They are numbered from 1, and results name them by
// their ids, which are those numbers unless the user says otherwise.
//
// Pure.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <unordered_map>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"

namespace quorate::chaos {

// One input. A missing key or value is null.
struct InputRecord {
  std::optional<std::string> key;
  std::optional<std::string> value;
  std::vector<std::pair<std::string, std::optional<std::string>>> headers = {};
  int64_t line = 0;  // in its file

  // "key 7, value {...}", printable and cut short.
  std::string ToString() const;
};

// A value; copy it rarely, because it holds a whole file.
class InputSet {
 public:
  static constexpr int64_t kEndless = INT32_MAX;
  // Leaves room for a batch's header below the usual limit of producers and brokers.
  static constexpr size_t kMaxRecordBytes = 999'000;

  // Endless inputs whose key and value are their number.
  InputSet() = default;
  // `format`: "text", "base64" or "records". Empty lines are skipped, except in a text without
  // `has_ids`. ERRORS: kInvalidArgument, naming the line.
  static absl::StatusOr<InputSet> Parse(const std::vector<std::string>& lines,
                                        std::string_view format, bool has_ids);

  // Drops the inputs after this number. REQUIRES: no ids are set yet, or there is a file.
  void Limit(int64_t count);
  // One for each input. ERRORS: kInvalidArgument if one is empty or is there twice.
  absl::Status SetIds(std::vector<std::string> ids);

  int64_t size() const { return size_; }
  bool has_own_ids() const { return !ids_.empty(); }
  bool has_own_keys() const { return has_own_keys_; }
  InputRecord At(int64_t number) const;
  std::string IdOf(int64_t number) const;
  // 0: no input has this id.
  int64_t NumberOf(std::string_view id) const;
  // The inputs that a result names: each line is an id, or a list of ids such as `1,2` or
  // `["a", "b"]`. Other words are ignored.
  std::vector<int64_t> NamedIn(std::string_view text) const;

 private:
  int64_t size_ = kEndless;
  bool has_own_keys_ = false;
  std::vector<InputRecord> records_;  // none: the inputs are numbers
  std::vector<std::string> ids_;
  std::unordered_map<std::string, int64_t> numbers_;  // by id
};

// Printable, and at most about `limit` bytes of it.
std::string Excerpt(std::string_view text, size_t limit = 120);

}  // namespace quorate::chaos
