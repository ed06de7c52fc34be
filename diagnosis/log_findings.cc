#include "diagnosis/log_findings.h"

#include <algorithm>
#include <string_view>

#include "absl/strings/str_format.h"
#include "admin/suggestion.h"
#include "base/printable.h"
#include "diagnosis/disk_findings.h"

namespace quorate {
namespace {

RemedyStep RemedyForUnreadableLog(const pb::Disks::UnreadableLog& log) {
  if (!log.corrupt() || log.path().empty()) return {};
  if (log.has_other_leader()) return {Remedy::kAwaitQuarantine};
  return {Remedy::kRepairLog, {{"path", log.path()}, {"has_other_replicas", log.replicas() > 1}}};
}

// `name` begins with that of its log: "orders-3.1a2b3c4d.stray".
bool IsQuarantineOf(std::string_view name, std::string subject) {
  if (subject.empty()) return true;
  if (subject.find('/') != std::string::npos) {
    std::ranges::replace(subject, '/', '-');
    return name.starts_with(subject + ".");
  }
  const size_t end = name.find_first_not_of("0123456789", subject.size() + 1);
  return name.starts_with(subject + "-") && end != std::string_view::npos && name[end] == '.';
}

WhyFinding QuarantineFinding(int32_t broker, const std::string& directory,
                             const pb::Disks::Quarantined& log) {
  const std::string path = directory + "/" + log.name();
  const bool is_tail = log.name().find(".offsets-") != std::string::npos;
  return {is_tail ? Problem::kTailQuarantined : Problem::kLogQuarantined,
          {.brokers = {broker}},
          {{"path", path}, {"bytes", log.size_bytes()}}};
}

}  // namespace

WhyFindings LogFindings(int32_t broker, const pb::Disks& disks, const std::string& subject) {
  WhyFindings findings;
  for (const pb::Disks::UnreadableLog& log : disks.unreadable()) {
    if (log.topic().empty() && subject.empty()) {
      findings.push_back({Problem::kDirectoryFailed, {.brokers = {broker}}});
      continue;
    }
    const std::string name = absl::StrFormat("%s/%d", log.topic(), log.partition());
    if (!subject.empty() && subject != log.topic() && subject != name) continue;
    findings.push_back({Problem::kLogUnreadable,
                        {.brokers = {broker}, .partitions = {{log.topic(), log.partition()}}},
                        {{"error", log.error()}}});
    if (log.has_other_leader()) findings.back().weight = WhyFinding::Weight::kNext;
    findings.back().remedies = {RemedyForUnreadableLog(log)};
  }
  for (const pb::Disks::Directory& directory : disks.directories()) {
    for (const pb::Disks::Quarantined& log : directory.quarantined()) {
      if (IsQuarantineOf(log.name(), subject))
        findings.push_back(QuarantineFinding(broker, directory.path(), log));
    }
  }
  return findings;
}

}  // namespace quorate
