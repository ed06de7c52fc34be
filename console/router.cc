#include "console/router.h"

#include <utility>

namespace quorate {

const Router::Page* Router::Find(const Pages& pages, std::string path) {
  while (true) {
    const auto found = pages.find(path);
    if (found != pages.end()) return &found->second;
    // What is above, with its slash.
    if (path.ends_with('/')) path.pop_back();
    const size_t slash = path.rfind('/');
    if (slash == std::string::npos) return nullptr;
    path.resize(slash + 1);
  }
}

void Router::Handle(const HttpMessage& request, HttpServer::Reply reply) const {
  const std::string wanted = request.target.substr(0, request.target.find('?'));
  if (const Page* const action = Find(actions_, wanted); action && request.method == "POST") {
    if (IsFromOwnPage(request)) return (*action)(request, std::move(reply));
    return reply({.status = 403,
                  .content_type = "text/plain",
                  .body = "only the console's own pages may send this\n"});
  }
  if (request.method != "GET" && request.method != "HEAD") {
    return reply({.status = 405, .content_type = "text/plain", .body = "only GET is supported\n"});
  }
  const Page* const page = Find(pages_, wanted);
  if (page == nullptr) {
    std::string known = "there is no such page; there are";
    for (const auto& [path, unused] : pages_) known += " " + path;
    return reply({.status = 404, .content_type = "text/plain", .body = known + "\n"});
  }
  if (request.method == "GET") return (*page)(request, std::move(reply));
  (*page)(request, [reply = std::move(reply)](HttpResponse response) mutable {
    response.body.clear();
    reply(std::move(response));
  });
}

}  // namespace quorate
