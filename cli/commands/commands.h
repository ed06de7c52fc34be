// cli/commands/commands.h
//
// The commands of the binary, each group in a file of its own.
#pragma once

#include "cli/terminal/command_line.h"

namespace quorate {

// Each adds its commands below the one it is given.
void RegisterServerCommands(Command app);           // server, format, storage, config
void RegisterTopicCommands(Command app);            // topic ...
void RegisterGroupCommands(Command app);            // group ...
void RegisterProduceCommand(Command app);           // produce
void RegisterConsumeCommand(Command app);           // consume
void RegisterReadyCommand(Command app);             // ready
void RegisterKeptClusterCommands(Command cluster);  // cluster up, down, list
void RegisterClusterCommands(Command app);          // cluster ...
void RegisterMoveCommands(Command app);             // broker ..., rebalance
void RegisterUpgradeCommands(Command app);          // upgrade ...
void RegisterBackupCommands(Command app);           // backup ...
void RegisterQuorumCommand(Command app);            // quorum ...
void RegisterTransactionCommands(Command app);      // transaction ...
void RegisterMetadataCommands(Command app);         // metadata ...
void RegisterLogCommands(Command app);              // log ...
void RegisterWhyCommand(Command app);               // why ...
void RegisterDoctorCommand(Command app);            // doctor
void RegisterTopCommand(Command app);               // top
void RegisterQuickstartCommand(Command app);        // quickstart
void RegisterSecurityCommands(Command app);         // security ...
void RegisterUserCommands(Command app);             // user ...
void RegisterAclCommands(Command app);              // acl ...
void RegisterTokenCommands(Command app);            // token ...
void RegisterQuotaCommands(Command app);            // quota ...
void RegisterSchemaCommands(Command app);           // schema ...
void RegisterChaosCommands(Command app);            // chaos ...
void RegisterSimulateCommand(Command app);          // simulate
void RegisterKafkaDumpLog(Command app);             // kafka-dump-log
void RegisterKafkaFeatures(Command app);            // kafka-features
void RegisterKafkaMetadataQuorum(Command app);      // kafka-metadata-quorum
void RegisterKafkaMetadataShell(Command app);       // kafka-metadata-shell
void RegisterKafkaAcls(Command app);                // kafka-acls
void RegisterKafkaReassign(Command app);            // kafka-reassign-partitions

// Those under `config` that ask a cluster: list, describe, set, unset.
void RegisterConfigCommands(Command config);
// cluster init
void RegisterClusterInit(Command cluster);
// backup create
void RegisterBackupCreate(Command backup);
// topic offsets
void RegisterTopicOffsets(Command topic);

// Those under `cluster` that Kafka has too: id, api-versions.
void RegisterClusterFacts(Command cluster);

}  // namespace quorate
