// console/web/overview_page.h
//
// `/`: what is wrong with the cluster, what flows through it, and what it consists of.
//
// Thread-compatible: owned by the HTTP loop.
#pragma once

#include <functional>
#include <optional>
#include <string>

#include "base/guard.h"
#include "console/node_reader.h"
#include "console/router.h"
#include "console/web/condition_reader.h"
#include "console/web/flow_reader.h"
#include "console/web/html.h"
#include "console/web/web_env.h"
#include "diagnosis/findings.h"

namespace quorate {

class OverviewPage {
 public:
  // `env` outlives it and the router.
  explicit OverviewPage(const WebEnv* env) : env_(env) {}
  void AddTo(Router* router);

  // For the page of one topic or group: the overview's findings that are `wanted`, with their
  // causes; none for a visitor who may not see the overview. `done` may run within the call.
  void ReadFindings(std::function<bool(const WhyFinding&)> wanted,
                    absl::AnyInvocable<void(WhyFindings)> done);

 private:
  // What a page is made of.
  struct Parts {
    SeenFlow flow;
    ConditionReader::Results nodes;
    ConditionReader::Results groups;
    NodeReadings readings;
    HttpServer::Reply reply;
    int owed = 4;  // the parts are read side by side, as each may have to wait
  };

  void Answer(const WebRequest& request, HttpServer::Reply reply);
  // Since when something is wrong is read from the log, once for each state of the metadata.
  void FindOut(absl::AnyInvocable<void()> done);
  HttpResponse Compose(const Parts& parts) const;

  struct Known {
    LogIndex index;  // of the state they are about
    WhyFindings findings;
    std::string left_out;  // why their beginnings are not there; may be empty
  };

  const WebEnv* const env_;
  std::optional<Known> known_;
  std::vector<std::string> suspects_;  // groups whose coordinators cannot rule out lost records
  Guard guard_;
};

// Findings as `quorate why` tells them. `now`: for how long they last. `topic`: the one whose page
// shows them, if any.
Html ListOf(WhyFindings findings, WallMillis now, const TopicImage* topic = nullptr);

}  // namespace quorate
