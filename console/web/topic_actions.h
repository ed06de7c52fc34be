// console/web/topic_actions.h
//
// The actions that have a form and a preview:
//
//   GET /create-topic                             POST /do/create-topic
//   GET /topics/orders/configs?key=retention.ms   POST /do/edit-config?topic=orders
//   GET /topics/orders/produce                    POST /do/produce-message?topic=orders
#pragma once

#include "console/web/action_form.h"

namespace quorate {

extern const FormAction kCreateTopicAction;
extern const FormAction kEditConfigAction;
extern const FormAction kProduceMessageAction;

}  // namespace quorate
