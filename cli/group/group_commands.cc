// The commands of quorate group, and their options.
#include "cli/group/group_commands.h"

#include <memory>

#include "cli/group/group_options.h"
#include "cli/group/kafka_group_text.h"
#include "cli/terminal/command_line.h"

namespace quorate {
namespace {

using SharedGroupOptions = std::shared_ptr<GroupOptions>;

Command AddGroupVerb(Command noun, const std::string& verb, const std::string& sentence,
                     const SharedGroupOptions& options, int (*run)(const GroupOptions&)) {
  Command command = noun.AddCommand(verb, sentence);
  AddClientOptions(command, &options->client);
  command
      .AddFlag("--kafka-output", &options->kafka_output,
               "Print what kafka-consumer-groups.sh prints")
      .Excludes(command.Get("--output"));
  command.OnRun([options, run] {
    const int code = run(*options);
    const bool has_failed = code != kExitDone && code != kExitUsage;
    // Kafka's tool says so on stdout, and its exit code is 0.
    if (options->kafka_output && has_failed)
      return ReportAsKafka(KafkaFailure("the error reported on standard error"));
    return code;
  });
  return command;
}

// `needed`: whether a group has to be named.
void AddGroups(Command command, const SharedGroupOptions& options, bool needed) {
  const Option groups =
      command.Add("group,--group", &options->groups, "One or more group ids").TakesWords();
  command.AddFlag("--all-groups", &options->all_groups, "All consumer groups").Excludes(groups);
  // Without any, Kafka's tool wants --all-groups.
  command.RequireIf(groups, [options, needed] {
    return !options->all_groups && (needed || options->kafka_output);
  });
}

void AddTopics(Command command, const SharedGroupOptions& options) {
  const Option topics =
      command.Add("-t,--topic", &options->topics,
                  "A topic, or some of its partitions as orders:0,2; may be repeated");
  command
      .AddFlag("--all-topics", &options->all_topics,
               "All topics for which the group has committed offsets")
      .Excludes(topics);
}

void AddGroupList(Command noun, const SharedGroupOptions& options) {
  Command list = AddGroupVerb(noun, "list", "List groups", options, &ListGroups);
  list.Add("--state", &options->list.states, "Only groups in these states, such as Stable,Empty");
  list.Add("--type", &options->list.types,
           "Only groups of these types: classic, consumer, share, streams");
  list.Footer("Examples:\n  quorate group list\n  quorate group list --state Empty -o json");
}

void AddGroupDescribe(Command noun, const SharedGroupOptions& options) {
  Command describe =
      AddGroupVerb(noun, "describe", "Show the offsets, consumer lag and members of groups",
                   options, &DescribeGroups);
  AddGroups(describe, options, /*needed=*/false);
  const Option offsets = describe.AddFlag("--offsets", &options->show.offsets,
                                          "Show the offset and lag of each partition (default)");
  const Option members =
      describe
          .AddFlag("--members", &options->show.members, "Show the members and their assignments")
          .Excludes(offsets);
  describe.AddFlag("--state", &options->show.state, "Show only the state of the group")
      .Excludes(offsets)
      .Excludes(members);
  describe.AddFlag("--verbose", &options->show.verbose, "More columns")
      .Needs(describe.Get("--kafka-output"));
  describe.Footer(
      "To find the cause of consumer lag, use `quorate why group`.\n"
      "Examples:\n"
      "  quorate group describe billing\n"
      "  quorate group describe --members -o json");
}

void AddReset(Command noun, const SharedGroupOptions& options) {
  Command reset =
      AddGroupVerb(noun, "reset", "Reset the offsets of a group that has no active members",
                   options, &ResetGroups);
  AddGroups(reset, options, /*needed=*/true);
  AddTopics(reset, options);
  GoalWords& goal = options->goal;
  reset.AddFlag("--to-earliest", &goal.to_earliest, "Reset to the earliest offset");
  reset.AddFlag("--to-latest", &goal.to_latest, "Reset to the latest offset");
  reset.AddFlag("--to-current", &goal.to_current,
                "Keep the committed offset, or use the latest offset if there is none");
  reset.Add("--to-offset", &goal.to_offset, "Reset to this offset");
  reset.Add("--shift-by", &goal.shift_by, "Shift the offsets by this number; -10 shifts backward");
  reset.Add("--to-datetime", &goal.to_datetime,
            "Reset to the first record since this time, such as 2026-12-19T03:14:07.000 (UTC)");
  reset.Add("--by-duration", &goal.by_duration, "Reset to this long ago, such as PT2H30M or 2h30m");
  reset.Add("--from-file", &goal.from_file, "Reset to the offsets in a file written by --export");
  reset.AddFlag("--share", &options->is_share, "Create a missing group as a share group");
  reset.AddFlag("--export", &options->export_csv, "Print the offsets as lines for --from-file");
  const Option yes = reset.AddFlag("-y,--yes,--execute", &options->yes, "Do not ask");
  reset.AddFlag("--dry-run", &options->dry_run, "Only show the new offsets").Excludes(yes);
  reset.Footer(
      "An offset that is out of range becomes the partition's earliest or latest offset.\n"
      "Examples:\n"
      "  quorate group reset billing --topic orders --to-earliest --dry-run\n"
      "  quorate group reset billing --topic orders:0,2 --by-duration 2h --yes\n"
      "  quorate group reset billing --all-topics --to-current --export --dry-run > offsets.csv");
}

void AddGroupDelete(Command noun, const SharedGroupOptions& options) {
  Command remove = AddGroupVerb(noun, "delete", "Delete groups without members, with their offsets",
                                options, &DeleteGroups);
  AddGroups(remove, options, /*needed=*/true);
  const Option yes = remove.AddFlag("-y,--yes", &options->yes, "Do not ask");
  remove.AddFlag("--dry-run", &options->dry_run, "Only show what would be deleted").Excludes(yes);
  remove.Footer("Examples:\n  quorate group delete billing --yes\n  quorate group delete a b");
}

void AddDeleteOffsets(Command noun, const SharedGroupOptions& options) {
  Command remove =
      AddGroupVerb(noun, "delete-offsets", "Delete a group's committed offsets for some topics",
                   options, &DeleteGroupOffsets);
  remove.Add("group,--group", &options->groups, "The group's name").Required();
  AddTopics(remove, options);
  remove.RequireIf(remove.Get("--topic"), [options] { return !options->all_topics; });
  const Option yes = remove.AddFlag("-y,--yes", &options->yes, "Do not ask");
  remove.AddFlag("--dry-run", &options->dry_run, "Only show what would be deleted").Excludes(yes);
  remove.Footer("Example:\n  quorate group delete-offsets billing --topic orders:0,2 --yes");
}

void AddValidateRegex(Command noun, const SharedGroupOptions& options) {
  Command validate =
      AddGroupVerb(noun, "validate-regex", "Check the syntax of a subscription pattern", options,
                   &ValidateGroupRegex);
  validate.Add("pattern,--pattern", &options->pattern, "A regular expression in RE2 syntax")
      .Required();
  validate.Footer(
      "Brokers evaluate the patterns of group.protocol=consumer. This check needs no cluster.\n"
      "Example:\n  quorate group validate-regex 'orders-.*'");
}

}  // namespace

void RegisterGroupCommands(Command app) {
  const Command noun = app.AddCommand("group", "List, describe, reset and delete consumer groups");
  // Each verb has its own: the same words mean something else in another one.
  AddGroupList(noun, std::make_shared<GroupOptions>());
  AddGroupDescribe(noun, std::make_shared<GroupOptions>());
  AddReset(noun, std::make_shared<GroupOptions>());
  AddGroupDelete(noun, std::make_shared<GroupOptions>());
  AddDeleteOffsets(noun, std::make_shared<GroupOptions>());
  AddValidateRegex(noun, std::make_shared<GroupOptions>());
}

}  // namespace quorate
