#include "cli/shared/metadata_source.h"

#include <algorithm>
#include <map>
#include <utility>

#include "absl/strings/str_join.h"
#include "base/error_reason.h"
#include "base/posix/posix_file_system.h"
#include "base/status_macros.h"
#include "cli/shared/with_brokers.h"
#include "cluster/cluster_files.h"
#include "cluster/kafka/kafka_api_state.h"
#include "cluster/kafka/kafka_quorum_files.h"
#include "history/kafka/single_file.h"
#include "history/log_kind.h"
#include "raft/metadata_log_scan.h"

namespace quorate {
namespace {

using OnKafka = MetadataAddress::OnKafka;

// Controllers are often behind a firewall, and the brokers can stand in.
constexpr int kOptionalControllersMs = 4000;

// The metadata log, open for as long as questions are asked.
struct OpenedPast {
  MetadataSource source;
  std::unique_ptr<MetadataPast> past;  // reads from `source`
};

bool NamesLocalPlace(const std::string& word) {
  if (word.starts_with('/') || word.starts_with('.') || word.starts_with('~')) return true;
  PosixFileSystem files;
  if (word.empty() || !files.Exists(word))
    return word.ends_with(".checkpoint") || word.find("__cluster_metadata-0") != std::string::npos;
  if (files.IsDirectory(word)) return MetadataLogScan::Open(&files, word).ok();
  return SingleFile::Make(std::make_unique<PosixFileSystem>(), word).ok();
}

MetadataSource Translating(std::unique_ptr<FileSystem> files, const std::string& directory,
                           int32_t min_insync_replicas = 0) {
  const auto translated =
      std::make_shared<KafkaLogFiles>(std::move(files), directory, min_insync_replicas);
  return {translated, directory, &translated->remarks()};
}

absl::StatusOr<MetadataSource> OpenLocalSource(const std::string& path) {
  std::unique_ptr<FileSystem> files = std::make_unique<PosixFileSystem>();
  std::optional<LogIndex> segment;
  bool is_snapshot = false;
  const bool is_file = files->Exists(path) && !files->IsDirectory(path);
  const size_t slash = path.rfind('/');
  const std::string parent = slash == std::string::npos ? "." : path.substr(0, slash);
  Q_RETURN_IF_ERROR(CheckNotDataPartition(files.get(), is_file ? parent : path));
  if (is_file) {
    Q_ASSIGN_OR_RETURN(std::unique_ptr<SingleFile> single,
                       SingleFile::Make(std::move(files), path));
    is_snapshot = single->is_snapshot();
    if (!is_snapshot) segment = single->index();
    files = std::move(single);
  }
  const bool is_kafkas = HoldsKafkaLog(files.get(), path);
  MetadataSource source =
      is_kafkas ? Translating(std::move(files), path) : MetadataSource{std::move(files), path};
  source.segment = segment;
  source.is_snapshot = is_snapshot;
  return source;
}

absl::StatusOr<MetadataSource> FetchKafkaLog(const MetadataAddress& place, BrokerClients* brokers) {
  ClusterAccess access = place.client.access.AtUnknown(place.controllers);
  int timeout_ms = place.client.timeout_ms;
  if (place.controllers.empty()) {
    if (place.on_kafka == OnKafka::kReadLogOrApis)
      timeout_ms = std::min(timeout_ms, kOptionalControllersMs);
    Q_ASSIGN_OR_RETURN(const auto broker, AdminClient::Connect(place.client.access, timeout_ms));
    Q_RETURN_IF_ERROR(broker->IsKafka().status());
    Q_ASSIGN_OR_RETURN(const std::vector<std::string> controllers, FindKafkaControllers(*broker));
    access = access.AtUnknown(absl::StrJoin(controllers, ","));
  }
  auto files = std::make_unique<KafkaQuorumFiles>(access, timeout_ms,
                                                  place.needs_history
                                                      ? KafkaQuorumFiles::Reach::kWholeLog
                                                      : KafkaQuorumFiles::Reach::kNewestSnapshot);
  KafkaQuorumFiles* const fetched = files.get();
  Q_RETURN_IF_ERROR(fetched->Refresh());
  const int32_t min_insync_replicas = brokers == nullptr ? 0 : StaticMinInsyncReplicas(*brokers);
  if (brokers != nullptr) Q_RETURN_IF_ERROR(fetched->Refresh());  // That waits for a frozen broker.
  MetadataSource source = Translating(std::move(files), fetched->directory(), min_insync_replicas);
  source.refresh = [fetched, owner = source.files] { return fetched->Refresh(); };
  return source;
}

// A process reads one cluster, and fetches its log once, also for all lines of a shell.
absl::StatusOr<MetadataSource> OpenKafkaLog(const MetadataAddress& place, BrokerClients* brokers) {
  static auto& fetched = *new std::map<std::pair<bool, bool>, MetadataSource>;
  const auto known = fetched.lower_bound({brokers != nullptr, place.needs_history});
  if (known != fetched.end() && known->first.first == (brokers != nullptr)) {
    Q_RETURN_IF_ERROR(known->second.refresh());
    return known->second;
  }
  Q_ASSIGN_OR_RETURN(const MetadataSource source, FetchKafkaLog(place, brokers));
  return fetched[{brokers != nullptr, place.needs_history}] = source;
}

absl::StatusOr<MetadataSource> OpenKafkaSource(const MetadataAddress& place) {
  if (place.on_kafka != OnKafka::kReadLogOrApis) return OpenKafkaLog(place, nullptr);
  absl::StatusOr<BlockingBrokers> brokers = ConnectBrokers(place.client);
  absl::StatusOr<MetadataSource> log = OpenKafkaLog(place, brokers.ok() ? &*brokers : nullptr);
  if (log.ok() || !brokers.ok()) return log;
  Q_ASSIGN_OR_RETURN(std::shared_ptr<FetchedFiles> files, ReadKafkaApiState(*brokers));
  MetadataSource source{files, files->directory()};
  source.why_no_log = log.status();
  return source;
}

}  // namespace

void AddControllerOption(Command command, MetadataAddress* place) {
  command.Add(
      "--bootstrap-controller", &place->controllers,
      "Controllers of Apache Kafka, host:port[,host:port...], if its brokers do not name them");
}

Option AddMetadataAddress(Command command, MetadataAddress* place) {
  place->on_kafka = OnKafka::kReadLog;
  AddServerOptions(command, &place->client);
  AddControllerOption(command, place);
  return command.Add("directory", &place->directory,
                     "A node's log directory, its __cluster_metadata-0, or a segment or snapshot "
                     "in it; may be in use. If omitted, read from the cluster");
}

void TakeDirectory(MetadataAddress* place, const std::vector<std::string*>& words) {
  if (!words.back()->empty() || NamesLocalPlace(place->directory)) return;
  std::string moved = std::exchange(place->directory, "");
  for (std::string* word : words) std::swap(moved, *word);
}

absl::StatusOr<MetadataSource> OpenMetadataSource(const MetadataAddress& place) {
  if (!place.directory.empty() && !place.controllers.empty())
    return absl::InvalidArgumentError("give either a directory or --bootstrap-controller");
  if (!place.directory.empty()) return OpenLocalSource(place.directory);
  if (!place.controllers.empty()) return OpenKafkaSource(place);
  const ClusterAccess& access = place.client.access;
  auto files = ClusterFiles::Connect(access, place.client.timeout_ms, place.skipped_brokers);
  if (access.server_kind() == ServerKind::kKafka && place.on_kafka != OnKafka::kRefuse)
    return OpenKafkaSource(place);
  Q_RETURN_IF_ERROR(files.status());
  std::string directory = (*files)->directory();
  return MetadataSource{*std::move(files), std::move(directory)};
}

absl::StatusOr<std::shared_ptr<MetadataPast>> OpenPastIn(const MetadataSource& source) {
  const auto opened = std::make_shared<OpenedPast>(OpenedPast{source, nullptr});
  auto past = MetadataPast::Open(source.files.get(), source.directory);
  if (HasReason(past.status(), ErrorReason::kNoMetadataLog)) {
    return Reworded(past.status(), source.directory +
                                       ": no segments of the metadata log; use the directory that "
                                       "contains __cluster_metadata-0: "
                                       "the node's metadata.log.dir, or another of its log.dirs. A "
                                       "node that has never started has no log yet");
  }
  Q_ASSIGN_OR_RETURN(opened->past, std::move(past));
  return std::shared_ptr<MetadataPast>(opened, opened->past.get());
}

absl::StatusOr<std::shared_ptr<MetadataPast>> OpenPast(const MetadataAddress& place) {
  Q_ASSIGN_OR_RETURN(const MetadataSource source, OpenMetadataSource(place));
  return OpenPastIn(source);
}

absl::StatusOr<MetadataImage> ReadPresentImage(const ClientOptions& client, OnKafka on_kafka) {
  return ReadLastImage({"", client, {}, "", on_kafka, /*needs_history=*/false});
}

absl::StatusOr<MetadataImage> ReadLastImage(const MetadataAddress& place) {
  Q_ASSIGN_OR_RETURN(const auto past, OpenPast(place));
  Q_ASSIGN_OR_RETURN(PastWalk walk, past->WalkTo(std::nullopt, RecordFocus(StatePath())));
  return walk.image();
}

}  // namespace quorate
