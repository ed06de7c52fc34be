// console/web/security_pages.h
//
//   /users?filter=ali&page=2      the principals that have a password or an ACL
//   /acls                         all access that ACLs allow or deny
//   /acls?principal=alice         what may this principal do?
//   /acls?topic=orders            who may read or write this topic?
//
// They use this node's metadata, so they work while brokers are down.
//
// Pure.
#pragma once

#include "console/web/web_env.h"
#include "console/web/web_request.h"
#include "proto/http/http_server.h"

namespace quorate {

HttpResponse UsersPage(const WebEnv& env, const WebRequest& request);
HttpResponse AclsPage(const WebEnv& env, const WebRequest& request);

}  // namespace quorate
