// cli/metadata/metadata_shell.h
//
// MetadataShell runs the lines of `quorate metadata shell`: those of the other commands under
// `quorate metadata`, for a place in the state and a moment that stay from line to line.
//
// Thread-compatible; BLOCKS.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "cli/shared/metadata_source.h"
#include "history/state_path.h"

namespace quorate {

// The words of a line; what is in quotes, ' or ", is of one word. nullopt: a quote does not end.
std::optional<std::vector<std::string>> WordsOf(std::string_view line);

class MetadataShell {
 public:
  // `place`: with a directory, or a cluster.
  // With `takes_kafka_paths`, those of kafka-metadata-shell work too: /image/topics/byName/orders.
  explicit MetadataShell(MetadataAddress place, bool takes_kafka_paths = false)
      : place_(std::move(place)), takes_kafka_paths_(takes_kafka_paths) {}

  // Does what a line says, and returns its exit code; what is wrong is said on stderr.
  int Run(std::string_view line);
  // `exit` was said.
  bool ended() const { return ended_; }

  // "/topics/orders before 812> ".
  std::string Prompt() const;
  // What `word`, behind `before`, can become: a command, or a path at the moment of the shell.
  std::vector<std::string> Complete(std::string_view before, std::string_view word) const;

 private:
  using Words = std::vector<std::string>;
  struct Verb {
    const char* name;
    const char* usage;  // behind the name
    const char* sentence;
    int (MetadataShell::*run)(const Words& arguments);
  };
  static const std::vector<Verb>& Verbs();

  int Help(const Words& arguments);
  int Exit(const Words& arguments);
  int List(const Words& arguments);
  int Find(const Words& arguments);
  int ShowPath(const Words& arguments);
  int Enter(const Words& arguments);
  int GoTo(const Words& arguments);
  int Cat(const Words& arguments);
  int Blame(const Words& arguments);
  int Diff(const Words& arguments);
  int Log(const Words& arguments);

  // `quorate metadata <words[0]> <the place> <the other words>`.
  int RunCommand(Words words) const;
  // Runs `verb` for the path that `arguments` name, at the moment at which the shell stands.
  int RunAboutPath(const char* verb, const Words& arguments) const;
  // `typed` from where the shell stands. ERRORS: as StatePath::Parse.
  absl::StatusOr<StatePath> Resolve(std::string_view typed) const;
  absl::StatusOr<std::string> TopicWithId(const std::string& id) const;
  // The paths that match one with * or ?.
  Words Expand(const std::string& pattern) const;
  // What can follow `path` at the moment. ERRORS: as MetadataPast; kNotFound: there is no `path`.
  absl::StatusOr<Words> NamesAt(const StatePath& path) const;

  const MetadataAddress place_;
  const bool takes_kafka_paths_;
  StatePath path_;
  std::string at_;  // a record's index; empty: now
  bool ended_ = false;
};

}  // namespace quorate
