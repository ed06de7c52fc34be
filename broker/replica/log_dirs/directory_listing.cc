#include "broker/replica/log_dirs/directory_listing.h"

#include <algorithm>
#include <string>
#include <utility>

#include "absl/strings/ascii.h"

namespace quorate {

bool DirectoryListing::Lacks(const std::string& name) {
  std::call_once(once_, [this] {
    auto listed = files_->List(path_);
    if (!listed.ok()) return;
    // The file system may ignore letter case.
    for (std::string& entry : *listed) absl::AsciiStrToLower(&entry);
    std::ranges::sort(*listed);
    names_ = *std::move(listed);
  });
  return names_.has_value() && !std::ranges::binary_search(*names_, absl::AsciiStrToLower(name));
}

}  // namespace quorate
