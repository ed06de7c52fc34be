#include "security/rights/host_rules.h"

#include <utility>

#include "security/rights/address_range.h"

namespace quorate {
namespace {

std::string LengthsKey(size_t address_size, int prefix_bits) {
  return {static_cast<char>(address_size), static_cast<char>(prefix_bits)};
}

std::string RangeKey(const AddressRange& range) {
  return LengthsKey(range.bytes.size(), range.prefix_bits) + range.bytes;
}

}  // namespace

bool HostRules::Put(const Acl& acl, AclMatching matching, bool is_present) {
  const bool as_text = matching == AclMatching::kAsText;
  auto& entries = as_text ? by_text_ : by_range_;
  const std::string key = as_text
                              ? acl.host
                              : RangeKey(AddressRange::Parse(acl.host).value_or(AddressRange())) +
                                    acl.host + " " + acl.principal;
  const Entry* const found = entries.Find(key);
  Entry entry = found == nullptr ? Entry{acl.principal, acl.host} : *found;
  uint16_t& bits = acl.permission == AclPermission::kDeny ? entry.denied : entry.allowed;
  const auto bit = static_cast<uint16_t>(1U << static_cast<int>(acl.operation));
  if (((bits & bit) != 0) == is_present) return false;
  bits ^= bit;
  if (entry.allowed == 0 && entry.denied == 0) {
    entries.Erase(key);
  } else {
    entries.Set(key, std::move(entry));
  }
  return true;
}

bool HostRules::AnyFor(std::string_view host, absl::FunctionRef<bool(const Entry&)> visit) const {
  const auto visit_text = [&, this](std::string_view text) {
    const Entry* const entry = by_text_.Find(text);
    return entry != nullptr && visit(*entry);
  };
  const auto visit_range = [&, this](const AddressRange& range) {
    const std::string key = RangeKey(range);
    for (auto it = by_range_.LowerBound(key); it != by_range_.end() && it->first.starts_with(key);
         ++it) {
      if (visit(it->second)) return true;
    }
    return false;
  };
  if (visit_text(host) || visit_text(kAnyName)) return true;
  if (by_range_.empty() && host.find(':') == std::string_view::npos) return false;
  if (visit_range(AddressRange())) return true;
  const auto address = AddressRange::Parse(host.substr(0, host.find('%')));
  if (!address) return false;
  if (const std::string text = address->AddressText(); text != host && visit_text(text))
    return true;
  for (int bits = 0;; ++bits) {
    const std::string from = LengthsKey(address->bytes.size(), bits);
    const auto next = by_range_.LowerBound(from);
    if (next == by_range_.end() || next->first[0] != from[0]) return false;
    bits = static_cast<unsigned char>(next->first[1]);
    if (visit_range(address->Widened(bits))) return true;
  }
}

}  // namespace quorate
