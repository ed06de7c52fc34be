#include "storage/aborted_index.h"

#include "base/check.h"
#include "base/crc32c.h"
#include "base/status_macros.h"
#include "storage/damage.h"
#include "storage/transaction_index.h"

namespace quorate {

void AbortedIndex::Add(const AbortedTransaction& transaction) {
  if (!list_) list_.emplace();
  list_->push_back(transaction);
}

void AbortedIndex::TruncateTo(Offset end) {
  if (list_) std::erase_if(*list_, [end](const auto& one) { return one.last_offset >= end; });
}

void AbortedIndex::Unload() {
  if (list_) crc_ = Crc();
  list_.reset();
}

bool AbortedIndex::is_on_disk() const { return !list_ && crc_ != Crc32c(""); }

absl::StatusOr<std::span<const AbortedTransaction>> AbortedIndex::Load(FileSystem* files,
                                                                       const std::string& path) {
  if (list_) return *list_;
  // Kept only once it is whole: after a failed read nothing may pass for "none aborted".
  std::string bytes;
  if (is_on_disk() && files->Exists(path)) {
    Q_ASSIGN_OR_RETURN(bytes, files->ReadFile(path));
  }
  if (crc_ && *crc_ != Crc32c(bytes))
    return DamageError(path + " is missing or corrupt; a restart rebuilds it");
  Q_ASSIGN_OR_RETURN(list_, ParseAborted(bytes));
  return *list_;
}

uint32_t AbortedIndex::Crc() const {
  if (list_) return Crc32c(SerializeAborted(*list_));
  QCHECK(crc_.has_value());
  return *crc_;
}

}  // namespace quorate
