// registry/formats/json_number.h
//
// The exact value of a JSON number. A double would confuse large integers, and would deny that 0.3
// is a multiple of 0.1.
//
// Pure.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace quorate {

// The value is `digits` times ten to the power of `exponent`.
// Invariant: equal values have equal fields.
struct JsonNumber {
  // Exponents beyond 10^15 count as 10^15.
  // REQUIRES: `text` is a number in JSON's syntax, except that it may have leading zeros.
  static JsonNumber Of(std::string_view text);

  bool is_integer() const { return exponent >= 0; }
  // Returns nullopt for a fraction and for a value that is out of range.
  std::optional<int64_t> ToInt64() const;
  // Negative, zero or positive, as this value is below, equal to or above `other`.
  int Compare(const JsonNumber& other) const;
  // Returns nullopt if `divisor` has too many digits to tell. REQUIRES: `divisor` is not zero.
  std::optional<bool> IsMultipleOf(const JsonNumber& divisor) const;
  // The one spelling of this value, such as 100, 0.25 or 1e40.
  std::string ToString() const;

  bool is_negative = false;
  // Without leading and trailing zeros, and so empty for zero.
  std::string digits;
  int64_t exponent = 0;
};

}  // namespace quorate
