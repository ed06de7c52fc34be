// console/router.h
//
// Router finds the page for a request. A page is a path with a function behind it:
//
//   router.Add("/livez", [](const HttpMessage& request, HttpServer::Reply reply) { ... });
//   router.Add("/topics/", ...);   // and all that is below
//
// Pages are for reading: they get GET and HEAD alone. Actions change something: they get POST
// alone, and only what a page of this server has sent.
//
// Thread-compatible: owned by the HTTP loop.
#pragma once

#include <functional>
#include <map>
#include <string>

#include "proto/http/http_server.h"

namespace quorate {

class Router {
 public:
  using Page = std::function<void(const HttpMessage& request, HttpServer::Reply reply)>;

  void Add(std::string path, Page page) { pages_[std::move(path)] = std::move(page); }
  void AddAction(std::string path, Page action) { actions_[std::move(path)] = std::move(action); }

  void Handle(const HttpMessage& request, HttpServer::Reply reply) const;

 private:
  using Pages = std::map<std::string, Page>;
  static const Page* Find(const Pages& pages, std::string path);

  Pages pages_;
  Pages actions_;
};

}  // namespace quorate
