// console/web/event_scope.h
//
// What each event of the charts touched, so that the page of a topic or group marks only its own.
#pragma once

#include <map>
#include <memory>
#include <set>
#include <vector>

#include "diagnosis/flags.h"
#include "history/metadata_past.h"
#include "security/rights/acl.h"

namespace quorate {

// The subjects of the metadata records behind one Flag. A value.
struct EventScope {
  void Add(std::string_view record, const MetadataImage& image);
  // True if it changed the topic, its ACLs, or a broker that has one of its replicas.
  bool Concerns(const TopicImage& topic) const;
  bool ConcernsGroup(const std::string& group) const;

  LogIndex end{0};  // of the flag when it was read; a flag grows when similar ones follow
  std::vector<Uuid> topics;
  std::set<NodeId> brokers;
  bool has_all_brokers = false;
  std::vector<Acl> acls;
};

// By Flag::record.
using EventScopes = std::map<LogIndex, std::shared_ptr<const EventScope>>;

// The scopes of all of `finder`'s flags. It reads only those that `known` lacks.
// BLOCKS. ERRORS: as MetadataLogScan.
absl::StatusOr<EventScopes> ReadEventScopes(MetadataPast* past, const MetadataImage& image,
                                            const FlagFinder& finder, const EventScopes& known);

}  // namespace quorate
