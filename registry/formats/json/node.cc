#include "registry/formats/json/node.h"

#include <utility>

namespace quorate::json_schema {
namespace {

// "number" comes before the "integer" that it includes.
constexpr std::pair<std::string_view, TypeSet> kTypeNames[] = {
    {"null", kNull},     {"boolean", kBoolean}, {"number", kNumber}, {"integer", kInteger},
    {"string", kString}, {"array", kArray},     {"object", kObject}};

constexpr LimitKeyword kLimitKeywords[] = {
    {"minimum", "MINIMUM", kNumber, false},
    {"maximum", "MAXIMUM", kNumber, true},
    {"exclusiveMinimum", "EXCLUSIVE_MINIMUM", kNumber, false, true},
    {"exclusiveMaximum", "EXCLUSIVE_MAXIMUM", kNumber, true, true},
    {"minLength", "MIN_LENGTH", kString, false},
    {"maxLength", "MAX_LENGTH", kString, true},
    {"minItems", "MIN_ITEMS", kArray, false},
    {"maxItems", "MAX_ITEMS", kArray, true},
    {"minProperties", "MIN_PROPERTIES", kObject, false},
    {"maxProperties", "MAX_PROPERTIES", kObject, true},
};

std::string RespellNumber(std::string_view text) { return JsonNumber::Of(text).ToString(); }

}  // namespace

TypeSet TypeOf(const JsonValue& value) {
  switch (value.kind()) {
    case JsonKind::kNull:
      return kNull;
    case JsonKind::kBoolean:
      return kBoolean;
    case JsonKind::kNumber:
      return JsonNumber::Of(value.text()).is_integer() ? kInteger : kFraction;
    case JsonKind::kString:
      return kString;
    case JsonKind::kArray:
      return kArray;
    case JsonKind::kObject:
      break;
  }
  return kObject;
}

TypeSet TypesNamed(std::string_view name) {
  for (const auto& [known, types] : kTypeNames) {
    if (known == name) return types;
  }
  return 0;
}

std::string DescribeTypes(TypeSet types) {
  if ((types & kFraction) != 0) types |= kNumber;
  std::string text;
  for (const auto& [name, named] : kTypeNames) {
    if ((types & named) != named) continue;
    types &= ~named;
    text.append(text.empty() ? "" : types == 0 ? " or " : ", ").append(name);
  }
  return text;
}

const LimitKeyword* LimitKeywordNamed(std::string_view name) {
  for (const LimitKeyword& keyword : kLimitKeywords) {
    if (keyword.name == name) return &keyword;
  }
  return nullptr;
}

bool Limit::Allows(const JsonNumber& number) const {
  const int margin = keyword->is_upper ? bound.Compare(number) : number.Compare(bound);
  return margin > 0 || (margin == 0 && !keyword->is_exclusive);
}

Nodes InPlace(const Node& node) {
  Nodes nodes;
  for (const Nodes* list : {&node.all_of, &node.any_of, &node.one_of}) {
    nodes.insert(nodes.end(), list->begin(), list->end());
  }
  for (const Node* inner : {node.negated, node.condition, node.then_schema, node.else_schema}) {
    if (inner != nullptr) nodes.push_back(inner);
  }
  for (const auto& [name, inner] : node.dependent_schemas) nodes.push_back(inner);
  return nodes;
}

std::string LocationOf(const Node& node) {
  std::string location;
  for (const Node* at = &node; at != nullptr; at = at->outer) location.insert(0, at->step);
  return Abbreviated(location);
}

JsonStyle NormalStyle(const std::set<const JsonValue*>* unordered_arrays) {
  return {
      .sorts_members = true, .respell_number = RespellNumber, .unordered_arrays = unordered_arrays};
}

std::string ValueKey(const JsonValue& value) {
  std::string key;
  AppendJson(value, NormalStyle(nullptr), &key);
  return key;
}

std::string PointerStep(std::string_view name) {
  std::string step = "/";
  for (const char byte : Abbreviated(name)) {
    step.append(byte == '~' ? "~0" : byte == '/' ? "~1" : std::string_view(&byte, 1));
  }
  return step;
}

}  // namespace quorate::json_schema
