// registry/formats/json/validator.h
//
// Decides whether a value is valid against a schema, as far as that is certain. The result is
// unknown if it depends on a pattern that RE2 lacks or on a keyword that linking.h could not
// replace, and when the budget is exhausted.
//
// Pure. Source: JSON Schema 2020-12, Core section 10 and Validation section 6.
#pragma once

#include <string>
#include <string_view>

#include "registry/formats/json/node.h"
#include "registry/formats/json/patterns.h"
#include "registry/formats/json/step_budget.h"

namespace quorate::json_schema {

// Thread-compatible.
class Validator {
 public:
  // Both must outlive this.
  Validator(StepBudget* budget, Patterns* patterns) : budget_(*budget), patterns_(*patterns) {}

  Truth Accepts(const Node& node, const JsonValue& value);

  // A sentence that names the field and the keyword.
  // REQUIRES: the last call of Accepts was for `root`, and returned kNo.
  std::string DescribeViolation(const JsonValue& root) const;

 private:
  struct Violation {
    const Node* node = nullptr;
    const JsonValue* value = nullptr;
    std::string_view keyword;
    // The property that the keyword is about, if any.
    std::string_view name;
  };

  Truth Reject(const Node& node, const JsonValue& value, std::string_view keyword,
               std::string_view name = {});
  Truth CheckAssertions(const Node& node, const JsonValue& value, TypeSet type);
  Truth CheckObject(const Node& node, const JsonValue& object);
  Truth CheckMember(const Node& node, const JsonValue& member);
  Truth CheckArray(const Node& node, const JsonValue& array);
  Truth CheckContains(const Node& node, const JsonValue& array);
  Truth CheckCombinations(const Node& node, const JsonValue& value, TypeSet type);
  Truth CheckBranches(const Node& node, const Nodes& branches, const JsonValue& value,
                      TypeSet type);

  StepBudget& budget_;
  Patterns& patterns_;
  Violation violation_;
};

}  // namespace quorate::json_schema
