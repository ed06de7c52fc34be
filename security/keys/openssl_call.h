// security/keys/openssl_call.h
//
// What code that calls OpenSSL needs: owners of its objects, and the reasons of failed calls.
//
//   const OpenSslErrors errors;
//   const Owned<BIO, BIO_free> bio(BIO_new(BIO_s_mem()));
//   if (bio == nullptr) return absl::InternalError(errors.Last());
#pragma once

#include <memory>
#include <string>
#include <string_view>
#include <type_traits>

namespace quorate {

template <auto free_function>
struct FreeBy {
  template <typename T>
  void operator()(T* object) const {
    free_function(object);
  }
};

template <typename T, auto free_function>
using Owned = std::unique_ptr<T, FreeBy<free_function>>;

// OpenSSL keeps the reasons of failed calls in a queue of the thread, where a TLS connection would
// take them for its own. Those that come up while one of these lives are gone with it.
class OpenSslErrors {
 public:
  OpenSslErrors();
  ~OpenSslErrors();
  OpenSslErrors(const OpenSslErrors&) = delete;
  OpenSslErrors& operator=(const OpenSslErrors&) = delete;

  // Why the last call failed, in OpenSSL's words.
  std::string Last() const;
};

// The same bytes, as OpenSSL takes them.
inline const unsigned char* Unsigned(std::string_view bytes) {
  return reinterpret_cast<const unsigned char*>(bytes.data());
}

// Compares two secrets. The time depends on their sizes, and not on their content.
bool EqualInConstantTime(std::string_view a, std::string_view b);

// Reads DER by one of OpenSSL's functions; null if it is damaged:
//
//   const auto file = FromDer<d2i_PKCS12, PKCS12_free>(bytes);
template <auto read, auto free_function>
auto FromDer(std::string_view der) {
  const unsigned char* at = Unsigned(der);
  auto* object = read(nullptr, &at, static_cast<long>(der.size()));
  return Owned<std::remove_pointer_t<decltype(object)>, free_function>(object);
}

}  // namespace quorate
