#include "proto/kafka/message_tree.h"

#include <string>

#include "gtest/gtest.h"
#include "proto/kafka/testing/all_messages.h"

namespace quorate::kafka {
namespace {

// Requests in every version.
template <typename Check>
void ForEachRequest(Check check) {
  for (const MessageKind& kind : AllMessages()) {
    if (kind.role != MessageRole::kRequest) continue;
    for (int16_t version = kind.min_version; version <= kind.max_version; ++version) {
      SCOPED_TRACE(std::string(kind.name) + " v" + std::to_string(version));
      check(kind, static_cast<ApiKey>(kind.key), version);
    }
  }
}

TEST(MessageTreeTest, WritesWhatTheStructsWrite) {
  SeededRandom random(1);
  ForEachRequest([&](const MessageKind& kind, ApiKey key, int16_t version) {
    for (int i = 0; i < 20; ++i) {
      const std::string bytes = kind.random_bytes(random, version);
      Reader in(SharedBytes::Copy(bytes));
      const absl::StatusOr<Tree> tree = DecodeRequest(in, key, version);
      ASSERT_TRUE(tree.ok()) << tree.status();
      Writer out;
      EncodeRequest(out, key, version, *tree);
      ASSERT_EQ(out.ToString(), bytes);
    }
  });
}

TEST(MessageTreeTest, BeginsWithTheSchemasDefaults) {
  ForEachRequest([&](const MessageKind& kind, ApiKey key, int16_t version) {
    Writer out;
    EncodeRequest(out, key, version, DefaultTree(RequestSchema(key)));
    EXPECT_EQ(out.ToString(), kind.default_bytes(version));
  });
}

TEST(MessageTreeTest, ReadsEveryResponse) {
  SeededRandom random(2);
  for (const MessageKind& kind : AllMessages()) {
    if (kind.role != MessageRole::kResponse) continue;
    for (int16_t version = kind.min_version; version <= kind.max_version; ++version) {
      Reader in(SharedBytes::FromString(kind.random_bytes(random, version)));
      const auto tree = DecodeResponse(in, static_cast<ApiKey>(kind.key), version);
      EXPECT_TRUE(tree.ok()) << kind.name << " v" << version << ": " << tree.status();
    }
  }
}

TEST(MessageTreeTest, FieldsAreFoundByName) {
  const StructSchema& schema = RequestSchema(ApiKey::kProduce);
  Tree request = DefaultTree(schema);
  ASSERT_NE(FieldOf(schema, request, "Acks"), nullptr);
  FieldOf(schema, request, "Acks")->number = -1;
  EXPECT_EQ(request.parts[1].number, -1);
  EXPECT_EQ(FieldOf(schema, request, "Nobody"), nullptr);
}

}  // namespace
}  // namespace quorate::kafka
