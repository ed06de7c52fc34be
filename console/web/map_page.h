// console/web/map_page.h
//
//   /map?filter=ord&page=2
//
// Where the replicas are: a column for each broker, a row for each topic, those in trouble first. A
// replica is a square as long as they are few; else a cell has their numbers.
//
// Pure.
#pragma once

#include "console/web/web_env.h"
#include "console/web/web_request.h"
#include "proto/http/http_server.h"

namespace quorate {

HttpResponse MapPage(const WebEnv& env, const WebRequest& request);

}  // namespace quorate
