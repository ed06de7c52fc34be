#include "storage/recovery_point_file.h"

#include <algorithm>
#include <array>
#include <span>

#include "base/byte_order.h"
#include "base/crc32c.h"
#include "base/status_macros.h"

namespace quorate {
namespace {

constexpr int64_t kTimesAt = 1024;         // behind the slots
constexpr size_t kTimesBytes = 8 + 8 + 4;  // right from, checked, crc

}  // namespace

absl::StatusOr<std::unique_ptr<RecoveryPointFile>> RecoveryPointFile::Open(
    FileSystem* file_system, const std::string& path) {
  Q_ASSIGN_OR_RETURN(std::shared_ptr<File> file, file_system->Open(path, OpenMode::kCreate));
  auto result = std::unique_ptr<RecoveryPointFile>(new RecoveryPointFile(file));
  Q_ASSIGN_OR_RETURN(const std::string point, result->slots_.Read());
  if (!point.empty()) result->point_ = Offset(std::max<int64_t>(LoadBe64(point.data()), 0));
  std::array<char, kTimesBytes> buffer;
  Q_ASSIGN_OR_RETURN(const size_t length, file->ReadAt(kTimesAt, buffer.data(), buffer.size()));
  const std::string_view covered(buffer.data(), kTimesBytes - 4);
  if (length == kTimesBytes && static_cast<uint32_t>(LoadBe32(&buffer[16])) == Crc32c(covered) &&
      LoadBe64(&buffer[0]) >= 0 && LoadBe64(&buffer[8]) >= 0) {
    result->times_ = Times{Offset(LoadBe64(&buffer[0])), Offset(LoadBe64(&buffer[8]))};
  }
  return result;
}

absl::Status RecoveryPointFile::WriteTimes(const Times& times) {
  std::string bytes;
  AppendBe64(&bytes, times.right_from.value());
  AppendBe64(&bytes, times.checked.value());
  AppendBe32(&bytes, static_cast<int32_t>(Crc32c(bytes)));
  const std::string_view piece = bytes;
  Q_RETURN_IF_ERROR(file()->WriteAt(kTimesAt, std::span(&piece, 1)));
  times_ = times;
  return absl::OkStatus();
}

absl::Status RecoveryPointFile::Write(Offset point) {
  std::string bytes;
  AppendBe64(&bytes, point.value());
  Q_RETURN_IF_ERROR(slots_.Write(bytes));
  point_ = point;
  return absl::OkStatus();
}

}  // namespace quorate
