// cli/logs/log_commands.h
//
// The commands below `quorate log`, which work on the files of partitions without a cluster.
#pragma once

#include <string>

#include "base/file_system.h"
#include "cli/terminal/command_line.h"

namespace quorate {

void RegisterLogCommands(Command app);
void RegisterKafkaDumpLog(Command app);
void RegisterLogDump(Command log);
// `quorate log dump` for one file; returns the exit code.
int DumpLogFile(const std::string& path);

// `path` as a person typed it, made absolute and without a slash at its end.
std::string PlainPath(const std::string& path);

// Says on standard error if the log directory of a stopped node has records that its segments may
// lack.
void NoteUnreplayedWal(FileSystem& files, const std::string& directory);

}  // namespace quorate
