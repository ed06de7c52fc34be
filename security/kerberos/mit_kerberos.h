// security/kerberos/mit_kerberos.h
//
// Kerberos contexts from MIT's GSSAPI library, which is loaded at the first call. Its configuration
// is $KRB5_CONFIG, or -Djava.security.krb5.conf in $KAFKA_OPTS, or the machine's.
//
// BLOCKS: files; an initiator also waits for the KDC, which an acceptor never contacts.
// ERRORS: kFailedPrecondition: the library is missing. kUnauthenticated with its reason.
#pragma once

#include <memory>
#include <string>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "security/kerberos/gss_context.h"
#include "security/login/jaas.h"

namespace quorate {

// Who a process is in Kerberos, and where its keys or tickets are. A value.
struct KerberosIdentity {
  std::string principal = {};     // empty: the default; "*": an acceptor for all of its keytab
  std::string keytab = {};        // empty: an initiator uses the ticket cache
  std::string ticket_cache = {};  // empty: the default
};

// Reads the options of a Krb5LoginModule. Pure.
KerberosIdentity KerberosIdentityOf(const JaasModule& module);

// The keytab is checked now, and read again for each ticket. The file `replay_cache` is created at
// the first ticket. Without a configured default realm, that of the principal applies.
absl::StatusOr<std::shared_ptr<const GssAcceptor>> NewKerberosAcceptor(
    const KerberosIdentity& identity, const std::string& replay_cache);

// A context for `service`/`host`, with mutual authentication. Tickets from a keytab stay in memory.
absl::StatusOr<std::unique_ptr<GssContext>> NewKerberosInitiator(const KerberosIdentity& identity,
                                                                 const std::string& service,
                                                                 const std::string& host);

// Makes `identity` the default of this process, which is the only one that librdkafka can use.
// REQUIRES: no other thread reads the environment, unless the same identity was set before.
absl::Status SetDefaultKerberosIdentity(const KerberosIdentity& identity);

}  // namespace quorate
