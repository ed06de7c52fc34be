// How `quorate why` and `quorate doctor` print their findings.
#include <algorithm>
#include <nlohmann/json.hpp>
#include <string>
#include <vector>

#include "absl/strings/str_format.h"
#include "base/printable.h"
#include "cli/terminal/output.h"
#include "cli/terminal/screen.h"
#include "cli/terminal/terminal.h"
#include "cli/why/why.h"
#include "diagnosis/for_people.h"
#include "diagnosis/health_findings.h"
#include "history/moment.h"

namespace quorate {
namespace {

using nlohmann::json;
using Weight = WhyFinding::Weight;

std::string WordOf(Weight weight) {
  if (weight == Weight::kWas) return "was ";
  return weight == Weight::kNow ? Coloured(Colour::kRed, "now ")
                                : Coloured(Colour::kYellow, "next");
}

void PrintWhyFinding(const FoldedFinding& folded) {
  const WhyFinding& finding = folded.first;
  PrintLine(WordOf(finding.weight) + "  " + Printable(finding.what));
  std::string since;
  if (finding.since != 0) {
    since = absl::StrFormat("since %s, %s", TimeText(finding.since),
                            SpanText(std::max<WallMillis>(WallNow() - finding.since, 0)));
  }
  if (!finding.because.empty()) since += (since.empty() ? "" : ": ") + finding.because;
  if (!since.empty()) PrintLine(Printable("      " + since));
  if (!finding.next.empty()) PrintLine(Printable("      -> " + finding.next));
  for (const std::string& what : folded.alike) PrintLine(Printable("      also: " + what));
  if (folded.more > 0)
    PrintLine(absl::StrFormat("      and %d more like it; -o json has all", folded.more));
}

}  // namespace

int ReportFindings(const std::string& schema, const WhyOptions& options, WhyFindings findings,
                   std::vector<std::string> words, std::vector<std::string> missing,
                   const std::string& nothing) {
  NameStalledBrokers(findings, &missing);
  std::ranges::stable_sort(findings, {}, &WhyFinding::weight);
  const bool is_well = std::ranges::all_of(
      findings, [](const WhyFinding& finding) { return finding.weight == Weight::kWas; });
  const ClientOptions& client = options.place.client;
  for (WhyFinding& finding : findings) finding.next = WithLogin(client, finding.next);
  for (std::string& line : words) line = WithLogin(client, line);
  if (options.output == "json") {
    json out = {{"schema", schema},
                {"findings", json::array()},
                {"notes", words},
                {"not_looked_at", missing}};
    for (const WhyFinding& finding : findings) {
      out["findings"].push_back({{"kind", finding.kind},
                                 {"now", finding.weight == Weight::kNow},
                                 {"over", finding.weight == Weight::kWas},
                                 {"what", finding.what},
                                 {"since_ms", finding.since == 0 ? json() : json(finding.since)},
                                 {"because", finding.because},
                                 {"next", finding.next}});
    }
    PrintJson(out);
  } else {
    for (const std::string& line : words) PrintLine(Printable(line));
    for (const FoldedFinding& finding : Folded(findings)) PrintWhyFinding(finding);
    const bool would_deny = options.subject.empty() &&
                            std::ranges::count(findings, "right-lacking", &WhyFinding::kind) > 0;
    if (is_well && !would_deny && missing.empty())
      PrintLine(findings.empty() ? nothing : "Nothing is wrong now.");
    for (const std::string& one : missing) PrintLine(Printable("not looked at: " + one));
  }
  if (!is_well) return kExitProblemsFound;
  return missing.empty() ? kExitDone : kExitPartly;
}

}  // namespace quorate
