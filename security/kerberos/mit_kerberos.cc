#include "security/kerberos/mit_kerberos.h"

#include <gssapi/gssapi.h>
#include <gssapi/gssapi_ext.h>
#include <krb5.h>

#include <cstdlib>
#include <string_view>
#include <utility>
#include <vector>

#include "absl/strings/match.h"
#include "absl/strings/str_format.h"
#include "absl/strings/strip.h"
#include "base/shared_library.h"
#include "base/status_macros.h"
#include "security/login/java_options.h"

namespace quorate {
namespace {

// The functions and constants of MIT Kerberos.
struct Gss {
  Gss() {
    const std::string file = FileInKafkaOpts("java.security.krb5.conf");
    if (!file.empty()) setenv("KRB5_CONFIG", file.c_str(), 0);
  }

  SharedLibrary library{"libgssapi_krb5.so.2", "libgssapi-krb5-2"};
  Q_LIBRARY_FUNCTION(gss_accept_sec_context);
  Q_LIBRARY_FUNCTION(gss_acquire_cred_from);
  Q_LIBRARY_FUNCTION(gss_delete_sec_context);
  Q_LIBRARY_FUNCTION(gss_display_name);
  Q_LIBRARY_FUNCTION(gss_display_status);
  Q_LIBRARY_FUNCTION(gss_import_name);
  Q_LIBRARY_FUNCTION(gss_init_sec_context);
  Q_LIBRARY_FUNCTION(gss_inquire_context);
  Q_LIBRARY_FUNCTION(gss_release_buffer);
  Q_LIBRARY_FUNCTION(gss_release_cred);
  Q_LIBRARY_FUNCTION(gss_release_name);
  Q_LIBRARY_FUNCTION(gss_unwrap);
  Q_LIBRARY_FUNCTION(gss_wrap);
  Q_LIBRARY_FUNCTION(krb5_free_context);
  Q_LIBRARY_FUNCTION(krb5_free_default_realm);
  Q_LIBRARY_FUNCTION(krb5_get_default_realm);
  Q_LIBRARY_FUNCTION(krb5_init_context);
  const gss_OID* mechanism = static_cast<gss_OID*>(library.Find("gss_mech_krb5"));
  const gss_OID* principal_type = static_cast<gss_OID*>(library.Find("GSS_KRB5_NT_PRINCIPAL_NAME"));
  const gss_OID* service_type = static_cast<gss_OID*>(library.Find("GSS_C_NT_HOSTBASED_SERVICE"));
};

using GssName = std::shared_ptr<gss_name_struct>;
using GssCredential = std::shared_ptr<gss_cred_id_struct>;

// Copies a buffer of the library, and releases it.
std::string TakeGssBuffer(const Gss& gss, gss_buffer_desc buffer) {
  std::string bytes(std::string_view(static_cast<const char*>(buffer.value), buffer.length));
  OM_uint32 minor = 0;
  gss.gss_release_buffer(&minor, &buffer);
  return bytes;
}

// The library renumbers its minor codes, so only the text identifies this failure.
bool IsKdcUnreachable(const std::string& reason) {
  return absl::StrContains(reason, "KDC for realm") || absl::StrContains(reason, "KDC in realm");
}

absl::Status GssStatus(const Gss& gss, OM_uint32 major, OM_uint32 minor) {
  if (GSS_ERROR(major) == 0) return absl::OkStatus();
  const auto describe = [&gss](OM_uint32 code, int type) {
    OM_uint32 ignored = 0;
    OM_uint32 position = 0;
    gss_buffer_desc text{};
    gss.gss_display_status(&ignored, code, type, GSS_C_NO_OID, &position, &text);
    return TakeGssBuffer(gss, text);
  };
  // The minor code is more precise. The library also maps the absence of one to a nonzero number.
  std::string reason = minor == 0 ? "" : describe(minor, GSS_C_MECH_CODE);
  if (reason.empty() || reason == "Success") reason = describe(major, GSS_C_GSS_CODE);
  if (IsKdcUnreachable(reason))
    reason += "; check that the KDC is reachable, and its address in krb5.conf";
  return absl::UnauthenticatedError("Kerberos: " + reason);
}

template <typename Object>
std::shared_ptr<Object> OwnGssObject(Object* object, OM_uint32 (*release)(OM_uint32*, Object**)) {
  return {object, [release](Object* owned) {
            OM_uint32 minor = 0;
            release(&minor, &owned);
          }};
}

absl::StatusOr<GssName> ImportGssName(const Gss& gss, std::string text, gss_OID type) {
  if (text.empty() || text == "*") return GssName();
  OM_uint32 minor = 0;
  gss_buffer_desc buffer{text.size(), text.data()};
  gss_name_t name = GSS_C_NO_NAME;
  const OM_uint32 major = gss.gss_import_name(&minor, &buffer, type, &name);
  Q_RETURN_IF_ERROR(GssStatus(gss, major, minor));
  return OwnGssObject(name, gss.gss_release_name);
}

// The credential is for Kerberos only: SPNEGO is not part of RFC 4752, and IAKERB would let a
// client make the broker contact a KDC.
absl::StatusOr<GssCredential> AcquireGssCredential(const Gss& gss, const std::string& principal,
                                                   gss_cred_usage_t usage,
                                                   std::vector<gss_key_value_element_desc> places) {
  Q_ASSIGN_OR_RETURN(const GssName name, ImportGssName(gss, principal, *gss.principal_type));
  std::erase_if(places, [](const auto& place) { return *place.value == '\0'; });
  const gss_key_value_set_desc store{static_cast<OM_uint32>(places.size()), places.data()};
  gss_OID_set_desc mechanisms{1, *gss.mechanism};
  OM_uint32 minor = 0;
  OM_uint32 lifetime = 0;  // Asking for it makes the library obtain the ticket now.
  gss_cred_id_t credential = GSS_C_NO_CREDENTIAL;
  const OM_uint32 major =
      gss.gss_acquire_cred_from(&minor, name.get(), GSS_C_INDEFINITE, &mechanisms, usage,
                                places.empty() ? nullptr : &store, &credential, nullptr, &lifetime);
  Q_RETURN_IF_ERROR(GssStatus(gss, major, minor));
  GssCredential owned = OwnGssObject(credential, gss.gss_release_cred);
  if (usage == GSS_C_INITIATE && lifetime == 0)
    return absl::UnauthenticatedError("Kerberos: the ticket has expired");
  return owned;
}

std::string TicketCacheOf(const KerberosIdentity& identity) {
  if (identity.keytab.empty()) return identity.ticket_cache;
  return absl::StrFormat("MEMORY:%s,%s", identity.principal, identity.keytab);
}

absl::StatusOr<GssCredential> InitiatorCredential(const Gss& gss,
                                                  const KerberosIdentity& identity) {
  const std::string cache = TicketCacheOf(identity);
  auto credential =
      AcquireGssCredential(gss, identity.principal, GSS_C_INITIATE,
                           {{"client_keytab", identity.keytab.c_str()}, {"ccache", cache.c_str()}});
  if (credential.ok() || IsKdcUnreachable(credential.status().ToString())) return credential;
  return absl::UnauthenticatedError(absl::StrFormat(
      "%s; %s", credential.status().message(),
      identity.keytab.empty() ? "run kinit, or set keyTab and principal in sasl.jaas.config"
                              : "check the principal and the keytab " + identity.keytab));
}

// An initiator's context if it has a target, and otherwise an acceptor's.
class MitContext final : public GssContext {
 public:
  MitContext(const Gss& gss, GssCredential credential, GssName target)
      : gss_(gss), credential_(std::move(credential)), target_(std::move(target)) {}
  ~MitContext() override {
    OM_uint32 minor = 0;
    gss_.gss_delete_sec_context(&minor, &context_, GSS_C_NO_BUFFER);
  }
  MitContext(const MitContext&) = delete;
  MitContext& operator=(const MitContext&) = delete;

  absl::StatusOr<std::string> Establish(std::string token) override {
    constexpr OM_uint32 kWanted = GSS_C_MUTUAL_FLAG | GSS_C_SEQUENCE_FLAG | GSS_C_INTEG_FLAG;
    OM_uint32 minor = 0;
    gss_buffer_desc in{token.size(), token.data()};
    gss_buffer_desc out{};
    const OM_uint32 major =
        target_ != nullptr
            ? gss_.gss_init_sec_context(&minor, credential_.get(), &context_, target_.get(),
                                        *gss_.mechanism, kWanted, 0, nullptr, &in, nullptr, &out,
                                        nullptr, nullptr)
            : gss_.gss_accept_sec_context(&minor, &context_, credential_.get(), &in, nullptr,
                                          nullptr, nullptr, &out, nullptr, nullptr, nullptr);
    if (major == GSS_S_COMPLETE) ReadNames();
    Q_ASSIGN_OR_RETURN(std::string next, Result(major, minor, out));
    if (initiator_.starts_with("WELLKNOWN/ANONYMOUS@"))
      return absl::UnauthenticatedError("Kerberos: the ticket is anonymous");
    // The library would let a client retry without end after a token of an unknown type.
    if (target_ == nullptr && !established())
      return absl::UnauthenticatedError("Kerberos: the token is not a service ticket");
    return next;
  }
  bool established() const override { return !initiator_.empty(); }
  std::string initiator() const override { return initiator_; }
  std::string acceptor() const override { return acceptor_; }

  absl::StatusOr<std::string> Wrap(std::string message) override {
    OM_uint32 minor = 0;
    gss_buffer_desc in{message.size(), message.data()};
    gss_buffer_desc out{};
    const OM_uint32 major =
        gss_.gss_wrap(&minor, context_, 0, GSS_C_QOP_DEFAULT, &in, nullptr, &out);
    return Result(major, minor, out);
  }
  absl::StatusOr<std::string> Unwrap(std::string token) override {
    OM_uint32 minor = 0;
    gss_buffer_desc in{token.size(), token.data()};
    gss_buffer_desc out{};
    const OM_uint32 major = gss_.gss_unwrap(&minor, context_, &in, &out, nullptr, nullptr);
    return Result(major, minor, out);
  }

 private:
  absl::StatusOr<std::string> Result(OM_uint32 major, OM_uint32 minor, gss_buffer_desc out) const {
    std::string bytes = TakeGssBuffer(gss_, out);
    Q_RETURN_IF_ERROR(GssStatus(gss_, major, minor));
    return bytes;
  }

  void ReadNames() {
    OM_uint32 minor = 0;
    gss_name_t client = GSS_C_NO_NAME;
    gss_name_t server = GSS_C_NO_NAME;
    gss_.gss_inquire_context(&minor, context_, &client, &server, nullptr, nullptr, nullptr, nullptr,
                             nullptr);
    const auto take = [&](gss_name_t name) {
      gss_buffer_desc text{};
      gss_.gss_display_name(&minor, name, &text, nullptr);
      gss_.gss_release_name(&minor, &name);
      return TakeGssBuffer(gss_, text);
    };
    initiator_ = take(client);
    acceptor_ = take(server);
  }

  const Gss& gss_;
  const GssCredential credential_;
  const GssName target_;
  gss_ctx_id_t context_ = GSS_C_NO_CONTEXT;
  std::string initiator_;
  std::string acceptor_;
};

// A keytab and a replay cache, which the contexts of one listener share.
class MitAcceptor final : public GssAcceptor {
 public:
  MitAcceptor(const Gss& gss, GssCredential credential, std::string realm)
      : gss_(gss), credential_(std::move(credential)), realm_(std::move(realm)) {}

  std::unique_ptr<GssContext> NewContext() const override {
    return std::make_unique<MitContext>(gss_, credential_, nullptr);
  }
  std::string default_realm() const override { return realm_; }

 private:
  const Gss& gss_;
  const GssCredential credential_;
  const std::string realm_;
};

std::string DefaultRealmFor(const Gss& gss, const std::string& principal) {
  const size_t at = principal.rfind('@');
  std::string realm = at == std::string::npos ? "" : principal.substr(at + 1);
  krb5_context context = nullptr;
  if (gss.krb5_init_context(&context) != 0) return realm;
  if (char* configured = nullptr; gss.krb5_get_default_realm(context, &configured) == 0) {
    realm = configured;
    gss.krb5_free_default_realm(context, configured);
  }
  gss.krb5_free_context(context);
  return realm;
}

}  // namespace

KerberosIdentity KerberosIdentityOf(const JaasModule& module) {
  KerberosIdentity identity{.principal = module.Option("principal"),
                            .ticket_cache = module.Option("ticketCache")};
  if (!absl::EqualsIgnoreCase(module.Option("useKeyTab"), "false"))
    identity.keytab = std::string(absl::StripPrefix(module.Option("keyTab"), "file:"));
  return identity;
}

absl::StatusOr<std::shared_ptr<const GssAcceptor>> NewKerberosAcceptor(
    const KerberosIdentity& identity, const std::string& replay_cache) {
  Q_ASSIGN_OR_RETURN(const Gss* const gss, LoadLibrary<Gss>());
  const std::string cache = "file2:" + replay_cache;
  Q_ASSIGN_OR_RETURN(
      GssCredential credential,
      AcquireGssCredential(*gss, identity.principal, GSS_C_ACCEPT,
                           {{"keytab", identity.keytab.c_str()}, {"rcache", cache.c_str()}}));
  return std::make_shared<const MitAcceptor>(*gss, std::move(credential),
                                             DefaultRealmFor(*gss, identity.principal));
}

absl::StatusOr<std::unique_ptr<GssContext>> NewKerberosInitiator(const KerberosIdentity& identity,
                                                                 const std::string& service,
                                                                 const std::string& host) {
  Q_ASSIGN_OR_RETURN(const Gss* const gss, LoadLibrary<Gss>());
  Q_ASSIGN_OR_RETURN(GssCredential credential, InitiatorCredential(*gss, identity));
  Q_ASSIGN_OR_RETURN(GssName target, ImportGssName(*gss, service + "@" + host, *gss->service_type));
  return std::make_unique<MitContext>(*gss, std::move(credential), std::move(target));
}

absl::Status SetDefaultKerberosIdentity(const KerberosIdentity& identity) {
  Q_ASSIGN_OR_RETURN(const Gss* const gss, LoadLibrary<Gss>());
  const auto set = [](const char* variable, const std::string& value) {
    const char* const current = std::getenv(variable);
    if (!value.empty() && (current == nullptr || value != current))
      setenv(variable, value.c_str(), 1);
  };
  set("KRB5CCNAME", TicketCacheOf(identity));
  set("KRB5_CLIENT_KTNAME", identity.keytab);
  if (identity.keytab.empty() && identity.principal.empty()) return absl::OkStatus();
  // The first ticket in the cache selects the principal among those of the keytab.
  return InitiatorCredential(*gss, identity).status();
}

}  // namespace quorate
