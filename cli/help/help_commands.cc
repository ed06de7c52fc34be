#include "cli/help/help_commands.h"

#include <memory>
#include <vector>

#include "absl/status/status.h"
#include "cli/terminal/command_help.h"
#include "cli/terminal/completion.h"
#include "cli/terminal/help_page.h"
#include "cli/terminal/output.h"
#include "cli/terminal/table.h"
#include "cli/terminal/terminal.h"
#include "cli/terminal/usage.h"

namespace quorate {
namespace {

int PrintHelpOf(const CommandHelp& root, const std::vector<std::string>& words) {
  const CommandHelp* command = &root;
  for (const std::string& word : words) {
    if (const CommandHelp* const below = command->CommandNamed(word)) {
      command = below;
      continue;
    }
    NamedCommand named{.name = command->path, .options = {}, .commands = {}, .left_over = {word}};
    for (const CommandHelp& one : command->commands) named.commands.push_back(one.names.front());
    return ReportUsage(command->path, absl::InvalidArgumentError(AboutLeftOver({named})),
                       command->path + " --help");
  }
  Print(HelpPage(*command, TerminalWidth()));
  return kExitDone;
}

void ArrangeFirstPage(CommandLine* line) {
  line->Introduce(
      "Bootstrap a cluster, on this machine or on several:\n"
      "  quorate quickstart\n"
      "  quorate cluster init prod --node 1=kafka-1 --node 2=kafka-2 --node 3=kafka-3\n"
      "Prove that a cluster, or your application, survives failures:\n"
      "  quorate chaos run\n"
      "  quorate chaos run --input orders --results invoices -- ./billing\n"
      "Inspect the metadata log, to see who changed what and why:\n"
      "  quorate metadata log\n"
      "  quorate metadata blame orders");
  line->GroupCommands("Commands to run a cluster",
                      {"quickstart", "cluster", "server", "format", "ready", "config", "broker",
                       "rebalance", "quorum", "upgrade", "backup", "kubernetes"});
  line->GroupCommands("Commands to test under failures", {"chaos", "simulate"});
  line->GroupCommands("Commands to inspect and troubleshoot",
                      {"metadata", "why", "doctor", "top", "log"});
  line->GroupCommands("Commands for topics and records",
                      {"topic", "produce", "consume", "group", "transaction", "schema"});
  line->GroupCommands("Commands for security", {"security", "user", "acl", "token", "quota"});
  line->GroupCommands("Commands for help", {"help", "version", "completion"});
  line->GroupCommands(
      "Commands with the names of Kafka's tools",
      {"kafka-acls", "kafka-cluster", "kafka-dump-log", "kafka-features", "kafka-metadata-quorum",
       "kafka-metadata-shell", "kafka-reassign-partitions", "storage"});
  line->GroupOptions("Connection options",
                     {"--bootstrap-server", "--bootstrap-controller", "--controllers",
                      "--command-config", "--as-node", "--registry-url", "--timeout-ms"});
}

}  // namespace

void RegisterHelpCommands(CommandLine* line, const std::string& version) {
  Command root = line->root();
  auto words = std::make_shared<std::vector<std::string>>();
  Command help = root.AddCommand("help", "Show the help of a command");
  help.Add("command", words.get(), "The command; without it, the list of commands").TakesWords();
  help.OnRun([line, words] { return PrintHelpOf(line->Describe(), *words); });
  help.Footer("Example:\n  quorate help topic create");

  root.AddCommand("version", "Print the version").OnRun([version] {
    PrintLine(version);
    return +kExitDone;
  });

  auto shell = std::make_shared<std::string>();
  Command completion = root.AddCommand("completion", "Print the completion script for a shell");
  completion.Add("shell", shell.get(), "The shell").Required().OneOf(CompletionShells());
  completion.OnRun([shell] {
    Print(CompletionScript(*shell));
    return +kExitDone;
  });
  completion.Footer(
      "The Debian package installs these scripts. Otherwise, add one of the examples to your\n"
      "shell's startup file.\n"
      "Examples:\n"
      "  source <(quorate completion bash)\n"
      "  source <(quorate completion zsh)\n"
      "  quorate completion fish | source");
  ArrangeFirstPage(line);
}

}  // namespace quorate
