#include "client/node_question.h"

#include <gtest/gtest.h>

#include <string>

#include "base/bytes.h"
#include "proto/kafka/error.h"
#include "proto/kafka/status_to_error.h"

namespace quorate {
namespace {

TEST(NodeQuestion, TheRequestCarriesNodeAndQuestion) {
  pb::NodeQuestion question;
  question.mutable_read_events()->set_since_ms(77);
  const kafka::AskNodeRequest request = NodeRequest(3, question);
  EXPECT_EQ(request.node_id, 3);
  pb::NodeQuestion asked;
  ASSERT_TRUE(
      asked.ParseFromArray(request.question.data(), static_cast<int>(request.question.size())));
  EXPECT_EQ(asked.read_events().since_ms(), 77);
}

TEST(NodeQuestion, AnAnswerIsReadBack) {
  pb::NodeAnswer told;
  told.mutable_metadata_files()->add_files()->set_name("0.log");
  kafka::AskNodeResponse response;
  response.answer = SharedBytes::FromString(told.SerializeAsString());
  const auto answer = AnswerOfNode(response);
  ASSERT_TRUE(answer.ok()) << answer.status();
  ASSERT_EQ(answer->metadata_files().files_size(), 1);
  EXPECT_EQ(answer->metadata_files().files(0).name(), "0.log");
}

TEST(NodeQuestion, ARefusalKeepsItsErrorAndItsWords) {
  kafka::AskNodeResponse response;
  response.error_code = static_cast<int16_t>(kafka::KafkaError::kUnsupportedVersion);
  response.error_message = "too old";
  const absl::Status status = AnswerOfNode(response).status();
  EXPECT_EQ(kafka::ErrorFor(status), kafka::KafkaError::kUnsupportedVersion);
  EXPECT_NE(status.message().find("too old"), std::string::npos) << status;
}

TEST(NodeQuestion, WhatIsNoAnswerIsDataLoss) {
  kafka::AskNodeResponse response;
  response.answer = SharedBytes::FromString("\xff\xff\xff");
  EXPECT_EQ(AnswerOfNode(response).status().code(), absl::StatusCode::kDataLoss);
}

}  // namespace
}  // namespace quorate
