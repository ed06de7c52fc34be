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

WhyFindings KeySetTroubles(int32_t broker, const pb::NodeAnswer& answer) {
  constexpr const char* kAdvice =
      "check sasl.oauthbearer.jwks.endpoint.url and the issuer; the broker keeps retrying";
  WhyFindings findings;
  for (const std::string& error : answer.certificates().keytab_errors()) {
    findings.push_back(
        {Weight::kNow, "keytab-unusable",
         absl::StrFormat("broker %d cannot use its keytab and rejects Kerberos clients", broker), 0,
         error, "restore the keytab; the broker needs no restart"});
  }
  for (const auto& keys : answer.certificates().key_sets()) {
    const std::string which = absl::StrFormat("broker %d: listener %s", broker, keys.listener());
    const std::string& error = keys.fetch_error();
    if (!keys.is_loaded()) {
      findings.push_back({Weight::kNow, "key-set-missing",
                          which + " has no key set (JWKS) and rejects OAUTHBEARER clients", 0,
                          error.empty() ? "the issuer has not responded yet" : error, kAdvice});
    } else if (!error.empty()) {
      findings.push_back(
          {Weight::kNext, "key-set-stale",
           which + " cannot refresh its key set (JWKS) and will reject tokens with new keys", 0,
           error, kAdvice});
    }
  }
  return findings;
}

}  // namespace quorate
