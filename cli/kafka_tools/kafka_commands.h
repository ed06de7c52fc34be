// cli/kafka_tools/kafka_commands.h
//
// The commands that have the names, flags and output of Kafka's tools.
#pragma once

#include "cli/terminal/command_line.h"

namespace quorate {

void RegisterKafkaAcls(Command app);
void RegisterKafkaFeatures(Command app);
void RegisterKafkaMetadataQuorum(Command app);
void RegisterKafkaReassign(Command app);

}  // namespace quorate
