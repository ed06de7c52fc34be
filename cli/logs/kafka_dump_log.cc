// kafka-dump-log: segments and metadata snapshots in the format of Kafka's tool.
#include <array>
#include <memory>
#include <nlohmann/json.hpp>
#include <string>
#include <vector>

#include "absl/strings/ascii.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "base/byte_order.h"
#include "base/metadata_topic.h"
#include "base/posix/posix_file_system.h"
#include "base/printable.h"
#include "base/status_macros.h"
#include "cli/logs/log_commands.h"
#include "cli/logs/record_words.h"
#include "cli/terminal/output.h"
#include "cli/terminal/terminal.h"
#include "history/kafka/kafka_message.h"
#include "metadata/record_json.h"
#include "storage/inspect/stored_log.h"
#include "storage/log_files.h"
#include "storage/verify/segment_walk.h"

namespace quorate {
namespace {

constexpr std::array kKafkaCodecNames = {"none", "gzip", "snappy", "lz4", "zstd"};

struct KafkaDumpOptions {
  std::vector<std::string> files;
  int64_t max_bytes = INT32_MAX;
  bool prints_data = false;
  bool is_deep = false;
  bool decodes_metadata = false;
  bool decodes_offsets = false;
  bool decodes_transactions = false;
  bool skips_record_metadata = false;
};

const char* TimeNameOf(const RecordBatchView& batch) {
  return batch.timestamp_type() == TimestampType::kLogAppendTime ? "LogAppendTime" : "CreateTime";
}

std::string BatchLine(const RecordBatchView& batch, int64_t position) {
  const bool has_horizon = (batch.attributes() & 0x40) != 0;
  const auto truth = [](bool value) { return value ? "true" : "false"; };
  return absl::StrFormat(
      "baseOffset: %d lastOffset: %d count: %d baseSequence: %d lastSequence: %d producerId: %d "
      "producerEpoch: %d partitionLeaderEpoch: %d "
      "isTransactional: %s isControl: %s deleteHorizonMs: %s position: %d %s: %d size: %d magic: 2 "
      "compresscodec: %s crc: %d isvalid: true",
      batch.base_offset().value(), batch.last_offset().value(), batch.record_count(),
      batch.base_sequence(), batch.last_sequence(), batch.producer_id().value(),
      batch.producer_epoch().value(), batch.leader_epoch().value(), truth(batch.is_transactional()),
      truth(batch.is_control()),
      has_horizon ? absl::StrFormat("OptionalLong[%d]", batch.base_timestamp())
                  : "OptionalLong.empty",
      position, TimeNameOf(batch), batch.max_timestamp(), batch.size_bytes(),
      kKafkaCodecNames.at(static_cast<size_t>(batch.codec())), batch.crc());
}

std::string ControlRecordText(const Record& record) {
  const std::string_view value = record.value.value_or("");
  if (!record.key || record.key->size() < 4) return "";
  const auto type = static_cast<ControlRecordType>(LoadBe16(record.key->data() + 2));
  if (static_cast<int>(type) <= 1 && value.size() >= 6)
    return absl::StrFormat(" endTxnMarker: %s coordinatorEpoch: %d",
                           static_cast<int>(type) == 1 ? "COMMIT" : "ABORT",
                           LoadBe32(value.data() + 2));
  const KafkaRecordLayout* const layout = FindKafkaLayout(type);
  if (layout == nullptr) return absl::StrFormat(" controlType: %d", static_cast<int>(type));
  const absl::StatusOr<KafkaField> fields =
      DecodeKafkaControl(type, value);  // Ours are encoded differently.
  return absl::StrFormat(" %s%s %s", layout->root.name,
                         type == ControlRecordType::kLeaderChange ? ":" : "",
                         fields.ok() ? ToKafkaJson(*fields) : "{}");
}

// Ours get Kafka's frame around their own fields.
absl::StatusOr<std::string> MetadataPayload(std::string_view value) {
  if (IsKafkaRecord(value)) {
    Q_ASSIGN_OR_RETURN(const KafkaMessage message, DecodeKafkaMessage(value));
    return ToKafkaJson(message);
  }
  auto data = nlohmann::ordered_json::parse(RecordToJson(value), nullptr, false);
  if (!data.contains("type")) return absl::DataLossError("it is not a metadata record");
  const std::string type = absl::AsciiStrToUpper(data["type"].get<std::string>()) + "_RECORD";
  data.erase("type");
  return nlohmann::ordered_json({{"type", type}, {"version", 0}, {"data", data}}).dump();
}

// Dumps one segment or snapshot.
class KafkaDump {
 public:
  KafkaDump(const KafkaDumpOptions& options, const std::string& path)
      : options_(options), path_(path) {
    const std::string parent = ParentOf(PlainPath(path));
    const bool decodes =
        options.decodes_metadata || options.decodes_offsets || options.decodes_transactions;
    prints_data_ = options.prints_data || decodes;
    // Its raw records have the keys of users.
    is_metadata_ = options.decodes_metadata || parent.ends_with(kMetadataLogName) ||
                   path.ends_with(".checkpoint");
  }

  // ERRORS: the first corruption, after all that can be read.
  absl::Status Run(const std::shared_ptr<File>& file) {
    const std::string name = path_.substr(path_.rfind('/') + 1);
    const bool is_snapshot = name.ends_with(".checkpoint");
    const int64_t number = std::strtoll(name.c_str(), nullptr, 10);
    if (!is_snapshot) PrintLine(absl::StrFormat("Log starting offset: %d", number));
    if (name == "bootstrap.checkpoint") PrintLine("KRaft bootstrap snapshot");
    if (is_snapshot && number > 0)
      PrintLine(
          absl::StrFormat("Snapshot end offset: %d, epoch: %d", number,
                          std::strtoll(name.substr(name.find('-') + 1).c_str(), nullptr, 10)));
    Q_ASSIGN_OR_RETURN(const int64_t size, file->Size());
    SegmentWalk walk(file, Offset(is_snapshot ? 0 : number), size);
    while (!ReaderIsGone()) {
      Q_ASSIGN_OR_RETURN(const std::optional<SegmentWalk::Piece> piece, walk.Next());
      if (!piece || piece->is_zeros || piece->end > options_.max_bytes) break;
      if (piece->batch) {
        PrintLine(BatchLine(*piece->batch, piece->begin));
        if (prints_data_ || options_.is_deep) Note(piece->begin, PrintRecords(*piece->batch));
      } else if (IsCutShort(*file, *piece, size)) {
        PrintLine(
            absl::StrFormat("Found %d invalid bytes at the end of %s", size - piece->begin, path_));
      } else {
        Note(piece->begin, absl::DataLossError(piece->why));
      }
    }
    return damage_;
  }

 private:
  static bool IsCutShort(const File& file, const SegmentWalk::Piece& piece, int64_t size) {
    std::array<char, kBatchHeaderBytes> bytes{};
    const size_t got = file.ReadAt(piece.begin, bytes.data(), bytes.size()).value_or(0);
    const auto header = RecordBatchView::ParseHeader({bytes.data(), got});
    return piece.end == size &&
           (got < bytes.size() || (header.ok() && header->size_bytes() > size - piece.begin));
  }

  void Note(int64_t position, const absl::Status& status) {
    if (!status.ok())
      damage_.Update(absl::DataLossError(
          absl::StrFormat("%s: position %d: %s", path_, position, status.message())));
  }

  absl::Status PrintRecords(const RecordBatchView& batch) const {
    Q_ASSIGN_OR_RETURN(RecordIterator records, RecordIterator::Open(batch));
    absl::Status undecoded;
    Q_RETURN_IF_ERROR(ForEachRecord(records, [&](const Record& record) {
      std::string line = options_.skips_record_metadata ? "" : RecordMetadata(batch, record);
      if (prints_data_ && !batch.is_control()) {
        const absl::StatusOr<std::string> data = DataOf(batch, record);
        undecoded.Update(data.status());
        line += (options_.skips_record_metadata ? "|" : "") + data.value_or("");
      }
      PrintLine(line);
    }));
    return undecoded;
  }

  static std::string RecordMetadata(const RecordBatchView& batch, const Record& record) {
    const auto size = [](const auto& bytes) { return bytes ? std::ssize(*bytes) : -1; };
    std::vector<std::string> keys;
    for (const RecordHeader& header : record.headers) keys.emplace_back(header.key);
    const int64_t sequence =
        batch.base_sequence() < 0
            ? -1
            : (batch.base_sequence() + (record.offset - batch.base_offset())) & INT32_MAX;
    return absl::StrFormat(
        "| offset: %d %s: %d keySize: %d valueSize: %d sequence: %d headerKeys: [%s]%s",
        record.offset.value(), TimeNameOf(batch), record.timestamp, size(record.key),
        size(record.value), sequence, absl::StrJoin(keys, ","),
        batch.is_control() ? ControlRecordText(record) : "");
  }

  absl::StatusOr<std::string> DataOf(const RecordBatchView& batch, const Record& record) const {
    if (is_metadata_) {
      Q_ASSIGN_OR_RETURN(const std::string json, MetadataPayload(record.value.value_or("")));
      return " payload: " + json;
    }
    if (options_.decodes_offsets || options_.decodes_transactions)
      return " payload: " + Printable(MeaningOf(options_.decodes_offsets ? "__consumer_offsets-0"
                                                                         : "__transaction_state-0",
                                                batch, record));
    return (record.key ? " key: " + std::string(*record.key) : "") +
           (record.value ? " payload: " + std::string(*record.value) : "");
  }

  const KafkaDumpOptions& options_;
  const std::string& path_;
  bool prints_data_ = false;
  bool is_metadata_ = false;
  absl::Status damage_;
};

int DumpAsKafkaDoes(const KafkaDumpOptions& options) {
  PosixFileSystem files;
  int code = kExitDone;
  for (const std::string& path : options.files) {
    PrintLine("Dumping " + path);
    if (!path.ends_with(".log") && !path.ends_with(".checkpoint")) {
      code = std::max(code, DumpLogFile(path));
      continue;
    }
    const auto file = files.Open(path, OpenMode::kRead);
    const absl::Status dumped = file.ok() ? KafkaDump(options, path).Run(*file) : file.status();
    if (dumped.ok()) continue;
    FlushOutput();
    const int failure = ReportError("log not dumped", dumped);
    code = std::max(code, absl::IsDataLoss(dumped) ? +kExitProblemsFound : failure);
  }
  return code;
}

}  // namespace

void RegisterKafkaDumpLog(Command app) {
  const auto options = std::make_shared<KafkaDumpOptions>();
  Command dump = app.AddCommand(
      "kafka-dump-log", "Dump segments and snapshots, with the flags and output of Kafka's tool");
  dump.Add("--files", &options->files, "The files, separated by commas").SplitAt(',').Required();
  dump.AddFlag("--print-data-log", &options->prints_data, "Show keys and values");
  dump.AddFlag("--deep-iteration", &options->is_deep, "Show a line for each record");
  dump.AddFlag("--cluster-metadata-decoder", &options->decodes_metadata,
               "Decode metadata records of Apache Kafka or Quorate");
  dump.AddFlag("--offsets-decoder", &options->decodes_offsets,
               "Decode records of __consumer_offsets");
  dump.AddFlag("--transaction-log-decoder", &options->decodes_transactions,
               "Decode records of __transaction_state");
  dump.AddFlag("--skip-record-metadata", &options->skips_record_metadata,
               "Leave out offsets, times and sizes of records");
  dump.Add("--max-bytes", &options->max_bytes, "Read at most this much of each file");
  dump.OnRun([options] { return DumpAsKafkaDoes(*options); });
}

}  // namespace quorate
