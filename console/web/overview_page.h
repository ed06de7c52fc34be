// console/web/overview_page.h
//
// `/`: what is wrong with the cluster, what flows through it, and what it consists of.
//
// Thread-compatible: owned by the HTTP loop.
#pragma once

#include <memory>
#include <optional>
#include <string>

#include "base/guard.h"
#include "console/node_reader.h"
#include "console/router.h"
#include "console/web/condition_reader.h"
#include "console/web/controllers_reader.h"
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

 private:
  // What a page is made of.
  struct Parts {
    SeenFlow flow;
    WhyFindings losses;  // of consumer groups
    std::shared_ptr<const Condition> condition;
    NodeReadings readings;
    std::optional<ControllersReading> controllers;
    HttpServer::Reply reply;
    int owed = 2;  // flow and troubles are asked for side by side: each may have to wait
  };
  using PartsPtr = std::shared_ptr<Parts>;

  void Answer(const WebRequest& request, HttpServer::Reply reply);
  void FindTroubles(const PartsPtr& parts);
  void AskNodes(const PartsPtr& parts);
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
  Guard guard_;
};

// Findings as `quorate why` tells them. `now`: for how long they last.
Html ListOf(const WhyFindings& findings, WallMillis now);

}  // namespace quorate
