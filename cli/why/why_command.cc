// quorate why, quorate doctor
#include "cli/why/why_command.h"

#include <algorithm>
#include <memory>
#include <optional>
#include <utility>

#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "admin/outages.h"
#include "base/posix/posix_file_system.h"
#include "base/status_macros.h"
#include "cli/metadata/metadata_commands.h"
#include "cli/quorum/quorum_options.h"
#include "cli/shared/freshness.h"
#include "cli/shared/with_brokers.h"
#include "cli/terminal/output.h"
#include "cli/terminal/terminal.h"
#include "cli/why/why.h"
#include "cluster/node_access.h"
#include "cluster/quorum_client.h"
#include "diagnosis/checks.h"
#include "diagnosis/deletion_findings.h"
#include "diagnosis/finding/links.h"
#include "diagnosis/health_findings.h"
#include "diagnosis/membership_findings.h"
#include "diagnosis/offset_changes.h"
#include "diagnosis/quorum_findings.h"
#include "diagnosis/replication_findings.h"
#include "diagnosis/responsive_brokers.h"
#include "diagnosis/unclean_elections.h"
#include "history/moment.h"
#include "history/past_answers.h"
#include "metadata/internal_topics.h"

namespace quorate {
namespace {

constexpr char kSchema[] = "quorate.why/1";
constexpr int kDoctorReachMs = 3000;
constexpr int kQuickMs = 500;

// Adds a finding if no controller is active, and then returns a short timeout for further requests:
// dead brokers are not fenced, and would keep the command waiting.
absl::StatusOr<ClientOptions> CheckQuorum(ClientOptions client, WhyFindings* findings) {
  Q_ASSIGN_OR_RETURN(const auto first, AdminClient::Connect(client.access, client.timeout_ms));
  const absl::Status fresh = CheckFresh(*first, client.timeout_ms);
  if (fresh.ok()) return client;
  client.timeout_ms = std::min(client.timeout_ms, kQuickMs);
  auto clients = ConnectBrokers(client);
  const std::string error(fresh.message());
  AddFindings(clients.ok() ? WhyNoController(*clients, error)
                           : WhyFindings{{Problem::kNoController, {}, {{"error", error}}}},
              findings);
  return client;
}

// A broker of Apache Kafka may still wait for a frozen controller when another one is active.
// Returns whether a controller is active.
bool ConfirmQuorum(const MetadataAddress& place, WhyFindings* findings) {
  const auto is_lost = [](const WhyFinding& one) { return one.problem == Problem::kNoController; };
  if (std::ranges::any_of(*findings, is_lost) && IsKafkaAt(place)) {
    MetadataAddress now = place;
    now.needs_history = false;
    if (OpenCheckedPast(now).ok() && HasReachedKafkaController(now))
      std::erase_if(*findings, is_lost);
  }
  return std::ranges::none_of(*findings, is_lost);
}

// The exit code of a report about files, which `past` has read up to a corruption.
int CodeAfterDamage(const MetadataPast& past, int code) {
  FlushOutput();
  return past.damage().ok() ? code : MetadataExitCode("why", past.damage());
}

// Points `place` away from the stalled brokers, which would keep the command waiting.
BrokerHealthView AvoidStalledBrokers(MetadataAddress* place) {
  auto clients = ConnectBrokers(place->client);
  if (!clients.ok()) return {};  // The next connection reports that.
  BrokerHealthView health = ReadBrokerHealth(*clients);
  const std::set<int32_t> stalled = StalledBrokers(health);
  std::vector<std::string> others;
  for (const auto& [id, address] : clients->brokers()) {
    if (!stalled.contains(id)) others.push_back(address);
  }
  if (stalled.empty() || others.empty()) return health;
  place->client.access = place->client.access.At(absl::StrJoin(others, ","));
  place->skipped_brokers = stalled;
  return health;
}

absl::StatusOr<MetadataPast*> Borrow(const absl::StatusOr<std::shared_ptr<MetadataPast>>& past) {
  if (!past.ok()) return past.status();
  return past->get();
}

void ExplainFromHistory(MetadataPast* past, WhyFindings* findings,
                        std::vector<std::string>* missing) {
  const absl::Status explained = ExplainDeletions(past, WallNow(), findings);
  if (explained.ok()) return;
  missing->push_back("who set how long records are kept: " + std::string(explained.message()));
}

// An old part of the log that cannot be read does not hide what is wrong now.
void AddUncleanElections(MetadataPast* past, const std::string& subject, WhyFindings* findings,
                         std::vector<std::string>* missing) {
  absl::StatusOr<WhyFindings> elections = UncleanElections(past, subject);
  if (elections.ok()) return AddFindings(*std::move(elections), findings);
  missing->push_back("earlier unclean elections: " + std::string(elections.status().message()));
}

// CheckNodes, and the advertised addresses, which only a client's machine can try.
CheckResults CheckNodesAsClient(BrokerClients& clients, const MetadataImage& image,
                                bool has_controller, const BrokerHealthView& health) {
  CheckResults nodes = CheckNodes(clients, image, has_controller, health);
  // Without a controller, the metadata still lists the brokers that are down.
  if (!has_controller || nodes.missing.empty()) return nodes;
  const std::set<int32_t> stalled = StalledBrokers(health);
  ResponsiveBrokers responsive(&clients, stalled);
  for (WhyFinding& one : UnreachableAddresses(responsive)) {
    const int32_t id = *one.scope.brokers.begin();
    if (!stalled.contains(id) && image.IsUnfenced(NodeId(id)))
      nodes.causes.push_back(std::move(one));
  }
  return nodes;
}

// Adds what explains the findings about one topic, group or client, as `why` would show it.
void AddCauses(const MetadataAddress& place, BrokerClients* clients, WhyFindings* findings) {
  if (std::ranges::all_of(*findings,
                          [](const WhyFinding& one) { return one.weight == FindingWeight::kWas; }))
    return;
  const auto past = OpenCheckedPast(place);
  const absl::StatusOr<Troubles> troubles = past.ok() ? FindTroubles(past->get()) : past.status();
  if (!troubles.ok()) return;  // The findings stand by themselves.
  const bool has_controller =
      std::ranges::count(*findings, Problem::kNoController, &WhyFinding::problem) == 0;
  const CheckResults nodes =
      clients == nullptr
          ? CheckResults()
          : CheckNodesAsClient(*clients, troubles->image, has_controller,
                               has_controller ? ReadBrokerHealth(*clients) : BrokerHealthView());
  *findings = WithCauses(std::move(*findings), AllFindings(MetadataFindings(*troubles), nodes, {}));
}

// A directory tells of brokers and topics; of the others only what `quorate why DIRECTORY` says.
bool NeedsCluster(const WhyOptions& options) {
  if (options.place.directory.empty()) return false;
  ReportError("cluster not asked",
              absl::InvalidArgumentError(
                  "this needs a running cluster: omit the directory. `quorate why DIRECTORY` only "
                  "shows what its node recorded about groups, clients and disks"));
  return true;
}

// Nobody answers: perhaps all nodes are down, and their disks can still tell.
int ReportSilence(const absl::Status& status, const ClientOptions& client) {
  if (absl::IsDeadlineExceeded(status)) {
    return ReportError("cluster not asked", status,
                       "quorate why -c server.properties   # asks the controllers, which need "
                       "`quorum rescue` if most have lost their disks; `why DIRECTORY` reads a "
                       "node's metadata, and a broker that cannot register says why in its log");
  }
  if (!absl::IsUnavailable(status)) return ReportUnreached("cluster not asked", status, client);
  return ReportError("cluster not asked", status,
                     "quorate why DIRECTORY   # a node's log directory tells what it knew; "
                     "`quorate quickstart` starts a new cluster");
}

// `topic`: orders or orders/3. Sets `image` if the topic exists. ERRORS: as FindTroubles; kNotFound
// (no such topic).
absl::StatusOr<WhyFindings> WhyMetadata(MetadataPast* past, const std::string& topic,
                                        MetadataImage* image, std::vector<std::string>* words) {
  Q_ASSIGN_OR_RETURN(const StatePath path, StatePath::Parse("topics/" + topic));
  if (const auto there = StateBefore(past, std::nullopt, path); !there.ok()) {
    if (auto gone = TopicGone(past, path)) return WhyFindings{*std::move(gone)};
    return there.status();
  }
  Q_ASSIGN_OR_RETURN(const Troubles troubles, FindTroubles(past, topic));
  *image = troubles.image;
  *words = ReassignmentNotes(troubles, topic);
  return FindingsIn(troubles, topic);
}

// A healthy Apache Kafka is spared the download of its history.
absl::StatusOr<std::shared_ptr<MetadataPast>> OpenWithCauses(MetadataAddress place) {
  if (!place.directory.empty() || !IsKafkaAt(place)) return OpenCheckedPast(place);
  place.needs_history = false;
  Q_ASSIGN_OR_RETURN(std::shared_ptr<MetadataPast> past, OpenCheckedPast(place));
  if (past->known_since().index == LogIndex(0)) return past;
  Q_ASSIGN_OR_RETURN(PastWalk walk, past->WalkTo(std::nullopt, RecordFocus(StatePath())));
  place.needs_history = true;
  return TroublesIn(walk.image()).empty() ? past : OpenCheckedPast(place);
}

// What a node's directory remembers, and how recent its metadata is.
std::vector<std::string> NotesOnFiles(const std::string& directory, MetadataPast* past) {
  std::vector<std::string> notes = RememberedIn(directory);
  const auto walk = past->WalkTo(std::nullopt, RecordFocus());
  if (const WallMillis time = walk.ok() ? PlaceOf(*walk).last_time : 0; time > 0)
    notes.push_back("The metadata in these files ends at " + TimeText(time) + ".");
  return notes;
}

// `known`: what the controllers have told directly, which explains it if no broker responds.
// With `may_repeat`, it returns nullopt if a controller was elected meanwhile.
std::optional<int> WhyClusterOnce(const WhyOptions& options, const WhyFindings& known,
                                  bool may_repeat) {
  const ClientOptions& client = options.place.client;
  const auto report_silence = [&](const absl::Status& status) {
    if (known.empty()) return ReportSilence(status, client);
    return ReportFindings(kSchema, options, known, {}, {"brokers and topics"}, "");
  };
  WhyFindings findings;
  std::vector<std::string> missing;
  auto asking = options.place.directory.empty() ? CheckQuorum(client, &findings) : client;
  if (!asking.ok() && options.place.controllers.empty()) return report_silence(asking.status());
  if (!asking.ok()) asking = client;  // The controllers' log tells which brokers are down.
  const bool has_controller = ConfirmQuorum(options.place, &findings);
  if (options.place.directory.empty()) {
    const WhyFindings split = WhyServersDiffer(client);
    findings.insert(findings.begin(), split.begin(), split.end());
  }
  MetadataAddress place = options.place;
  BrokerHealthView health;
  if (place.directory.empty()) health = AvoidStalledBrokers(&place);
  asking->access = place.client.access;
  if (IsKafkaAt(place))
    place.client.timeout_ms =
        std::max(asking->timeout_ms, std::min(client.timeout_ms, kDoctorReachMs));
  const auto opened = OpenWithCauses(place);
  if (absl::IsDeadlineExceeded(opened.status())) return report_silence(opened.status());
  if (!opened.ok()) return MetadataExitCode("why", opened.status());
  const absl::StatusOr<Troubles> troubles = FindTroubles(opened->get());
  if (!troubles.ok()) return MetadataExitCode("why", troubles.status());
  CheckResults nodes;
  CheckResults groups;
  std::vector<std::string> words = ReassignmentNotes(*troubles, "");
  if (!options.place.directory.empty()) {
    words = NotesOnFiles(options.place.directory, opened->get());
    AddUncleanElections(opened->get(), "", &findings, &missing);
    if (troubles->image.index() == LogIndex(0))
      missing.emplace_back("the cluster: these files have no metadata");
  } else if (auto clients = ConnectBrokers(*asking); clients.ok()) {
    if (!has_controller) AddFindings(SilentLeaders(*clients, troubles->image, ""), &findings);
    // A stall that had just begun may have been reported since.
    if (has_controller && place.skipped_brokers.empty()) health = ReadBrokerHealth(*clients);
    nodes = CheckNodesAsClient(*clients, troubles->image, has_controller, health);
    ResponsiveBrokers responsive(&*clients, StalledBrokers(health));
    groups = CheckGroups(
        responsive, [](const std::string&) { return true; }, GroupScan::kFull);
    missing = nodes.missing;
    AddGaps(groups.missing, &missing);
    if (nodes.quorum)
      AddMembershipFindings(client, responsive, *nodes.quorum, opened->get(), &findings);
  } else {
    missing.push_back("disks, clients and groups: " + std::string(clients.status().message()));
  }
  WhyFindings still;
  if (may_repeat && !has_controller && CheckQuorum(*asking, &still).ok() && still.empty())
    return std::nullopt;
  AddFindings(AllFindings(MetadataFindings(*troubles), nodes, groups), &findings);
  // A forked node is down, so a cluster without findings has none.
  if ((!findings.empty() || !options.place.directory.empty()) && !IsKafkaAt(place)) {
    AddForkedNodes(ForkedNodesAt({place.directory, *asking, place.skipped_brokers}, troubles->image,
                                 nodes.quorum),
                   &findings);
  }
  const auto whole = IsKafkaAt(place) && std::ranges::any_of(findings, MayBeDueToRetention)
                         ? OpenCheckedPast(place)
                         : opened;
  ExplainFromHistory(whole.value_or(*opened).get(), &findings, &missing);
  if (!(*opened)->damage().ok()) missing.emplace_back("the records after the corruption");
  return CodeAfterDamage(**opened, ReportFindings(kSchema, options, std::move(findings), words,
                                                  missing, "Nothing is wrong."));
}

int WhyCluster(const WhyOptions& options, const WhyFindings& known) {
  if (!options.place.directory.empty() && !PosixFileSystem().Exists(options.place.directory)) {
    return ReportUsage("why",
                       absl::InvalidArgumentError(absl::StrFormat(
                           "there is no directory '%s'; for a topic: %s", options.place.directory,
                           Suggest(options.place.client,
                                   Suggestion("why topic {topic}", options.place.directory)))));
  }
  const std::optional<int> code = WhyClusterOnce(options, known, /*may_repeat=*/true);
  return code ? *code : WhyClusterOnce(options, known, /*may_repeat=*/false).value_or(kExitFailed);
}

}  // namespace

int WhyAnything(const WhyOptions& options) { return WhyCluster(options, {}); }

int WhyTopic(const WhyOptions& options) {
  MetadataAddress place = options.place;
  BrokerHealthView health;
  if (place.directory.empty()) health = AvoidStalledBrokers(&place);
  // First, because it can wait so long that a state read before it would be outdated.
  WhyFindings of_quorum;
  const auto asking =
      place.directory.empty() ? CheckQuorum(place.client, &of_quorum) : place.client;
  auto opened = OpenCheckedPast(place);
  if (!opened.ok()) return MetadataExitCode("why topic", opened.status());
  MetadataPast* const past = opened->get();
  MetadataImage image;
  std::vector<std::string> words;
  absl::StatusOr<WhyFindings> findings = WhyMetadata(past, options.subject, &image, &words);
  if (!findings.ok()) return MetadataExitCode("why topic", findings.status());
  std::vector<std::string> missing;
  const std::string topic = options.subject.substr(0, options.subject.find('/'));
  const bool there = std::ranges::none_of(
      *findings, [](const WhyFinding& one) { return one.problem == Problem::kTopicDeleted; });
  if (there) {
    if (auto earlier = DeletedTopic(past, topic)) findings->push_back(*std::move(earlier));
    AddUncleanElections(past, options.subject, &*findings, &missing);
  }
  if (there && options.place.directory.empty()) {
    AddFindings(HealthFindings(health, image, options.subject), &*findings);
    AddFindings(std::move(of_quorum), &*findings);
    if (auto all = ConnectBrokers(asking.value_or(place.client)); all.ok()) {
      ResponsiveBrokers clients(&*all, place.skipped_brokers);
      for (const auto& [id, broker] : image.brokers()) {  // It may have been fenced meanwhile.
        if (all->is_kafka() && !broker.fenced && !all->brokers().contains(id.value()))
          missing.push_back(DownBrokerGap(id.value()));
      }
      for (auto& note : OffsetChangeNotes(ReadOffsetChanges(clients, "", topic).Take(&missing)))
        words.push_back(std::move(note));
      if (!ConfirmQuorum(place, &*findings))
        AddFindings(SilentLeaders(clients, image, options.subject), &*findings);
      AddFindings(WhyLogs(clients, options.subject, &missing), &*findings);
      AddFindings(WhyHangingTransactions(clients, image, options.subject, &missing), &*findings);
      AddFindings(RejectedOn(clients, image, topic, &missing), &*findings);
      AddFindings(WhyReaders(clients, options.subject, &missing), &*findings);
      AddCauses(place, &clients, &*findings);
    } else {
      missing.push_back("its groups: " + std::string(all.status().message()));
    }
  }
  if (there && !place.directory.empty()) AddCauses(place, nullptr, &*findings);
  ExplainFromHistory(past, &*findings, &missing);
  if (!past->damage().ok()) missing.emplace_back("the records after the corruption");
  return CodeAfterDamage(
      *past, ReportFindings(
                 kSchema, options, *std::move(findings), words, missing,
                 absl::StrFormat(
                     "Nothing is wrong with %s: it has its leaders, all replicas are in sync, and "
                     "no group is stalled or lost records.",
                     options.subject)));
}

int WhyOneGroup(const WhyOptions& options) {
  const ClientOptions& client = options.place.client;
  if (NeedsCluster(options)) return kExitUsage;
  MetadataAddress place = options.place;
  WhyFindings causes = StalledBrokerFindings(AvoidStalledBrokers(&place));
  const auto asking = CheckQuorum(place.client, &causes);
  ConfirmQuorum(place, &causes);
  auto all = asking.ok() ? ConnectBrokers(*asking) : asking.status();
  if (!all.ok()) return ReportUnreached("cluster not asked", all.status(), client);
  ResponsiveBrokers clients(&*all, place.skipped_brokers);
  std::vector<std::string> words;
  std::vector<std::string> missing;
  absl::StatusOr<WhyFindings> findings = WhyGroup(clients, options.subject, &words, &missing);
  if (absl::IsNotFound(findings.status())) {
    const auto image = ReadPresentImage(place.client, MetadataAddress::OnKafka::kReadLogOrApis);
    for (const WhyFinding& one :
         image.ok() ? WhyCannotBegin(clients, *image, &missing) : WhyFindings()) {
      if (one.scope.topics[0] == kOffsetsTopic) findings = WhyFindings{one};
    }
  }
  if (!findings.ok() && !causes.empty()) {
    missing.push_back("the group: " + std::string(findings.status().message()));
    findings = WhyFindings();
  }
  if (!findings.ok()) {
    AddGaps(missing, CommandGaps());
    return ReportError("group not checked", findings.status(), Suggest(client, Suggestion("why")));
  }
  findings->insert(findings->begin(), causes.begin(), causes.end());
  AddCauses(place, &clients, &*findings);
  if (std::ranges::any_of(*findings, MayBeDueToRetention)) {
    const auto opened = OpenCheckedPast(place);
    if (opened.ok()) {
      ExplainFromHistory(opened->get(), &*findings, &missing);
    } else {
      missing.push_back("who set how long records are kept: " +
                        std::string(opened.status().message()));
    }
  }
  return ReportFindings(kSchema, options, *std::move(findings), words, missing,
                        "Nothing is wrong with it.");
}

namespace {

// A broker that starts without an active controller responds to no client.
int WhyWithControllers(WhyOptions options, const std::string& config_file) {
  const auto given = ControllersOf({options.place.client, "", config_file});
  if (!given.ok()) return ReportUsage("why", given.status());
  const std::vector<Endpoint>& controllers = given->endpoints;
  const WhyFindings disks = ControllerDiskFindings(
      QueryControllerDisks(controllers, kDoctorReachMs, given->certificates));
  // The stalled node may be the only broker too.
  if (std::ranges::count(disks, "controller-stalled", &WhyFinding::kind) > 0)
    options.place.client.timeout_ms = std::min(options.place.client.timeout_ms, kDoctorReachMs);
  std::vector<QuorumView> views;
  std::vector<QuorumAtAddress> leaders;
  bool has_leader = false;
  for (const Endpoint& controller : controllers) {
    const auto view =
        QueryQuorum({controller}, has_leader ? kQuickMs : kDoctorReachMs, given->certificates);
    if (!view.ok()) continue;
    views.push_back(*view);
    has_leader |= view->leader_id >= 0;
    if (view->leader_id == view->node_id) leaders.push_back({controller.ToString(), *view});
  }
  if (const auto split = SeparateQuorums(leaders))
    return ReportFindings(kSchema, options, {*split}, {}, {"brokers and topics"}, "");
  ClientOptions& client = options.place.client;
  const bool has_no_login = client.access.security().file.empty();
  if (const auto as_node = AsNode(config_file);
      as_node.ok() && has_no_login && client.access.servers() == client.default_servers) {
    client.access = *as_node;
    client.default_servers = as_node->servers();  // Advice must not name the nodes' own port.
  }
  if (has_leader) return WhyCluster(options, disks);
  if (views.empty() && disks.empty())
    return ReportError(
        "controllers not asked",
        absl::UnavailableError("none responds; they are down, or do not accept this node"));
  if (const auto unset = VotersNotConfigured(views, controllers.size()))
    return ReportFindings(kSchema, options, {*unset}, {}, {"brokers and topics"}, "");
  WhyFindings findings = disks;
  findings.emplace_back(Problem::kNoController)
      .Explain(Because::kFewRespond,
               {{"responding", views.size()}, {"voters", controllers.size()}});
  if (const auto finding = ControllersWithoutVotes(views, controllers.size()))
    findings.push_back(*finding);
  return ReportFindings(kSchema, options, std::move(findings), {}, {"brokers and topics"}, "");
}

int WhyOneClient(const WhyOptions& options) {
  const ClientOptions& client = options.place.client;
  if (NeedsCluster(options)) return kExitUsage;
  MetadataAddress place = options.place;
  WhyFindings findings = StalledBrokerFindings(AvoidStalledBrokers(&place));
  auto all = ConnectBrokers(place.client);
  if (!all.ok()) return ReportUnreached("cluster not asked", all.status(), client);
  ResponsiveBrokers clients(&*all, place.skipped_brokers);
  std::vector<std::string> words;
  std::vector<std::string> missing;
  const auto past = OpenCheckedPast(place);
  AddFindings(WhyClient(Borrow(past), clients, options.subject, &words, &missing,
                        OptionsToRepeat(place.client)),
              &findings);
  AddCauses(place, &clients, &findings);
  if (past.ok()) ExplainFromHistory(past->get(), &findings, &missing);
  return ReportFindings(kSchema, options, std::move(findings), words, missing,
                        clients.is_kafka() ? "No group member of that name or host is stalled. "
                                             "Apache Kafka tells nothing about producers."
                                           : "No broker rejected its requests in the last day.");
}

int WhyDisk(const WhyOptions& options) {
  const ClientOptions& client = options.place.client;
  if (NeedsCluster(options)) return kExitUsage;
  MetadataAddress place = options.place;
  AvoidStalledBrokers(&place);
  auto all = ConnectBrokers(place.client);
  if (!all.ok()) return ReportUnreached("cluster not asked", all.status(), client);
  ResponsiveBrokers clients(&*all, place.skipped_brokers);
  const absl::Status printed = PrintDisks(clients, client, options.output == "json");
  return printed.ok() ? +kExitDone : ReportError("disks not checked", printed);
}

int Examine(const WhyOptions& options) {
  const ClientOptions& client = options.place.client;
  MetadataAddress place = options.place;
  BrokerHealthView health = AvoidStalledBrokers(&place);
  WhyFindings findings = WhyServersDiffer(client);
  AddFindings(StalledBrokerFindings(health), &findings);
  for (const auto& [id, broker] : health.brokers) health.controller_disks.erase(id);
  AddFindings(ControllerDiskFindings(health.controller_disks), &findings);
  auto all = ConnectBrokers(place.client);
  if (!all.ok()) return ReportUnreached("cluster not asked", all.status(), client);
  all->set_timeout_ms(kDoctorReachMs);
  ResponsiveBrokers clients(&*all, place.skipped_brokers);
  const auto past = OpenCheckedPast(place);
  const CheckResults risks = CheckRisks(clients, Borrow(past));
  AddFindings(risks.findings, &findings);
  if (!risks.quorum && CheckQuorum(place.client, &findings).ok()) ConfirmQuorum(place, &findings);
  if (risks.quorum)
    AddMembershipFindings(client, clients, *risks.quorum, Borrow(past).value_or(nullptr),
                          &findings);
  return ReportFindings("quorate.doctor/1", options, findings, {}, risks.missing,
                        "Nothing to fix.");
}

int RunAtBrokers(WhyOptions options, int (*run)(const WhyOptions&)) {
  const absl::Status found = FindBrokersOfControllers(&options.place);
  if (found.ok()) return run(options);
  const ClientOptions& client = options.place.client;
  const auto any =
      AdminClient::Connect(client.access.AtUnknown(options.place.controllers), kQuickMs);
  if (!absl::IsUnavailable(found) || !any.ok() || !(*any)->IsKafka().value_or(false))
    return ReportError("cluster not asked", found);
  return ReportFindings(kSchema, options,
                        {{Problem::kNoController, {}, {{"error", std::string(found.message())}}}},
                        {}, {"brokers and topics"}, "");
}

// `all`: those of `why` itself, where a directory stands.
Command AddWhyCommand(Command why, const std::shared_ptr<WhyOptions>& all, const std::string& name,
                      const std::string& sentence, const std::string& subject,
                      int (*run)(const WhyOptions&)) {
  auto options = std::make_shared<WhyOptions>();
  Command command = why.AddCommand(name, sentence);
  AddServerOptions(command, &options->place.client);
  AddControllerOption(command, &options->place);
  AddTableOutput(command, &options->output);
  if (!subject.empty()) command.Add(name + ",--" + name, &options->subject, subject).Required();
  command.OnRun([options, all, run] {
    options->place.directory = all->place.directory;
    return RunAtBrokers(*options, run);
  });
  return command;
}

}  // namespace

void RegisterWhyCommand(Command app) {
  auto options = std::make_shared<WhyOptions>();
  Command why = app.AddCommand(
      "why", "Troubleshoot the cluster: what is wrong, since when, and how to fix it");
  AddMetadataAddress(why, &options->place);
  AddTableOutput(why, &options->output);
  AddWhyCommand(why, options, "topic",
                "Explain why a topic, or one of its partitions, cannot be written or read",
                "orders, or orders/3", WhyTopic);
  AddWhyCommand(why, options, "group",
                "Explain why a consumer group lags or stalls; observes it for a few seconds",
                "The group.id of the consumers", WhyOneGroup);
  AddWhyCommand(why, options, "client",
                "Show which brokers rejected a client's requests, and how to fix it",
                "The client.id, host or user of the client", WhyOneClient);
  AddWhyCommand(why, options, "disk",
                "Show what uses the disk space of each broker and how fast it grows", "", WhyDisk);
  auto config_file = std::make_shared<std::string>();
  why.Add("-c,--config", config_file.get(),
          "Ask the controllers of this server.properties first; use it if no broker responds");
  why.OnRun([options, config_file] {
    return config_file->empty() ? RunAtBrokers(*options, WhyAnything)
                                : WhyWithControllers(*options, *config_file);
  });
  why.Footer(
      "Each finding is critical (clients are affected), a warning (they will be after one more\n"
      "failure, or in time), a note (it may be intended) or resolved.\n"
      "Examples:\n  quorate why\n  quorate why topic orders/3\n  quorate why group billing\n"
      "  quorate why client shop");
}

void RegisterDoctorCommand(Command app) {
  auto options = std::make_shared<WhyOptions>();
  Command doctor = app.AddCommand(
      "doctor", "Check for risks: addresses, clocks, disks, topics without a spare replica");
  AddServerOptions(doctor, &options->place.client);
  AddControllerOption(doctor, &options->place);
  AddTableOutput(doctor, &options->output);
  doctor.OnRun([options] { return RunAtBrokers(*options, Examine); });
  doctor.Footer(
      "Exit code: 0 no findings, 4 findings, 5 something could not be checked.\n"
      "Examples:\n"
      "  quorate doctor\n"
      "  quorate doctor --bootstrap-server kafka-1:9092 -o json");
}

}  // namespace quorate
