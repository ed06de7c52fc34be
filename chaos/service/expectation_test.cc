#include "chaos/service/expectation.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "chaos/service/mismatch.h"

namespace quorate::chaos {
namespace {

class ExpectationTest : public testing::Test {
 protected:
  ExpectationTest() {
    service_.options.input = "orders";
    service_.options.results = {"large"};
    service_.inputs = InputSet::Parse({"ord-a", "ord-b", "ord-c"}, "text", false).value();
  }
  // One result for each list of inputs.
  static SinkContents Results(const std::vector<std::vector<int64_t>>& lists) {
    SinkContents contents{"large", {}};
    for (const auto& inputs : lists) contents.results.push_back({0, 0, inputs, "ord-a", "shown"});
    return contents;
  }
  std::string Explain(const SinkContents& contents, std::vector<std::string> written = {}) const {
    return ExplainMismatch(service_, {fed_, {contents}, std::move(written)});
  }

  ServiceUnderTest service_;
  const std::vector<FedInput> fed_ = {{1, 0, 0}, {2, 0, 1}, {3, 0, 2}};
};

TEST_F(ExpectationTest, ABaselineSaysHowManyResultsEachInputHas) {
  const ResultCounts counts = CountResults({Results({{1, 3}, {3}})}, 3);
  service_.expected = Expectation::OfBaseline(counts, counts, service_.inputs).value();
  EXPECT_EQ(service_.expected.Summary("large"), "1 of 3 inputs have none");
  EXPECT_TRUE(CompareResults(service_, fed_, Results({{1}, {3}, {3}})).items.empty());
  const Work work = CompareResults(service_, fed_, Results({{1}, {2}, {3}}));
  ASSERT_EQ(work.items.size(), 2u);
  EXPECT_TRUE(!work.items[0].lacks_results() && work.items[1].lacks_results());
  EXPECT_THAT(
      Expectation::OfBaseline(counts, CountResults({Results({{1, 3}})}, 3), service_.inputs)
          .status()
          .ToString(),
      testing::HasSubstr("input 3 (key 3, value ord-c) had 2 results in large, and then 1"));
}

TEST_F(ExpectationTest, AMismatchNamesTheOptionThatFits) {
  using testing::HasSubstr;
  EXPECT_EQ(Explain(Results({{1, 2}, {3}})), "");
  EXPECT_THAT(Explain(Results({{1}, {3}})), HasSubstr("as in a filter, add --expect baseline"));
  EXPECT_THAT(Explain(Results({{1}, {3}})), HasSubstr("2: key 2, value ord-b"));
  EXPECT_THAT(Explain(Results({{1}, {3}}), {"large", "dead"}), HasSubstr("--results large+dead"));
  EXPECT_THAT(Explain(Results({{1, 2, 3}, {1}})), HasSubstr("several results by design"));
  EXPECT_THAT(Explain(Results({{}})), HasSubstr("add --input-id"));
  EXPECT_THAT(Explain(Results({}), {"invoices"}), HasSubstr("use --results invoices"));
  service_.options.allow_duplicates = true;
  EXPECT_EQ(Explain(Results({{1, 2, 3}, {1}})), "");
}

}  // namespace
}  // namespace quorate::chaos
