#include "diagnosis/certificate_findings.h"

#include "absl/strings/str_format.h"

namespace quorate {
namespace {

using Weight = WhyFinding::Weight;

// As the alert CertificateEnds has it.
constexpr WallMillis kSoonMs = WallMillis{30} * 24 * 60 * 60 * 1000;
constexpr char kNewOne[] = "replace the certificate file: it is reloaded within a minute";

}  // namespace

WhyFindings CertificateTroubles(int32_t broker, const pb::NodeAnswer& answer) {
  WhyFindings findings;
  for (const auto& one : answer.certificates().certificates()) {
    const std::string which =
        absl::StrFormat("broker %d: the certificate of %s", broker, one.place());
    const WallMillis left = one.ends_ms() - answer.time_ms();
    if (left <= 0) {
      findings.push_back({Weight::kNow, "certificate-ends", which + " is over", one.ends_ms(),
                          "new connections to it fail", kNewOne});
    } else if (left <= kSoonMs) {
      findings.push_back({Weight::kNext, "certificate-ends", which + " ends in " + SpanText(left),
                          0, "", kNewOne});
    }
    if (one.not_renewed().empty()) continue;
    findings.push_back({Weight::kNext, "certificate-not-renewed",
                        which + " stays in use, though its file has changed", 0, one.not_renewed(),
                        kNewOne});
  }
  return findings;
}

}  // namespace quorate
