// console/web/metadata_log_form.h
//
// MetadataLogForm holds the filters of the Metadata page's Log tab. They are named like the options
// of `quorate metadata log`:
//
//   /metadata?topic=orders&broker=2&client=billing&type=config&since=-2h&until=-1h
//
// `all=on` adds bookkeeping and unfolds runs of decisions, `isr=on` only unfolds them, and
// `before=812` selects an older page.
//
// Pure, except for ToQuery.
#pragma once

#include <optional>
#include <string>

#include "absl/status/statusor.h"
#include "base/clock.h"
#include "base/ids.h"
#include "console/web/html.h"
#include "console/web/web_request.h"
#include "history/decision_log.h"
#include "history/metadata_past.h"

namespace quorate {

class MetadataLogForm {
 public:
  explicit MetadataLogForm(const WebRequest& request);

  Html ToHtml() const;

  // BLOCKS: looks up the times in the log.
  // ERRORS: kInvalidArgument for a field that cannot be parsed; as MetadataPast::FindInLog.
  absl::StatusOr<DecisionQuery> ToQuery(const MetadataPast& past, WallMillis now) const;

  bool is_first_page() const { return !before_; }
  // The page with these filters that shows the decisions before `offset`; nullopt: the latest.
  std::string UrlBefore(std::optional<LogIndex> offset) const;
  // The same filters, with a row for each decision.
  MetadataLogForm Unfolded() const;

 private:
  // As the user typed them.
  std::string topic_;
  std::string broker_;
  std::string client_;
  std::string type_;
  std::string since_;
  std::string until_;
  bool shows_all_;
  bool unfolds_;
  std::optional<LogIndex> before_;
};

}  // namespace quorate
