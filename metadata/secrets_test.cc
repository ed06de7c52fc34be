#include "metadata/secrets.h"

#include <google/protobuf/descriptor.h>
#include <gtest/gtest.h>

#include <set>
#include <string>

#include "metadata/testing/records.h"
#include "metadata/users.h"

namespace quorate {
namespace {

using google::protobuf::Descriptor;
using google::protobuf::FieldDescriptor;

pb::MetadataRecord Alice(char key) {
  pb::MetadataRecord record = RecordOf(
      "alice", ScramMechanism::kSha256,
      ScramCredential{std::string(20, key), std::string(32, key), std::string(32, key), 4096});
  record.mutable_user_credential()->set_old_stored_key(std::string(32, key));
  record.mutable_user_credential()->set_old_server_key(std::string(32, key));
  record.mutable_user_credential()->set_old_until_ms(5000);
  return record;
}

TEST(SecretsTest, ABlankedRecordHasZerosForItsSecretsAndElseTheSameFields) {
  std::string record = Alice('K').SerializeAsString();
  EXPECT_TRUE(BlankSecrets(record));
  EXPECT_EQ(record, Alice('\0').SerializeAsString());
}

TEST(SecretsTest, ARecordWithoutSecretsStaysAsItIs) {
  for (const std::string& record :
       {testing::TopicRecord("a", testing::TestUuid(1)), testing::RegisterRecord(1, 2),
        testing::PartitionRecord(testing::TestUuid(1), 0, {1, 2}),
        RecordOf("alice", ScramMechanism::kSha256, std::nullopt).SerializeAsString()}) {
    std::string blanked = record;
    EXPECT_FALSE(BlankSecrets(blanked));
    EXPECT_EQ(blanked, record);
  }
}

TEST(SecretsTest, AMessageThatAnOlderVersionHasBlankedIsDropped) {
  pb::MetadataRecord record;
  pb::PartitionChangeRecord* const change = record.mutable_partition_change();
  change->set_leader(3);
  change->mutable_move();  // An empty message has a meaning.
  const std::string expected = record.SerializeAsString();
  change->GetReflection()->MutableUnknownFields(change)->AddLengthDelimited(
      pb::PartitionChangeRecord::kRecoveryFieldNumber, std::string(2, '\0'));
  const std::string blanked = record.SerializeAsString();
  EXPECT_FALSE(record.ParseFromString(blanked));
  EXPECT_EQ(WithoutBlankedMessages(blanked), expected);
}

TEST(SecretsTest, ARecordThatAnOlderNodeHasBlankedKeepsItsKind) {
  pb::MetadataRecord record;
  record.mutable_rescue()->set_copy_time_ms(1);
  std::string blanked = record.SerializeAsString();
  blanked.replace(blanked.size() - 2, 2, 2, '\0');
  ASSERT_TRUE(record.ParseFromString(WithoutBlankedMessages(blanked)));
  EXPECT_TRUE(record.has_rescue());
}

TEST(SecretsTest, WhatOnlyALaterVersionKnowsIsBlanked) {
  pb::MetadataRecord record;
  record.mutable_topic()->set_name("a");
  auto* unknown = record.topic().GetReflection()->MutableUnknownFields(record.mutable_topic());
  unknown->AddLengthDelimited(999, "KKKK");
  std::string bytes = record.SerializeAsString();
  EXPECT_TRUE(BlankSecrets(bytes));
  EXPECT_EQ(bytes.find('K'), std::string::npos);
  EXPECT_TRUE(record.ParseFromString(bytes));
  EXPECT_EQ(record.topic().name(), "a");

  std::string unknown_type("\xfa\x3e\x04KKKK", 7);
  EXPECT_TRUE(BlankSecrets(unknown_type));
  EXPECT_EQ(unknown_type, std::string("\xfa\x3e\x04\0\0\0\0", 7));
}

// Whatever a record is cut down to, or whichever of its bytes is another: no key is left, unless
// the damage says that the bytes are something else.
TEST(SecretsTest, WhatCannotBeReadIsBlanked) {
  const std::string whole = Alice('K').SerializeAsString();
  for (size_t size = 0; size < whole.size(); ++size) {
    std::string cut = whole.substr(0, size);
    BlankSecrets(cut);
    EXPECT_EQ(cut.find('K'), std::string::npos) << size;
    EXPECT_EQ(cut.size(), size);
  }
  std::string group(
      "\x0b"
      "KKKK\x0c",
      6);
  EXPECT_TRUE(BlankSecrets(group));
  EXPECT_EQ(group, std::string(6, '\0'));
}

// Only these can be blanked in place.
TEST(SecretsTest, SecretsAreBytesOrText) {
  std::set<const Descriptor*> known;
  std::set<std::string> secrets;
  const auto look = [&](const auto& self, const Descriptor* type) -> void {
    if (!known.insert(type).second) return;
    for (int i = 0; i < type->field_count(); ++i) {
      const FieldDescriptor* field = type->field(i);
      if (field->message_type() != nullptr) self(self, field->message_type());
      if (!IsSecret(field)) continue;
      secrets.insert(field->name());
      EXPECT_EQ(field->cpp_type(), FieldDescriptor::CPPTYPE_STRING) << field->full_name();
    }
  };
  look(look, pb::MetadataRecord::descriptor());
  EXPECT_EQ(secrets, (std::set<std::string>{"salt", "stored_key", "server_key", "old_stored_key",
                                            "old_server_key"}));
}

}  // namespace
}  // namespace quorate
