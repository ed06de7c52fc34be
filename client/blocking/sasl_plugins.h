// client/blocking/sasl_plugins.h
#pragma once

namespace quorate {

// Points Cyrus SASL, which librdkafka uses for Kerberos, to the plugin in this binary's package,
// because the machine's may not fit the bundled libraries. $SASL_PATH takes precedence.
// REQUIRES: librdkafka has created no client yet.
void UseBundledSaslPlugins();

}  // namespace quorate
