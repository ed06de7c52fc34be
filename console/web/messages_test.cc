// What becomes of the bytes in a partition on their way to a page.
#include <gtest/gtest.h>

#include "console/web/message_stretch.h"
#include "console/web/value_text.h"
#include "storage/records/record_batch_builder.h"

namespace quorate {
namespace {

const StretchTransactions kNoTransactions = {Offset(1000)};

// Ten records from `base` on, keys "0" to "2" in turn.
std::string TenFrom(int64_t base, CompressionCodec codec) {
  RecordBatchBuilder builder({.base_offset = Offset(base), .codec = codec});
  for (int64_t i = base; i < base + 10; ++i) {
    builder.Add(1000 + i, std::to_string(i % 3), "value " + std::to_string(i));
  }
  return builder.Build();
}

std::string Offsets(const MessageStretch& stretch) {
  std::string text;
  for (const ShownMessage& one : stretch.messages())
    text += std::to_string(one.offset.value()) + " ";
  return text;
}

TEST(MessageStretchTest, TakesFromTheMiddleOfOneBatchIntoTheNext) {
  for (const CompressionCodec codec :
       {CompressionCodec::kNone, CompressionCodec::kGzip, CompressionCodec::kSnappy,
        CompressionCodec::kLz4, CompressionCodec::kZstd}) {
    MessageStretch stretch(Offset(8), Offset(20), 4, std::nullopt);
    const std::string batches = TenFrom(0, codec) + TenFrom(10, codec);
    ASSERT_TRUE(stretch.Take(batches, kNoTransactions).ok());
    EXPECT_EQ(Offsets(stretch), "8 9 10 11 ");
    EXPECT_EQ(stretch.next(), Offset(12));
    EXPECT_TRUE(stretch.full());
  }
}

TEST(MessageStretchTest, FindsAKeyAndSaysHowFarItLooked) {
  MessageStretch stretch(Offset(0), Offset(17), 50, "1");
  const std::string next = TenFrom(10, CompressionCodec::kNone);
  ASSERT_TRUE(
      stretch.Take(TenFrom(0, CompressionCodec::kZstd) + next.substr(0, 100), kNoTransactions)
          .ok());
  EXPECT_EQ(stretch.next(), Offset(10));  // what is cut short comes again
  EXPECT_FALSE(stretch.full());
  ASSERT_TRUE(stretch.Take(next, kNoTransactions).ok());
  EXPECT_EQ(Offsets(stretch), "1 4 7 10 13 16 ");
  EXPECT_TRUE(stretch.full());
}

TEST(MessageStretchTest, SaysWhatReadersOfCommittedRecordsMakeOfAMessage) {
  const auto batch = [](int64_t offset, int64_t producer) {
    RecordBatchBuilder builder({.base_offset = Offset(offset),
                                .producer_id = ProducerId(producer),
                                .producer_epoch = ProducerEpoch(0),
                                .base_sequence = 0,
                                .transactional = producer >= 0});
    builder.Add(1000, std::nullopt, "value");
    return builder.Build();
  };
  RecordBatchBuilder marker({.base_offset = Offset(3),
                             .producer_id = ProducerId(7),
                             .producer_epoch = ProducerEpoch(0),
                             .transactional = true,
                             .control = true});
  marker.AddControl(1000, ControlRecordType::kAbort, "");
  // Producer 7 aborts its first transaction and commits the next; that of 8 is open from 5 on.
  const std::string batches = batch(0, 7) + batch(1, 9) + batch(2, -1) + marker.Build() +
                              batch(4, 7) + batch(5, 8) + batch(6, -1);
  MessageStretch stretch(Offset(0), Offset(7), 50, std::nullopt);
  ASSERT_TRUE(stretch.Take(batches, {Offset(5), {{Offset(0), ProducerId(7)}}}).ok());
  std::string fates;
  for (const ShownMessage& one : stretch.messages()) {
    fates += one.fate == Fate::kAborted ? 'a' : one.fate == Fate::kWaits ? 'w' : 'r';
  }
  EXPECT_EQ(fates, "arrrww");
}

TEST(MessageStretchTest, BytesThatAreNoBatchAreSaidToBe) {
  MessageStretch stretch(Offset(0), Offset(17), 50, std::nullopt);
  EXPECT_TRUE(absl::IsDataLoss(stretch.Take(std::string(200, 'x'), kNoTransactions)));
}

std::string Text(std::string_view value, ValueForm form, size_t room = 1000) {
  bool cut = false;
  const Html out = ValueText(value, form, room, &cut);
  EXPECT_LE(out.size(), room);
  return out.bytes() + (cut ? " [cut]" : "");
}

TEST(ValueTextTest, ShowsWhatAValueIs) {
  EXPECT_EQ(Text("<b>\n", ValueForm::kAuto), "&lt;b&gt;\n");
  EXPECT_EQ(Text("{\"a\":1}", ValueForm::kAuto), "{\n  &quot;a&quot;: 1\n}");
  EXPECT_EQ(Text("{\"a\":", ValueForm::kAuto), "{&quot;a&quot;:");
  EXPECT_EQ(Text(std::string_view("\xff\0z", 3), ValueForm::kAuto).substr(0, 15),
            "0000  ff 00 7a ");
  EXPECT_EQ(Text("", ValueForm::kAuto), "");
}

TEST(ValueTextTest, JsonStaysWhatWasWritten) {
  EXPECT_EQ(
      Indented(R"({"b":12345678901234567890123,"a":[ ],"a":"x, {\"y\":[1]}"})", 1000),
      "{\n  \"b\": 12345678901234567890123,\n  \"a\": [],\n  \"a\": \"x, {\\\"y\\\":[1]}\"\n}");
  EXPECT_EQ(Indented("[[1,2],{}]", 1000), "[\n  [\n    1,\n    2\n  ],\n  {}\n]");
  EXPECT_EQ(Indented("\"a\"", 1000), "\"a\"");
  const std::string deep = std::string(100'000, '[') + std::string(100'000, ']');
  EXPECT_LT(Indented(deep, 1000).size(), 1100u);
}

TEST(ValueTextTest, LongValuesAreCutBetweenCharacters) {
  std::string umlauts;
  for (int i = 0; i < 500; ++i) umlauts += "\xc3\xa4";
  const std::string text = Text(umlauts, ValueForm::kText, 101);
  EXPECT_EQ(text, umlauts.substr(0, 100) + " [cut]");
  EXPECT_TRUE(Text(std::string(5000, '<'), ValueForm::kText, 400).ends_with(" [cut]"));
  EXPECT_TRUE(Text(std::string(5000, '\xff'), ValueForm::kHex, 400).ends_with(" [cut]"));
}

TEST(SchemaOf, NamesWhatARegistrysSerialiserWrote) {
  const std::string head("\0\0\0\0\7", 5);
  EXPECT_EQ(SchemaOf(head + "\2a"), "Avro, schema 7");
  EXPECT_EQ(SchemaOf(head + "{\"a\":1}"), "JSON, schema 7");
  EXPECT_EQ(SchemaOf(head + std::string("\0\x0a\1a", 4)), "Protobuf, schema 7");
  EXPECT_EQ(SchemaOf(head + "abc"), "") << "a number of eight bytes";
  EXPECT_EQ(SchemaOf(std::string(9, '\0')), "");
  EXPECT_EQ(SchemaOf("some text"), "");
}

}  // namespace
}  // namespace quorate
