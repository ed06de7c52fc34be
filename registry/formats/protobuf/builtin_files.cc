#include "registry/formats/protobuf/builtin_files.h"

#include <google/protobuf/descriptor.h>
#include <google/protobuf/descriptor.pb.h>
#include <google/protobuf/text_format.h>

#include <algorithm>

#include "absl/strings/escaping.h"
#include "absl/strings/str_format.h"
#include "base/check.h"

namespace quorate::protobuf_format {
namespace {

// Each file begins with `#` and its path. Its syntax is proto3, and its package is its directory.
constexpr std::string_view kBuiltinFiles = R"(
#google/protobuf/any.proto
message Any { string type_url = 1; bytes value = 2; }
#google/protobuf/api.proto
import "google/protobuf/source_context.proto";
import "google/protobuf/type.proto";
message Api {
  string name = 1; repeated Method methods = 2; repeated Option options = 3; string version = 4;
  SourceContext source_context = 5; repeated Mixin mixins = 6; Syntax syntax = 7;
}
message Method {
  string name = 1; string request_type_url = 2; bool request_streaming = 3;
  string response_type_url = 4; bool response_streaming = 5; repeated Option options = 6;
  Syntax syntax = 7;
}
message Mixin { string name = 1; string root = 2; }
#google/protobuf/duration.proto
message Duration { int64 seconds = 1; int32 nanos = 2; }
#google/protobuf/empty.proto
message Empty {}
#google/protobuf/field_mask.proto
message FieldMask { repeated string paths = 1; }
#google/protobuf/source_context.proto
message SourceContext { string file_name = 1; }
#google/protobuf/struct.proto
message Struct { map<string, Value> fields = 1; }
message Value {
  oneof kind {
    NullValue null_value = 1; double number_value = 2; string string_value = 3;
    bool bool_value = 4; Struct struct_value = 5; ListValue list_value = 6;
  }
}
message ListValue { repeated Value values = 1; }
enum NullValue { NULL_VALUE = 0; }
#google/protobuf/timestamp.proto
message Timestamp { int64 seconds = 1; int32 nanos = 2; }
#google/protobuf/type.proto
import "google/protobuf/any.proto";
import "google/protobuf/source_context.proto";
message Type {
  string name = 1; repeated Field fields = 2; repeated string oneofs = 3;
  repeated Option options = 4; SourceContext source_context = 5; Syntax syntax = 6;
}
message Field {
  enum Kind {
    TYPE_UNKNOWN = 0; TYPE_DOUBLE = 1; TYPE_FLOAT = 2; TYPE_INT64 = 3; TYPE_UINT64 = 4;
    TYPE_INT32 = 5; TYPE_FIXED64 = 6; TYPE_FIXED32 = 7; TYPE_BOOL = 8; TYPE_STRING = 9;
    TYPE_GROUP = 10; TYPE_MESSAGE = 11; TYPE_BYTES = 12; TYPE_UINT32 = 13; TYPE_ENUM = 14;
    TYPE_SFIXED32 = 15; TYPE_SFIXED64 = 16; TYPE_SINT32 = 17; TYPE_SINT64 = 18;
  }
  enum Cardinality {
    CARDINALITY_UNKNOWN = 0; CARDINALITY_OPTIONAL = 1; CARDINALITY_REQUIRED = 2;
    CARDINALITY_REPEATED = 3;
  }
  Kind kind = 1; Cardinality cardinality = 2; int32 number = 3; string name = 4;
  string type_url = 6; int32 oneof_index = 7; bool packed = 8; repeated Option options = 9;
  string json_name = 10; string default_value = 11;
}
message Enum {
  string name = 1; repeated EnumValue enumvalue = 2; repeated Option options = 3;
  SourceContext source_context = 4; Syntax syntax = 5;
}
message EnumValue { string name = 1; int32 number = 2; repeated Option options = 3; }
message Option { string name = 1; Any value = 2; }
enum Syntax { SYNTAX_PROTO2 = 0; SYNTAX_PROTO3 = 1; }
#google/protobuf/wrappers.proto
message DoubleValue { double value = 1; }
message FloatValue { float value = 1; }
message Int64Value { int64 value = 1; }
message UInt64Value { uint64 value = 1; }
message Int32Value { int32 value = 1; }
message UInt32Value { uint32 value = 1; }
message BoolValue { bool value = 1; }
message StringValue { string value = 1; }
message BytesValue { bytes value = 1; }
#google/type/calendar_period.proto
enum CalendarPeriod {
  CALENDAR_PERIOD_UNSPECIFIED = 0; DAY = 1; WEEK = 2; FORTNIGHT = 3; MONTH = 4; QUARTER = 5;
  HALF = 6; YEAR = 7;
}
#google/type/color.proto
import "google/protobuf/wrappers.proto";
message Color { float red = 1; float green = 2; float blue = 3; protobuf.FloatValue alpha = 4; }
#google/type/date.proto
message Date { int32 year = 1; int32 month = 2; int32 day = 3; }
#google/type/datetime.proto
import "google/protobuf/duration.proto";
message DateTime {
  int32 year = 1; int32 month = 2; int32 day = 3; int32 hours = 4; int32 minutes = 5;
  int32 seconds = 6; int32 nanos = 7;
  oneof time_offset { protobuf.Duration utc_offset = 8; TimeZone time_zone = 9; }
}
message TimeZone { string id = 1; string version = 2; }
#google/type/dayofweek.proto
enum DayOfWeek {
  DAY_OF_WEEK_UNSPECIFIED = 0; MONDAY = 1; TUESDAY = 2; WEDNESDAY = 3; THURSDAY = 4; FRIDAY = 5;
  SATURDAY = 6; SUNDAY = 7;
}
#google/type/decimal.proto
message Decimal { string value = 1; }
#google/type/expr.proto
message Expr {
  string expression = 1; string title = 2; string description = 3; string location = 4;
}
#google/type/fraction.proto
message Fraction { int64 numerator = 1; int64 denominator = 2; }
#google/type/interval.proto
import "google/protobuf/timestamp.proto";
message Interval { protobuf.Timestamp start_time = 1; protobuf.Timestamp end_time = 2; }
#google/type/latlng.proto
message LatLng { double latitude = 1; double longitude = 2; }
#google/type/localized_text.proto
message LocalizedText { string text = 1; string language_code = 2; }
#google/type/money.proto
message Money { string currency_code = 1; int64 units = 2; int32 nanos = 3; }
#google/type/month.proto
enum Month {
  MONTH_UNSPECIFIED = 0; JANUARY = 1; FEBRUARY = 2; MARCH = 3; APRIL = 4; MAY = 5; JUNE = 6;
  JULY = 7; AUGUST = 8; SEPTEMBER = 9; OCTOBER = 10; NOVEMBER = 11; DECEMBER = 12;
}
#google/type/phone_number.proto
message PhoneNumber {
  message ShortCode { string region_code = 1; string number = 2; }
  oneof kind { string e164_number = 1; ShortCode short_code = 2; }
  string extension = 3;
}
#google/type/postal_address.proto
message PostalAddress {
  int32 revision = 1; string region_code = 2; string language_code = 3; string postal_code = 4;
  string sorting_code = 5; string administrative_area = 6; string locality = 7;
  string sublocality = 8; repeated string address_lines = 9; repeated string recipients = 10;
  string organization = 11;
}
#google/type/quaternion.proto
message Quaternion { double x = 1; double y = 2; double z = 3; double w = 4; }
#google/type/timeofday.proto
message TimeOfDay { int32 hours = 1; int32 minutes = 2; int32 seconds = 3; int32 nanos = 4; }
#confluent/meta.proto
import "google/protobuf/descriptor.proto";
message Meta {
  string doc = 1; map<string, string> params = 2; repeated string tags = 3; repeated Rule rules = 4;
}
message Rule { string name = 1; string doc = 2; string expr = 3; string sql = 4; }
extend google.protobuf.FileOptions { Meta file_meta = 1088; }
extend google.protobuf.MessageOptions { Meta message_meta = 1088; }
extend google.protobuf.FieldOptions { Meta field_meta = 1088; }
extend google.protobuf.EnumOptions { Meta enum_meta = 1088; }
extend google.protobuf.EnumValueOptions { Meta enum_value_meta = 1088; }
#confluent/type/decimal.proto
message Decimal { bytes value = 1; uint32 precision = 2; int32 scale = 3; }
#confluent/type/variant.proto
message Variant { bytes metadata = 1; bytes value = 2; }
#confluent/types/decimal.proto
import public "confluent/type/decimal.proto";
#)";

// Options that were added to descriptor.proto after libprotobuf 3.21.
constexpr char kNewerFieldOptions[] = R"(
  field { name: "debug_redact" number: 16 type: TYPE_BOOL }
  field { name: "retention" number: 17 type_name: "OptionRetention" }
  field { name: "targets" number: 19 label: LABEL_REPEATED type_name: "OptionTargetType" }
  enum_type {
    name: "OptionRetention"
    value [{ name: "RETENTION_UNKNOWN" number: 0 }, { name: "RETENTION_RUNTIME" number: 1 },
           { name: "RETENTION_SOURCE" number: 2 }]
  }
  enum_type {
    name: "OptionTargetType"
    value [{ name: "TARGET_TYPE_UNKNOWN" number: 0 }, { name: "TARGET_TYPE_FILE" number: 1 },
           { name: "TARGET_TYPE_EXTENSION_RANGE" number: 2 },
           { name: "TARGET_TYPE_MESSAGE" number: 3 }, { name: "TARGET_TYPE_FIELD" number: 4 },
           { name: "TARGET_TYPE_ONEOF" number: 5 }, { name: "TARGET_TYPE_ENUM" number: 6 },
           { name: "TARGET_TYPE_ENUM_ENTRY" number: 7 }, { name: "TARGET_TYPE_SERVICE" number: 8 },
           { name: "TARGET_TYPE_METHOD" number: 9 }]
  })";
constexpr char kNewerEnumValueOptions[] =
    R"(field { name: "debug_redact" number: 3 type: TYPE_BOOL })";

std::string DescriptorFileInBase64() {
  google::protobuf::FileDescriptorProto file;
  google::protobuf::FileDescriptorProto::descriptor()->file()->CopyTo(&file);
  for (google::protobuf::DescriptorProto& message : *file.mutable_message_type()) {
    if (message.name() == "FieldOptions") {
      QCHECK(google::protobuf::TextFormat::MergeFromString(kNewerFieldOptions, &message));
    } else if (message.name() == "EnumValueOptions") {
      QCHECK(google::protobuf::TextFormat::MergeFromString(kNewerEnumValueOptions, &message));
    }
  }
  return absl::Base64Escape(file.SerializeAsString());
}

}  // namespace

std::optional<std::string> BuiltinFileFor(std::string_view path) {
  if (path == kDescriptorFile) return DescriptorFileInBase64();
  const std::string heading = absl::StrFormat("#%s\n", path);
  const size_t found = kBuiltinFiles.find(heading);
  if (found == std::string_view::npos || path.find('\n') != std::string_view::npos) {
    return std::nullopt;
  }
  const std::string_view rest = kBuiltinFiles.substr(found + heading.size());
  std::string package(path.substr(0, path.rfind('/')));
  std::replace(package.begin(), package.end(), '/', '.');
  return absl::StrFormat("syntax = \"proto3\"; package %s;\n%s", package,
                         rest.substr(0, rest.find('#')));
}

}  // namespace quorate::protobuf_format
