// cli/why/why.h
//
// `quorate why`: what is wrong, since when, what brought it about, what to type next. Each part
// looks at one side of the cluster.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "cli/metadata/metadata_source.h"
#include "cluster/cluster_files.h"
#include "cluster/group_view.h"
#include "cluster/quorum_client.h"
#include "diagnosis/findings.h"
#include "history/metadata_past.h"
#include "history/state_path.h"

namespace quorate {

struct WhyOptions {
  MetadataAddress place;
  std::string output = "table";
  std::string subject;  // of `topic`, `group` and `client`
};

// The commands `why`, `why topic` and `why group`: they print, and return the exit code.
int WhyAnything(const WhyOptions& options);
int WhyTopic(const WhyOptions& options);
int WhyOneGroup(const WhyOptions& options);

// Who deleted an earlier topic of this name that can still come back.
std::optional<WhyFinding> DeletedTopic(MetadataPast* past, const std::string& name);
// How the topic of `path` went, if it was there and is not any more.
std::optional<WhyFinding> TopicGone(MetadataPast* past, const StatePath& path);

// Groups that are rebalanced again and again, that lost records, or that nobody reads for. What
// could not be asked is added to `missing`.
WhyFindings WhyGroups(BrokerClients& clients, std::vector<std::string>* missing);
// The groups that lost records of `topic`.
WhyFindings WhyReaders(BrokerClients& clients, const std::string& topic,
                       std::vector<std::string>* missing);
// One group, looked at for some seconds. `words` gets how it is, whether anything is wrong or not.
// ERRORS: as ViewGroup.
absl::StatusOr<WhyFindings> WhyGroup(BrokerClients& clients, const std::string& group,
                                     std::vector<std::string>* words,
                                     std::vector<std::string>* missing);

// Clients that are refused what they need, and disks that keep them waiting.
WhyFindings WhyClients(BrokerClients& clients, std::vector<std::string>* missing);
// One client, by its id, its host or its user, over a day. `words` gets its groups and what it
// changed, or that nothing is known.
WhyFindings WhyClient(const MetadataAddress& place, BrokerClients& clients,
                      const std::string& client, std::vector<std::string>* words,
                      std::vector<std::string>* missing);

// What a node's `directory` remembers of the last day it wrote about: clients that could not work,
// slow disks, restless groups. A sentence each, as nobody can say whether it goes on. BLOCKS.
std::vector<std::string> RememberedIn(const std::string& directory);

// Disks that are full, or will be, clocks that are far off, certificates that end, and WhyLogs.
WhyFindings WhyMachines(BrokerClients& clients, std::vector<std::string>* missing);
// Unreadable and quarantined logs. `subject`: "" for all, orders or orders/3.
WhyFindings WhyLogs(BrokerClients& clients, const std::string& subject,
                    std::vector<std::string>* missing);
// Open transactions that no coordinator knows. Looks only if an unclean election or a rescue may
// have lost state of the coordinators. `subject`: as for WhyLogs.
WhyFindings WhyHangingTransactions(BrokerClients& clients, const MetadataImage& image,
                                   const std::string& subject, std::vector<std::string>* missing);
// A second quorum of the same cluster beside `quorum`, as two separate rescues leave it. Asks the
// configured controllers and the fenced brokers, but only in a cluster that was rescued.
WhyFindings WhySplitQuorum(const ClientOptions& client, BrokerClients& clients,
                           const QuorumView& quorum, const MetadataImage& image);
// What the partitions of a broker take. ERRORS: as BrokerClients::At and AskNode.
absl::StatusOr<pb::Disks> DisksAt(BrokerClients& clients, int32_t broker);
// Prints what each topic takes, and how fast it grows. ERRORS: kUnavailable: no broker told.
absl::Status PrintDisks(BrokerClients& clients, const ClientOptions& client, bool as_json);

// Prints findings, the worst first, with notes and what could not be looked at; `nothing` if there
// is none of these. Returns the exit code: what is over is no problem. `schema` names the JSON.
int ReportFindings(const std::string& schema, const WhyOptions& options, WhyFindings findings,
                   std::vector<std::string> words, const std::vector<std::string>& missing,
                   const std::string& nothing);

}  // namespace quorate
