#include "chaos/answer_addresses.h"

#include <gtest/gtest.h>

#include "base/posix/posix_clock.h"
#include "chaos/message_reading.h"
#include "proto/kafka/messages/share_acknowledge.h"
#include "proto/kafka/messages/share_fetch.h"

namespace quorate::chaos {
namespace {

// Returns the port that a client learns for a new leader at port 9092.
template <typename Response>
int32_t PortOfNewLeader() {
  constexpr auto kApi = static_cast<kafka::ApiKey>(Response::kApiKey);
  Response response;
  response.node_endpoints.push_back({2, "broker", 9092, std::nullopt});
  kafka::Writer out;
  EncodeResponseHeader(out, kApi, 1, 1);
  response.Encode(out, 1);
  const PosixClock clock;
  LingeringBrokers lingering;
  AnswerAddresses addresses(
      [](int32_t, const Endpoint&) {
        return Endpoint{"proxy", 7000};
      },
      &clock, &lingering);
  const auto passed = addresses.Pass(kApi, 1, SharedBytes::FromString(out.ToString()));
  return ReadAnswer<Response>(passed.value(), 1).value_or(response).node_endpoints.at(0).port;
}

TEST(AnswerAddressesTest, ShareResponsesNameTheProxy) {
  EXPECT_EQ(PortOfNewLeader<kafka::ShareFetchResponse>(), 7000);
  EXPECT_EQ(PortOfNewLeader<kafka::ShareAcknowledgeResponse>(), 7000);
}

}  // namespace
}  // namespace quorate::chaos
