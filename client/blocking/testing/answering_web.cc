#include "client/blocking/testing/answering_web.h"

#include <utility>

#include "base/check.h"

namespace quorate {

AnsweringWeb::AnsweringWeb(Answer answer)
    : answer_(std::move(answer)),
      server_(thread_.loop(), thread_.network(), {},
              [this](const HttpMessage& request, HttpServer::Reply reply) {
                {
                  const MutexLock lock(&mu_);
                  asked_.push_back(request.method + " " + request.target +
                                   (request.body.empty() ? "" : " " + request.body));
                }
                reply(answer_(request));
              }) {
  QCHECK(server_.Start({"127.0.0.1", 0}).ok());
  thread_.Start();
}

AnsweringWeb::~AnsweringWeb() { thread_.StopAndJoin(); }

std::vector<std::string> AnsweringWeb::Asked() const {
  const MutexLock lock(&mu_);
  return asked_;
}

}  // namespace quorate
