#include "chaos/results/test_report.h"

#include <algorithm>
#include <array>
#include <chrono>

#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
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
.card.ok{border-color:var(--line)}.card:target{outline:3px solid var(--curve);outline-offset:1px}
pre{font:.85em/1.5 ui-monospace,monospace;white-space:pre-wrap;margin:.5rem 0}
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

std::string CommandHtml(const char* label, const std::string& command) {
  if (command.empty()) return "";
  return absl::StrFormat("<p class=\"dim\">%s: <code>%s</code></p>", label, Escaped(command));
}

std::string CardHtml(const TestReport::Card& card) {
  std::string html =
      absl::StrFormat("<div class=\"card%s\"%s><p><b>%s:</b> %s</p>", card.is_bad ? "" : " ok",
                      card.id.empty() ? "" : " id=\"" + Escaped(card.id) + "\"",
                      Escaped(card.label), Escaped(card.text));
  for (const auto& [label, text] : card.details)
    absl::StrAppendFormat(&html, "<p><b>%s:</b> %s</p>", Escaped(label), Escaped(text));
  if (!card.log.empty()) html += "<pre>" + Escaped(card.log) + "</pre>";
  return html + CommandHtml("To reproduce it", card.command) + "</div>";
}

std::string ListHtml(const char* heading, const std::vector<std::string>& items) {
  if (items.empty()) return "";
  std::string html = absl::StrFormat("<h2>%s</h2><ul>", heading);
  for (const std::string& item : items) html += "<li>" + Escaped(item) + "</li>";
  return html + "</ul>";
}

}  // namespace

std::string Escaped(const std::string& text) {
  std::string safe = absl::StrReplaceAll(
      text, {{"&", "&amp;"}, {"<", "&lt;"}, {">", "&gt;"}, {"\"", "&quot;"}, {"'", "&#39;"}});
  // Control characters are not allowed in XML, and show nothing in HTML.
  std::ranges::replace_if(
      safe, [](char c) { return static_cast<unsigned char>(c) < 0x20 && c != '\n' && c != '\t'; },
      ' ');
  return safe;
}

std::string HtmlOf(const TestReport& report) {
  constexpr std::array kTones = {"good", "bad", ""};  // by TestOutcome
  std::string html = absl::StrFormat(
      "<!doctype html><html lang=\"en\"><head><meta charset=\"utf-8\"><meta name=\"viewport\" "
      "content=\"width=device-width\"><title>%1$s %2$s</title><style>%3$s%4$s</style>%5$s</head>"
      "<body><h1><code>%1$s</code> %2$s</h1><p class=\"sum %6$s\">%7$s</p><p "
      "class=\"dim\">%8$s</p>",
      Escaped(report.subject), Escaped(report.title), kStyle, report.style,
      report.is_growing ? "<meta http-equiv=\"refresh\" content=\"3\">" : "",
      kTones.at(static_cast<size_t>(report.outcome)), Escaped(report.result_line),
      Escaped(report.origin));
  html += CommandHtml("Command", report.command);
  for (const std::string& why : report.undecided) html += CardHtml({"Inconclusive", why});
  for (const TestReport::Card& card : report.cards) html += CardHtml(card);
  return html + ListHtml("The test looked for violations of these properties", report.checked) +
         ListHtml("Not checked", report.not_checked) + report.figures + "</body></html>\n";
}

std::string JunitOf(const TestReport& report) {
  using enum TestReport::Case::State;
  constexpr std::array kElements = {"", "failure", "error", "skipped"};  // by State
  std::vector<TestReport::Case> cases = report.cases;
  cases.push_back({"the test is conclusive", report.undecided.empty() ? kPassed : kError,
                   absl::StrJoin(report.undecided, "\n")});
  for (const std::string& what : report.not_checked)
    cases.push_back(
        {what.substr(0, std::min(what.find(", because"), what.find(" ("))), kSkipped, what});
  const auto count = [&cases](TestReport::Case::State state) {
    return std::ranges::count(cases, state, &TestReport::Case::state);
  };
  std::string xml = absl::StrFormat(
      "<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n<testsuite name=\"%s\" tests=\"%d\" "
      "failures=\"%d\" errors=\"%d\" skipped=\"%d\" time=\"%.3f\">\n",
      report.suite, cases.size(), count(kFailed), count(kError), count(kSkipped),
      std::chrono::duration<double>(report.duration).count());
  for (const TestReport::Case& one : cases) {
    absl::StrAppendFormat(&xml, "  <testcase classname=\"%s\" name=\"%s\">",
                          Escaped(report.subject), Escaped(one.name));
    if (one.state != kPassed) {
      absl::StrAppendFormat(&xml, "<%1$s message=\"%2$s\">%3$s</%1$s>",
                            kElements.at(static_cast<size_t>(one.state)),
                            Escaped(one.text.substr(0, one.text.find('\n'))), Escaped(one.text));
    }
    xml += "</testcase>\n";
  }
  std::vector<std::string> output = {report.result_line, report.origin, report.command};
  output.insert(output.end(), report.output.begin(), report.output.end());
  return xml + "  <system-out>" + Escaped(absl::StrJoin(output, "\n")) +
         "</system-out>\n</testsuite>\n";
}

}  // namespace quorate::chaos
