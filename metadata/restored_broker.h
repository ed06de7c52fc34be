// metadata/restored_broker.h
//
// A restore registers each broker in advance, fenced and without listeners, and marks its log
// directories (DirectoryNote::served_by). The controller lets only a process with all those
// directories take over, because the metadata says that its replicas are complete.
//
// Pure.
#pragma once

#include <string>

#include "metadata/metadata_image.h"

namespace quorate {

// True from a restore until the broker first registers.
inline bool AwaitsRestoredBroker(const BrokerImage& broker) {
  return broker.fenced && broker.epoch == BrokerEpoch(0) && broker.listeners.empty();
}

// The mark of each of the broker's `directories`, which also tells their number.
inline Uuid RestoredDirectoryMark(const BrokerImage& broker, size_t directories) {
  std::string bytes = broker.incarnation.ToBytes();
  bytes.back() = static_cast<char>(directories);
  return Uuid::FromBytes(bytes);
}

}  // namespace quorate
