// cli/cluster/storage_info.h
//
// Whether a node's directories are formatted, with the output of kafka-storage.sh.
#pragma once

#include "cli/terminal/command_line.h"

namespace quorate {

// Adds `info`, which exits with 1 if it finds a problem.
void RegisterStorageInfo(Command storage);

}  // namespace quorate
