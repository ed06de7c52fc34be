#include "security/keys/pem.h"

#include <openssl/pem.h>
#include <openssl/x509.h>

#include <cstring>
#include <vector>

#include "absl/strings/escaping.h"
#include "absl/strings/match.h"
#include "absl/strings/str_format.h"
#include "base/printable.h"
#include "base/status_macros.h"
#include "security/keys/key_chain.h"
#include "security/keys/openssl_call.h"
#include "security/keys/password_ciphers.h"

namespace quorate {
namespace {

constexpr std::string_view kDashes = "-----";

struct Block {
  std::string label;      // "CERTIFICATE"
  std::string_view body;  // between its first and its last line
  std::string_view text;  // all of it
};

absl::Status Damaged(std::string_view label) {
  return absl::InvalidArgumentError(
      absl::StrFormat("the PEM block \"%s\" is corrupt", Printable(label)));
}

// The block that `text` begins with, which is cut off.
absl::StatusOr<Block> TakeBlock(std::string_view* text) {
  const size_t label_end = text->find(kDashes, kPemBegin.size());
  if (label_end > text->find('\n') || label_end == std::string_view::npos) return Damaged("");
  Block block;
  block.label = text->substr(kPemBegin.size(), label_end - kPemBegin.size());
  const std::string last = absl::StrFormat("-----END %s-----", block.label);
  const size_t body = label_end + kDashes.size();
  const size_t end = text->find(last, body);
  if (end == std::string_view::npos) return Damaged(block.label);
  block.body = text->substr(body, end - body);
  block.text = text->substr(0, end + last.size());
  text->remove_prefix(block.text.size());
  return block;
}

// Empty: it is damaged. Lines may end and be indented in any way.
std::string DerOf(const Block& block) {
  std::string der;
  return absl::Base64Unescape(std::string(block.body), &der) ? der : "";
}

// OpenSSL would ask at the terminal without it.
int GivePassword(char* buffer, int size, int /*writing*/, void* password) {
  const auto& text = *static_cast<const std::string*>(password);
  if (text.size() > static_cast<size_t>(size)) return -1;
  std::memcpy(buffer, text.data(), text.size());
  return static_cast<int>(text.size());
}

// OpenSSL's old way to encrypt a key, which lines "Proc-Type:" and "DEK-Info:" before it describe.
PrivateKey OpenOldKey(const Block& block, std::string password) {
  const Owned<BIO, BIO_free> bio(
      BIO_new_mem_buf(block.text.data(), static_cast<int>(block.text.size())));
  return PrivateKey(PEM_read_bio_PrivateKey(bio.get(), nullptr, GivePassword, &password),
                    EVP_PKEY_free);
}

absl::StatusOr<PrivateKey> ReadKey(const Block& block, const std::string& password) {
  const bool is_old = block.body.find("Proc-Type:") != std::string_view::npos;
  const bool is_encrypted = is_old || block.label == PEM_STRING_PKCS8;
  if (is_encrypted && password.empty()) return absl::InvalidArgumentError("it needs a password");
  if (is_encrypted && !is_old) {
    const auto encrypted = FromDer<d2i_X509_SIG, X509_SIG_free>(DerOf(block));
    if (encrypted == nullptr) return Damaged(block.label);
    return PasswordCiphers().Open(encrypted.get(), password);
  }
  PrivateKey key = is_old ? OpenOldKey(block, password)
                          : FromDer<d2i_AutoPrivateKey, EVP_PKEY_free>(DerOf(block));
  if (key != nullptr) return key;
  if (!is_old) return Damaged(block.label);
  return absl::InvalidArgumentError("its password is wrong, or it is corrupt");
}

}  // namespace

absl::StatusOr<KeyStore> ReadPem(std::string_view text, const std::string& password) {
  const OpenSslErrors errors;
  KeyStore store;
  std::vector<absl::StatusOr<PrivateKey>> keys;
  while (true) {
    const size_t begin = text.find(kPemBegin);
    if (begin == std::string_view::npos) break;
    text.remove_prefix(begin);
    Q_ASSIGN_OR_RETURN(const Block block, TakeBlock(&text));
    if (absl::EndsWith(block.label, "PRIVATE KEY")) {
      keys.push_back(ReadKey(block, password));
    } else if (absl::EndsWith(block.label, "CERTIFICATE")) {
      store.trusted.push_back(FromDer<d2i_X509_AUX, X509_free>(DerOf(block)));
      if (store.trusted.back() == nullptr) return Damaged(block.label);
      // OpenSSL's "TRUSTED CERTIFICATE" can say that a CA is not to be trusted.
      if (X509_get0_reject_objects(store.trusted.back().get()) != nullptr) store.trusted.pop_back();
    }
  }
  // The file was cut off within the first line of a block.
  const std::string_view last_line = text.substr(text.rfind('\n') + 1);
  if (!last_line.empty() && kPemBegin.starts_with(last_line)) return Damaged("");
  if (keys.empty() && store.trusted.empty()) {
    return absl::InvalidArgumentError("there is neither a certificate nor a private key in it");
  }
  for (const absl::StatusOr<PrivateKey>& key : keys) AddKey("", key, store.trusted, &store);
  return store;
}

}  // namespace quorate
