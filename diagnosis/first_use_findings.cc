#include "diagnosis/first_use_findings.h"

#include "absl/strings/str_format.h"

namespace quorate {

std::optional<WhyFinding> CannotBegin(const FirstUse& use, int32_t wanted, int32_t brokers) {
  if (wanted <= brokers) return std::nullopt;
  WhyFinding finding;
  finding.kind = "too-few-brokers";
  finding.what = absl::StrFormat("%s cannot start: %d brokers are required, and there %s %d",
                                 use.users, wanted, brokers == 1 ? "is" : "are", brokers);
  finding.because = absl::StrFormat("%s, where they are kept, is made with %s=%d", use.topic,
                                    use.replicas_key, wanted);
  finding.next =
      absl::StrFormat("start %d more, or set %s=%d in the file of each node, and restart it",
                      wanted - brokers, use.replicas_key, brokers);
  return finding;
}

const FirstUse* FirstUseOf(std::string_view topic) {
  for (const FirstUse& use : kFirstUses) {
    if (use.topic == topic) return &use;
  }
  return nullptr;
}

WhyFinding OneCopy(const FirstUse& use) {
  WhyFinding finding;
  finding.weight = WhyFinding::Weight::kNext;
  finding.kind = "one-replica-of-coordinators";
  finding.what =
      absl::StrFormat("%s: the only copy is on one broker, and what %s need goes with its disk",
                      use.topic, use.users);
  finding.because =
      absl::StrFormat("brokers made it at its first use, when %s was 1", use.replicas_key);
  finding.next = "give it replicas on more brokers with kafka-reassign-partitions";
  return finding;
}

}  // namespace quorate
