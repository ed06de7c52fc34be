// Whatever can happen to the disks of one machine, while any nodes crash. Part of FaultInjector
// (fault_injector.h).
#include <algorithm>
#include <functional>
#include <memory>
#include <utility>

#include "absl/strings/numbers.h"
#include "absl/strings/str_format.h"
#include "base/check.h"
#include "base/metadata_topic.h"
#include "broker/broker.h"
#include "metadata/internal_topics.h"
#include "sim/cluster/fault_injector.h"
#include "sim/cluster/file_damage.h"
#include "storage/records/record_batch.h"

namespace quorate::sim {
namespace {

constexpr Micros kCorruptionLookPause = Millis(500);

// Puts the metadata log of `from`, and the disk that only it uses, into `tree`.
void KeepMetadataOf(const SimDisk::Tree& from, SimDisk::Tree* tree) {
  const auto is_metadata = [](const std::string& path) {
    return IsInMetadataLog(path) || path.starts_with(SimNode::kMetadataDirectory);
  };
  std::erase_if(tree->files, [&](const auto& file) { return is_metadata(file.first); });
  std::erase_if(tree->directories, is_metadata);
  for (const auto& file : from.files) {
    if (is_metadata(file.first)) tree->files.insert(file);
  }
  for (std::string path : from.directories) {
    if (!is_metadata(path)) continue;
    for (; !path.empty(); path.resize(path.rfind('/'))) tree->directories.insert(path);
  }
}

// What the message of a refused start tells the operator to do; empty if no start may be refused.
std::function<void()> RemedyFor(SimNode& node, const std::string& path) {
  if (path.ends_with("/meta.properties")) return [&node, path] { node.disk().Lose(path); };
  if (!IsInMetadataLog(path)) return nullptr;
  return [&node, log = path.substr(0, path.find(kMetadataLogName) + kMetadataLogName.size())] {
    LoseDirectory(node.disk(), log);
    node.OnDisksChanged(SimNode::Metadata::kLost);
  };
}

bool IsCompactedTopic(std::string_view topic) {
  return HoldsCoordinatorState(topic) || topic == KeysTopic().name;
}

}  // namespace

SimNode& FaultInjector::MachineToDamage() {
  if (Wounded() && wounded_ != nullptr) return *wounded_;
  const char* what = "";
  SimNode* const aimed = draw_.Chance(0.6) ? Victim(&what) : nullptr;
  return aimed != nullptr ? *aimed : AnyNode();
}

void FaultInjector::RestartDamaged(FaultKind kind, int number, SimNode& node, std::string text) {
  wounded_ = &node;
  node.StartLater(RestartDelay());
  std::vector<int32_t> hit = {node.id().value()};
  const double share = draw_.Chance(0.4) ? 1.0 : 0.2;
  for (const auto& other : targets_.nodes) {
    if (!other->up() || !draw_.Chance(share)) continue;
    other->Crash(AnyEnd());
    other->StartLater(RestartDelay());
    hit.push_back(other->id().value());
    text += "; " + other->host() + " crashes";
  }
  targets_.log.Fault(number, FaultName(kind), node.host() + ", " + text, std::move(hit));
}

void FaultInjector::CopyMachine() {
  SimNode& node = MachineToDamage();
  // Its copy would bring the corruption back unseen.
  if (node.has_corruption() || node.on_refusal) return;
  const auto copy = std::make_shared<const MachineCopy>(
      MachineCopy{node.disk().Copy(""), node.replica_key(), targets_.world.now()});
  const Micros age(draw_.Between(0, draw_.Chance(0.7) ? 4'000'000 : 20'000'000));
  RunLater(age, [this, &node, copy, number = number_, stream = draw_.Next()] {
    draw_ = SeededRandom(stream);
    RevertMachine(node, *copy, number);
  });
}

void FaultInjector::RevertMachine(SimNode& node, const MachineCopy& copy, int number) {
  if (!KeepsCandidates() || !MayDamage(node) || node.on_refusal) return;
  const bool is_whole = copy.voter == node.replica_key() && MayRevertMetadata(node);
  node.Crash(AnyEnd());
  SimDisk::Tree tree = copy.tree;
  if (!is_whole) KeepMetadataOf(node.disk().Copy(""), &tree);
  node.disk().Replace("", tree);
  node.OnDisksChanged(is_whole ? SimNode::Metadata::kReverted : SimNode::Metadata::kKept);
  RestartDamaged(FaultKind::kRevertedMachine, number, node,
                 absl::StrFormat("by %d ms%s", (targets_.world.now() - copy.taken).count() / 1000,
                                 is_whole ? "" : ", except for its metadata log"));
}

void FaultInjector::EmptyMachine() {
  SimNode& node = MachineToDamage();
  if (!KeepsCandidates() || !MayDamage(node) || node.on_refusal) return;
  const bool is_whole = MayLoseMetadata(node);
  node.Crash(AnyEnd());
  SimDisk::Tree tree;
  if (!is_whole) KeepMetadataOf(node.disk().Copy(""), &tree);
  node.disk().Replace("", tree);
  node.OnDisksChanged(is_whole ? SimNode::Metadata::kLost : SimNode::Metadata::kKept);
  RestartDamaged(FaultKind::kEmptyMachine, number_, node,
                 is_whole ? "all disks" : "all but its metadata log");
}

void FaultInjector::DamageFile() {
  SimNode& node = MachineToDamage();
  if (!KeepsCandidates() || !MayDamage(node) || node.on_refusal || !Rotten().empty()) return;
  // A corrupt end of the metadata log can look like a torn write, which reverts the voter.
  const bool spares_metadata = !MayLoseMetadata(node) || !MayRevertMetadata(node);
  node.Crash(AnyEnd());
  const std::optional<FileDamage> damage = DamageAnyFile(node.disk(), spares_metadata, draw_);
  if (!damage) return node.StartLater(RestartDelay());
  if (auto remedy = RemedyFor(node, damage->path))
    node.on_refusal = SimNode::Remedy{std::move(remedy), damage->corrupt_batch};
  node.set_has_corruption(true);
  if (damage->costs_records) {
    node.OnDisksChanged(damage->path.ends_with(kMetadataLogName) ? SimNode::Metadata::kLost
                        : IsInMetadataLog(damage->path)          ? SimNode::Metadata::kShortened
                                                                 : SimNode::Metadata::kKept);
  }
  if (!damage->corrupt_batch.empty() && !IsInMetadataLog(damage->path)) {
    corruption_ = {damage->corrupt_batch, "", MonoTime()};
  }
  RestartDamaged(FaultKind::kDamagedFile, number_, node, damage->text);
  Corrupt();
}

namespace {

// True if `batch` is below the log start offset of the share state in `directory`.
bool IsTrimmedOn(SimNode& node, const std::string& directory, std::string_view batch) {
  const auto header = RecordBatchView::Parse(batch);
  int32_t index = 0;
  QCHECK(absl::SimpleAtoi(directory.substr(directory.rfind('-') + 1), &index));
  if (!node.started() || !header.ok()) return false;
  const std::string topic = directory.substr(0, directory.rfind('-'));
  const auto at = node.broker().replicas().Positions(
      IdIn(node.broker().images().image().get(), {topic, index}));
  return at && header->base_offset() < at->log_start_offset;
}

}  // namespace

std::string FaultInjector::Corrupt() {
  if (!corruption_) return "";
  const MonoTime now = targets_.world.now();
  if (now >= corruption_->next_look) {
    corruption_->log = LogWithBatch(wounded_->disk(), corruption_->batch);
    corruption_->next_look = now + kCorruptionLookPause;
  }
  const std::string log = corruption_->log;
  const std::string name = log.substr(log.rfind('/') + 1);
  const std::string topic = name.substr(0, name.rfind('-'));
  const bool is_watched = std::ranges::any_of(
      targets_.view.partitions(), [&](const PartitionName& one) { return one.topic == topic; });
  // A scrub repairs neither a compacted log, nor an only replica, nor a batch that is trimmed but
  // still in its segment. The operator removes those.
  const bool is_removed =
      !log.empty() && healed_ &&
      (IsCompactedTopic(topic) || !is_watched || IsTrimmedOn(*wounded_, name, corruption_->batch));
  if (is_removed) {
    targets_.log.FaultEnds(log + " is removed from " + wounded_->host(), {wounded_->id().value()});
    wounded_->Crash(SimNode::End::kProcess);
    LoseDirectory(wounded_->disk(), log);
    wounded_->OnDisksChanged(SimNode::Metadata::kKept);
    wounded_->StartLater(Millis(50));
    corruption_->next_look = now;
  }
  if (!log.empty()) return absl::StrFormat("%s, %s has a flipped bit", wounded_->host(), log);
  corruption_.reset();
  return "";
}

}  // namespace quorate::sim
