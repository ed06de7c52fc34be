// console/web/topic_pages.h
//
//   /topics?filter=ord&trouble=1&sort=writes&page=2     all topics
//   /topics/orders?page=1&span=day                      one: its flow, partitions and settings
//
// Thread-compatible: owned by the HTTP loop.
#pragma once

#include <string>

#include "base/guard.h"
#include "console/router.h"
#include "console/web/flow_reader.h"
#include "console/web/html.h"
#include "console/web/web_env.h"
#include "console/web/web_request.h"

namespace quorate {

class TopicPages {
 public:
  // `env` outlives it.
  explicit TopicPages(const WebEnv* env) : env_(env) {}

  static constexpr int64_t kPageSize = 100;  // topics, partitions

  void List(const WebRequest& request, HttpServer::Reply reply);
  // Not found if there is no topic of that name.
  void Topic(const WebRequest& request, HttpServer::Reply reply);

 private:
  HttpResponse ComposeList(const WebRequest& request, const SeenFlow& flow) const;
  HttpResponse ComposeTopic(const WebRequest& request, const SeenFlow& flow) const;

  const WebEnv* const env_;
  Guard guard_;
};

// Of a topic's partitions: the worst trouble, and how many have it; empty: none has any.
Html TroubleOf(const ClusterHealth& cluster, const Uuid& topic);
// The error for a topic that is not there.
absl::Status NoSuchTopic(const std::string& name);
// Tabs of the pages about a topic; `here` is one of "partitions", "messages", "history".
Html TopicTabs(const std::string& topic, std::string_view here);

}  // namespace quorate
