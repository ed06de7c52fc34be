// cli/topic/topic_options.h
//
// What the commands under `quorate topic` have in common.
#pragma once

#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "admin/configs.h"
#include "admin/deleted_topics.h"
#include "cli/terminal/terminal.h"
#include "cli/topic/kafka_topic_view.h"
#include "client/blocking/admin_client.h"

namespace quorate {

struct TopicOptions {
  ClientOptions client;
  std::string topic;
  int partitions = -1;
  int replication_factor = -1;
  std::string assignment;
  std::vector<std::string> configs;
  std::vector<std::string> deleted_configs;
  bool if_exists = false;
  bool if_not_exists = false;
  bool exclude_internal = false;
  bool dry_run = false;
  bool yes = false;
  bool now = false;      // of `delete`
  bool unclean = false;  // of `elect`
  bool force = false;    // of `restore`
  bool deleted = false;  // of `list`
  std::string id;        // of `restore`
  std::string before;    // of `trim`: an offset or "latest"
  bool kafka_output = false;
  KafkaTopicFilter filter;  // with kafka_output
  std::string topic_id;     // of `describe`, in place of a name
};

// Connects, runs `action`, reports a failed connection.
template <typename Action>
int WithClient(const TopicOptions& options, std::string_view what, Action action) {
  const absl::StatusOr<std::unique_ptr<AdminClient>> client =
      AdminClient::Connect(options.client.access, options.client.timeout_ms);
  if (!client.ok()) return ReportUnreached(what, client.status(), options.client);
  return action(**client);
}

// An error a broker answered with for options.topic, with the command that helps with it.
int ReportTopicError(const TopicOptions& options, std::string_view what,
                     const absl::Status& status);

// Whether `text` is a topic's name, and no pattern of names.
bool CanBeName(const std::string& text);
// options.topic, or all topics of people that it matches as a pattern. ERRORS: as AdminClient;
// kInvalidArgument: it is neither.
absl::StatusOr<std::vector<std::string>> TopicsNamed(AdminClient& client,
                                                     const TopicOptions& options);

// What `alter` with these options puts at risk, a sentence each; nothing if nobody tells.
std::vector<std::string> RisksOf(BrokerClients& clients, const TopicOptions& options,
                                 const std::vector<ConfigEdit>& edits);

// A running consumer keeps its position by topic name, so it would skip the records of a restored
// `topic`. ERRORS: kFailedPrecondition if a group may be reading a newer topic of that name.
absl::Status CheckNewerTopicIsUnread(const ClientOptions& client, const std::string& topic);

// Restores them, and says where their records are. An error says how to do it later.
absl::Status RestoreDisplaced(BrokerChannel& client, const std::vector<DisplacedTopic>& topics,
                              const ClientOptions& options);

// Each returns the exit code.
int ListTopics(const TopicOptions& options);
int DescribeTopics(const TopicOptions& options);
int TrimTopic(const TopicOptions& options);
int ElectTopicLeaders(const TopicOptions& options);
int DeleteTopic(const TopicOptions& options);
int RestoreTopic(const TopicOptions& options);
int ListDeletedTopics(const TopicOptions& options);

}  // namespace quorate
