// node/sasl_startup.h
#pragma once

#include "absl/status/status.h"
#include "base/file_system.h"
#include "node/config/server_config.h"

namespace quorate {

// Loads the libraries, keytabs and truststores that the listeners of `config` need for OAUTHBEARER
// and GSSAPI, and adds them to those listeners. It writes no file and uses no network.
// BLOCKS. ERRORS: kInvalidArgument, naming the key.
absl::Status LoadSaslCredentials(FileSystem& files, ServerConfig* config);

}  // namespace quorate
