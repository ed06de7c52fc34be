#include "console/web/schema_pages.h"

#include <algorithm>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/match.h"
#include "base/printable.h"
#include "base/status_macros.h"
#include "console/web/frame.h"
#include "console/web/schema_reader.h"
#include "console/web/value_text.h"
#include "registry/registry_call.h"

namespace quorate {
namespace {

constexpr int64_t kSubjectsPerPage = 200;
constexpr size_t kMaxVersionLinks = 200;
constexpr size_t kSchemaTextRoom = 200'000;

struct SubjectView {
  std::vector<int32_t> versions;
  SubjectVersion shown;
  std::string compatibility;
};

std::string SubjectUrl(const std::string& subject, int32_t version = kLatestVersion) {
  return UrlOf({"schemas"},
               {{"subject", subject},
                {"version", version == kLatestVersion ? "" : std::to_string(version)}});
}

WebPage SubjectsPage(const std::vector<std::string>& subjects, const std::string& filter,
                     int64_t number) {
  WebPage page{"Schemas", "schemas", {}};
  const int64_t count = std::ssize(subjects);
  page.body << "<h1>Schemas</h1>" << FilterForm(filter) << "<p class=\"dim\">"
            << Counted(count, "subject") << "</p><ul>";
  const int64_t first = std::min(number - 1, count) * kSubjectsPerPage;
  for (int64_t i = first; i < std::min(first + kSubjectsPerPage, count); ++i) {
    const std::string& subject = subjects[static_cast<size_t>(i)];
    page.body << "<li><a href=\"" << SubjectUrl(subject) << "\">" << subject << "</a></li>";
  }
  page.body << "</ul>" << Pager(number, kSubjectsPerPage, count, [&filter](int64_t other) {
    return UrlOf({"schemas"}, {{"filter", filter}, {"page", std::to_string(other)}});
  });
  return page;
}

WebPage SubjectPage(const std::string& subject, const SubjectView& view) {
  WebPage page{subject, "schemas", {}};
  const StoredSchema& schema = *view.shown.schema;
  page.body << "<h1>" << subject << "</h1><p>Versions:";
  const size_t first = view.versions.size() - std::min(view.versions.size(), kMaxVersionLinks);
  if (first > 0) page.body << " &hellip;";
  for (size_t i = first; i < view.versions.size(); ++i) {
    page.body << " <a href=\"" << SubjectUrl(subject, view.versions[i]) << "\">" << view.versions[i]
              << "</a>";
  }
  page.body << "</p><h2>Version " << view.shown.version << "</h2><p class=\"facts\"><span>ID "
            << view.shown.id << "</span> <span>" << schema.type << "</span> <span>compatibility "
            << view.compatibility << "</span>";
  if (view.shown.is_deleted) page.body << " <span class=\"tag bad\">deleted</span>";
  page.body << "</p>";
  for (const SchemaReference& reference : schema.references) {
    page.body << "<p>Uses " << reference.name << ": <a href=\""
              << SubjectUrl(reference.subject, reference.version) << "\">" << reference.subject
              << ", version " << reference.version << "</a></p>";
  }
  bool is_cut = false;
  page.body << "<pre tabindex=\"0\">"
            << ValueText(schema.text, ValueForm::kAuto, kSchemaTextRoom, &is_cut) << "</pre>";
  if (is_cut)
    page.body << "<p class=\"dim\">The start of " << Grouped(std::ssize(schema.text))
              << " bytes</p>";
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
  const int64_t version = request.Number("version").value_or(kLatestVersion);
  ShowSubject(subject,
              static_cast<int32_t>(std::clamp<int64_t>(version, kLatestVersion, INT32_MAX)),
              std::move(reply));
}

void SchemaPages::ShowSubjects(const WebRequest& request, HttpServer::Reply reply) {
  AskSchemaRegistry(
      *env_,
      [](const RegistryChannel& registry) {
        return ListSubjects(registry, /*with_deleted=*/false);
      },
      guard_.Wrap([this, filter = request.Word("filter"), number = request.PageNumber(),
                   reply = std::move(reply)](absl::StatusOr<std::vector<std::string>> all) mutable {
        if (!all.ok()) return reply(RegistryRefusal(all.status()));
        // An external registry does not know the console user.
        std::erase_if(*all, [&, this](const std::string& subject) {
          return !absl::StrContains(subject, filter) ||
                 !env_->Shows(AclOperation::kDescribe, ResourceType::kTopic, AclTopicOf(subject));
        });
        reply(Framed(SubjectsPage(*all, filter, number)));
      }));
}

void SchemaPages::ShowSubject(const std::string& subject, int32_t version,
                              HttpServer::Reply reply) {
  AskSchemaRegistry(
      *env_,
      [subject, version](const RegistryChannel& registry) -> absl::StatusOr<SubjectView> {
        SubjectView view;
        Q_ASSIGN_OR_RETURN(view.shown, ReadSchemaVersion(registry, subject, version));
        Q_ASSIGN_OR_RETURN(view.versions,
                           ListSchemaVersions(registry, subject, view.shown.is_deleted));
        view.compatibility = ReadCompatibility(registry, subject).value_or("unknown");
        return view;
      },
      [subject, reply = std::move(reply)](const absl::StatusOr<SubjectView>& view) mutable {
        reply(view.ok() ? Framed(SubjectPage(subject, *view)) : RegistryRefusal(view.status()));
      });
}

}  // namespace quorate
