#include "registry/formats/protobuf/well_known_types.h"

#include <chrono>
#include <cstddef>
#include <cstdlib>
#include <initializer_list>

#include "absl/strings/ascii.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_format.h"
#include "absl/time/time.h"
#include "base/check.h"

namespace quorate::protobuf_format {
namespace {

using Field = ::google::protobuf::FieldDescriptor;
using MessageType = ::google::protobuf::Descriptor;

constexpr int64_t kNanosPerSecond = 1'000'000'000;
constexpr int64_t kMinTimestampSeconds = -62'135'596'800;  // The start of the year 1.
constexpr int64_t kMaxTimestampSeconds = 253'402'300'799;  // The end of the year 9999.
constexpr int64_t kMaxDurationSeconds = 315'576'000'000;

bool HasFields(const MessageType& type, std::initializer_list<Field::Type> types,
               Field::Label label = Field::LABEL_OPTIONAL) {
  if (type.field_count() != static_cast<int>(types.size())) return false;
  int index = 0;
  for (const Field::Type expected : types) {
    const Field& field = *type.field(index++);
    if (field.number() != index || field.type() != expected || field.label() != label) return false;
  }
  return true;
}

bool IsInRange(JsonForm form, SecondsAndNanos time) {
  if (std::abs(time.nanos) >= kNanosPerSecond) return false;
  if (form == JsonForm::kTimestamp) {
    return time.nanos >= 0 && time.seconds >= kMinTimestampSeconds &&
           time.seconds <= kMaxTimestampSeconds;
  }
  QCHECK(form == JsonForm::kDuration);
  return time.seconds >= -kMaxDurationSeconds && time.seconds <= kMaxDurationSeconds &&
         (time.seconds == 0 || time.nanos == 0 || (time.seconds < 0) == (time.nanos < 0));
}

// Returns 0, 3, 6 or 9 decimal places.
std::string FractionText(int64_t nanos) {
  if (nanos == 0) return "";
  if (nanos % 1'000'000 == 0) return absl::StrFormat(".%03d", nanos / 1'000'000);
  if (nanos % 1'000 == 0) return absl::StrFormat(".%06d", nanos / 1'000);
  return absl::StrFormat(".%09d", nanos);
}

std::optional<SecondsAndNanos> ParseDuration(std::string_view text) {
  const int64_t sign = text.starts_with('-') ? -1 : 1;
  if (sign < 0) text.remove_prefix(1);
  if (!text.ends_with('s')) return std::nullopt;
  text.remove_suffix(1);
  const size_t point = text.find('.');
  const std::string whole(text.substr(0, point));
  std::string fraction(point == std::string_view::npos ? "" : text.substr(point + 1));
  if (fraction.size() > 9 ||
      (whole + fraction).find_first_not_of("0123456789") != std::string::npos) {
    return std::nullopt;
  }
  fraction.resize(9, '0');
  SecondsAndNanos time;
  if (!absl::SimpleAtoi(whole, &time.seconds) || !absl::SimpleAtoi(fraction, &time.nanos)) {
    return std::nullopt;
  }
  return SecondsAndNanos{sign * time.seconds, sign * time.nanos};
}

std::optional<SecondsAndNanos> ParseTimestamp(const std::string& text) {
  absl::Time time;
  std::string error;
  if (!absl::ParseTime("%E4Y-%m-%dT%H:%M:%E*S%Ez", text, &time, &error)) return std::nullopt;
  const timespec parts = absl::ToTimespec(time);
  return SecondsAndNanos{parts.tv_sec, parts.tv_nsec};
}

}  // namespace

JsonForm JsonFormOf(const MessageType& type) {
  if (type.file()->package() != "google.protobuf" || type.containing_type() != nullptr) {
    return JsonForm::kObject;
  }
  const std::string& name = type.name();
  if (HasFields(type, {Field::TYPE_INT64, Field::TYPE_INT32})) {
    if (name == "Timestamp") return JsonForm::kTimestamp;
    if (name == "Duration") return JsonForm::kDuration;
  }
  if (name == "Any" && HasFields(type, {Field::TYPE_STRING, Field::TYPE_BYTES})) {
    return JsonForm::kAny;
  }
  if (name == "FieldMask" && HasFields(type, {Field::TYPE_STRING}, Field::LABEL_REPEATED)) {
    return JsonForm::kFieldMask;
  }
  if (name == "Value" &&
      HasFields(type, {Field::TYPE_ENUM, Field::TYPE_DOUBLE, Field::TYPE_STRING, Field::TYPE_BOOL,
                       Field::TYPE_MESSAGE, Field::TYPE_MESSAGE})) {
    return JsonForm::kValue;
  }
  if ((name == "Struct" || name.ends_with("Value")) && type.field_count() == 1) {
    return JsonForm::kOnlyField;
  }
  return JsonForm::kObject;
}

bool IsNullValue(const Field& field) {
  return field.enum_type() != nullptr &&
         field.enum_type()->full_name() == "google.protobuf.NullValue";
}

const MessageType* TypeForUrl(const MessageType& any, std::string_view url) {
  return any.file()->pool()->FindMessageTypeByName(std::string(url.substr(url.rfind('/') + 1)));
}

std::optional<std::string> TimeText(JsonForm form, SecondsAndNanos time) {
  if (!IsInRange(form, time)) return std::nullopt;
  const std::string fraction = FractionText(std::abs(time.nanos));
  if (form == JsonForm::kDuration) {
    return absl::StrFormat("%s%d%ss", time.seconds < 0 || time.nanos < 0 ? "-" : "",
                           std::abs(time.seconds), fraction);
  }
  const std::chrono::sys_seconds instant{std::chrono::seconds(time.seconds)};
  const auto midnight = std::chrono::floor<std::chrono::days>(instant);
  const std::chrono::year_month_day date(midnight);
  const int64_t second = (instant - midnight).count();
  return absl::StrFormat("%04d-%02d-%02dT%02d:%02d:%02d%sZ", int{date.year()},
                         unsigned{date.month()}, unsigned{date.day()}, second / 3600,
                         second / 60 % 60, second % 60, fraction);
}

std::optional<SecondsAndNanos> ParseTimeText(JsonForm form, const std::string& text) {
  const std::optional<SecondsAndNanos> time =
      form == JsonForm::kDuration ? ParseDuration(text) : ParseTimestamp(text);
  return time && IsInRange(form, *time) ? time : std::nullopt;
}

std::string ToCamelCase(std::string_view name) {
  std::string converted;
  for (size_t i = 0; i < name.size(); ++i) {
    if (name[i] == '_') continue;
    converted += i > 0 && name[i - 1] == '_' ? absl::ascii_toupper(name[i]) : name[i];
  }
  return converted;
}

std::string ToSnakeCase(std::string_view name) {
  std::string converted;
  for (const char c : name) {
    if (absl::ascii_isupper(c)) converted += '_';
    converted += absl::ascii_tolower(c);
  }
  return converted;
}

}  // namespace quorate::protobuf_format
