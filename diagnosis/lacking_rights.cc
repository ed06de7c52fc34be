#include "diagnosis/lacking_rights.h"

#include <algorithm>
#include <optional>
#include <set>
#include <tuple>
#include <utility>

#include "absl/strings/str_format.h"
#include "diagnosis/client_troubles.h"
#include "history/moment.h"
#include "metadata/acls.h"
#include "security/rights/acl_advice.h"
#include "security/rights/acl_text.h"
#include "security/rights/right_words.h"

namespace quorate {
namespace {

using Use = pb::RightsUsed::Use;
using Weight = WhyFinding::Weight;

constexpr size_t kMostFindings = 20;

// nullopt for a right that only a later version knows.
std::optional<WhyFinding> LackOf(const Use& use, const pb::NodeAnswer& answer,
                                 const std::vector<Acl>& acls) {
  const auto type = ResourceTypeOf(use.resource_type());
  const auto operation = AclOperationOf(use.operation());
  if (!type || !operation) return std::nullopt;
  std::optional<Acl> rule;
  if (const auto decided = AclOf(use.rule()); decided.ok()) rule = *decided;
  const bool on_trial = answer.rights_used().report_only();
  WhyFinding finding;
  finding.kind = "right-lacking";
  finding.weight = on_trial ? Weight::kNext : Weight::kNow;
  if (answer.time_ms() - use.last_ms() >= ClientTrouble::kStillMs) finding.weight = Weight::kWas;
  finding.what = absl::StrFormat("%s at %s may not %s%s", use.principal(), use.client_host(),
                                 RightText(*operation, *type, use.resource_name()),
                                 on_trial ? ", once ACLs are enforced" : "");
  finding.because =
      absl::StrFormat("%s; it last tried at %s", RefusalText(rule), TimeText(use.last_ms()));
  if (rule) {
    finding.next = "quorate " + WordsToRemove(*rule);
  } else if (use.principal() == kAnonymous) {
    finding.next =
        "configure authentication for the client: an ACL for User:ANONYMOUS would apply to every "
        "unauthenticated client";
  } else if (*operation == AclOperation::kIdempotentWrite) {
    finding.what =
        absl::StrFormat("%s at %s may not write to any topic", use.principal(), use.client_host());
    finding.next = AdviceForDenial({use.principal(), use.client_host(), "", ResourceType::kTopic,
                                    "TOPIC", AclOperation::kWrite},
                                   acls);
  } else {
    finding.next = AdviceForDenial(
        {use.principal(), use.client_host(), "", *type, use.resource_name(), *operation}, acls);
  }
  return finding;
}

}  // namespace

WhyFindings LackingRights(const std::vector<pb::NodeAnswer>& answers, const std::string& client,
                          const std::vector<Acl>& acls) {
  std::vector<std::pair<const Use*, const pb::NodeAnswer*>> uses;
  for (const pb::NodeAnswer& answer : answers) {
    for (const Use& use : answer.rights_used().uses()) {
      if (IsOwnTool(use.client_id())) continue;
      if (client.empty() || use.client_id() == client || use.client_host() == client ||
          use.principal() == client || UserOf(use.principal()) == client) {
        uses.emplace_back(&use, &answer);
      }
    }
  }
  std::stable_sort(uses.begin(), uses.end(), [](const auto& a, const auto& b) {
    return a.first->last_ms() > b.first->last_ms();
  });
  // The latest try counts: the right may have been given since an earlier one.
  std::set<std::tuple<std::string, std::string, int, int, std::string>> seen;
  WhyFindings findings;
  for (const auto& [use, answer] : uses) {
    const bool is_latest = seen.emplace(use->principal(), use->client_host(), use->operation(),
                                        use->resource_type(), use->resource_name())
                               .second;
    if (!is_latest || use->allowed() || findings.size() == kMostFindings) continue;
    if (auto finding = LackOf(*use, *answer, acls)) findings.push_back(*std::move(finding));
  }
  return findings;
}

}  // namespace quorate
