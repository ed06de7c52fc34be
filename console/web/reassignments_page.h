// console/web/reassignments_page.h
//
//   /reassignments?page=2
//
// The partition reassignments in progress, with how much is copied and what each waits for.
//
// Thread-compatible: runs on the HTTP loop.
#pragma once

#include "console/web/web_env.h"
#include "console/web/web_request.h"
#include "proto/http/http_server.h"

namespace quorate {

// `env` outlives `env.brokers`.
void ShowReassignments(const WebEnv& env, const WebRequest& request, HttpServer::Reply reply);

}  // namespace quorate
