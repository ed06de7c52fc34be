// quorate top: the cluster in a terminal, live.
#include <poll.h>
#include <unistd.h>

#include <algorithm>
#include <map>
#include <memory>
#include <utility>

#include "absl/strings/str_format.h"
#include "base/posix/posix_clock.h"
#include "base/status_macros.h"
#include "cli/commands/commands.h"
#include "cli/commands/listed_moves.h"
#include "cli/commands/why.h"
#include "cli/terminal/output.h"
#include "cli/terminal/stop_signal.h"
#include "cli/terminal/table.h"
#include "cli/terminal/terminal.h"
#include "history/moment.h"
#include "proto/kafka/messages/metadata.h"

namespace quorate {
namespace {

constexpr char kClear[] = "\x1b[H\x1b[J";
constexpr size_t kMostRows = 12;
constexpr size_t kMostGroups = 100;
constexpr int kPauseStepMs = 100;

struct TopOptions {
  ClientOptions client;
  int every = 2;
  int64_t count = -1;
};

// All that is shown, at one moment.
struct Sight {
  MonoTime time;
  size_t brokers = 0;
  size_t partitions = 0;
  size_t leaderless = 0;
  size_t under_replicated = 0;
  std::map<PartitionName, GroupPlace> ends;
  std::vector<GroupView> groups;
  size_t groups_left_out = 0;
};

absl::StatusOr<Sight> Look(const TopOptions& options) {
  const int timeout_ms = options.client.timeout_ms;
  Q_ASSIGN_OR_RETURN(const auto first, AdminClient::Connect(options.client.access, timeout_ms));
  Q_ASSIGN_OR_RETURN(auto brokers, BrokersOf(*first, timeout_ms));
  kafka::MetadataRequest request;
  request.topics.reset();
  request.allow_auto_topic_creation = false;
  Q_ASSIGN_OR_RETURN(const auto metadata, first->Call(request, timeout_ms));
  Sight sight;
  sight.brokers = brokers.size();
  ListedMoves moves;
  for (const auto& topic : metadata.topics) {
    moves.AskAbout(topic, *first);
    for (const auto& partition : topic.partitions) {
      ++sight.partitions;
      sight.leaderless += partition.leader_id < 0;
      sight.under_replicated +=
          partition.isr_nodes.size() < moves.Factor(topic.name.value_or(""), partition);
      if (!topic.is_internal) sight.ends[{topic.name.value_or(""), partition.partition_index}];
    }
  }
  BrokerClients clients(options.client.access, std::move(brokers), timeout_ms);
  Q_RETURN_IF_ERROR(ReadEnds(clients, &sight.ends));
  sight.time = PosixClock().Now();
  for (const auto& [id, address] : clients.brokers()) {
    const auto groups = GroupsAt(clients, id);
    if (!groups.ok()) continue;  // it went just now
    for (const auto& [name, state] : *groups) {
      if (sight.groups.size() >= kMostGroups) {
        ++sight.groups_left_out;
        continue;
      }
      auto view = ViewGroup(clients, name);
      if (view.ok()) sight.groups.push_back(*std::move(view));
    }
  }
  return sight;
}

std::string Rate(int64_t records, double seconds) {
  return absl::StrFormat("%.0f", static_cast<double>(std::max<int64_t>(records, 0)) / seconds);
}

// The busiest topics.
void PrintTopics(const Sight& before, const Sight& now, double seconds) {
  struct Traffic {
    int64_t written = 0;
    int64_t held = 0;
  };
  std::map<std::string, Traffic> topics;
  int64_t all = 0;
  for (const auto& [name, ends] : now.ends) {
    Traffic& topic = topics[name.first];
    topic.held += std::max<int64_t>(ends.end - ends.begin, 0);
    const auto was = before.ends.find(name);
    if (was == before.ends.end() || was->second.end < 0 || ends.end < 0) continue;
    topic.written += ends.end - was->second.end;
    all += ends.end - was->second.end;
  }
  std::vector<std::pair<std::string, Traffic>> busiest(topics.begin(), topics.end());
  std::stable_sort(busiest.begin(), busiest.end(), [](const auto& a, const auto& b) {
    return a.second.written > b.second.written;
  });
  std::vector<std::vector<std::string>> rows;
  for (size_t i = 0; i < std::min(busiest.size(), kMostRows); ++i) {
    rows.push_back({busiest[i].first, Rate(busiest[i].second.written, seconds),
                    std::to_string(busiest[i].second.held)});
  }
  PrintLine(absl::StrFormat("\n%s records/s are written to %d topics", Rate(all, seconds),
                            topics.size()));
  if (!rows.empty()) PrintTable({"TOPIC", "RECORDS/S", "RECORDS"}, rows);
}

// The groups that have most to read.
void PrintGroups(const Sight& before, const Sight& now, double seconds) {
  std::map<std::string, int64_t> read_before;
  const auto read = [](const GroupView& group) {
    int64_t sum = 0;
    for (const auto& [name, position] : group.positions) sum += position.committed;
    return sum;
  };
  for (const GroupView& group : before.groups) read_before[group.id] = read(group);
  std::vector<const GroupView*> slowest;
  for (const GroupView& group : now.groups) slowest.push_back(&group);
  std::stable_sort(slowest.begin(), slowest.end(),
                   [](const GroupView* a, const GroupView* b) { return a->lag() > b->lag(); });
  std::vector<std::vector<std::string>> rows;
  for (size_t i = 0; i < std::min(slowest.size(), kMostRows); ++i) {
    const GroupView& group = *slowest[i];
    const auto was = read_before.find(group.id);
    rows.push_back({group.id, group.state, std::to_string(group.members.size()),
                    was == read_before.end() ? "-" : Rate(read(group) - was->second, seconds),
                    std::to_string(group.lag())});
  }
  PrintLine("");
  if (rows.empty()) return PrintLine("no consumer groups");
  PrintTable({"GROUP", "STATE", "MEMBERS", "READS/S", "BEHIND"}, rows);
  if (now.groups_left_out > 0) PrintLine(absl::StrFormat("%d more groups", now.groups_left_out));
}

void PrintSight(const TopOptions& options, const Sight& before, const Sight& now) {
  const double seconds =
      std::max(std::chrono::duration<double>(now.time - before.time).count(), 0.001);
  if (isatty(STDOUT_FILENO)) Print(kClear);
  PrintLine(absl::StrFormat(
      "%s  %s  %d brokers, %d partitions: %d without a leader, %d with too few copies%s",
      options.client.access.servers(), TimeText(PosixClock().WallNow()), now.brokers,
      now.partitions, now.leaderless, now.under_replicated,
      now.leaderless + now.under_replicated > 0 ? WithLogin(options.client, "  -> quorate why")
                                                : ""));
  PrintTopics(before, now, seconds);
  PrintGroups(before, now, seconds);
}

// False if it was told to stop.
bool Pause(int seconds) {
  for (int left = seconds * 1000; left > 0 && !Interrupted(); left -= kPauseStepMs) {
    poll(nullptr, 0, kPauseStepMs);
  }
  return !Interrupted() && !ReaderIsGone();
}

int Watch(const TopOptions& options) {
  CatchStopSignals();
  absl::StatusOr<Sight> before = Look(options);
  if (!before.ok()) return ReportUnreached("cluster not asked", before.status(), options.client);
  for (int64_t shown = 0; shown != options.count && Pause(options.every); ++shown) {
    absl::StatusOr<Sight> now = Look(options);
    if (!now.ok()) {
      // It may come back: that is what one watches for.
      PrintLine("not answered: " + std::string(now.status().message()));
    } else {
      PrintSight(options, *before, *now);
      before = std::move(now);
    }
    if (!FlushOutput()) break;
  }
  return Interrupted() ? +kExitInterrupted : +kExitDone;
}

}  // namespace

void RegisterTopCommand(Command app) {
  auto options = std::make_shared<TopOptions>();
  Command top = app.AddCommand(
      "top", "Watch the cluster: the busiest topics, the groups that are furthest behind");
  AddServerOptions(top, &options->client);
  top.Add("--every", &options->every, "Seconds between two looks").Between(1, 3600).ShowDefault();
  top.Add("-n,--count", &options->count, "Look so many times; else until Ctrl-C");
  top.OnRun([options] { return Watch(*options); });
  top.Footer("Examples:\n  quorate top\n  quorate top -n 1   # once, for a script or a note");
}

}  // namespace quorate
