// broker/auth/right_uses.h
//
// RightUses remembers which program used which right on what, and what it lacked: from it people
// see what ACLs their programs need, and who would miss one. It keeps the decision with it, which
// counts until ACLs change; so a right that is used all the time is decided once.
//
// Bounded: of more than kMost different uses those that were not repeated for longest go first.
//
// Thread-compatible.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <tuple>

#include "absl/container/node_hash_map.h"
#include "absl/functional/function_ref.h"
#include "base/clock.h"
#include "security/rights/acl.h"
#include "security/rights/acl_index.h"

namespace quorate {

// Who asks, and for what.
struct RightAsked {
  AclSubject who;
  std::string_view client_id;
  AclOperation operation;
  ResourceType type;
  std::string_view name;

  auto Key() const { return std::tuple(who.principal, who.host, client_id, operation, type, name); }
};

struct RightUse {
  AclDecision decision;
  uint64_t rules = 0;  // by which version of the ACLs it was decided; 0: not yet
  uint64_t times = 0;
  MonoTime last;
};

class RightUses {
 private:
  struct Owned;

 public:
  static constexpr size_t kMost = 20'000;

  // The last uses of one client at one address: they are found without a search.
  struct Memo {
    struct Slot {
      const Owned* asked = nullptr;
      RightUse* use = nullptr;
      uint64_t changes = 0;  // of RightUses, at that time
    };
    std::array<Slot, 8> slots;
  };

  // The use of this right, if it is remembered; else null. Valid until the next call. `memo`:
  // always the same one for the same `asked.who`.
  RightUse* Find(const RightAsked& asked, MonoTime now, Memo* memo);
  // A new one. REQUIRES: there is none.
  RightUse& Add(const RightAsked& asked, MonoTime now);

  // Each that is remembered, in no order.
  void ForEach(absl::FunctionRef<void(const RightAsked&, const RightUse&)> tell) const;
  // All uses since then are remembered.
  MonoTime complete_since() const { return complete_since_; }

 private:
  struct Owned {
    explicit Owned(const RightAsked& asked)
        : principal(asked.who.principal),
          host(asked.who.host),
          client_id(asked.client_id),
          name(asked.name),
          operation(asked.operation),
          type(asked.type) {}
    RightAsked view() const { return {{principal, host}, client_id, operation, type, name}; }

    std::string principal, host, client_id, name;
    AclOperation operation;
    ResourceType type;
  };
  static RightAsked View(const RightAsked& asked) { return asked; }
  static RightAsked View(const Owned& owned) { return owned.view(); }
  struct Hash {
    using is_transparent = void;
    template <typename T>
    size_t operator()(const T& one) const {
      return absl::HashOf(View(one).Key());
    }
  };
  struct Same {
    using is_transparent = void;
    template <typename A, typename B>
    bool operator()(const A& a, const B& b) const {
      return View(a).Key() == View(b).Key();
    }
  };
  // Entries stay where they are.
  using Map = absl::node_hash_map<Owned, RightUse, Hash, Same>;

  // Puts it among the recent ones, of which the oldest make room first.
  Map::iterator Insert(const RightAsked& asked, RightUse use, MonoTime now);

  static Memo::Slot& SlotFor(const RightAsked& asked, Memo* memo) {
    const size_t last = asked.name.empty() ? 0 : static_cast<unsigned char>(asked.name.back());
    return memo->slots[(last + asked.name.size() + static_cast<size_t>(asked.operation)) %
                       memo->slots.size()];
  }

  // What was used since `recent_since_`, and what was not used since then.
  Map recent_, older_;
  uint64_t changes_ = 0;  // counts whenever an entry goes
  MonoTime recent_since_, complete_since_;
};

}  // namespace quorate
