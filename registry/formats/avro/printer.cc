#include "registry/formats/avro/printer.h"

#include <algorithm>
#include <charconv>
#include <iterator>
#include <set>
#include <string_view>
#include <vector>

#include "absl/strings/ascii.h"
#include "absl/strings/str_format.h"
#include "base/check.h"
#include "base/json_string.h"
#include "registry/formats/json_number.h"
#include "registry/formats/schema.h"

namespace quorate::avro {
namespace {

// Java keeps integers, and prints other numbers as doubles: 1.5, 1000.0, 1.0E7.
std::string SpellAsJava(std::string_view text) {
  if (text.find_first_of(".eE") == std::string_view::npos) {
    return std::string(text == "-0" ? "0" : text);
  }
  double value = 0;
  if (std::from_chars(text.data(), text.data() + text.size(), value).ec != std::errc()) {
    return std::string(text);
  }
  char buffer[32];
  const char* end =
      std::to_chars(buffer, std::end(buffer), value, std::chars_format::scientific).ptr;
  const JsonNumber number = JsonNumber::Of(std::string_view(buffer, end - buffer));
  if (number.digits.empty()) return text.starts_with('-') ? "-0.0" : "0.0";
  const int64_t power = number.exponent + std::ssize(number.digits) - 1;
  if (power >= -3 && power < 7) return number.ToString().append(number.is_integer() ? ".0" : "");
  return absl::StrFormat("%s%c.%sE%d", number.is_negative ? "-" : "", number.digits[0],
                         number.digits.size() > 1 ? number.digits.substr(1) : "0", power);
}

// Whether a member of a declaration belongs to the specification. `type` is null for a field.
bool IsReserved(const Type* type, std::string_view name) {
  if (name == "type" || name == "name" || name == "doc" || name == "aliases") return true;
  if (type == nullptr) return name == "default" || name == "order";
  return name == "namespace" || name == "fields" || name == "symbols" || name == "size" ||
         name == "items" || name == "values" || (name == "default" && type->kind == Kind::kEnum);
}

class SchemaPrinter {
 public:
  SchemaPrinter(const TypeGraph& graph, bool sorts, int max_inlined_depth = 0)
      : graph_(graph),
        max_inlined_depth_(max_inlined_depth),
        style_{.sorts_members = sorts, .respell_number = SpellAsJava} {}

  std::string Print() {
    AppendType(*graph_.root, "");
    return std::move(out_);
  }

 private:
  // Begins a member of an object or an item of an array.
  void Separate() {
    QCHECK(!out_.empty());
    if (out_.back() != '{' && out_.back() != '[') out_.push_back(',');
  }

  void AppendKey(std::string_view key) {
    Separate();
    AppendJsonString(key, &out_);
    out_.push_back(':');
  }

  void AppendMember(std::string_view key, std::string_view text) {
    AppendKey(key);
    AppendJsonString(text, &out_);
  }

  void AppendStrings(std::string_view key, const std::vector<std::string_view>& texts) {
    AppendKey(key);
    out_.push_back('[');
    for (const std::string_view text : texts) {
      Separate();
      AppendJsonString(text, &out_);
    }
    out_.push_back(']');
  }

  void AppendAliases(std::vector<std::string_view> aliases) {
    if (style_.sorts_members) std::sort(aliases.begin(), aliases.end());
    if (!aliases.empty()) AppendStrings("aliases", aliases);
  }

  void AppendDoc(const JsonValue& declaration) {
    const JsonValue* doc = declaration.Find("doc");
    if (doc != nullptr && doc->is(JsonKind::kString)) AppendMember("doc", doc->text());
  }

  void AppendProperties(const JsonValue& declaration, const Type* type) {
    for (size_t i = 0; i < declaration.children().size(); ++i) {
      const JsonValue& member =
          style_.sorts_members ? declaration.SortedMember(i) : declaration.children()[i];
      if (IsReserved(type, member.name())) continue;
      AppendKey(member.name());
      AppendJson(member, style_, &out_);
    }
  }

  static bool HasProperties(const Type& type) {
    if (type.declaration == nullptr) return false;
    for (const JsonValue& member : type.declaration->children()) {
      if (!IsReserved(&type, member.name())) return true;
    }
    return false;
  }

  // The shortest name that means `type` inside the namespace `space`.
  std::string NameWithin(const Type& type, std::string_view space) const {
    const std::string_view name = SimpleNameOf(type.full_name);
    if (NamespaceOf(type.full_name) == space) {
      const bool is_keyword = std::count(kKindNames.begin(), kKindNames.end(), name) > 0;
      return is_keyword ? type.full_name : std::string(name);
    }
    const bool is_hidden = name == type.full_name &&
                           graph_.by_full_name.contains(absl::StrFormat("%s.%s", space, name));
    return is_hidden ? "." + type.full_name : type.full_name;
  }

  void AppendType(const Type& type, std::string_view space) {
    ++depth_;
    AppendTypeAtDepth(type, space);
    --depth_;
  }

  void AppendTypeAtDepth(const Type& type, std::string_view space) {
    if (type.kind == Kind::kUnion) {
      out_.push_back('[');
      for (const Type* branch : type.branches) {
        Separate();
        AppendType(*branch, space);
      }
      out_.push_back(']');
    } else if (type.is_named()) {
      const bool is_imported = type.document + 1 < graph_.documents.size();
      if ((!is_imported || depth_ <= max_inlined_depth_) && defined_.insert(&type).second)
        return AppendDefinition(type, space);
      AppendJsonString(NameWithin(type, space), &out_);
    } else if (type.is_primitive() && !HasProperties(type)) {
      AppendJsonString(type.label(), &out_);
    } else {
      out_.push_back('{');
      AppendMember("type", type.label());
      if (type.element != nullptr) {
        AppendKey(type.kind == Kind::kArray ? "items" : "values");
        AppendType(*type.element, space);
      }
      AppendProperties(*type.declaration, &type);
      out_.push_back('}');
    }
  }

  void AppendDefinition(const Type& type, std::string_view enclosing_space) {
    const std::string_view space = NamespaceOf(type.full_name);
    out_.push_back('{');
    AppendMember("type", type.declaration->Find("type")->text());
    AppendMember("name", SimpleNameOf(type.full_name));
    if (space != enclosing_space) AppendMember("namespace", space);
    AppendDoc(*type.declaration);
    if (type.kind == Kind::kRecord) {
      AppendKey("fields");
      out_.push_back('[');
      for (const Field& field : type.fields) AppendField(field, space);
      out_.push_back(']');
    } else if (type.kind == Kind::kEnum) {
      AppendStrings("symbols", type.symbols);
      if (type.default_symbol != nullptr) AppendMember("default", type.default_symbol->text());
    } else {
      AppendKey("size");
      out_.append(std::to_string(type.size));
    }
    AppendProperties(*type.declaration, &type);
    std::vector<std::string> aliases;
    for (const std::string& alias : type.aliases) {
      const std::string_view own_space = NamespaceOf(alias);
      aliases.push_back(own_space == space  ? std::string(SimpleNameOf(alias))
                        : own_space.empty() ? "." + alias
                                            : alias);
    }
    AppendAliases({aliases.begin(), aliases.end()});
    out_.push_back('}');
  }

  void AppendField(const Field& field, std::string_view space) {
    Separate();
    out_.push_back('{');
    AppendMember("name", field.name);
    AppendKey("type");
    AppendType(*field.type, space);
    AppendDoc(*field.declaration);
    if (field.default_value != nullptr) {
      AppendKey("default");
      AppendJson(*field.default_value, style_, &out_);
    }
    if (const JsonValue* order = field.declaration->Find("order")) {
      const std::string word = absl::AsciiStrToLower(order->text());
      if (word != "ascending") AppendMember("order", word);
    }
    AppendAliases(field.aliases);
    AppendProperties(*field.declaration, nullptr);
    out_.push_back('}');
  }

  const TypeGraph& graph_;
  const int max_inlined_depth_;
  const JsonStyle style_;
  std::set<const Type*> defined_;
  int depth_ = 0;
  std::string out_;
};

void AppendOutlineOfUse(const Type& type, std::string* out) {
  out->append(type.label()).push_back('(');
  if (type.element != nullptr) AppendOutlineOfUse(*type.element, out);
  for (const Type* branch : type.branches) AppendOutlineOfUse(*branch, out);
  out->push_back(')');
}

}  // namespace

std::string PrintCanonical(const TypeGraph& graph) { return SchemaPrinter(graph, false).Print(); }

std::string PrintNormalized(const TypeGraph& graph) { return SchemaPrinter(graph, true).Print(); }

std::string PrintInlined(const TypeGraph& graph) {
  // Each level can be inside a union.
  return SchemaPrinter(graph, true, 2 * kMaxSchemaNesting).Print();
}

std::string PrintOutline(const Type& type) {
  QCHECK(type.is_named());
  std::string out = absl::StrFormat("%s %d", Describe(type), type.size);
  for (const std::string_view symbol : type.symbols) AppendJsonString(symbol, &out);
  for (const Field& field : type.fields) {
    AppendJsonString(field.name, &out);
    AppendOutlineOfUse(*field.type, &out);
  }
  return out;
}

}  // namespace quorate::avro
