// cli/kafka_tools/kafka_tools.h
//
// The binary started by the name of one of Kafka's tools, as by a link kafka-topics.sh: its command
// line becomes that of the command here that does the same.
//
// Pure, except for RunTranslated.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "cli/kafka_tools/kafka_options.h"

namespace quorate {

// Whether `program`, a path, is one of Kafka's tools that are served.
bool IsKafkaTool(std::string_view program);

// `words` (the program's name, then its arguments) as this binary takes them. They stay as they are
// if it was not started as one of Kafka's tools. What the command does not know of is left for it
// to refuse.
std::vector<std::string> NativeCommandLine(std::vector<std::string> words,
                                           ToolRemarks* remarks = nullptr);

// Prints the remarks, and calls `run` with the NativeCommandLine unless they refuse it. Returns the
// exit code.
int RunTranslated(const std::vector<std::string>& words,
                  int (*run)(const std::vector<std::string>&));

}  // namespace quorate
