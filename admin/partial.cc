#include "admin/partial.h"

#include <algorithm>

namespace quorate {

void AddGaps(Gaps more, Gaps* gaps) {
  for (std::string& line : more) {
    if (std::ranges::find(*gaps, line) == gaps->end()) gaps->push_back(std::move(line));
  }
}

}  // namespace quorate
