#include "security/tls/session_tickets.h"

#include <openssl/ssl.h>

#include <string_view>

#include "security/keys/openssl_call.h"

namespace quorate {
namespace {

// A resumed session has no verified chain, and keeps the time of its earlier ticket.
int AddExpiryToTicket(SSL* ssl, void* /*unused*/) {
  const STACK_OF(X509)* const chain = SSL_get0_verified_chain(ssl);
  const ASN1_TIME* earliest = nullptr;
  for (int i = 0; i < sk_X509_num(chain); ++i) {
    const ASN1_TIME* const end = X509_get0_notAfter(sk_X509_value(chain, i));
    if (earliest == nullptr || ASN1_TIME_compare(end, earliest) < 0) earliest = end;
  }
  if (earliest == nullptr) return 1;
  unsigned char* der = nullptr;
  const int size = i2d_ASN1_TIME(earliest, &der);
  if (size <= 0) return 0;
  const int added = SSL_SESSION_set1_ticket_appdata(SSL_get_session(ssl), der, size);
  OPENSSL_free(der);
  return added;
}

SSL_TICKET_RETURN CheckTicket(SSL* /*ssl*/, SSL_SESSION* session, const unsigned char* /*key_name*/,
                              size_t /*key_name_size*/, SSL_TICKET_STATUS status,
                              void* /*unused*/) {
  if (status != SSL_TICKET_SUCCESS && status != SSL_TICKET_SUCCESS_RENEW)
    return SSL_TICKET_RETURN_IGNORE_RENEW;
  if (SSL_SESSION_get0_peer(session) != nullptr) {
    const OpenSslErrors errors;
    void* der = nullptr;
    size_t size = 0;
    SSL_SESSION_get0_ticket_appdata(session, &der, &size);
    const auto end =
        FromDer<d2i_ASN1_TIME, ASN1_TIME_free>(std::string_view(static_cast<char*>(der), size));
    if (end == nullptr || X509_cmp_current_time(end.get()) <= 0)
      return SSL_TICKET_RETURN_IGNORE_RENEW;
  }
  return status == SSL_TICKET_SUCCESS ? SSL_TICKET_RETURN_USE : SSL_TICKET_RETURN_USE_RENEW;
}

}  // namespace

void UseExpiringTickets(ssl_ctx_st* context) {
  SSL_CTX_clear_options(context, SSL_OP_NO_TICKET);
  SSL_CTX_set_session_ticket_cb(context, AddExpiryToTicket, CheckTicket, nullptr);
}

}  // namespace quorate
