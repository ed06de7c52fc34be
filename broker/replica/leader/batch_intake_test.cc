#include "broker/replica/leader/batch_intake.h"

#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "proto/kafka/status_to_error.h"
#include "storage/records/compression.h"
#include "storage/records/record_batch_builder.h"

namespace quorate {
namespace {

using kafka::ErrorFor;
using kafka::KafkaError;

SharedBytes Batch(const std::vector<std::string>& values,
                  CompressionCodec codec = CompressionCodec::kNone, bool keyed = true,
                  WallMillis time = 1000) {
  BatchOptions options;
  options.codec = codec;
  RecordBatchBuilder builder(options);
  for (const std::string& value : values) {
    builder.Add(time++, keyed ? std::make_optional<std::string_view>("k") : std::nullopt, value);
  }
  return SharedBytes::FromString(builder.Build());
}

std::vector<std::string> ValuesOf(const SharedBytes& bytes) {
  std::vector<std::string> values;
  auto records = *RecordIterator::Open(*RecordBatchView::Parse(bytes.view()));
  while (true) {
    const auto record = records.Next();
    EXPECT_TRUE(record.ok()) << record.status();
    if (!record.ok() || !record->has_value()) return values;
    values.emplace_back((*record)->value.value_or("null"));
  }
}

// Expands from almost nothing.
std::string LongText(size_t size = 50'000'000) { return std::string(size, 'x'); }

TEST(BatchIntake, AGoodBatchIsTakenAsItIs) {
  const SharedBytes batch = Batch({"a", "b"}, CompressionCodec::kLz4);
  const auto intake = TakeInQuickly(batch, {});
  ASSERT_TRUE(intake.has_value());
  EXPECT_TRUE(intake->status.ok()) << intake->status;
  EXPECT_EQ(intake->batch.data(), batch.data());
  EXPECT_EQ(intake->facts.newest, 1001);
}

TEST(BatchIntake, EachCodecBecomesEachOther) {
  const std::vector<std::string> values = {"one", std::string(200'000, 'x'), "three"};
  for (int from = 0; from <= 4; ++from) {
    for (int to = 0; to <= 4; ++to) {
      IntakeRules rules;
      rules.codec = static_cast<CompressionCodec>(to);
      const SharedBytes batch = Batch(values, static_cast<CompressionCodec>(from));
      const Intake intake = TakeIn(batch, rules);
      ASSERT_TRUE(intake.status.ok()) << from << " to " << to << ": " << intake.status;
      const auto stored = RecordBatchView::Parse(intake.batch.view());
      ASSERT_TRUE(stored.ok()) << stored.status();
      EXPECT_EQ(stored->codec(), *rules.codec);
      EXPECT_TRUE(stored->VerifyCrc());
      EXPECT_EQ(stored->size_bytes(), static_cast<int64_t>(intake.batch.size()));
      EXPECT_EQ(ValuesOf(intake.batch), values);
      EXPECT_EQ(TakeInQuickly(batch, rules).has_value(), from == to) << "compressing is slow";
    }
  }
}

TEST(BatchIntake, ABatchThatGrowsAboveTheLimitIsTooLarge) {
  IntakeRules rules;
  rules.codec = CompressionCodec::kNone;
  rules.max_batch_bytes = 10'000;
  const SharedBytes batch = Batch({LongText()}, CompressionCodec::kZstd);
  ASSERT_LT(batch.size(), 10'000u);
  EXPECT_EQ(ErrorFor(TakeIn(batch, rules).status), KafkaError::kMessageTooLarge);
  rules.codec.reset();
  EXPECT_TRUE(TakeIn(batch, rules).status.ok());
  rules.max_batch_bytes = 100;
  EXPECT_EQ(ErrorFor(TakeInQuickly(batch, rules)->status), KafkaError::kMessageTooLarge);
}

TEST(BatchIntake, WhatExpandsToALotIsNotReadOnALoop) {
  const SharedBytes bomb = Batch({LongText()}, CompressionCodec::kZstd);
  EXPECT_FALSE(TakeInQuickly(bomb, {}).has_value());
  EXPECT_TRUE(TakeIn(bomb, {}).status.ok());
}

TEST(BatchIntake, DamageOnTheWayIsToldFromBytesThatWereMadeWrong) {
  const SharedBytes good = Batch({"a", "b"}, CompressionCodec::kGzip);
  std::string cut(good.view());
  cut[cut.size() - 9] = static_cast<char>(cut[cut.size() - 9] ^ 0x55);
  EXPECT_EQ(ErrorFor(TakeIn(SharedBytes::Copy(cut), {}).status), KafkaError::kCorruptMessage);
  StampPayload(cut.data(), std::string_view(cut).substr(kBatchHeaderBytes),
               CompressionCodec::kGzip);
  EXPECT_EQ(ErrorFor(TakeIn(SharedBytes::Copy(cut), {}).status), KafkaError::kInvalidRecord);
}

TEST(BatchIntake, ACompactedTopicNamesTheRecordWithoutAKey) {
  IntakeRules rules;
  rules.keyed = true;
  RecordBatchBuilder builder;
  builder.Add(1, "k", "a");
  builder.Add(2, std::nullopt, "b");
  builder.Add(3, "k", "c");
  builder.Add(4, std::nullopt, "d");
  const Intake intake = TakeIn(SharedBytes::FromString(builder.Build()), rules);
  EXPECT_EQ(ErrorFor(intake.status), KafkaError::kInvalidRecord);
  EXPECT_EQ(RecordsToBlame(intake.status), (std::vector<int32_t>{1, 3}));
  EXPECT_TRUE(TakeIn(Batch({"a"}), rules).status.ok());
}

TEST(BatchIntake, EachRecordsTimeIsHeldAgainstTheLimits) {
  IntakeRules rules;
  rules.before_max_ms = 1000;
  rules.after_max_ms = 100;
  RecordBatchBuilder builder;
  for (const WallMillis time : {4800, 4500, 4520, 5000}) builder.Add(time, "k", "v");
  Intake intake = TakeIn(SharedBytes::FromString(builder.Build()), rules);
  const auto blamed = [&](WallMillis now) {
    return RecordsToBlame(CheckTimes(intake, rules, now));
  };
  EXPECT_TRUE(CheckTimes(intake, rules, 4900).ok());
  EXPECT_TRUE(CheckTimes(intake, rules, 5500).ok());
  EXPECT_EQ(blamed(4899), (std::vector<int32_t>{3}));
  EXPECT_EQ(blamed(5501), (std::vector<int32_t>{1}));
  EXPECT_EQ(blamed(5530), (std::vector<int32_t>{1, 2}));
  EXPECT_EQ(blamed(9000), (std::vector<int32_t>{0, 1, 2, 3}));
  EXPECT_EQ(ErrorFor(CheckTimes(intake, rules, 5501)), KafkaError::kInvalidTimestamp);
  intake.facts.oldest = INT64_MIN;
  EXPECT_FALSE(CheckTimes(intake, rules, 5000).ok());
  rules.log_append_time = true;
  EXPECT_TRUE(CheckTimes(intake, rules, 5000).ok());
  rules = IntakeRules();
  rules.before_max_ms = 0;
  EXPECT_TRUE(CheckTimes(Intake(), rules, 5000).ok());
}

TEST(BatchIntake, SizeAndCodecDecideAboutAHandover) {
  EXPECT_FALSE(IsWorthHandover(Batch({LongText(16'000)}), {}));
  EXPECT_TRUE(IsWorthHandover(Batch({LongText(500'000)}), {}));
  EXPECT_FALSE(IsWorthHandover(Batch({"a"}, CompressionCodec::kZstd), {}));
  EXPECT_TRUE(IsWorthHandover(Batch({LongText(9'000'000)}, CompressionCodec::kGzip), {}));
  EXPECT_FALSE(IsWorthHandover(SharedBytes::Copy("no batch"), {}));
}

TEST(BatchIntake, OnlyAVerifiedCrcIsReportedAsValid) {
  const SharedBytes batch = Batch({"value"});
  EXPECT_TRUE(TakeIn(batch, {}).has_valid_crc);
  EXPECT_FALSE(TakeInQuickly(batch, {})->has_valid_crc);
  std::string corrupt(batch.view());
  corrupt[corrupt.find("value")] ^= 1;
  EXPECT_FALSE(TakeIn(SharedBytes::Copy(corrupt), {}).has_valid_crc);
  EXPECT_FALSE(TakeIn(SharedBytes::Copy(std::string(batch.view()) + corrupt), {}).has_valid_crc);
}

}  // namespace
}  // namespace quorate
