// console/web/messages_page.h
//
//   /topics/orders/messages?partition=3&from=-2h&key=alice&as=json
//   /topics/orders/messages?text=4711&on=5:1200      all partitions, from there on
//   /topics/orders/messages?partition=3&from=120&one=1&save=1      the bytes of a value
//
// Messages of a partition, or of all, from an offset, a time, the start or the end on; or those
// with one key, or with a text in them.
//
// Thread-compatible: owned by the HTTP loop.
#pragma once

#include "base/guard.h"
#include "console/router.h"
#include "console/web/message_reader.h"
#include "console/web/topic_reader.h"
#include "console/web/web_env.h"
#include "console/web/web_request.h"

namespace quorate {

class MessagesPage {
 public:
  // `env` outlives it.
  explicit MessagesPage(const WebEnv* env) : env_(env), reader_(env), topics_(env, &reader_) {}

  static constexpr size_t kPageSize = 50;

  void Answer(const WebRequest& request, HttpServer::Reply reply);

 private:
  const WebEnv* const env_;
  MessageReader reader_;
  TopicReader topics_;
  Guard guard_;
};

}  // namespace quorate
