#include "metadata/config/connection_overrides.h"

#include "metadata/config/config_text.h"
#include "security/rights/address_range.h"

namespace quorate {

ConnectionOverrides ConnectionOverrides::Parse(std::string_view text) {
  ConnectionOverrides out;
  for (const std::string& entry : SplitList(text)) {
    const size_t colon = entry.rfind(':');
    std::string_view host = TrimBlanks(std::string_view(entry).substr(0, colon));
    if (host.starts_with('[') && host.ends_with(']')) host = host.substr(1, host.size() - 2);
    const auto address = AddressRange::Parse(host);
    const int64_t limit = ParseInteger(TrimBlanks(entry.substr(colon + 1))).value_or(-1);
    if (address && limit >= 0 && host.find('/') == std::string_view::npos) {
      out.limits[address->AddressText()] = limit;
    } else {
      out.bad_entry = entry;
    }
  }
  return out;
}

}  // namespace quorate
