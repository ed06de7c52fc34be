#include "storage/records/record_frames.h"

#include <gtest/gtest.h>

#include <string>

#include "base/byte_order.h"
#include "base/status_macros.h"
#include "storage/log_test_util.h"
#include "storage/records/compression.h"

namespace quorate {
namespace {

// A batch whose payload is `records` as they are, compressed, under a header that says `count`.
std::string BatchWith(const std::string& records, int32_t count, CompressionCodec codec) {
  std::string batch = BatchOf(std::vector<std::string>(static_cast<size_t>(count), "v"));
  batch.resize(kBatchHeaderBytes);
  batch += Compress(codec, records);
  StampPayload(batch.data(), std::string_view(batch).substr(kBatchHeaderBytes), codec);
  return batch;
}

std::string RecordsOfSize(int32_t count, size_t value_bytes) {
  return BatchOf(
             std::vector<std::string>(static_cast<size_t>(count), std::string(value_bytes, 'x')))
      .substr(kBatchHeaderBytes);
}

RecordBatchView View(const std::string& bytes) { return *RecordBatchView::Parse(bytes); }

class RecordFramesTest : public ::testing::TestWithParam<CompressionCodec> {
 protected:
  std::string Built(const std::vector<WallMillis>& times, bool keyed = true) {
    BatchOptions options;
    options.codec = GetParam();
    RecordBatchBuilder builder(options);
    const RecordHeader header{"trace", "abc"};
    for (const WallMillis time : times) {
      builder.Add(time, keyed ? std::make_optional<std::string_view>("k") : std::nullopt, "value",
                  {&header, 1});
    }
    return builder.Build();
  }
};

TEST_P(RecordFramesTest, TellsTheNewestAndTheOldestRecordWhateverTheHeaderSays) {
  std::string bytes = Built({5000, 9000, 3000});
  StampTime(bytes.data(), std::string_view(bytes).substr(kBatchHeaderBytes),
            TimestampType::kCreateTime, 17);
  const auto facts = SurveyRecords(View(bytes));
  ASSERT_TRUE(facts.ok()) << facts.status();
  EXPECT_EQ(facts->newest, 9000);
  EXPECT_EQ(facts->newest_at, 1);
  EXPECT_EQ(facts->oldest, 3000);
  EXPECT_EQ(facts->oldest_at, 2);
  EXPECT_EQ(facts->without_key_at, -1);
}

TEST_P(RecordFramesTest, RecordsWithoutTimeCountForNeither) {
  const auto facts = SurveyRecords(View(Built({-1, -1})));
  ASSERT_TRUE(facts.ok()) << facts.status();
  EXPECT_EQ(facts->newest, kNoTimestamp);
  EXPECT_EQ(facts->newest_at, -1);
  EXPECT_EQ(facts->oldest_at, -1);
}

TEST_P(RecordFramesTest, NamesTheFirstRecordWithoutAKey) {
  EXPECT_EQ(SurveyRecords(View(Built({1, 2}, /*keyed=*/false)))->without_key_at, 0);
}

TEST_P(RecordFramesTest, AnotherCountThanTheHeadersIsRefused) {
  const std::string three = RecordsOfSize(3, 10);
  EXPECT_TRUE(SurveyRecords(View(BatchWith(three, 3, GetParam()))).ok());
  for (const int32_t claimed : {1, 2, 4}) {
    const auto facts = SurveyRecords(View(BatchWith(three, claimed, GetParam())));
    EXPECT_TRUE(absl::IsDataLoss(facts.status())) << claimed << ": " << facts.status();
  }
}

TEST_P(RecordFramesTest, ASpoiledByteIsFoundOrHarmless) {
  const std::string good = RecordsOfSize(4, 20);
  for (size_t at = 0; at < good.size(); ++at) {
    std::string bad = good;
    bad[at] = static_cast<char>(bad[at] ^ 0xff);
    IgnoreError(SurveyRecords(View(BatchWith(bad, 4, GetParam()))).status(), "must not crash");
    EXPECT_FALSE(SurveyRecords(View(BatchWith(good.substr(0, at), 4, GetParam()))).ok()) << at;
  }
}

TEST_P(RecordFramesTest, RecordsMayReachAcrossPieces) {
  const std::string large = RecordsOfSize(7, 100'000);
  const auto facts = SurveyRecords(View(BatchWith(large, 7, GetParam())));
  ASSERT_TRUE(facts.ok()) << facts.status();
  EXPECT_EQ(facts->newest_at, 6);
}

TEST_P(RecordFramesTest, StopsWhereItMayReadNoMore) {
  if (GetParam() == CompressionCodec::kNone) GTEST_SKIP() << "comes in one piece";
  const std::string bytes = BatchWith(RecordsOfSize(100, 10'000), 100, GetParam());
  EXPECT_TRUE(absl::IsResourceExhausted(SurveyRecords(View(bytes), 200'000).status()));
  EXPECT_TRUE(SurveyRecords(View(bytes)).ok());
}

INSTANTIATE_TEST_SUITE_P(Codecs, RecordFramesTest,
                         ::testing::Values(CompressionCodec::kNone, CompressionCodec::kGzip,
                                           CompressionCodec::kSnappy, CompressionCodec::kLz4,
                                           CompressionCodec::kZstd));

TEST(RecordFrames, OffsetsOutOfOrderAreRefused) {
  std::string records;
  for (int i = 0; i < 2; ++i) {
    std::string body;
    body.push_back('\0');
    AppendVarint(&body, 0);  // time
    AppendVarint(&body, 0);  // offset: the same for both
    AppendVarint(&body, -1);
    AppendVarint(&body, -1);
    AppendVarint(&body, 0);
    AppendVarint(&records, static_cast<int64_t>(body.size()));
    records += body;
  }
  EXPECT_TRUE(absl::IsDataLoss(
      SurveyRecords(View(BatchWith(records, 2, CompressionCodec::kNone))).status()));
}

TEST(RecordFrames, UncompressedBytesThatClaimToBeRecordsAreRefused) {
  const std::string zipped = Compress(CompressionCodec::kZstd, "three records, compressed");
  EXPECT_TRUE(absl::IsDataLoss(
      SurveyRecords(View(BatchWith(zipped, 3, CompressionCodec::kNone))).status()));
}

// Each byte of a batch with all kinds of records takes the values at which a number changes its
// meaning; and the batch is cut short there.
TEST(SurveyRecordsTest, BothWalksAgreeOnEveryMalformedBatch) {
  RecordBatchBuilder builder;
  const RecordHeader headers[] = {{"trace", "abc"}, {"none", std::nullopt}};
  for (size_t i = 0; i < 12; ++i) {
    builder.Add(i % 5 == 4 ? kNoTimestamp : (WallMillis{1} << (3 * (i % 7))),
                i % 3 == 1 ? std::nullopt : std::make_optional<std::string_view>("key"),
                i % 4 == 2 ? std::nullopt : std::make_optional(std::string(i * i, 'v')),
                {headers, i % 3});
  }
  const std::string whole = builder.Build();
  int accepted = 0;
  const auto compare = [&accepted](std::string bytes) {
    StampPayload(bytes.data(), std::string_view(bytes).substr(kBatchHeaderBytes),
                 CompressionCodec::kNone);
    const absl::StatusOr<RecordFacts> facts = SurveyRecords(View(bytes));
    accepted += facts.ok() ? 1 : 0;
    return facts == SurveyFrames(View(bytes), INT64_MAX);
  };
  for (size_t at = kBatchHeaderBytes; at <= whole.size(); ++at) {
    EXPECT_TRUE(compare(whole.substr(0, at))) << at;
    for (const int value : {0, 1, 2, 3, 0x7e, 0x7f, 0x80, 0x81, 0xfe, 0xff}) {
      const std::string byte(1, static_cast<char>(value));
      EXPECT_TRUE(compare(std::string(whole).replace(at, 1, byte))) << at << " " << value;
      EXPECT_TRUE(compare(std::string(whole).insert(at, byte))) << at << " " << value;
    }
  }
  EXPECT_GT(accepted, 1000);  // values may be anything
}

}  // namespace
}  // namespace quorate
