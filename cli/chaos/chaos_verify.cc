// quorate chaos verify: its command line.
#include <memory>
#include <string>

#include "absl/strings/ascii.h"
#include "absl/strings/numbers.h"
#include "absl/time/time.h"
#include "cli/chaos/chaos_options.h"
#include "cli/chaos/verify_options.h"

namespace quorate {
namespace {

constexpr double kMaxVerifyMinutes = 7 * 24 * 60;  // the retention of its topics
constexpr size_t kMaxPrefixLength = 200;

// The clients look at their partitions every 20 ms, so shorter gaps cannot be measured.
std::optional<Micros> ParseMaxGap(const std::string& text) {
  absl::Duration gap;
  if (!absl::ParseDuration(text, &gap) || gap < absl::Milliseconds(100) || gap > absl::Hours(24))
    return std::nullopt;
  return absl::ToChronoMicroseconds(gap);
}

std::string ComplaintAboutPrefix(const std::string& prefix) {
  const auto is_legal = [](char c) {
    return absl::ascii_isalnum(static_cast<unsigned char>(c)) || c == '.' || c == '_' || c == '-';
  };
  return prefix.size() <= kMaxPrefixLength && std::ranges::all_of(prefix, is_legal)
             ? ""
             : "up to 200 letters, digits, '.', '_' and '-' are expected";
}

void AddWorkloadOptions(Command verify, VerifyOptions* options) {
  Option like = verify.Add("--like", &options->like,
                           "Give the test topics this topic's replication and durability settings");
  verify.Add("--topic", &options->topic, "Use this existing, empty topic instead of creating any")
      .Excludes(like);
  verify.Add("--acks", &options->acks, "The producer's acks")
      .OneOf({"all", "-1", "1"})
      .ShowDefault();
  verify.Add("--rate", &options->rate, "Records a second for each broker")
      .Between(10, 100'000)
      .ShowDefault();
  verify
      .Add("--prefix", &options->prefix,
           "How the names of the test's topics, groups and transactional ID begin")
      .Check({"", ComplaintAboutPrefix})
      .ShowDefault();
}

// Options that are parsed after the command line.
struct VerdictTexts {
  std::string max_gap = "35s";
  std::vector<std::string> removed_brokers;
};

void AddVerdictOptions(Command verify, VerifyOptions* options, VerdictTexts* texts) {
  verify
      .Add("--max-gap", &texts->max_gap,
           "Fail if writes, reads, offset commits or transactions stall for longer")
      .Check({"100ms to 24h",
              [](const std::string& text) {
                return ParseMaxGap(text) ? ""
                                         : "a duration from 100ms to 24h is expected, such as 5s";
              }})
      .ShowDefault();
  verify
      .Add("--exclude", &options->excluded,
           "Topics and groups that are not to be judged, with the wildcards * and ?; can be "
           "repeated")
      .SplitAt(',');
  verify
      .Add("--expect-change", &options->expected_changes,
           "Config key that the maintenance changes, or acls, quotas, groups or records, with the "
           "wildcards "
           "* and ?; can be repeated")
      .SplitAt(',');
  verify
      .Add("--expect-removal", &texts->removed_brokers,
           "ID of a broker that leaves permanently; can be repeated")
      .SplitAt(',')
      .Check({"", [](const std::string& text) {
                int32_t id = -1;
                return absl::SimpleAtoi(text, &id) && id >= 0 ? "" : "a broker's ID is expected";
              }});
  verify.AddFlag("--leaders-only", &options->expected.moves_only_leaders,
                 "The maintenance moves leaders, and stops no broker");
}

}  // namespace

void RegisterChaosVerify(Command chaos) {
  auto options = std::make_shared<VerifyOptions>();
  auto texts = std::make_shared<VerdictTexts>();
  Command verify = chaos.AddCommand(
      "verify", "Check what clients lose and how long they stall during a cluster's maintenance");
  Option minutes =
      verify.Add("--minutes", &options->minutes,
                 "Watch for so long, and at least while the command runs (default: until Ctrl-C)");
  AddWorkloadOptions(verify, options.get());
  AddVerdictOptions(verify, options.get(), texts.get());
  verify.Add("--report", &options->report.html, "Write an HTML timeline to this file");
  verify.Add("--junit", &options->report.junit, "Write the verdict to this file as JUnit XML");
  verify.Add("--record", &options->record,
             "Write the cluster's events to this file, as a plan for `chaos run`");
  AddClientOptions(verify, &options->cluster.client);
  AddControllerOption(verify, &options->cluster);
  verify.TakeRest(&options->command, "");
  verify.OnRun([options, texts, minutes] {
    if (minutes.given() && !(options->minutes > 0 && options->minutes <= kMaxVerifyMinutes)) {
      return ReportUsage("not started", absl::InvalidArgumentError(
                                            "--minutes: above 0 and up to 10080 are expected"));
    }
    options->expected.max_gap = ParseMaxGap(texts->max_gap).value_or(options->expected.max_gap);
    for (const std::string& id : texts->removed_brokers)
      options->expected.removed_brokers.push_back(std::stoi(id));
    options->report.subject = options->cluster.client.access.servers();
    return RunVerify(*options);
  });
  verify.Footer(
      "It injects no fault. The command after -- runs once, keeps the terminal and is never "
      "killed.\n"
      "Exit code: 0 passed, 4 a violation, 5 inconclusive, 1 the test could not run.\n"
      "Examples:\n"
      "  quorate chaos verify --bootstrap-server kafka:9092 --like orders -- ./rolling-restart.sh\n"
      "  quorate chaos verify --minutes 30 --max-gap 5s --report failover.html");
}

}  // namespace quorate
