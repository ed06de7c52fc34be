#include "cli/metadata/log_request.h"

#include <poll.h>

#include <algorithm>
#include <memory>
#include <set>
#include <vector>

#include "absl/strings/str_format.h"
#include "base/status_macros.h"
#include "cli/metadata/metadata_commands.h"
#include "cli/terminal/output.h"
#include "cli/terminal/stop_signal.h"
#include "history/moment.h"
#include "history/past_answers.h"
#include "metadata/cause.h"

namespace quorate {
namespace {

// How often --follow looks for new records.
constexpr int kFollowMs = 100;
constexpr int kFollowClusterMs = 500;

}  // namespace

WantedRecords LogRequest::wanted() const {
  std::optional<int32_t> of_broker;
  if (broker >= 0) of_broker = static_cast<int32_t>(broker);
  return {topic, of_broker, type, client};
}

absl::StatusOr<RequestedOffsets> FindRequestedOffsets(const LogRequest& request,
                                                      const MetadataSource& source,
                                                      MetadataPast* past) {
  RequestedOffsets offsets;
  offsets.from = std::max(LogIndex(request.from), source.segment.value_or(LogIndex(0)));
  const auto find = [past](const std::string& text) -> absl::StatusOr<std::optional<LogIndex>> {
    Q_ASSIGN_OR_RETURN(const Moment moment, ParseMoment(text, WallNow()));
    return past->FindInLog(moment);
  };
  if (!request.since.empty()) {
    Q_ASSIGN_OR_RETURN(const std::optional<LogIndex> since, find(request.since));
    offsets.from = std::max(offsets.from, since.value_or(LogIndex(INT64_MAX)));
    // Nothing was appended since that time, but all that follows will be.
    if (!since && request.follow) {
      Q_ASSIGN_OR_RETURN(const auto tail, past->log().Tail());
      offsets.from = tail.first;
      Q_RETURN_IF_ERROR(past->log().Read(tail.first, [&offsets](const MetadataBatchView& batch) {
        offsets.from = batch.end();
        return absl::StatusOr<bool>(true);
      }));
    }
  }
  if (!request.until.empty()) {
    Q_ASSIGN_OR_RETURN(offsets.until, find(request.until));
  }
  return offsets;
}

absl::Status CheckFilterNames(const LogRequest& request, const RecordNames& names,
                              MetadataPast* past) {
  if (!request.topic.empty() && !names.topics().contains(request.topic))
    return NotThere("topic", request.topic, {names.topics().begin(), names.topics().end()});
  if (request.broker >= 0 && !names.brokers().contains(static_cast<int32_t>(request.broker))) {
    std::vector<std::string> ids;
    for (const auto& [id, host] : names.brokers()) ids.push_back(std::to_string(id));
    return NotThere("broker", std::to_string(request.broker), ids);
  }
  if (request.client.empty()) return absl::OkStatus();
  std::set<std::string> clients;
  bool is_known = false;  // also as an address or a user
  Q_RETURN_IF_ERROR(past->log().Read(past->log().begin(), [&](const MetadataBatchView& view) {
    const auto batch = view.Decode();
    const Cause cause = batch.ok() ? DecodeCause((*batch)->cause).value_or(Cause()) : Cause();
    if (!cause.client_id.empty()) clients.insert(cause.client_id);
    is_known = IsCausedBy(cause, request.client);
    return absl::StatusOr<bool>(!is_known);
  }));
  if (is_known) return absl::OkStatus();
  return NotThere("change by client", request.client, {clients.begin(), clients.end()});
}

absl::Status FollowLog(const LogRequest& request, const MetadataSource& source,
                       std::pair<LogIndex, int64_t> tail,
                       absl::FunctionRef<absl::StatusOr<bool>(MetadataPast* past)> read) {
  bool is_lost = false;
  while (!Interrupted() && FlushOutput() && !ReaderIsGone()) {
    // A signal ends the wait early.
    poll(nullptr, 0, request.place.directory.empty() ? kFollowClusterMs : kFollowMs);
    if (source.refresh) {
      const absl::Status fetched = source.refresh();
      const bool was_lost = std::exchange(is_lost, absl::IsUnavailable(fetched));
      if (is_lost && !was_lost)
        SayOnStderr(absl::StrFormat("note: %s; still trying", fetched.message()));
      if (is_lost) continue;
      Q_RETURN_IF_ERROR(fetched);
    }
    const absl::StatusOr<std::shared_ptr<MetadataPast>> past = OpenPastIn(source);
    if (absl::IsNotFound(past.status())) continue;  // A snapshot is replacing the log.
    Q_RETURN_IF_ERROR(past.status());
    Q_ASSIGN_OR_RETURN(const auto now, (*past)->log().Tail());
    if (std::exchange(tail, now) == now) continue;
    Q_ASSIGN_OR_RETURN(const bool wants_more, read(past->get()));
    if (!wants_more) break;
  }
  return absl::OkStatus();
}

void NoteReplacedRecords(LogIndex offset) {
  FlushOutput();
  SayOnStderr(absl::StrFormat("note: a new leader has replaced the records from offset %d on",
                              offset.value()));
}

}  // namespace quorate
