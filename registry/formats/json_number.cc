#include "registry/formats/json_number.h"

#include <algorithm>
#include <charconv>

#include "base/check.h"

namespace quorate {

JsonNumber JsonNumber::Of(std::string_view text) {
  QCHECK(!text.empty());
  JsonNumber number;
  number.is_negative = text.front() == '-';
  const size_t end = std::min(text.find_first_of("eE"), text.size());
  for (const char digit : text.substr(end)) {
    if (digit < '0' || digit > '9') continue;
    number.exponent = std::min<int64_t>(number.exponent * 10 + (digit - '0'), 1000000000000000);
  }
  if (text.find('-', end) != std::string_view::npos) number.exponent = -number.exponent;
  bool is_fraction = false;
  for (const char digit : text.substr(0, end).substr(number.is_negative)) {
    number.exponent -= is_fraction;
    if (digit == '.') {
      is_fraction = true;
    } else if (digit != '0' || !number.digits.empty()) {
      number.digits.push_back(digit);
    }
  }
  if (number.digits.empty()) return JsonNumber();
  for (; number.digits.back() == '0'; ++number.exponent) number.digits.pop_back();
  return number;
}

std::optional<int64_t> JsonNumber::ToInt64() const {
  if (!is_integer() || exponent > 18) return std::nullopt;
  const std::string text = ToString();
  int64_t value = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), value);
  if (error != std::errc() || end != text.data() + text.size()) return std::nullopt;
  return value;
}

int JsonNumber::Compare(const JsonNumber& other) const {
  const int sign = is_negative ? -1 : !digits.empty();
  const int other_sign = other.is_negative ? -1 : !other.digits.empty();
  if (sign != other_sign) return sign - other_sign;
  const int64_t longer = exponent + std::ssize(digits) - other.exponent - std::ssize(other.digits);
  if (longer != 0) return longer > 0 ? sign : -sign;
  return sign * std::clamp(digits.compare(other.digits), -1, 1);
}

std::optional<bool> JsonNumber::IsMultipleOf(const JsonNumber& divisor) const {
  QCHECK(!divisor.digits.empty());
  if (digits.empty()) return true;
  if (exponent < divisor.exponent) return false;
  if (digits == divisor.digits) return true;
  if (divisor.digits.size() > 18) return std::nullopt;
  uint64_t modulus = 0;
  for (const char digit : divisor.digits) modulus = modulus * 10 + (digit - '0');
  uint64_t remainder = 0;
  for (const char digit : digits) remainder = (remainder * 10 + (digit - '0')) % modulus;
  // The modulus has fewer than 64 factors of 2 or 5, so more zeros change nothing.
  for (int64_t zeros = std::min<int64_t>(exponent - divisor.exponent, 64); zeros > 0; --zeros) {
    remainder = remainder * 10 % modulus;
  }
  return remainder == 0;
}

std::string JsonNumber::ToString() const {
  constexpr int64_t kMaxZeros = 20;
  if (digits.empty()) return "0";
  std::string text = is_negative ? "-" : "";
  const int64_t whole_digits = std::ssize(digits) + exponent;
  if (exponent > kMaxZeros || whole_digits < -kMaxZeros) {
    return text.append(digits).append("e").append(std::to_string(exponent));
  }
  if (exponent >= 0) return text.append(digits).append(exponent, '0');
  if (whole_digits <= 0) return text.append("0.").append(-whole_digits, '0').append(digits);
  return text.append(digits, 0, whole_digits).append(".").append(digits, whole_digits);
}

}  // namespace quorate
