#include "node/config/relative_paths.h"

#include <string>
#include <string_view>
#include <vector>

#include "absl/strings/str_join.h"
#include "metadata/config/config_text.h"

namespace quorate {
namespace {

bool ListsDirectories(std::string_view key) {
  return key == "log.dirs" || key == "log.dir" || key == "cordoned.log.dirs";
}

bool NamesOnePath(std::string_view key) {
  return key == "metadata.log.dir" || key == "quorate.format.record.dir" ||
         key.ends_with("store.location");
}

}  // namespace

void AnchorRelativePaths(const std::string& file, std::vector<Property>* settings) {
  bool is_wanted = false;
  for (const Property& one : *settings) {
    if (one.key == kRelativePathsKey) is_wanted = TrimBlanks(one.value) == "config-file";
  }
  const std::string directory = file.substr(0, file.rfind('/') + 1);  // npos + 1 is 0
  if (!is_wanted || directory.empty()) return;
  for (Property& one : *settings) {
    std::vector<std::string> paths;
    if (ListsDirectories(one.key)) paths = SplitList(one.value);
    if (NamesOnePath(one.key)) paths.emplace_back(TrimBlanks(one.value));
    if (paths.empty()) continue;
    for (std::string& path : paths) {
      if (!path.empty() && path != "*" && !path.starts_with('/') && !path.starts_with("${"))
        path.insert(0, directory);
    }
    one.value = absl::StrJoin(paths, ",");
  }
}

}  // namespace quorate
