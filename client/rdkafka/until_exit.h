// client/rdkafka/until_exit.h
//
// rd_kafka_destroy can abort the process when a connection fails at the same moment (librdkafka
// issue 3608). A command that ends with its client therefore never destroys it.
#pragma once

#include <memory>

namespace quorate {

// From now on, exit() flushes the C streams and skips all earlier exit handlers and destructors,
// which would take OpenSSL away from threads that still run.
void SkipCleanupAtExit();

// `client` and its threads live until the process ends.
template <typename Client>
Client& KeepUntilExit(std::unique_ptr<Client> client) {
  SkipCleanupAtExit();
  return *client.release();
}

}  // namespace quorate
