// quorate log dump: the files of a partition, a line for each thing in them.
#include <algorithm>
#include <array>
#include <memory>
#include <nlohmann/json.hpp>
#include <optional>
#include <string>
#include <vector>

#include "absl/strings/escaping.h"
#include "base/metadata_topic.h"
#include "base/posix/posix_file_system.h"
#include "base/printable.h"
#include "base/status_macros.h"
#include "cli/logs/log_commands.h"
#include "cli/logs/record_words.h"
#include "cli/terminal/output.h"
#include "cli/terminal/terminal.h"
#include "storage/inspect/index_check.h"
#include "storage/inspect/stored_log.h"
#include "storage/leader_epoch_cache.h"
#include "storage/log_files.h"
#include "storage/producer_state.h"
#include "storage/transaction_index.h"
#include "storage/verify/segment_walk.h"

namespace quorate {
namespace {

using Fields = nlohmann::ordered_json;

constexpr std::array kCodecs = {"none", "gzip", "snappy", "lz4", "zstd"};

struct DumpOptions {
  std::string path;
  std::string output = "table";
  int64_t from = 0;
  int64_t to = INT64_MAX;  // inclusive
  bool records = false;
  bool indexes = false;
  bool epochs = false;
  bool producers = false;
};

void SetBytes(const std::string& name, std::optional<std::string_view> bytes, Fields* fields) {
  if (!bytes) {
    (*fields)[name] = nullptr;
  } else if (IsUtf8(*bytes)) {
    (*fields)[name] = *bytes;
  } else {
    (*fields)[name + "_base64"] =
        absl::Base64Escape(absl::string_view(bytes->data(), bytes->size()));
  }
}

Fields FieldsOf(const RecordBatchView& batch, int64_t position) {
  Fields fields = {{"first", batch.base_offset().value()},
                   {"last", batch.last_offset().value()},
                   {"records", batch.record_count()},
                   {"epoch", batch.leader_epoch().value()},
                   {"position", position},
                   {"bytes", batch.size_bytes()},
                   {"time_ms", batch.max_timestamp()}};
  if (batch.codec() != CompressionCodec::kNone) {
    fields["codec"] = kCodecs.at(static_cast<size_t>(batch.codec()));
  }
  if (batch.timestamp_type() == TimestampType::kLogAppendTime) fields["log_append_time"] = true;
  if (batch.has_producer_id()) {
    fields["producer"] = batch.producer_id().value();
    fields["producer_epoch"] = batch.producer_epoch().value();
    fields["sequence"] = batch.base_sequence();
  }
  if (batch.is_transactional()) fields["transactional"] = true;
  if (batch.is_control()) fields["control"] = true;
  return fields;
}

class Dump {
 public:
  explicit Dump(const DumpOptions& options) : options_(options) {}

  int Run() {
    const absl::Status dumped = DumpAll();
    if (!dumped.ok()) return ReportError("log not dumped", dumped);
    return has_damage_ ? kExitProblemsFound : kExitDone;
  }

 private:
  void Line(const char* kind, const Fields& fields, int depth = 1) const {
    const auto text_of = [](const Fields& value) {
      return value.dump(-1, ' ', false, Fields::error_handler_t::replace);
    };
    if (options_.output == "json") {
      Fields line = {{"schema", "quorate.log.dump/1"}, {"kind", kind}};
      line.update(fields);
      return PrintLine(text_of(line));
    }
    std::string line = std::string(2 * static_cast<size_t>(depth), ' ') + kind;
    for (const auto& [name, value] : fields.items()) line += " " + name + "=" + text_of(value);
    PrintLine(Printable(line));
  }

  void Damage(Fields fields) {
    has_damage_ = true;
    Line("damage", fields);
  }

  bool IsWanted(const std::string& name) const {
    if (name == kEpochCheckpointName) return options_.epochs;
    if (name.ends_with(".snapshot")) return options_.producers;
    if (name.ends_with("index")) return options_.indexes;
    const bool wants_others = options_.epochs || options_.producers || options_.indexes;
    return name.ends_with(".log") && (options_.records || !wants_others);
  }

  absl::Status DumpAll() {
    const std::string path = PlainPath(options_.path);
    NoteUnreplayedWal(files_, ParentOf(files_.IsDirectory(path) ? path : ParentOf(path)));
    if (!files_.IsDirectory(path)) {
      log_ = ParentOf(path);
      return DumpFile(path.substr(path.rfind('/') + 1));
    }
    log_ = path;
    Q_ASSIGN_OR_RETURN(const StoredLog log, StoredLog::Read(&files_, path, {}));
    if (!HoldsLog({log.names.begin(), log.names.end()})) {
      return absl::NotFoundError(
          path + " is not a partition directory, such as orders-0 in one of log.dirs");
    }
    for (const std::string& name : log.names) {
      if (const std::optional<Offset> base = ParseSegmentFileName(name, ".log")) {
        const auto next = log.segments.upper_bound(*base);
        const bool is_before = next != log.segments.end() && next->value() <= options_.from;
        is_sealed_ = next != log.segments.end();
        if (is_before || base->value() > options_.to) continue;
      }
      if (IsWanted(name) && FlushOutput()) Q_RETURN_IF_ERROR(DumpFile(name));
    }
    return absl::OkStatus();
  }

  absl::Status DumpFile(const std::string& name) {
    const std::string suffix = name.substr(std::min(name.rfind('.'), name.size()));
    const std::optional<Offset> base = ParseSegmentFileName(name, suffix);
    const bool is_known = suffix == ".log" || suffix == ".index" || suffix == ".timeindex" ||
                          suffix == ".txnindex" || suffix == ".snapshot";
    Q_ASSIGN_OR_RETURN(const auto file, files_.Open(log_ + "/" + name, OpenMode::kRead));
    if (name != kEpochCheckpointName && !(base && is_known)) {
      return absl::InvalidArgumentError(
          name +
          " is not named like a segment, an index, a producer snapshot or the leader epochs");
    }
    Q_ASSIGN_OR_RETURN(const int64_t size, file->Size());
    Line("file", {{"name", name}, {"bytes", size}}, 0);
    if (suffix == ".log") return DumpSegment(*file, SegmentWalk(file, *base, size), size);
    Q_ASSIGN_OR_RETURN(const std::string bytes, files_.ReadFile(file->path(), INT32_MAX));
    const absl::Status parsed = !base                   ? DumpEpochs(bytes)
                                : suffix == ".snapshot" ? DumpProducers(bytes)
                                : suffix == ".txnindex" ? DumpAborted(bytes)
                                                        : DumpIndex(*base, suffix, bytes);
    if (!parsed.ok()) Damage({{"why", std::string(parsed.message())}});
    return absl::OkStatus();
  }

  absl::Status DumpSegment(const File& file, SegmentWalk walk, int64_t size) {
    while (!ReaderIsGone()) {
      Q_ASSIGN_OR_RETURN(const std::optional<SegmentWalk::Piece> piece, walk.Next());
      if (!piece) break;
      if (piece->is_zeros && !is_sealed_) {
        Line("zeros", {{"position", piece->begin}, {"bytes", piece->end - piece->begin}});
        break;
      }
      if (!piece->batch && piece->end == size && !is_sealed_) {
        // A broker was appending this batch when `size` was read.
        Q_ASSIGN_OR_RETURN(const int64_t size_now, file.Size());
        if (size_now > size) break;
      }
      if (!piece->batch) {
        Damage({{"position", piece->begin},
                {"bytes", piece->end - piece->begin},
                {"why", piece->why}});
        continue;
      }
      const RecordBatchView& batch = *piece->batch;
      if (batch.base_offset().value() > options_.to) break;
      if (batch.last_offset().value() < options_.from) continue;
      Line("batch", FieldsOf(batch, piece->begin));
      if (options_.records) Q_RETURN_IF_ERROR(DumpRecords(batch));
    }
    return absl::OkStatus();
  }

  absl::Status DumpRecords(const RecordBatchView& batch) {
    const std::string name = log_.substr(log_.rfind('/') + 1);
    if (name == kMetadataLogName) {
      return absl::FailedPreconditionError(
          "'quorate metadata log' shows the records of this log, without the keys of users");
    }
    absl::StatusOr<RecordIterator> records = RecordIterator::Open(batch);
    const absl::Status walked =
        !records.ok() ? records.status() : ForEachRecord(*records, [&](const Record& record) {
          if (record.offset.value() < options_.from || record.offset.value() > options_.to) return;
          Fields fields = {{"offset", record.offset.value()}, {"time_ms", record.timestamp}};
          if (const std::string meaning = MeaningOf(name, batch, record); !meaning.empty()) {
            fields["means"] = meaning;
            return Line("record", fields, 2);
          }
          SetBytes("key", record.key, &fields);
          SetBytes("value", record.value, &fields);
          for (const RecordHeader& header : record.headers) {
            Fields& one = fields["headers"].emplace_back();
            SetBytes("key", header.key, &one);
            SetBytes("value", header.value, &one);
          }
          Line("record", fields, 2);
        });
    if (!walked.ok()) Damage({{"why", std::string(walked.message())}});
    return absl::OkStatus();
  }

  absl::Status DumpIndex(Offset base, const std::string& suffix, const std::string& bytes) const {
    OffsetIndex offsets(base);
    TimeIndex times(base);
    const size_t entry_bytes =
        suffix == ".index" ? OffsetIndex::kEntryBytes : TimeIndex::kEntryBytes;
    (suffix == ".index" ? offsets.bytes() : times.bytes()).memory() =
        WithoutPadding(bytes, entry_bytes);
    for (size_t i = 0; i < offsets.count(); ++i) {
      Line("place",
           {{"offset", offsets.At(i).offset.value()}, {"position", offsets.At(i).position}});
    }
    for (size_t i = 0; i < times.count(); ++i) {
      Line("time", {{"offset", times.At(i).offset.value()}, {"time_ms", times.At(i).timestamp}});
    }
    return bytes.size() % entry_bytes == 0 ? absl::OkStatus()
                                           : absl::DataLossError("it ends within an entry");
  }

  absl::Status DumpAborted(const std::string& bytes) const {
    Q_ASSIGN_OR_RETURN(const std::vector<AbortedTransaction> all, ParseAborted(bytes));
    for (const AbortedTransaction& one : all) {
      Line("aborted", {{"producer", one.producer_id.value()},
                       {"first", one.first_offset.value()},
                       {"last", one.last_offset.value()},
                       {"last_stable_offset", one.last_stable_offset.value()}});
    }
    return absl::OkStatus();
  }

  absl::Status DumpProducers(const std::string& bytes) const {
    Q_ASSIGN_OR_RETURN(const ProducerStateTable table, ProducerStateTable::Parse(bytes));
    for (const auto& [id, entry] : table.entries()) {
      Fields fields = {{"producer", id.value()},
                       {"producer_epoch", entry.epoch.value()},
                       {"sequence", entry.last_sequence()},
                       {"last", entry.last_offset().value()},
                       {"time_ms", entry.last_timestamp}};
      if (entry.transaction_first_offset != kNoOffset) {
        fields["open_transaction_from"] = entry.transaction_first_offset.value();
      }
      Line("producer", fields);
    }
    return absl::OkStatus();
  }

  absl::Status DumpEpochs(const std::string& text) const {
    if (text.empty()) return absl::OkStatus();
    Q_ASSIGN_OR_RETURN(const LeaderEpochCache epochs, LeaderEpochCache::Parse(text));
    for (const EpochStart& one : epochs.entries()) {
      Line("epoch", {{"epoch", one.epoch.value()}, {"first", one.start_offset.value()}});
    }
    return absl::OkStatus();
  }

  const DumpOptions& options_;
  PosixFileSystem files_;
  std::string log_;  // its directory
  bool has_damage_ = false;
  bool is_sealed_ = false;  // the segment that is dumped, as far as is known
};

}  // namespace

int DumpLogFile(const std::string& path) { return Dump({.path = path}).Run(); }

void RegisterLogDump(Command log) {
  auto options = std::make_shared<DumpOptions>();
  Command dump = log.AddCommand(
      "dump", "Show a partition's record batches, indexes, leader epochs or producer snapshots");
  dump.Add("path,--files", &options->path, "A partition's directory, or one file in it").Required();
  dump.AddFlag("--records,--print-data-log", &options->records,
               "Also show each record; group and transaction records are decoded");
  dump.Add("--from", &options->from, "The first offset to show");
  dump.Add("--to", &options->to, "The last offset to show");
  dump.AddFlag("--indexes", &options->indexes,
               "Show the offset, time and aborted transaction indexes");
  dump.AddFlag("--epochs", &options->epochs, "Show the start offset of each leader epoch");
  dump.AddFlag("--producers", &options->producers, "Show the producer state snapshots");
  AddTableOutput(dump, &options->output);
  dump.OnRun([options] { return Dump(*options).Run(); });
  dump.Footer(
      "JSON output has one object per line. Exit code 4: corruption was found.\n"
      "Examples:\n"
      "  quorate log dump /var/lib/quorate/orders-0 --records --from 100 --to 110\n"
      "  quorate log dump /var/lib/quorate/orders-0 --epochs --producers -o json");
}

}  // namespace quorate
