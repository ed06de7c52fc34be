#include "base/json_fields.h"

#include <gtest/gtest.h>

#include <cstdint>
#include <nlohmann/json.hpp>
#include <string>
#include <utility>
#include <vector>

namespace quorate {
namespace {

using nlohmann::json;

struct Sample {
  std::string name;
  bool flag = true;
  std::vector<std::pair<int32_t, uint64_t>> pairs;
  std::vector<int64_t> offsets;
};

// Returns the error, which is empty if `text` is a whole sample.
std::string Parse(const std::string& text, Sample* sample) {
  const json parsed = json::parse(text, nullptr, /*allow_exceptions=*/false);
  JsonFields fields(parsed);
  fields.Read("name", &sample->name);
  fields.ReadOptional("flag", &sample->flag);
  fields.Read("pairs", &sample->pairs);
  fields.ReadEach("items",
                  [&](auto& item) { item.Read("offset", &sample->offsets.emplace_back()); });
  return fields.error();
}

TEST(JsonFields, ReadsEachTypeAndKeepsTheDefaultOfAnAbsentOptionalField) {
  Sample sample;
  EXPECT_EQ(Parse(R"({"name": "a", "pairs": [[1, 18446744073709551615]],
                      "items": [{"offset": -1}, {"offset": 7}]})",
                  &sample),
            "");
  EXPECT_EQ(sample.name, "a");
  EXPECT_TRUE(sample.flag);
  EXPECT_EQ(sample.pairs, (decltype(sample.pairs){{1, UINT64_MAX}}));
  EXPECT_EQ(sample.offsets, (std::vector<int64_t>{-1, 7}));
}

TEST(JsonFields, NamesTheFirstFieldThatIsMissingOrHasAnotherType) {
  const std::pair<const char*, std::string> cases[] = {
      {R"({})", "name"},
      {R"({"name": 1})", "name"},
      {R"({"name": "a", "flag": 0})", "flag"},
      {R"({"name": "a", "pairs": {}})", "pairs"},
      {R"({"name": "a", "pairs": [[1]]})", "pairs"},
      {R"({"name": "a", "pairs": [[1, "2"]]})", "pairs"},
      {R"({"name": "a", "pairs": [], "items": 1})", "items"},
      {R"({"name": "a", "pairs": [], "items": [{"offset": null}, {"offset": 1}]})", "offset"},
  };
  for (const auto& [text, key] : cases) {
    Sample sample;
    EXPECT_EQ(Parse(text, &sample), "the field '" + key + "' is missing or has the wrong type");
  }
}

TEST(JsonFields, RejectsWhatIsNotAnObject) {
  for (const char* text : {"", "{\"name\": ", "[]", R"({"name": "", "pairs": [], "items": [1]})"}) {
    Sample sample;
    EXPECT_EQ(Parse(text, &sample), "not a JSON object") << text;
  }
}

}  // namespace
}  // namespace quorate
