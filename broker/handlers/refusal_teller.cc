#include "broker/handlers/refusal_teller.h"

namespace quorate {

void RefusalTeller::TellOne(int16_t code, Refusal subject) const {
  subject.error = kafka::ErrorFromCode(code);
  if (sink_ == nullptr || IsEverydayAnswer(subject.error)) return;
  subject.client_id = client_id_;
  subject.client_host = connection_->peer.host;
  if (connection_->is_authenticated) subject.principal = connection_->principal;
  subject.api_key = api_key_;
  subject.api_version = api_version_;
  if (subject.group.empty()) subject.group = group_;
  (*sink_)(std::move(subject));
}

}  // namespace quorate
