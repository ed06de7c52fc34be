#include <gtest/gtest.h>

#include <string>

#include "registry/formats/protobuf/protobuf_fixture.h"

namespace quorate::protobuf_format {
namespace {

// Returns the canonical text, which the descriptor must have too.
std::string CanonicalOf(const std::string& text) {
  const auto schema = Parsed(text);
  EXPECT_EQ(Parsed(schema->Serialized())->Canonical(), schema->Canonical());
  EXPECT_EQ(Parsed(schema->Normalized())->Normalized(), schema->Normalized());
  return schema->Canonical();
}

TEST(ProtobufPrintTest, TextAndDescriptorHaveOneCanonicalText) {
  const std::string expected = R"(syntax = "proto3";
package shop;

message Order {
  optional string order_id = 1;
  map<string, .shop.State> states = 2 [json_name = "all"];
}

enum State {
  NEW = 0;
}
)";
  EXPECT_EQ(CanonicalOf(Proto3(R"(package shop; enum State { NEW = 0; }  // A comment.
    message Order { optional string order_id=1; map<string,State> states=2 [json_name="all"]; })")),
            expected);
  EXPECT_EQ(CanonicalOf(InBase64(R"(
    name: "x/order.proto" package: "shop" syntax: "proto3"
    enum_type { name: "State" value { name: "NEW" number: 0 } }
    message_type {
      name: "Order" options {} oneof_decl { name: "other_name" }
      field { name: "order_id" json_name: "orderId" number: 1 type: TYPE_STRING
              proto3_optional: true oneof_index: 0 }
      field { name: "states" json_name: "all" number: 2 label: LABEL_REPEATED
              type_name: "StatesEntry" }
      nested_type {
        name: "StatesEntry" options { map_entry: true }
        field { name: "key" number: 1 type: TYPE_STRING }
        field { name: "value" number: 2 type_name: ".shop.State" }
      }
    })")),
            expected);
}

TEST(ProtobufPrintTest, EveryDeclarationOfProto2IsKept) {
  const std::string text = R"(syntax = "proto2";

import public "google/protobuf/empty.proto";

option java_package = "a.b";

message A {
  required string s = 1 [default = "é\"\n"];
  optional bytes b = 2 [default = "\377"];
  optional double d = 3 [default = -inf, deprecated = true, debug_redact = true];
  repeated group Line = 4 {
    optional .E e = 1 [default = Y];
  }
  oneof choice {
    int32 i = 5;
  }
  extensions 100 to max;
  reserved 7, 9 to 11;
  reserved "old";
}

extend .A {
  repeated int32 more = 100 [packed = true];
}

enum E {
  option allow_alias = true;
  X = -1;
  Y = -1 [deprecated = true];
  reserved 5 to max;
}

service S {
  rpc Call(stream .A) returns (.google.protobuf.Empty) {}
}
)";
  EXPECT_EQ(CanonicalOf(text), text);
}

TEST(ProtobufPrintTest, NestedMessagesKeepTheirIndexesAmongMaps) {
  const auto schema = Parsed(Proto3(R"(message A {
    message First {} map<int32, int32> z = 2; message Third {} map<int32, int32> y = 1; })"));
  for (const std::string& text : {schema->Canonical(), schema->Normalized()}) {
    EXPECT_EQ(*Parsed(text)->Encode("{}", "A.First"), std::string("\4\0\0", 3));
    EXPECT_EQ(*Parsed(text)->Encode("{}", "A.Third"), std::string("\4\0\4", 3));
  }
}

TEST(ProtobufPrintTest, CustomOptionsHaveOneSpelling) {
  const std::string text = CanonicalOf(Proto3(R"(import "confluent/meta.proto";
    message A { int32 a = 1 [(confluent.field_meta) = {
      params: [{key: "z" value: "1"}, {value: "2" key: "y"}], doc: "d" }]; })"));
  EXPECT_TRUE(Mentions(text, R"([(confluent.field_meta) = { doc: "d" params: { key: "y" value: )"));
  EXPECT_EQ(CanonicalOf(Proto3(R"(message A { int32 a = 1 [(confluent.field_meta).doc = "d",
      (confluent.field_meta).params = {key: "y" value: "2"},
      (confluent.field_meta).params = {key: "z" value: "1"}]; })")),
            text);
}

TEST(ProtobufPrintTest, AnOptionHasALeadingDotWhereItsNameIsHidden) {
  EXPECT_TRUE(Mentions(
      CanonicalOf(Proto3("package io.confluent.demo; option (confluent.file_meta).doc = 'd';")),
      "option (.confluent.file_meta) = { doc: \"d\" };"));
}

TEST(ProtobufPrintTest, NormalizingSortsAllButMessagesAndDefaults) {
  const auto one = Parsed(Proto2(R"(
    import "google/type/date.proto"; import "google/protobuf/any.proto";
    enum F { F1 = 1; } enum E { E2 = 2; E3 = 3; E1 = 1; }
    message B { oneof o { int32 c = 3; int32 a = 1; } optional int32 b = 2; reserved 9, 7 to 8; }
    message A {})"));
  const auto other = Parsed(Proto2(R"(
    import "google/protobuf/any.proto"; import "google/type/date.proto";
    message B { optional int32 b = 2; oneof o { int32 a = 1; int32 c = 3; } reserved 7 to 9; }
    message A {} enum E { E2 = 2; E1 = 1; E3 = 3; } enum F { F1 = 1; })"));
  EXPECT_NE(one->Canonical(), other->Canonical());
  EXPECT_EQ(one->Normalized(), other->Normalized());
  EXPECT_TRUE(Mentions(one->Normalized(), "enum E {\n  E2 = 2;"));
  EXPECT_LT(one->Normalized().find("message B"), one->Normalized().find("message A"));
}

}  // namespace
}  // namespace quorate::protobuf_format
