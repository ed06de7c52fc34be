#include "chaos/page_parts.h"

#include <algorithm>

#include "absl/strings/str_format.h"
#include "absl/strings/str_replace.h"

namespace quorate::chaos {
namespace {

constexpr char kStyle[] = R"(
:root{color-scheme:light dark;--ink:#1d2430;--dim:#5d6878;--line:#d5dae2;--page:#fff;--card:#f5f7fa;
--bad:#b3261e;--good:#17693f;--curve:#2457a6}
@media(prefers-color-scheme:dark){:root{--ink:#e6e9ef;--dim:#a2adbd;--line:#3a4453;--page:#14181f;
--card:#1e242e;--bad:#ff8a80;--good:#7fd6a4;--curve:#8ab4f8}}
*{box-sizing:border-box}
body{margin:0 auto;padding:1.5rem 1rem 3rem;max-width:64rem;background:var(--page);color:var(--ink);
font:16px/1.5 system-ui,sans-serif}
h1{font-size:1.5rem;line-height:1.25;margin:0 0 .25rem;overflow-wrap:anywhere}
h2{font-size:1.1rem;margin:2rem 0 .5rem}
p,ul{margin:.25rem 0}li{overflow-wrap:anywhere}
.dim{color:var(--dim)}
.sum{font-size:1.1rem;font-weight:600;overflow-wrap:anywhere}
.bad{color:var(--bad)}.good{color:var(--good)}
.card{background:var(--card);border-left:4px solid var(--bad);padding:.75rem 1rem;margin:.75rem 0;
overflow-wrap:anywhere;break-inside:avoid}
.card.ok{border-color:var(--line)}
code{font:.92em ui-monospace,monospace}
figure{margin:1.25rem 0;break-inside:avoid}
figcaption{font-size:.9rem;font-weight:600;margin-bottom:.6rem}
.plot{position:relative;border:1px solid var(--line);border-width:0 0 1px 1px;height:9rem}
.plot svg{position:absolute;inset:0;width:100%;height:100%}
.plot path{fill:none;stroke:var(--curve);stroke-width:1.5;vector-effect:non-scaling-stroke}
.plot rect{fill:var(--dim);opacity:.22}
.plot line{stroke:var(--bad);stroke-width:2;stroke-dasharray:4 3;vector-effect:non-scaling-stroke}
.timeline{margin:0 1rem 0 2.75rem}
.level{position:absolute;left:0;right:0;border-top:1px solid var(--line)}
.level span{position:absolute;right:100%;top:-.65rem;padding-right:.35rem}
.level,.axis{font-size:.8rem;color:var(--dim)}
.marks{position:relative;height:1.4rem;font-size:.75rem}
.marks span{position:absolute;transform:translateX(-50%);min-width:1.2rem;text-align:center;
border-radius:.6rem;background:var(--dim);color:var(--page)}
.marks .f{background:var(--bad)}
.axis{position:relative;height:1.5rem}.axis span{position:absolute;transform:translateX(-50%)}
table{border-collapse:collapse;width:100%;font-size:.92rem}
th,td{text-align:left;padding:.3rem .75rem .3rem 0;border-bottom:1px solid var(--line);
vertical-align:top;overflow-wrap:anywhere}
td:first-child,td:nth-child(2){white-space:nowrap}
@media print{:root{color-scheme:light;--ink:#000;--page:#fff;--card:#fff}
body{max-width:none;padding:0}}
)";

}  // namespace

std::string Escaped(const std::string& text) {
  std::string safe = absl::StrReplaceAll(
      text, {{"&", "&amp;"}, {"<", "&lt;"}, {">", "&gt;"}, {"\"", "&quot;"}, {"'", "&#39;"}});
  // Control characters are not allowed in XML, and show nothing in HTML.
  std::replace_if(
      safe.begin(), safe.end(),
      [](char c) { return static_cast<unsigned char>(c) < 0x20 && c != '\n' && c != '\t'; }, ' ');
  return safe;
}

std::string PageHead(const std::string& title, const char* more_style) {
  return absl::StrFormat(
      "<!doctype html><html lang=\"en\"><head><meta charset=\"utf-8\"><meta name=\"viewport\" "
      "content=\"width=device-width\"><title>%s</title><style>%s%s</style></head><body>",
      Escaped(title), kStyle, more_style);
}

}  // namespace quorate::chaos
