#include "cli/metadata/metadata_shell.h"

#include <fnmatch.h>

#include <algorithm>
#include <cstddef>
#include <map>

#include "absl/strings/ascii.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_split.h"
#include "base/printable.h"
#include "base/status_macros.h"
#include "cli/metadata/metadata_commands.h"
#include "cli/terminal/command_line.h"
#include "cli/terminal/output.h"
#include "cli/terminal/terminal.h"
#include "history/access_words.h"
#include "history/metadata_past.h"
#include "history/moment.h"
#include "history/state_parts.h"

namespace quorate {
namespace {

using Words = std::vector<std::string>;

// -o, --help; but -2h is a moment.
bool IsShellOption(const std::string& word) {
  return word.size() > 1 && word[0] == '-' && (word[1] < '0' || word[1] > '9');
}

// The words before the first option, and the rest.
std::pair<Words, Words> SplitOptions(const Words& words) {
  const auto options = std::ranges::find_if(words, IsShellOption);
  return {{words.begin(), options}, {options, words.end()}};
}

// /image/topics/byName/orders/0 is topics/orders/0.
Words FromKafkaShellPath(Words parts) {
  static const std::map<std::string, std::string> kRoots = {{"acls", "acl"},
                                                            {"clientQuotas", "quota"},
                                                            {"controllers", "kafka_controller"},
                                                            {"delegationToken", "delegation_token"},
                                                            {"features", "feature_level"},
                                                            {"producerIds", "producer_ids"},
                                                            {"scram", "user_credential"}};
  for (const char* level : {"image", "cluster"}) {
    if (!parts.empty() && parts[0] == level) parts.erase(parts.begin());
  }
  if (!parts.empty() && kRoots.contains(parts[0])) parts[0] = kRoots.at(parts[0]);
  if (parts == Words{"provenance"}) return {"feature_level"};  // The first line has the position.
  if (parts.size() < 2) return parts;
  if (parts == Words{"feature_level", "metadataVersion"}) parts[1] = "metadata.version";
  if (parts[1] == (parts[0] == "acl" ? "byId" : "byName")) parts.erase(parts.begin() + 1);
  if (parts.size() == 4 && parts[0] == "topics" && parts[3] == "data")
    parts.pop_back();  // of Kafka 3.4
  if (parts.size() == 3 && parts[0] == "topics" && (parts[2] == "id" || parts[2] == "name"))
    parts.pop_back();
  if (parts[0] != "configs" || parts.size() < 2) return parts;
  const std::string type = parts[1].substr(0, parts[1].find(':'));
  if (type != "TOPIC" && type != "BROKER" && type != "GROUP") return parts;
  parts[1] = type == parts[1] ? std::string(kDefaultConfigs) : parts[1].substr(type.size() + 1);
  parts.insert(parts.begin() + 1, absl::AsciiStrToLower(type) + "s");
  return parts;
}

// `at`: empty for now.
absl::StatusOr<std::optional<LogIndex>> ShellIndexAt(MetadataPast* past, const std::string& at) {
  Q_ASSIGN_OR_RETURN(const Moment moment, ParseMoment(at.empty() ? "now" : at, WallNow()));
  return past->Find(moment);
}

// Without a / before it: that would be a directory's.
void AddPath(const StatePath& path, Words* command) {
  if (!path.parts().empty()) command->push_back(path.ToString());
}

}  // namespace

std::optional<std::vector<std::string>> WordsOf(std::string_view line) {
  Words words;
  bool in_word = false;
  char quote = '\0';
  for (const char c : line) {
    const bool blank = c == ' ' || c == '\t' || c == '\r';
    if (quote == '\0' && blank) {
      in_word = false;
      continue;
    }
    if (!std::exchange(in_word, true)) words.emplace_back();
    if (c == quote) {
      quote = '\0';
    } else if (quote == '\0' && (c == '\'' || c == '"')) {
      quote = c;
    } else {
      words.back() += c;
    }
  }
  if (quote != '\0') return std::nullopt;
  return words;
}

const std::vector<MetadataShell::Verb>& MetadataShell::Verbs() {
  static const std::vector<Verb> kVerbs = {
      {"ls", "[PATH]", "List the entries under a path", &MetadataShell::List},
      {"cd", "[PATH]", "Change the current path; .. goes up", &MetadataShell::Enter},
      {"cat", "[PATH]", "Show the state under a path", &MetadataShell::Cat},
      {"blame", "[PATH]", "Show who changed a path and why, newest first", &MetadataShell::Blame},
      {"diff", "FROM [TO] [PATH]", "Show what changed between two points in time",
       &MetadataShell::Diff},
      {"log", "[OPTIONS]", "Show the metadata log of the current topic or broker",
       &MetadataShell::Log},
      {"at", "[TIME|OFFSET]", "Go to a point in time, or back to the present",
       &MetadataShell::GoTo},
      {"find", "[PATH]", "List all paths under a path", &MetadataShell::Find},
      {"tree", "[PATH]", "Same as cat", &MetadataShell::Cat},
      {"pwd", "", "Print the current path", &MetadataShell::ShowPath},
      {"help", "", "List the commands; cat, blame, diff and log take --help", &MetadataShell::Help},
      {"exit", "", "Quit (or press Ctrl-D)", &MetadataShell::Exit},
  };
  return kVerbs;
}

int MetadataShell::Run(std::string_view line) {
  const std::optional<Words> words = WordsOf(line);
  if (!words) {
    return QuestionExitCode("metadata shell",
                            absl::InvalidArgumentError("a closing quote is missing"));
  }
  if (words->empty() || (*words)[0].starts_with('#')) return kExitDone;
  for (const Verb& verb : Verbs()) {
    if ((*words)[0] != verb.name) continue;
    Words arguments(words->begin() + 1, words->end());
    int code = kExitDone;
    const bool is_pattern = takes_kafka_paths_ && !arguments.empty() &&
                            arguments[0].find_first_of("*?[") != std::string::npos;
    const Words matches = is_pattern ? Expand(arguments[0]) : Words();
    for (const std::string& match : matches) {
      arguments[0] = match;
      code = std::max(code, (this->*verb.run)(arguments));
    }
    if (matches.empty()) code = (this->*verb.run)(arguments);
    FlushOutput();
    return code;
  }
  return QuestionExitCode("metadata shell",
                          absl::InvalidArgumentError(absl::StrFormat(
                              "there is no command '%s'; help lists them", (*words)[0])));
}

std::string MetadataShell::Prompt() const {
  return "/" + path_.ToString() + (at_.empty() ? "" : " before " + at_) + "> ";
}

int MetadataShell::Help(const Words& /*arguments*/) {
  for (const Verb& verb : Verbs()) {
    PrintLine(absl::StrFormat("%-6s %-17s %s", verb.name, verb.usage, verb.sentence));
  }
  return kExitDone;
}

int MetadataShell::Exit(const Words& /*arguments*/) {
  ended_ = true;
  return kExitDone;
}

absl::StatusOr<StatePath> MetadataShell::Resolve(std::string_view typed) const {
  Words parts;
  if (!typed.starts_with('/')) parts = path_.parts();
  for (const auto part : absl::StrSplit(std::string(typed), '/')) {
    if (part == "..") {
      if (!parts.empty()) parts.pop_back();
    } else if (!part.empty() && part != ".") {
      parts.emplace_back(part);
    }
  }
  if (takes_kafka_paths_) parts = FromKafkaShellPath(std::move(parts));
  if (takes_kafka_paths_ && parts.size() > 2 && parts[0] == "topics" && parts[1] == "byId") {
    Q_ASSIGN_OR_RETURN(parts[2], TopicWithId(parts[2]));
    parts[1] = "byName";
    parts = FromKafkaShellPath(std::move(parts));
  }
  if (takes_kafka_paths_ && parts == Words{"topics", "byId"}) parts.pop_back();
  return StatePath::Parse(absl::StrJoin(parts, "/"));
}

absl::StatusOr<std::string> MetadataShell::TopicWithId(const std::string& id) const {
  Q_ASSIGN_OR_RETURN(const auto past, OpenPast(place_));
  Q_ASSIGN_OR_RETURN(const std::optional<LogIndex> index, ShellIndexAt(past.get(), at_));
  Q_ASSIGN_OR_RETURN(PastWalk walk, past->WalkTo(index, RecordFocus::OnLists()));
  for (const auto& [name, topic_id] : walk.image().topic_ids()) {
    if (topic_id.ToString() == id || name == id) return name;  // ls shows the names
  }
  return absl::NotFoundError("no topic has the id " + id);
}

Words MetadataShell::Expand(const std::string& pattern) const {
  Words paths = {pattern.starts_with('/') ? "" : "."};
  for (const std::string& part : Words(absl::StrSplit(pattern, '/', absl::SkipEmpty()))) {
    Words longer;
    for (const std::string& path : paths) {
      Words names = {part};
      if (part.find_first_of("*?[") != std::string::npos) {
        const absl::StatusOr<StatePath> parent = Resolve(path + "/");
        names = parent.ok() ? NamesAt(*parent).value_or(Words()) : Words();
        std::erase_if(names, [&part](const std::string& name) {
          return fnmatch(part.c_str(), name.c_str(), 0) != 0;
        });
      }
      for (const std::string& name : names) longer.push_back(absl::StrFormat("%s/%s", path, name));
    }
    paths = std::move(longer);
  }
  return paths;
}

absl::StatusOr<Words> MetadataShell::NamesAt(const StatePath& path) const {
  Q_ASSIGN_OR_RETURN(const auto past, OpenPast(place_));
  Q_ASSIGN_OR_RETURN(const std::optional<LogIndex> index, ShellIndexAt(past.get(), at_));
  const bool is_list = path.parts().size() < 2;
  past->EndAtDamage();  // The shell has reported it at its start.
  Q_ASSIGN_OR_RETURN(PastWalk walk,
                     past->WalkTo(index, is_list ? RecordFocus::OnLists() : RecordFocus(path)));
  Words names = NamesBelow(walk.image(), path);
  // Says where it went, if it is not there.
  if (names.empty()) Q_RETURN_IF_ERROR(StateBefore(past.get(), index, path).status());
  return names;
}

int MetadataShell::List(const Words& arguments) {
  const absl::StatusOr<StatePath> path = Resolve(arguments.empty() ? "" : arguments[0]);
  if (!path.ok()) return QuestionExitCode("ls", path.status());
  const absl::StatusOr<Words> names = NamesAt(*path);
  if (!names.ok()) return QuestionExitCode("ls", names.status());
  for (const std::string& name : *names) PrintLine(Printable(name));
  return kExitDone;
}

int MetadataShell::Find(const Words& arguments) {
  const auto list = [&]() -> absl::Status {
    Q_ASSIGN_OR_RETURN(const StatePath path, Resolve(arguments.empty() ? "" : arguments[0]));
    Q_ASSIGN_OR_RETURN(const auto past, OpenPast(place_));
    Q_ASSIGN_OR_RETURN(const std::optional<LogIndex> index, ShellIndexAt(past.get(), at_));
    Q_ASSIGN_OR_RETURN(const PastState state, StateBefore(past.get(), index, path));
    for (const StatePart& part : state.parts) {
      const bool has_owner = !OwnerAt(part.path).empty();
      PrintLine(Printable("/" + (has_owner ? part.path.ToShortString() : part.path.ToString())));
    }
    return absl::OkStatus();
  };
  return QuestionExitCode("find", list());
}

int MetadataShell::ShowPath(const Words& /*arguments*/) {
  PrintLine(Printable("/" + path_.ToString()));
  return kExitDone;
}

int MetadataShell::Enter(const Words& arguments) {
  const absl::StatusOr<StatePath> path = Resolve(arguments.empty() ? "/" : arguments[0]);
  if (!path.ok()) return QuestionExitCode("cd", path.status());
  if (const absl::Status status = NamesAt(*path).status(); !status.ok()) {
    return QuestionExitCode("cd", status);
  }
  path_ = *path;
  return kExitDone;
}

int MetadataShell::GoTo(const Words& arguments) {
  const auto find = [&]() -> absl::StatusOr<std::optional<LogIndex>> {
    if (arguments.empty()) return std::optional<LogIndex>();
    Q_ASSIGN_OR_RETURN(const Moment moment, ParseMoment(absl::StrJoin(arguments, " "), WallNow()));
    Q_ASSIGN_OR_RETURN(const auto past, OpenPast(place_));
    Q_ASSIGN_OR_RETURN(const std::optional<LogIndex> index, past->Find(moment));
    Q_ASSIGN_OR_RETURN(PastWalk walk, past->WalkTo(index, RecordFocus()));
    if (index) PrintLine(ToString(PlaceOf(walk)));
    return index;
  };
  const absl::StatusOr<std::optional<LogIndex>> index = find();
  if (!index.ok()) return QuestionExitCode("at", index.status());
  at_ = *index ? std::to_string((*index)->value()) : "";
  return kExitDone;
}

int MetadataShell::RunCommand(Words words) const {
  Words all = {"quorate", "metadata", words[0]};
  if (place_.directory.empty()) {
    all.push_back("--bootstrap-server=" + place_.client.access.servers());
    all.insert(all.end(), {"--command-config", place_.client.settings.file});
    if (!place_.controllers.empty()) all.push_back("--bootstrap-controller=" + place_.controllers);
    all.push_back("--timeout-ms=" + std::to_string(place_.client.timeout_ms));
  } else {
    all.push_back(place_.directory);
  }
  all.insert(all.end(), words.begin() + 1, words.end());
  CommandLine line("quorate", "", "");
  const Command metadata = line.root().AddCommand("metadata", "");
  RegisterMetadataLogCommand(metadata);
  RegisterMetadataQuestionCommands(
      metadata, takes_kafka_paths_ ? StateFormat::kKafkaShell : StateFormat::kNative);
  return line.Run(std::move(all));
}

int MetadataShell::RunAboutPath(const char* verb, const Words& arguments) const {
  auto [words, options] = SplitOptions(arguments);
  const absl::StatusOr<StatePath> path = Resolve(words.empty() ? "" : words[0]);
  if (!path.ok()) return QuestionExitCode(verb, path.status());
  Words command = {verb};
  AddPath(*path, &command);
  if (!at_.empty()) command.push_back("--at=" + at_);
  command.insert(command.end(), options.begin(), options.end());
  return RunCommand(std::move(command));
}

int MetadataShell::Cat(const Words& arguments) { return RunAboutPath("cat", arguments); }

int MetadataShell::Blame(const Words& arguments) { return RunAboutPath("blame", arguments); }

int MetadataShell::Diff(const Words& arguments) {
  auto [words, options] = SplitOptions(arguments);
  Words command = {"diff"};
  if (!words.empty()) {
    const absl::StatusOr<StatePath> path = Resolve(words.size() < 3 ? "" : words[2]);
    if (!path.ok()) return QuestionExitCode("diff", path.status());
    const std::string now = at_.empty() ? "now" : at_;
    command.insert(command.end(), {words[0], words.size() < 2 ? now : words[1]});
    AddPath(*path, &command);
  }
  command.insert(command.end(), options.begin(), options.end());
  return RunCommand(std::move(command));
}

int MetadataShell::Log(const Words& arguments) {
  Words command = {"log"};
  const Words& parts = path_.parts();
  if (parts.size() > 1 && parts[0] == "topics") command.push_back("--topic=" + parts[1]);
  if (parts.size() > 1 && parts[0] == "brokers") command.push_back("--broker=" + parts[1]);
  if (!at_.empty()) command.push_back("--until=" + at_);
  command.insert(command.end(), arguments.begin(), arguments.end());
  return RunCommand(std::move(command));
}

std::vector<std::string> MetadataShell::Complete(std::string_view before,
                                                 std::string_view word) const {
  Words names;
  std::string stem;  // of the path, up to its last part
  if (WordsOf(before).value_or(Words()).empty()) {
    for (const Verb& verb : Verbs()) names.emplace_back(verb.name);
  } else {
    stem = word.substr(0, word.rfind('/') + 1);
    const absl::StatusOr<StatePath> path = Resolve(stem);
    if (!path.ok()) return {};
    names = NamesAt(*path).value_or(Words());
    if (path->parts().empty()) {  // topics need no word before them
      const Words topics = NamesAt(StatePath({"topics"})).value_or(Words());
      names.insert(names.end(), topics.begin(), topics.end());
    }
  }
  Words fitting;
  for (const std::string& name : names) {
    if ((stem + name).starts_with(word)) fitting.push_back(stem + name);
  }
  return fitting;
}

}  // namespace quorate
