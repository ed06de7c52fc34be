#include "security/keys/key_chain.h"

#include <openssl/x509.h>

#include <algorithm>
#include <utility>

#include "absl/strings/str_format.h"
#include "base/printable.h"
#include "security/keys/openssl_call.h"
#include "security/keys/trust.h"

namespace quorate {
namespace {

std::vector<Certificate> ChainOf(const PrivateKey& key,
                                 const std::vector<Certificate>& certificates) {
  std::vector<Certificate> chain;
  const auto is_next = [&key, &chain](const Certificate& candidate) {
    if (chain.empty()) return X509_check_private_key(candidate.get(), key.get()) == 1;
    return IsSignedBy(chain.back(), candidate) &&
           std::none_of(chain.begin(), chain.end(), [&candidate](const Certificate& known) {
             return X509_cmp(known.get(), candidate.get()) == 0;
           });
  };
  while (chain.empty() || !IsSignedBy(chain.back(), chain.back())) {
    const auto next = std::find_if(certificates.begin(), certificates.end(), is_next);
    if (next == certificates.end()) break;
    chain.push_back(*next);
  }
  return chain;
}

}  // namespace

void AddKey(const std::string& alias, const absl::StatusOr<PrivateKey>& key,
            const std::vector<Certificate>& certificates, KeyStore* store) {
  const OpenSslErrors errors;
  std::vector<Certificate> chain;
  if (key.ok()) chain = ChainOf(*key, certificates);
  if (!chain.empty()) {
    store->keys.push_back({alias, *key, std::move(chain)});
  } else if (store->unread_keys.ok()) {
    const std::string name = alias.empty() ? "" : absl::StrFormat(" \"%s\"", Printable(alias));
    const std::string reason =
        key.ok() ? "none of the certificates belongs to it" : std::string(key.status().message());
    store->unread_keys =
        absl::InvalidArgumentError(absl::StrFormat("private key%s: %s", name, reason));
  }
}

}  // namespace quorate
