#include "security/keys/certificate_view.h"

#include <arpa/inet.h>
#include <openssl/asn1.h>
#include <openssl/objects.h>
#include <openssl/x509.h>
#include <openssl/x509v3.h>

#include <algorithm>
#include <array>
#include <ctime>
#include <optional>
#include <string_view>

#include "absl/strings/escaping.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "base/check.h"
#include "security/keys/openssl_call.h"

namespace quorate {
namespace {

std::string_view BytesOf(const ASN1_STRING* value) {
  return {reinterpret_cast<const char*>(ASN1_STRING_get0_data(value)),
          static_cast<size_t>(ASN1_STRING_length(value))};
}

// The kinds of attributes that Java calls by a name; empty: any other.
std::string_view KeywordOf(const ASN1_OBJECT* kind) {
  switch (OBJ_obj2nid(kind)) {
    case NID_commonName:
      return "CN";
    case NID_countryName:
      return "C";
    case NID_localityName:
      return "L";
    case NID_stateOrProvinceName:
      return "ST";
    case NID_streetAddress:
      return "STREET";
    case NID_organizationName:
      return "O";
    case NID_organizationalUnitName:
      return "OU";
    case NID_domainComponent:
      return "DC";
    case NID_userId:
      return "UID";
    default:
      return "";
  }
}

std::string OidOf(const ASN1_OBJECT* kind) {
  std::string text(OBJ_obj2txt(nullptr, 0, kind, /*no_name=*/1) + 1, '\0');
  OBJ_obj2txt(text.data(), static_cast<int>(text.size()), kind, /*no_name=*/1);
  text.pop_back();
  return text;
}

// The text of an attribute in UTF-8; nullopt where Java shows its bytes instead.
std::optional<std::string> TextOf(const ASN1_STRING* value) {
  switch (ASN1_STRING_type(value)) {
    case V_ASN1_PRINTABLESTRING:
    case V_ASN1_T61STRING:
    case V_ASN1_IA5STRING:
    case V_ASN1_BMPSTRING:
    case V_ASN1_UTF8STRING:
      break;
    default:
      return std::nullopt;
  }
  unsigned char* text = nullptr;
  const int size = ASN1_STRING_to_UTF8(&text, value);
  if (size < 0) return std::nullopt;
  std::string copy(reinterpret_cast<const char*>(text), static_cast<size_t>(size));
  OPENSSL_free(text);
  return copy;
}

std::string Escaped(std::string_view text) {
  std::string escaped;
  for (char c : text) {
    if (c == '\0') {
      escaped += "\\00";
      continue;
    }
    if (std::string_view(",=+<>#;\"\\").find(c) != std::string_view::npos) escaped += '\\';
    escaped += c;
  }
  // Blanks at both ends, and what Java takes for such, each behind a backslash.
  constexpr std::string_view kBlank = " \r";
  const size_t begin = std::min(escaped.find_first_not_of(kBlank), escaped.size());
  const size_t end = begin == escaped.size() ? begin : escaped.find_last_not_of(kBlank) + 1;
  std::string out;
  for (size_t i = 0; i < escaped.size(); ++i) {
    if (i < begin || i >= end) out += '\\';
    out += escaped[i];
  }
  return out;
}

std::string AttributeText(const X509_NAME_ENTRY* attribute) {
  const ASN1_OBJECT* kind = X509_NAME_ENTRY_get_object(attribute);
  const ASN1_STRING* value = X509_NAME_ENTRY_get_data(attribute);
  const std::string_view keyword = KeywordOf(kind);
  if (!keyword.empty()) {
    const std::optional<std::string> text = TextOf(value);
    if (text.has_value()) return absl::StrFormat("%s=%s", keyword, Escaped(*text));
  }
  unsigned char* der = nullptr;
  const int size = i2d_ASN1_PRINTABLE(value, &der);
  const std::string_view bytes(reinterpret_cast<const char*>(der),
                               static_cast<size_t>(std::max(size, 0)));
  std::string out = absl::StrFormat("%s=#%s", keyword.empty() ? OidOf(kind) : std::string(keyword),
                                    absl::BytesToHexString(std::string(bytes)));
  OPENSSL_free(der);
  return out;
}

// The parts from last to first; those that share a place in their order, with a plus between them.
std::string NameText(const X509_NAME* name) {
  std::vector<std::string> parts;
  int place = -1;
  for (int i = 0; i < X509_NAME_entry_count(name); ++i) {
    const X509_NAME_ENTRY* attribute = X509_NAME_get_entry(name, i);
    const std::string text = AttributeText(attribute);
    if (X509_NAME_ENTRY_set(attribute) == place) {
      parts.back() += "+" + text;
    } else {
      parts.push_back(text);
    }
    place = X509_NAME_ENTRY_set(attribute);
  }
  std::reverse(parts.begin(), parts.end());
  return absl::StrJoin(parts, ",");
}

std::string AddressText(std::string_view bytes) {
  std::array<char, INET6_ADDRSTRLEN> text{};
  const int family = bytes.size() == 4 ? AF_INET : AF_INET6;
  const bool known = bytes.size() == 4 || bytes.size() == 16;
  if (!known || inet_ntop(family, bytes.data(), text.data(), text.size()) == nullptr) return "";
  return text.data();
}

void ReadAlternativeNames(const X509* certificate, CertificateView* view) {
  const Owned<GENERAL_NAMES, GENERAL_NAMES_free> names(static_cast<GENERAL_NAMES*>(
      X509_get_ext_d2i(certificate, NID_subject_alt_name, nullptr, nullptr)));
  for (int i = 0; names != nullptr && i < sk_GENERAL_NAME_num(names.get()); ++i) {
    int kind = 0;
    const void* value = GENERAL_NAME_get0_value(sk_GENERAL_NAME_value(names.get(), i), &kind);
    if (kind != GEN_DNS && kind != GEN_URI && kind != GEN_IPADD) continue;
    const std::string_view bytes = BytesOf(static_cast<const ASN1_STRING*>(value));
    const std::string text = kind == GEN_IPADD ? AddressText(bytes) : std::string(bytes);
    if (!text.empty()) (kind == GEN_URI ? view->uris : view->hosts).push_back(text);
  }
}

int64_t MillisOf(const ASN1_TIME* time) {
  std::tm parts{};
  if (ASN1_TIME_to_tm(time, &parts) != 1) return 0;
  return static_cast<int64_t>(timegm(&parts)) * 1000;
}

std::string FingerprintOf(const X509* certificate) {
  std::array<unsigned char, EVP_MAX_MD_SIZE> digest{};
  unsigned int size = 0;
  QCHECK_EQ(X509_digest(certificate, EVP_sha256(), digest.data(), &size), 1);
  return absl::StrJoin(
      digest.begin(), digest.begin() + size, ":",
      [](std::string* out, unsigned char byte) { absl::StrAppendFormat(out, "%02X", byte); });
}

}  // namespace

CertificateView ViewOf(const Certificate& certificate) {
  QCHECK(certificate != nullptr);
  const OpenSslErrors errors;
  CertificateView view;
  view.subject = NameText(X509_get_subject_name(certificate.get()));
  view.issuer = NameText(X509_get_issuer_name(certificate.get()));
  ReadAlternativeNames(certificate.get(), &view);
  view.not_before_ms = MillisOf(X509_get0_notBefore(certificate.get()));
  view.not_after_ms = MillisOf(X509_get0_notAfter(certificate.get()));
  view.fingerprint = FingerprintOf(certificate.get());
  return view;
}

}  // namespace quorate
