#include "diagnosis/log_findings.h"

#include <algorithm>
#include <string_view>

#include "absl/strings/str_format.h"
#include "admin/suggestion.h"
#include "base/printable.h"
#include "diagnosis/disk_findings.h"

namespace quorate {
namespace {

std::string AdviceForUnreadableLog(int32_t broker, const pb::Disks::UnreadableLog& log) {
  if (!log.corrupt() || log.path().empty()) {
    return absl::StrFormat("remove that cause; if the log stays offline, restart broker %d",
                           broker);
  }
  if (log.has_other_leader())
    return "wait: the broker quarantines the log, and copies the leader's";
  return absl::StrFormat(
      "if this disk is a copy, restart the broker with the original%s; otherwise stop broker %d, "
      "and on its machine: %s",
      log.replicas() > 1 ? "; if another replica is left, let it lead" : "", broker,
      Suggestion("log repair {path}", log.path())
          .text("loses the corrupt batches; then start the broker"));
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
  return {
      .weight = WhyFinding::Weight::kWas,
      .kind = is_tail ? "tail-quarantined" : "log-quarantined",
      .what = absl::StrFormat("broker %d has quarantined %s of records in %s", broker,
                              SizeText(log.size_bytes()), path),
      .because = is_tail
                     ? "they were saved because a new leader lacked them, or the end of "
                       "their transaction; consumers may not get them"
                     : "the log was corrupt, outdated, or not assigned to the broker; it may have "
                       "records that the cluster lacks",
      .next = Suggestion("log dump {path} --records", path)
                  .text("on that broker's machine; delete the directory once you do not need it")};
}

}  // namespace

WhyFindings LogFindings(int32_t broker, const pb::Disks& disks, const std::string& subject) {
  WhyFindings findings;
  for (const pb::Disks::UnreadableLog& log : disks.unreadable()) {
    const std::string name = absl::StrFormat("%s/%d", log.topic(), log.partition());
    if (!subject.empty() && subject != log.topic() && subject != name) continue;
    findings.push_back(
        {.weight = log.has_other_leader() ? WhyFinding::Weight::kNext : WhyFinding::Weight::kNow,
         .kind = "log-unreadable",
         .what = absl::StrFormat("broker %d cannot read its log of %s", broker, name),
         .because = log.error(),
         .next = AdviceForUnreadableLog(broker, log)});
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
