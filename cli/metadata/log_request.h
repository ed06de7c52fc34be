// cli/metadata/log_request.h
//
// The options of `quorate metadata log`, and the steps that its two views share: one line for each
// decision, and every record.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <utility>

#include "absl/functional/function_ref.h"
#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "base/ids.h"
#include "cli/shared/metadata_source.h"
#include "history/metadata_past.h"
#include "history/record_filter.h"
#include "history/record_subject.h"

namespace quorate {

struct LogRequest {
  MetadataAddress place;
  std::string output = "text";
  int64_t from = 0;
  int64_t count = -1;  // < 0: no limit
  bool control = false;
  std::string topic;
  int64_t broker = -1;  // < 0: any
  std::string type;
  std::string client;
  std::string since;
  std::string until;
  bool follow = false;
  bool oneline = false;
  bool all = false;
  bool records = false;
  bool no_pager = false;

  WantedRecords wanted() const;
  bool filtered() const { return !wanted().all(); }
  bool follows() const { return follow && until.empty(); }
  bool pages() const { return output == "text" && !no_pager && !follow; }
};

// The offsets [from, until) that --from, --since and --until select.
struct RequestedOffsets {
  LogIndex from{0};
  std::optional<LogIndex> until;  // nullopt: the end of the log
};
// `from` may lie before the start of the log.
// ERRORS: kInvalidArgument for a point in time that is none; as the log.
absl::StatusOr<RequestedOffsets> FindRequestedOffsets(const LogRequest& request,
                                                      const MetadataSource& source,
                                                      MetadataPast* past);

// For a request that selected nothing. `names` has learned the whole log.
// ERRORS: kNotFound with the nearest name, if the log has no such topic, broker or client.
absl::Status CheckFilterNames(const LogRequest& request, const RecordNames& names,
                              MetadataPast* past);

// Calls `read` whenever the log has changed, until that returns false, the user presses Ctrl-C or
// the output is closed. `tail` is the log's MetadataLogScan::Tail from before it was first read.
absl::Status FollowLog(const LogRequest& request, const MetadataSource& source,
                       std::pair<LogIndex, int64_t> tail,
                       absl::FunctionRef<absl::StatusOr<bool>(MetadataPast* past)> read);

// Says on standard error that what was printed from `offset` on is no longer in the log.
void NoteReplacedRecords(LogIndex offset);

}  // namespace quorate
