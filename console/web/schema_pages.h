// console/web/schema_pages.h
//
//   /schemas?filter=orders&page=2
//   /schemas?subject=orders-value&version=3&from=1
//
// The subjects of the schema registry, and one version of a subject. It is compared with the
// version `from`, by default the one before it.
//
// Thread-compatible: owned by the HTTP loop.
#pragma once

#include "base/guard.h"
#include "console/web/web_env.h"
#include "console/web/web_request.h"
#include "proto/http/http_server.h"

namespace quorate {

// See the top of this file.
class SchemaPages {
 public:
  // `env` outlives it.
  explicit SchemaPages(const WebEnv* env) : env_(env) {}

  void Answer(const WebRequest& request, HttpServer::Reply reply);

 private:
  void ShowSubjects(const WebRequest& request, HttpServer::Reply reply);
  void ShowSubject(const std::string& subject, const WebRequest& request, HttpServer::Reply reply);

  const WebEnv* const env_;
  Guard guard_;
};

}  // namespace quorate
