// console/web/actions.h
//
// What a visitor can change. Pages show the command for each; who has logged in, and has the right,
// gets a button too. Brokers are asked in his name: they decide, and the metadata log has him.
//
//   GET  /metadata/undo?record=17                          what would change
//   POST /do/undo?record=17                                settings go back
//   POST /do/produce?topic=orders&partition=3&offset=120   the message is written once more
//   POST /do/reset?group=billing    minutes=60             the group reads those again
//
// Thread-compatible: owned by the HTTP loop.
#pragma once

#include <string>

#include "admin/group_view.h"
#include "base/guard.h"
#include "console/router.h"
#include "console/web/html.h"
#include "console/web/message_reader.h"
#include "console/web/web_env.h"
#include "console/web/web_request.h"

namespace quorate {

class Actions {
 public:
  // `env` outlives it and the router.
  explicit Actions(const WebEnv* env) : env_(env), messages_(env) {}
  void AddTo(Router* router);

 private:
  void ShowUndo(const WebRequest& request, HttpServer::Reply reply);
  void Undo(const WebRequest& request, HttpServer::Reply reply);
  void Produce(const WebRequest& request, HttpServer::Reply reply);
  void Write(const MessageQuestion& place, const ShownMessage& message, HttpServer::Reply reply);
  void SetBack(const WebRequest& request, HttpServer::Reply reply);

  const WebEnv* const env_;
  MessageReader messages_;
  Guard guard_;
};

// The command, and maybe the button, with a heading.
Html OfferToSetBack(const WebEnv& env, const GroupView& group);
Html OfferToProduce(const WebEnv& env, const std::string& topic, const ShownMessage& message);

}  // namespace quorate
