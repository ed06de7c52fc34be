#include "console/web/schema_pages.h"

#include <algorithm>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/match.h"
#include "base/printable.h"
#include "base/status_macros.h"
#include "console/web/frame.h"
#include "console/web/schema_diff.h"
#include "console/web/schema_reader.h"
#include "console/web/value_text.h"
#include "registry/registry_call.h"

namespace quorate {
namespace {

constexpr int64_t kSubjectsPerPage = 50;  // Each costs two requests to the registry.
constexpr size_t kMaxVersionChoices = 200;
constexpr size_t kSchemaTextRoom = 200'000;

struct SubjectRow {
  std::string subject;
  std::string type = "?";  // these three are of the latest version
  std::string version = "?";
  std::string id = "?";
  std::string compatibility = "?";
};

// One page of the table.
struct SubjectRows {
  std::vector<SubjectRow> rows;
  Gaps gaps = {};
};

struct SubjectView {
  std::vector<int32_t> versions;
  SubjectVersion shown;
  std::optional<SubjectVersion> compared;  // nullopt for the first version
  std::string compatibility;
};

std::optional<int32_t> VersionParameter(const WebRequest& request, std::string_view name) {
  const std::optional<int64_t> number = request.Number(name);
  if (!number) return std::nullopt;
  return static_cast<int32_t>(std::clamp<int64_t>(*number, kLatestVersion, INT32_MAX));
}

SubjectRows ReadSubjectRows(const RegistryChannel& registry, SubjectRows table) {
  for (SubjectRow& row : table.rows) {
    const auto latest = ReadSchemaVersion(registry, row.subject, kLatestVersion);
    const auto level = latest.ok() ? ReadCompatibility(registry, row.subject) : latest.status();
    if (latest.ok()) {
      row.type = latest->schema->type;
      row.version = std::to_string(latest->version);
      row.id = std::to_string(latest->id);
    }
    if (level.ok()) {
      row.compatibility = *level;
      continue;
    }
    table.gaps.push_back(row.subject + ": " + std::string(level.status().message()));
    // An outage would delay the page once for each subject.
    if (absl::IsUnavailable(level.status()) || absl::IsDeadlineExceeded(level.status())) break;
  }
  return table;
}

absl::StatusOr<SubjectView> ReadSubjectView(const RegistryChannel& registry,
                                            const std::string& subject, int32_t version,
                                            std::optional<int32_t> from) {
  SubjectView view;
  Q_ASSIGN_OR_RETURN(view.shown, ReadSchemaVersion(registry, subject, version));
  Q_ASSIGN_OR_RETURN(view.versions, ListSchemaVersions(registry, subject, view.shown.is_deleted));
  std::ranges::sort(view.versions);
  const auto shown = std::ranges::lower_bound(view.versions, view.shown.version);
  if (!from && shown != view.versions.begin()) from = *(shown - 1);
  if (from && *from != view.shown.version) {
    Q_ASSIGN_OR_RETURN(view.compared, ReadSchemaVersion(registry, subject, *from));
  }
  view.compatibility = ReadCompatibility(registry, subject).value_or("unknown");
  return view;
}

std::string SubjectUrl(const std::string& subject, int32_t version = kLatestVersion) {
  return UrlOf({"schemas"},
               {{"subject", subject},
                {"version", version == kLatestVersion ? "" : std::to_string(version)}});
}

// `count`: of the subjects on all pages.
WebPage SubjectsPage(const SubjectRows& table, int64_t count, const std::string& filter,
                     int64_t number) {
  WebPage page{"Schemas", "schemas", {}};
  page.body << "<h1>Schemas</h1>" << FilterForm(filter) << GapsHtml(table.gaps)
            << "<p class=\"dim\">" << Counted(count, "subject") << "</p>";
  if (!table.rows.empty()) {
    page.body << OpenTable("Subjects")
              << "<thead><tr><th>Subject<th>Format<th class=\"n\">Latest version<th class=\"n "
                 "wide\">Schema ID<th>Compatibility</tr></thead><tbody>";
    for (const SubjectRow& row : table.rows) {
      page.body << "<tr><td class=\"name\"><a href=\"" << SubjectUrl(row.subject) << "\">"
                << row.subject << "</a><td>" << row.type << "<td class=\"n\">" << row.version
                << "<td class=\"n wide\">" << row.id << "<td>" << row.compatibility << "</tr>";
    }
    page.body << "</tbody></table></div>";
  }
  page.body << Pager(number, kSubjectsPerPage, count, [&filter](int64_t other) {
    return UrlOf({"schemas"}, {{"filter", filter}, {"page", std::to_string(other)}});
  });
  return page;
}

// The latest versions, and `selected`.
Html VersionOptions(const SubjectView& view, std::optional<int32_t> selected) {
  Html out;
  for (size_t i = view.versions.size(); i-- > 0;) {
    const int32_t version = view.versions[i];
    if (view.versions.size() - i > kMaxVersionChoices && version != selected) continue;
    out << "<option" << std::string_view(version == selected ? " selected" : "") << ">" << version
        << "</option>";
  }
  return out;
}

Html VersionForm(const std::string& subject, const SubjectView& view, std::optional<int32_t> from) {
  Html out;
  if (view.versions.size() < 2) return out;
  out << "<form action=\"/schemas\"><input type=\"hidden\" name=\"subject\" value=\"";
  return out.AddFieldValue(subject)
         << "\"><label>Version<select name=\"version\">" << VersionOptions(view, view.shown.version)
         << "</select></label><label>Compare with<select name=\"from\"><option value=\"\">the "
            "previous version</option>"
         << VersionOptions(view, from) << "</select></label><button>Show</button></form>";
}

WebPage SubjectPage(const std::string& subject, const SubjectView& view,
                    std::optional<int32_t> from) {
  WebPage page{subject, "schemas", {}};
  const StoredSchema& schema = *view.shown.schema;
  page.body << "<h1>" << subject << "</h1><dl class=\"numbers\"><div><dt>Version</dt><dd>"
            << view.shown.version << "<small>" << Counted(std::ssize(view.versions), "version")
            << " in all</small></dd></div><div><dt>Schema ID</dt><dd>" << view.shown.id
            << "</dd></div><div><dt>Format</dt><dd>" << schema.type
            << "</dd></div><div><dt>Compatibility</dt><dd>" << view.compatibility
            << "</dd></div></dl>" << VersionForm(subject, view, from);
  if (view.shown.is_deleted) page.body << "<p class=\"bad\">This version is deleted.</p>";
  if (view.compared) {
    page.body << "<h2>Changes from version " << view.compared->version << " to "
              << view.shown.version << "</h2>" << SchemaDiffHtml(*view.compared->schema, schema);
  }
  page.body << "<h2>Schema of version " << view.shown.version << "</h2>";
  for (const SchemaReference& reference : schema.references) {
    page.body << "<p>References " << reference.name << ": <a href=\""
              << SubjectUrl(reference.subject, reference.version) << "\">" << reference.subject
              << ", version " << reference.version << "</a></p>";
  }
  bool is_cut = false;
  page.body << "<pre tabindex=\"0\">"
            << ValueText(schema.text, ValueForm::kAuto, kSchemaTextRoom, &is_cut) << "</pre>";
  if (is_cut)
    page.body << "<p class=\"dim\">Only the start of its " << Grouped(std::ssize(schema.text))
              << " bytes is shown.</p>";
  return page;
}

// A 401 of an external registry is not about the console user's password.
HttpResponse RegistryRefusal(const absl::Status& why) {
  return Refused("schemas",
                 absl::IsUnauthenticated(why) ? absl::UnavailableError(why.message()) : why);
}

}  // namespace

void SchemaPages::Answer(const WebRequest& request, HttpServer::Reply reply) {
  if (!HasSchemaRegistry(*env_)) {
    WebPage page{"Schemas", "schemas", {}};
    page.body << "<h1>Schemas</h1><p>The schema registry is off. The setting "
                 "<code>quorate.schema.registry.listener</code> turns it on, and "
                 "<code>quorate.console.schema.registry.url</code> names an external one.</p>";
    return reply(Framed(page));
  }
  const std::string& subject = request.Exact("subject");
  if (subject.empty()) return ShowSubjects(request, std::move(reply));
  const absl::Status allowed =
      env_->Check(AclOperation::kDescribe, ResourceType::kTopic, AclTopicOf(subject));
  if (!allowed.ok()) return reply(Refused("schemas", allowed));
  ShowSubject(subject, request, std::move(reply));
}

void SchemaPages::ShowSubjects(const WebRequest& request, HttpServer::Reply reply) {
  auto on_subjects = [this, filter = request.Word("filter"), number = request.PageNumber(),
                      reply =
                          std::move(reply)](absl::StatusOr<std::vector<std::string>> all) mutable {
    if (!all.ok()) return reply(RegistryRefusal(all.status()));
    // An external registry does not know the console user.
    std::erase_if(*all, [&, this](const std::string& subject) {
      return !absl::StrContains(subject, filter) ||
             !env_->Shows(AclOperation::kDescribe, ResourceType::kTopic, AclTopicOf(subject));
    });
    const int64_t count = std::ssize(*all);
    const int64_t first = std::min(number - 1, count) * kSubjectsPerPage;
    SubjectRows names;
    for (int64_t i = first; i < std::min(first + kSubjectsPerPage, count); ++i)
      names.rows.push_back({(*all)[static_cast<size_t>(i)]});
    AskSchemaRegistry(
        *env_,
        [names](const RegistryChannel& registry) -> absl::StatusOr<SubjectRows> {
          return ReadSubjectRows(registry, names);
        },
        [count, filter, number,
         reply = std::move(reply)](const absl::StatusOr<SubjectRows>& table) mutable {
          reply(table.ok() ? Framed(SubjectsPage(*table, count, filter, number))
                           : RegistryRefusal(table.status()));
        });
  };
  AskSchemaRegistry(
      *env_,
      [](const RegistryChannel& registry) {
        return ListSubjects(registry, /*with_deleted=*/false);
      },
      guard_.Wrap(std::move(on_subjects)));
}

void SchemaPages::ShowSubject(const std::string& subject, const WebRequest& request,
                              HttpServer::Reply reply) {
  const int32_t version = VersionParameter(request, "version").value_or(kLatestVersion);
  const std::optional<int32_t> from = VersionParameter(request, "from");
  AskSchemaRegistry(
      *env_,
      [subject, version, from](const RegistryChannel& registry) {
        return ReadSubjectView(registry, subject, version, from);
      },
      [subject, from, reply = std::move(reply)](const absl::StatusOr<SubjectView>& view) mutable {
        reply(view.ok() ? Framed(SubjectPage(subject, *view, from))
                        : RegistryRefusal(view.status()));
      });
}

}  // namespace quorate
