#include "diagnosis/acl_findings.h"

#include <utility>

#include "metadata/acls.h"
#include "security/rights/acl_validation.h"
#include "security/rights/right_words.h"

namespace quorate {

WhyFindings IneffectiveAcls(const MetadataImage& image) {
  WhyFindings findings;
  for (const Acl& acl : AclsIn(image)) {
    Acl meant = acl;
    meant.principal = NormalizedPrincipal(acl.principal);
    const bool denies = acl.permission == AclPermission::kDeny;
    WhyFinding finding{.weight = WhyFinding::Weight::kWas,
                       .kind = "acl-ineffective",
                       .what = "",
                       .because = WhyInvalid(meant)};
    if (denies && !finding.because.empty()) finding.weight = WhyFinding::Weight::kNext;
    // A doubtful ALLOW gives no access that was not meant.
    if (denies && finding.because.empty()) finding.because = WhyDoubtful(acl);
    if (!finding.because.empty()) {
      finding.next = "quorate " + WordsToRemove(acl) + "   # after you have added a correct one";
    } else if (!NeedsNormalizing(acl) || MatchingOf(acl, image) == AclMatching::kNormalized) {
      continue;
    } else if (!KnowsHostRanges(image)) {
      finding.because = "the previous version compares its host and its principal as text";
      finding.next = denies ? "quorate upgrade finish   # it begins to match then"
                            : "quorate upgrade finish   # then add it again, if you want it";
    } else {
      finding.because = "an earlier version stored it, and an upgrade grants no new access";
      finding.next = "quorate " + WordsToAdd(meant) + "   # if you want it";
      if (meant != acl) finding.next += "; then remove the misspelt one";
    }
    finding.what = "an ACL was stored that may never match: " + RuleText(acl);
    findings.push_back(std::move(finding));
  }
  return findings;
}

}  // namespace quorate
