// console/web/past_html.h
//
// The cluster's past (history/) as markup. Lists are cut where a page would get long,
// and say how much is left out.
//
// Pure.
#pragma once

#include <cstddef>
#include <functional>
#include <string>
#include <vector>

#include "console/web/html.h"
#include "history/decision_log.h"
#include "history/past_answers.h"

namespace quorate {

// "/metadata/blame/topics/orders/3".
std::string BlameUrl(const StatePath& path);

// The address of a page that shows the decisions before an index without folding any.
using UnfoldedUrl = std::function<std::string(LogIndex)>;

// The Log tab's table. A line that folds several decisions links to `unfolded_url`.
Html TableOf(const std::vector<DecisionLine>& lines, const UnfoldedUrl& unfolded_url);

// A table of decisions: when, what changed, who asked and why. Paths that are `path` are left out.
// Unless `unfolded_url` is null, each run of routine decisions is one row with a link.
Html TableOf(const std::vector<PastDecision>& decisions, const StatePath& path,
             const UnfoldedUrl& unfolded_url);

// Tables of parts of the state; one for each run of parts that have the same fields.
Html TablesOf(const std::vector<StatePart>& parts);

// What changed, each with its path. Changes of ACLs and users are sentences about `actor`.
Html ListOf(const std::vector<PartChange>& changes, const StatePath& path, size_t most,
            std::string_view actor = "");

}  // namespace quorate
