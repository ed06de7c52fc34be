#include "console/web/frame.h"

#include <algorithm>
#include <utility>

#include "history/moment.h"

namespace quorate {
namespace {

struct Section {
  std::string_view name;
  std::string_view title;
  std::string_view path;
};
constexpr Section kSections[] = {{"overview", "Overview", "/"},
                                 {"brokers", "Brokers", "/brokers"},
                                 {"topics", "Topics", "/topics"},
                                 {"groups", "Groups", "/groups"},
                                 {"schemas", "Schemas", "/schemas"},
                                 {"map", "Map", "/map"},
                                 {"reassignments", "Reassignments", "/reassignments"},
                                 {"clients", "Clients", "/clients"},
                                 {"users", "Users", "/users"},
                                 {"acls", "ACLs", "/acls"},
                                 {"metadata", "Metadata", "/metadata"}};

int HttpStatusOf(const absl::Status& why) {
  if (absl::IsInvalidArgument(why) || absl::IsOutOfRange(why)) return 400;
  if (absl::IsUnauthenticated(why)) return 401;
  if (absl::IsPermissionDenied(why)) return 403;
  if (absl::IsFailedPrecondition(why) || absl::IsAlreadyExists(why)) return 409;
  return absl::IsNotFound(why) ? 404 : 503;
}

}  // namespace

HttpResponse Framed(const WebPage& page) {
  Html out;
  out << "<!doctype html>\n<html lang=\"en\"><head><meta charset=\"utf-8\">"
         "<meta name=\"viewport\" content=\"width=device-width, initial-scale=1\">"
         "<meta http-equiv=\"Content-Security-Policy\" content=\"default-src 'none'; "
         "style-src 'self'; script-src 'self'; connect-src 'self'; img-src 'self'; "
         "form-action 'self'; base-uri 'none'\">"
         "<meta name=\"referrer\" content=\"same-origin\">"
      << "<title>" << page.title
      << " - Quorate</title><link rel=\"icon\" href=\"/console.svg\">"
         "<link rel=\"stylesheet\" href=\"/console.css\">"
         "<script src=\"/console.js\" defer></script></head>\n"
         "<body><a class=\"skip\" href=\"#main\">Skip to the page</a>"
         "<header><b>Quorate</b><nav aria-label=\"Console\">";
  for (const Section& section : kSections) {
    out << TabLink(section.path, section.title, section.name == page.section);
  }
  out << "</nav></header>\n<main id=\"main\"";
  if (page.follows) out << " data-follows";
  out << ">" << page.body << "</main></body></html>\n";
  return {.status = page.status, .content_type = "text/html; charset=utf-8", .body = out.bytes()};
}

void Refuse(const absl::Status& why, WebPage* page) {
  page->status = HttpStatusOf(why);
  page->body << "<p class=\"card next\">" << std::string(why.message()) << "</p>";
}

HttpResponse Refused(WebPage page, const absl::Status& why) {
  Refuse(why, &page);
  return Framed(page);
}

HttpResponse Refused(std::string_view section, const absl::Status& why) {
  WebPage page;
  page.section = section;
  page.title = absl::IsNotFound(why) ? "Not found" : "Cannot be shown";
  if (absl::IsUnauthenticated(why)) page.title = "Log in";
  page.body << "<h1>" << page.title << "</h1>";
  return Refused(std::move(page), why);
}

Html OpenTable(std::string_view name) {
  return Html() << "<div class=\"scroll\" tabindex=\"0\" role=\"region\" aria-label=\"" << name
                << "\"><table>";
}

Html TabLink(std::string_view url, std::string_view title, bool is_current) {
  Html out;
  out << "<a href=\"" << url << "\"";
  if (is_current) out << " aria-current=\"page\"";
  return out << ">" << title << "</a>";
}

Html FilterForm(const std::string& filter, const Html& more) {
  return Html()
         << "<form role=\"search\"><label class=\"long\">Name contains<input type=\"search\" "
            "name=\"filter\" value=\""
         << filter << "\" autocomplete=\"off\" spellcheck=\"false\"></label>" << more
         << "<button>Show</button></form>";
}

Html TextField(std::string_view label, std::string_view name, std::string_view value,
               std::string_view hint) {
  Html out;
  out << "<label class=\"long\">" << label << "<input name=\"" << name << "\" value=\"";
  return out.AddFieldValue(value)
         << "\" placeholder=\"" << hint
         << "\" autocomplete=\"off\" autocapitalize=\"off\" spellcheck=\"false\"></label>";
}

Html TextArea(std::string_view label, std::string_view name, std::string_view value,
              std::string_view hint, int rows) {
  Html out;
  // Browsers drop one line break after the start tag, which must not be the value's own.
  out << "<label class=\"whole\">" << label << "<textarea name=\"" << name << "\" rows=\"" << rows
      << "\" placeholder=\"" << hint << "\" autocapitalize=\"off\" spellcheck=\"false\">\n";
  return out.AddFieldValue(value) << "</textarea></label>";
}

Html Checkbox(std::string_view label, std::string_view name, bool is_checked) {
  return Html() << "<label class=\"check\"><input type=\"checkbox\" name=\"" << name << "\""
                << std::string_view(is_checked ? " checked" : "") << ">" << label << "</label>";
}

Html GapsHtml(const Gaps& gaps) {
  constexpr size_t kMaxLines = 10;
  Html out;
  if (gaps.empty()) return out;
  out << "<div class=\"card next gaps\"><b>Missing from this page</b><ul>";
  for (size_t i = 0; i < std::min(gaps.size(), kMaxLines); ++i) out << "<li>" << gaps[i];
  if (gaps.size() > kMaxLines) out << "<li>and " << gaps.size() - kMaxLines << " more";
  return out << "</ul></div>";
}

Html TimeElement(WallMillis time) {
  std::string text = TimeText(time);  // 2026-12-19T03:14:07.120Z
  Html out;
  out << "<time datetime=\"" << text << "\" title=\"" << text << "\">";
  text = text.substr(0, 19);
  if (text.size() > 10) text[10] = ' ';
  return out << text << "</time>";
}

}  // namespace quorate
