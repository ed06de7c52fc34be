#include "admin/record_codec.h"

#include "base/testing/test_loop.h"
#include "registry/registry_fixture.h"

namespace quorate {
namespace {

class RecordCodecTest : public RegistryFixture {
 protected:
  int requests = 0;
  TestLoop loop;
  const RegistryChannel registry = [this](const RegistryRequest& request) {
    ++requests;
    return Respond(request);
  };
};

TEST_F(RecordCodecTest, ARecordWithReferencesMakesARoundTrip) {
  ASSERT_TRUE(RegisterSchema(registry, "a/part",
                             {.text = AvroRecord(R"({"name":"n","type":"int"})", "Part")}, false)
                  .ok());
  const StoredSchema order{.text = AvroRecord(R"({"name":"p","type":"Part"})"),
                           .references = {{"Part", "a/part", 1}}};
  EXPECT_EQ(RegisterSchema(registry, "s", order, false).value_or(0), 2);
  const auto bytes =
      FetchSchemaOfSubject(registry, "s", kLatestVersion)->Parse()->Encode(R"({"p":{"n":1}})");
  ASSERT_EQ(bytes.value_or(""), std::string("\0\0\0\0\2\2", 6));
  RecordDecoder decoder(registry, &loop.clock());
  requests = 0;
  for (int i = 0; i < 3; ++i) EXPECT_EQ(decoder.Decode(*bytes).value_or(""), R"({"p":{"n":1}})");
  EXPECT_EQ(requests, 2);
}

TEST_F(RecordCodecTest, AMissingSchemaIsAskedForAgainLater) {
  RecordDecoder decoder(registry, &loop.clock());
  const std::string bytes("\0\0\0\0\1\2", 6);
  EXPECT_TRUE(absl::IsInvalidArgument(decoder.Decode("plain").status()));
  EXPECT_TRUE(absl::IsNotFound(decoder.Decode(bytes).status()));
  Register("s", "\"int\"");
  EXPECT_FALSE(decoder.Decode(bytes).ok());
  loop.Advance(RecordDecoder::kRetryAfter);
  EXPECT_EQ(decoder.Decode(bytes).value_or(""), "1");
}

TEST_F(RecordCodecTest, APermanentDeletionIncludesTheSoftOne) {
  Register("s", "\"int\"");
  Register("s", "\"long\"");
  EXPECT_TRUE(DeleteSchemas(registry, "s", 1, /*is_permanent=*/false).ok());
  EXPECT_FALSE(DeleteSchemas(registry, "s", 1, /*is_permanent=*/false).ok());
  EXPECT_TRUE(DeleteSchemas(registry, "s", 1, /*is_permanent=*/true).ok());
  EXPECT_TRUE(DeleteSchemas(registry, "s", std::nullopt, /*is_permanent=*/true).ok());
  EXPECT_EQ(Get("/subjects?deleted=true"), "[]");
}

TEST(GuessSchemaTypeTest, TheTextDecidesUnlessTheExtensionDoes) {
  EXPECT_EQ(GuessSchemaType("a.PROTO", "{}"), "PROTOBUF");
  EXPECT_EQ(GuessSchemaType("-", "// c\nsyntax = \"proto3\";"), "PROTOBUF");
  EXPECT_EQ(GuessSchemaType("a.json", AvroRecord("")), "AVRO");
  EXPECT_EQ(GuessSchemaType("a.json", SchemaBody(AvroRecord(""))), "");
  EXPECT_EQ(GuessSchemaType("a.json", R"({"type":"object","name":"n","properties":{}})"), "JSON");
}

}  // namespace
}  // namespace quorate
