// console/web/frame.h
//
// What all pages of the console have around them: head, navigation, style, the little script. Each
// says by a Content-Security-Policy that nothing from elsewhere, and no script within a page, runs.
//
// Pure.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "absl/status/status.h"
#include "admin/partial.h"
#include "base/clock.h"
#include "console/web/html.h"
#include "proto/http/http_server.h"

namespace quorate {

struct WebPage {
  std::string title;
  std::string_view section;  // of the navigation: "topics"
  Html body;                 // begins with its <h1>
  bool follows = false;      // is fetched anew every few seconds while somebody looks at it
  int status = 200;
};

HttpResponse Framed(const WebPage& page);
// Says in a page why there is none: 400, 401, 403, 404, 409 or 503, by the code of `why`.
HttpResponse Refused(std::string_view section, const absl::Status& why);

// The same within `page`, which keeps its form: so the question can be mended.
void Refuse(const absl::Status& why, WebPage* page);
// Refuse, for a page that ends with that.
HttpResponse Refused(WebPage page, const absl::Status& why);

// Files that pages need: "/console.css", "/console.js", "/console.svg".
HttpResponse Stylesheet();
HttpResponse Script();
HttpResponse Icon();

// Of a table that may be wider than the window; "</table></div>" ends it. Each of a page has its
// own `name`.
Html OpenTable(std::string_view name);
// A link of a navigation; `is_current`: it leads to the page on which it stands.
Html TabLink(std::string_view url, std::string_view title, bool is_current);

// The field above a list, with `more` of them.
Html FilterForm(const std::string& filter, const Html& more = {});

// Form fields with their labels. `hint` appears while the field is empty.
Html TextField(std::string_view label, std::string_view name, std::string_view value,
               std::string_view hint);
Html TextArea(std::string_view label, std::string_view name, std::string_view value,
              std::string_view hint, int rows);
Html Checkbox(std::string_view label, std::string_view name, bool is_checked);

// A notice that names what a page lacks; nothing if it lacks nothing.
Html GapsHtml(const Gaps& gaps);

// "2026-12-19 03:14:07", as an element that also tells programs the time.
Html TimeElement(WallMillis time);
// Links to the pages before and after `page` (from 1 on) of `count` things, `size` a page; nothing
// if all are on one. `url` gives the address of a page.
template <typename UrlOfPage>
Html Pager(int64_t page, int64_t size, int64_t count, UrlOfPage url) {
  Html links;
  if (count <= size && page == 1) return links;
  const int64_t last = (count + size - 1) / size;
  links << "<nav class=\"pager\" aria-label=\"Pages\">";
  if (page > 1) links << "<a rel=\"prev\" href=\"" << url(page - 1) << "\">Previous</a> ";
  links << "<span>page " << Grouped(page) << " of " << Grouped(last) << "</span>";
  if (page < last) links << " <a rel=\"next\" href=\"" << url(page + 1) << "\">Next</a>";
  links << "</nav>";
  return links;
}

}  // namespace quorate
