// security/keys/shown_certificate.h
//
// ShownCertificate: a certificate that a node proves itself with at present.
//
// A value.
#pragma once

#include <map>
#include <string>

#include "security/keys/certificate_view.h"

namespace quorate {

struct ShownCertificate {
  CertificateView view;
  // Why the one that is in its file now does not take its place; empty: the file has no other.
  std::string not_renewed = {};
};

// By the name of a listener, "HTTP" or "nodes".
using ShownCertificates = std::map<std::string, ShownCertificate>;

}  // namespace quorate
