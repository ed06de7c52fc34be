// console/web/metadata_pages.h
//
// How the cluster's state came to be, from this node's metadata log:
//
//   /metadata?topic=orders&broker=2&client=billing&before=812    see metadata_log_form.h
//   /metadata/state?path=orders/3&at=812                         a part of the state, then or now
//   /metadata/diff?from=-2h&to=now&path=orders                   what differs between two moments
//   /metadata/blame/topics/orders/3                              what shaped a part of it
//
// Thread-compatible: owned by the HTTP loop.
#pragma once

#include "base/guard.h"
#include "console/router.h"
#include "console/web/html.h"
#include "console/web/web_env.h"
#include "console/web/web_request.h"

namespace quorate {

class MetadataPages {
 public:
  // `env` outlives it and the router.
  explicit MetadataPages(const WebEnv* env) : env_(env) {}
  void AddTo(Router* router);

 private:
  void AnswerTimeline(const WebRequest& request, HttpServer::Reply reply);
  void AnswerState(const WebRequest& request, HttpServer::Reply reply);
  void AnswerDiff(const WebRequest& request, HttpServer::Reply reply);
  void AnswerBlame(const WebRequest& request, HttpServer::Reply reply);

  const WebEnv* const env_;
  Guard guard_;
};

}  // namespace quorate
