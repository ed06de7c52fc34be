// console/web/clients_page.h
//
//   /clients?filter=shop&page=2
//
// The clients that were refused lately; then all that are connected, the busiest first.
//
// Thread-compatible: owned by the HTTP loop.
#pragma once

#include "base/guard.h"
#include "console/router.h"
#include "console/web/web_env.h"
#include "console/web/web_request.h"
#include "diagnosis/findings.h"

namespace quorate {

class ClientsPage {
 public:
  // `env` outlives it.
  explicit ClientsPage(const WebEnv* env) : env_(env) {}

  void Answer(const WebRequest& request, HttpServer::Reply reply);

 private:
  const WebEnv* const env_;
  Guard guard_;
};

// True for the errors that clients get, and retry, whenever a leader or coordinator changes. They
// are not routine if they persist; `reported` are the findings of the overview.
bool IsRoutineLeaderError(const WhyFinding& rejection, const WhyFindings& reported, WallMillis now);

}  // namespace quorate
