#include "console/web/past_html.h"

#include <algorithm>
#include <utility>

#include "base/printable.h"
#include "console/web/frame.h"
#include "history/bookkeeping.h"
#include "history/cause_words.h"
#include "security/rights/right_words.h"

namespace quorate {
namespace {

constexpr size_t kMostChanges = 8;  // of one decision
constexpr size_t kMostParts = 300;
constexpr size_t kMaxUnbrokenValue = 20;  // bytes

Html ChangesOf(const PastDecision& decision, const StatePath& path, bool folds) {
  const int64_t folded = folds ? std::ranges::count_if(decision.changes, IsIsrOnlyChange) : 0;
  if (folded == 0) {
    const Cause cause = DecodeCause(decision.batch->cause).value_or(Cause());
    return ListOf(decision.changes, path, kMostChanges, UserOf(cause.principal));
  }
  std::vector<PartChange> others = decision.changes;
  std::erase_if(others, IsIsrOnlyChange);
  return ListOf(others, path, kMostChanges)
         << "<div class=\"dim\">" << Counted(folded, "ISR change") << "</div>";
}

// Opens a row with the cells for the offset and the time.
void OpenDecisionRow(LogIndex offset, LogIndex begin, LogIndex end, WallMillis time, Html* out) {
  *out << "<tr><td class=\"n\"><a title=\"All that this decision changed\" href=\""
       << UrlOf({"metadata", "diff"},
                {{"from", std::to_string(begin.value())}, {"to", std::to_string(end.value())}})
       << "\">" << offset.value() << "</a><td>" << TimeElement(time);
}

// The tooltip has the details of the request.
Html RequesterHtml(const Cause& cause) {
  const std::string who = RequesterOf(cause);
  Html out;
  out << "<span";
  if (who.size() <= kMaxUnbrokenValue) out << " class=\"keep\"";
  return out << " title=\"" << WhoAndWhy(cause) << "\">" << who << "</span>";
}

// Empty if `quorate metadata undo` cannot revert such a request.
Html UndoLinkOf(const Cause& cause, LogIndex offset) {
  const bool can_undo = cause.principal.starts_with("User:") &&
                        (cause.trigger.ends_with("AlterConfigs") ||
                         cause.trigger.ends_with("Topics") || cause.trigger.ends_with("Acls"));
  if (!can_undo) return {};
  return Html() << " &middot; <a href=\""
                << UrlOf({"metadata", "undo"}, {{"record", std::to_string(offset.value())}})
                << "\">how to undo it</a>";
}

void AddRow(const PastDecision& decision, const StatePath& path, bool folds, Html* out) {
  const MetadataBatch& batch = *decision.batch;
  OpenDecisionRow(decision.records.front(), batch.first, batch.end(), batch.append_time, out);
  const absl::StatusOr<Cause> cause = DecodeCause(batch.cause);
  *out << "<td>" << RequesterHtml(cause.value_or(Cause())) << "<td>"
       << ChangesOf(decision, path, folds) << "<td>";
  if (cause.ok()) {
    *out << ReasonOf(*cause) << UndoLinkOf(*cause, decision.records.front());
  } else {
    *out << std::string(cause.status().message());
  }
  *out << "</tr>";
}

Html OpenDecisionTable() {
  return Html() << "<table class=\"stack\"><thead><tr><th class=\"n\">Offset<th>Time (UTC)<th>Who"
                   "<th>What<th>Why</tr></thead><tbody>";
}

}  // namespace

std::string BlameUrl(const StatePath& path) {
  std::string url = "/metadata/blame";
  for (const std::string& part : path.parts()) url += UrlOf({part});
  return url;
}

Html ListOf(const std::vector<PartChange>& changes, const StatePath& path, size_t most,
            std::string_view actor) {
  Html out;
  for (size_t i = 0; i < std::min(changes.size(), most); ++i) {
    out << "<div>";
    const std::string& root = changes[i].path.parts().front();
    if (root == "acl" || root == "user_credential") {
      if (!actor.empty()) out << "<b>" << actor << "</b> ";
      out << "<a href=\"" << BlameUrl(changes[i].path) << "\">" << InWords(changes[i])
          << "</a></div>";
      continue;
    }
    if (changes[i].path != path) {
      out << "<a href=\"" << BlameUrl(changes[i].path) << "\">" << changes[i].path.ToShortString()
          << "</a>: ";
    }
    out << InWords(changes[i]) << "</div>";
  }
  if (changes.size() > most) {
    out << "<div class=\"dim\">and " << Grouped(static_cast<int64_t>(changes.size() - most))
        << " more</div>";
  }
  return out;
}

Html TableOf(const std::vector<DecisionLine>& lines, const UnfoldedUrl& unfolded_url) {
  Html out = OpenDecisionTable();
  for (const DecisionLine& line : lines) {
    OpenDecisionRow(line.offset, line.begin, line.end, line.time, &out);
    out << "<td>" << RequesterHtml(line.cause) << "<td>";
    for (const ChangePhrase& phrase : line.what) {
      out << "<div>" << phrase.lead;
      if (!phrase.subject.empty())
        out << "<a href=\"" << BlameUrl(phrase.path) << "\">" << phrase.subject << "</a>";
      out << phrase.tail << "</div>";
    }
    out << "<td>";
    if (line.decisions > 1) {
      out << "<a href=\"" << unfolded_url(line.end) << "\">" << line.why << "</a>";
    } else {
      out << line.why << UndoLinkOf(line.cause, line.offset);
    }
    out << "</tr>";
  }
  return out << "</tbody></table>";
}

Html TableOf(const std::vector<PastDecision>& decisions, const StatePath& path,
             const UnfoldedUrl& unfolded_url) {
  Html out = OpenDecisionTable();
  const bool folds = unfolded_url != nullptr;
  for (auto it = decisions.begin(); it != decisions.end();) {
    if (!folds || !IsRoutineIsrDecision(*it)) {
      AddRow(*it++, path, folds, &out);
      continue;
    }
    const MetadataBatch& latest = *it->batch;
    int64_t count = 0;
    for (; it != decisions.end() && IsRoutineIsrDecision(*it); ++it)
      count += std::ssize(it->changes);
    out << "<tr class=\"dim\"><td><td>" << TimeElement(latest.append_time)
        << "<td><td colspan=\"2\"><a href=\"" << unfolded_url(latest.end()) << "\">"
        << Counted(count, "routine ISR change") << "</a></tr>";
  }
  return out << "</tbody></table>";
}

Html TablesOf(const std::vector<StatePart>& parts) {
  Html out;
  std::vector<std::string> header;
  for (size_t i = 0; i < std::min(parts.size(), kMostParts); ++i) {
    std::vector<std::string> names = {"path"};
    for (const PartField& field : parts[i].fields) {
      names.push_back(field.words.empty() ? field.name : field.words);
    }
    if (names != header) {
      if (!header.empty()) out << "</tbody></table></div>";
      header = std::move(names);
      out << OpenTable("From " + parts[i].path.ToShortString()) << "<thead><tr>";
      for (const std::string& name : header) out << "<th>" << name;
      out << "</tr></thead><tbody>";
    }
    out << "<tr><td class=\"name\"><a href=\"" << BlameUrl(parts[i].path) << "\">"
        << parts[i].path.ToShortString() << "</a>";
    for (const PartField& field : parts[i].fields) {
      const std::string value = ToString(field.value);
      // IDs and addresses may break anywhere, so that the table fits the window.
      (value.size() > kMaxUnbrokenValue ? out << "<td class=\"name\">" : out << "<td>") << value;
    }
    out << "</tr>";
  }
  if (!header.empty()) out << "</tbody></table></div>";
  if (parts.size() > kMostParts) {
    out << "<p class=\"dim\">and " << Grouped(static_cast<int64_t>(parts.size() - kMostParts))
        << " more; enter a longer path to see them</p>";
  }
  return out;
}

}  // namespace quorate
