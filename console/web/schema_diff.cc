#include "console/web/schema_diff.h"

#include <string>
#include <vector>

#include "absl/strings/str_format.h"
#include "console/web/line_diff.h"
#include "console/web/value_text.h"

namespace quorate {
namespace {

constexpr size_t kMaxComparedBytes = 500'000;  // of each schema
constexpr size_t kMaxDiffHtmlBytes = 200'000;
constexpr size_t kDiffContextLines = 6;  // A field of an Avro record takes several lines.

std::string ComparedText(const StoredSchema& schema, bool* is_cut) {
  std::string text = "format: " + schema.type + "\n";
  for (const SchemaReference& reference : schema.references) {
    absl::StrAppendFormat(&text, "reference %s: %s, version %d\n", reference.name,
                          reference.subject, reference.version);
  }
  const bool is_json = schema.type == "AVRO" || schema.type == "JSON";
  text += is_json ? Indented(schema.text, kMaxComparedBytes) : schema.text;
  if (text.size() >= kMaxComparedBytes) {
    text.resize(text.rfind('\n', kMaxComparedBytes));
    *is_cut = true;
  }
  return text;
}

Html DiffLineHtml(const DiffLine& line) {
  using enum DiffLine::Kind;
  if (line.kind == kAdded) return Html() << "<ins>+ " << line.text << "</ins>";
  if (line.kind == kRemoved) return Html() << "<del>- " << line.text << "</del>";
  if (line.kind == kKept) return Html() << "<span>  " << line.text << "</span>";
  return Html() << "<span class=\"dim\">  &hellip;</span>";
}

}  // namespace

Html SchemaDiffHtml(const StoredSchema& before, const StoredSchema& after) {
  bool is_cut = false;
  const std::string old_text = ComparedText(before, &is_cut);
  const std::string new_text = ComparedText(after, &is_cut);
  Html lines;
  for (const DiffLine& line : DiffLines(old_text, new_text, kDiffContextLines)) {
    const Html one = DiffLineHtml(line);
    if (lines.size() + one.size() > kMaxDiffHtmlBytes) {
      is_cut = true;
      break;
    }
    lines << one;
  }
  Html out;
  if (!lines.empty()) out << "<pre class=\"diff\" tabindex=\"0\">" << lines << "</pre>";
  if (is_cut) return out << "<p class=\"soon\">The schemas are too long for a complete diff.</p>";
  return out.empty() ? Html() << "<p>The schemas and their references do not differ.</p>" : out;
}

}  // namespace quorate
