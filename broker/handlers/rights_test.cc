// Each API asks the authoriser for the right that Apache Kafka asks for, and for everything that a
// request names.
#include <gtest/gtest.h>

#include <algorithm>
#include <limits>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/str_replace.h"
#include "broker/handlers/any_request_fixture.h"
#include "broker/handlers/coordinators_fixture.h"
#include "proto/kafka/messages/offset_commit.h"
#include "storage/records/record_batch_builder.h"

namespace quorate {
namespace {

using kafka::ApiKey;
using kafka::KafkaError;
using quorate::testing::AnyRequest;
using quorate::testing::ErrorsIn;
using quorate::testing::Subjects;
using enum AclOperation;
using enum ResourceType;

struct Right {
  AclOperation operation;
  ResourceType resource;
  bool operator==(const Right&) const = default;
};

// One API, or some of its versions.
struct Row {
  ApiKey api;
  std::vector<Right> rights;  // all of them; none: everybody may ask
  int16_t first_version = 0;
  int16_t last_version = std::numeric_limits<int16_t>::max();
  int8_t key_type = 0;  // of FindCoordinator
};

// Where one of several rights is enough, the cluster's is left out here: rights_to_change_test.cc.
const std::vector<Row> kTable = {
    {ApiKey::kProduce, {{kWrite, kTransactionalId}, {kWrite, kTopic}}},
    {ApiKey::kFetch, {{kRead, kTopic}}},
    {ApiKey::kListOffsets, {{kDescribe, kTopic}}},
    {ApiKey::kMetadata, {{kDescribe, kTopic}}},
    {ApiKey::kOffsetCommit, {{kRead, kGroup}, {kRead, kTopic}}},
    {ApiKey::kOffsetFetch, {{kDescribe, kGroup}, {kDescribe, kTopic}}},
    {ApiKey::kFindCoordinator, {{kDescribe, kGroup}}},
    {ApiKey::kFindCoordinator, {{kDescribe, kTransactionalId}}, 1, 6, 1},
    {ApiKey::kJoinGroup, {{kRead, kGroup}}},
    {ApiKey::kHeartbeat, {{kRead, kGroup}}},
    {ApiKey::kLeaveGroup, {{kRead, kGroup}}},
    {ApiKey::kSyncGroup, {{kRead, kGroup}}},
    {ApiKey::kDescribeGroups, {{kDescribe, kGroup}}},
    {ApiKey::kListGroups, {}},
    {ApiKey::kCreateTopics, {{kCreate, kTopic}}},
    {ApiKey::kDeleteTopics, {{kDelete, kTopic}}},
    {ApiKey::kDeleteRecords, {{kDelete, kTopic}}},
    {ApiKey::kInitProducerId, {{kWrite, kTransactionalId}}},
    {ApiKey::kOffsetForLeaderEpoch, {{kDescribe, kTopic}}},
    {ApiKey::kAddPartitionsToTxn, {{kWrite, kTransactionalId}, {kWrite, kTopic}}, 0, 3},
    {ApiKey::kAddPartitionsToTxn, {{kClusterAction, kCluster}}, 4},
    {ApiKey::kAddOffsetsToTxn, {{kWrite, kTransactionalId}, {kRead, kGroup}}},
    {ApiKey::kEndTxn, {{kWrite, kTransactionalId}}},
    {ApiKey::kWriteTxnMarkers, {{kAlter, kCluster}}},
    {ApiKey::kWriteTxnMarkers, {{kClusterAction, kCluster}}},
    {ApiKey::kTxnOffsetCommit, {{kWrite, kTransactionalId}, {kRead, kGroup}, {kRead, kTopic}}},
    {ApiKey::kDescribeAcls, {{kDescribe, kCluster}}},
    {ApiKey::kCreateAcls, {{kAlter, kCluster}}},
    {ApiKey::kDeleteAcls, {{kAlter, kCluster}}},
    {ApiKey::kDescribeConfigs, {{kDescribeConfigs, kTopic}}},
    {ApiKey::kAlterConfigs, {{kAlterConfigs, kTopic}}},
    {ApiKey::kCreatePartitions, {{kAlter, kTopic}}},
    {ApiKey::kDeleteGroups, {{kDelete, kGroup}}},
    {ApiKey::kElectLeaders, {{kAlter, kCluster}}},
    {ApiKey::kIncrementalAlterConfigs, {{kAlterConfigs, kTopic}}},
    {ApiKey::kAlterPartitionReassignments, {{kAlter, kCluster}}},
    {ApiKey::kListPartitionReassignments, {{kDescribe, kCluster}}},
    // Before, an empty answer says so.
    {ApiKey::kDescribeLogDirs, {{kDescribe, kCluster}}, 3},
    {ApiKey::kAlterReplicaLogDirs, {{kAlter, kCluster}}},
    {ApiKey::kUpdateFeatures, {{kAlter, kCluster}}},
    {ApiKey::kUnregisterBroker, {{kAlter, kCluster}}},
    {ApiKey::kUnregisterController, {{kAlter, kCluster}}},
    {ApiKey::kOwnSchemas, {{kAlter, kCluster}}},
    {ApiKey::kChangeBroker, {{kAlter, kCluster}}},
    {ApiKey::kUpgrade, {{kDescribe, kCluster}}},
    {ApiKey::kOffsetDelete, {{kDelete, kGroup}, {kRead, kTopic}}},
    {ApiKey::kConsumerGroupHeartbeat, {{kRead, kGroup}, {kDescribe, kTopic}}},
    {ApiKey::kConsumerGroupDescribe, {{kDescribe, kGroup}}},
    {ApiKey::kShareGroupHeartbeat, {{kRead, kGroup}, {kDescribe, kTopic}}},
    {ApiKey::kShareGroupDescribe, {{kDescribe, kGroup}}},
    {ApiKey::kShareFetch, {{kRead, kGroup}}},
    {ApiKey::kShareAcknowledge, {{kRead, kGroup}}},
    {ApiKey::kInitializeShareGroupState, {{kClusterAction, kCluster}}},
    {ApiKey::kReadShareGroupState, {{kClusterAction, kCluster}}},
    {ApiKey::kWriteShareGroupState, {{kClusterAction, kCluster}}},
    {ApiKey::kDeleteShareGroupState, {{kClusterAction, kCluster}}},
    {ApiKey::kReadShareGroupStateSummary, {{kClusterAction, kCluster}}},
    {ApiKey::kDescribeShareGroupOffsets, {{kDescribe, kGroup}}},
    {ApiKey::kAlterShareGroupOffsets, {{kRead, kGroup}}},
    {ApiKey::kDeleteShareGroupOffsets, {{kDelete, kGroup}}},
    {ApiKey::kStreamsGroupHeartbeat, {{kRead, kGroup}}},
    {ApiKey::kStreamsGroupDescribe, {{kDescribe, kGroup}}},
    {ApiKey::kAlterClientQuotas, {{kAlterConfigs, kCluster}}},
    {ApiKey::kDescribeClientQuotas, {{kDescribeConfigs, kCluster}}},
    {ApiKey::kDescribeUserScramCredentials, {{kDescribe, kCluster}}},
    {ApiKey::kAlterUserScramCredentials, {{kAlter, kCluster}}},
    {ApiKey::kDescribeQuorum, {{kDescribe, kCluster}}},
    {ApiKey::kDescribeCluster, {}},
    {ApiKey::kDescribeProducers, {{kRead, kTopic}}},
    {ApiKey::kDescribeTransactions, {{kDescribe, kTransactionalId}}},
    {ApiKey::kListTransactions, {}},
    {ApiKey::kListConfigResources, {{kDescribeConfigs, kCluster}}},
    {ApiKey::kDescribeTopicPartitions, {{kDescribe, kTopic}}},
    {ApiKey::kAddRaftVoter, {{kAlter, kCluster}}},
    {ApiKey::kRemoveRaftVoter, {{kAlter, kCluster}}},
    // A question that this version does not know.
    {ApiKey::kAskNode, {{kDescribeConfigs, kCluster}, {kAlter, kCluster}}},
    // In place of a topic that is there.
    {ApiKey::kRestoreTopics, {{kCreate, kTopic}, {kDelete, kTopic}}},
    {ApiKey::kTakeCut,
     {{kDescribe, kCluster}, {kDescribeConfigs, kCluster}, {kClusterAction, kCluster}}},
    {ApiKey::kRenewPassword, {{kAlter, kCluster}}},
};

// Answered before a login, or to nodes alone.
const std::set<ApiKey> kWithoutRights = {ApiKey::kApiVersions, ApiKey::kSaslHandshake,
                                         ApiKey::kSaslAuthenticate, ApiKey::kActFor};

// Their ACLs depend on a token's owner; tests/cli/token_tests.py tries each.
const std::set<ApiKey> kOfTokens = {ApiKey::kCreateDelegationToken, ApiKey::kRenewDelegationToken,
                                    ApiKey::kExpireDelegationToken,
                                    ApiKey::kDescribeDelegationToken};

// They reach their topics only in a valid session, or with the feature on, which this fixture
// lacks. share/share_handlers_test.cc and the referee's tests/compat/rights have the ACLs on
// topics.
const std::set<ApiKey> kWithLateTopics = {
    ApiKey::kShareFetch, ApiKey::kShareAcknowledge, ApiKey::kDescribeShareGroupOffsets,
    ApiKey::kAlterShareGroupOffsets, ApiKey::kDeleteShareGroupOffsets};

// The ACLs that a client has for one of the rights, beside those for the others.
enum class Given { kNothing, kAnotherOperation, kTheRight, kDenied, kPrefix, kAnyName };
constexpr Given kAllGiven[] = {Given::kNothing, Given::kAnotherOperation, Given::kTheRight,
                               Given::kDenied,  Given::kPrefix,           Given::kAnyName};

bool IsEnough(Given given) {
  return given == Given::kTheRight || given == Given::kPrefix || given == Given::kAnyName;
}

KafkaError RefusalFor(ResourceType resource) {
  switch (resource) {
    case kTopic:
      return KafkaError::kTopicAuthorizationFailed;
    case kGroup:
      return KafkaError::kGroupAuthorizationFailed;
    case kTransactionalId:
      return KafkaError::kTransactionalIdAuthorizationFailed;
    default:
      return KafkaError::kClusterAuthorizationFailed;
  }
}

std::string TransactionalBatch() {
  BatchOptions options;
  options.producer_id = ProducerId(7);
  options.producer_epoch = ProducerEpoch(0);
  options.base_sequence = 0;
  options.transactional = true;
  RecordBatchBuilder builder(options);
  builder.Add(1000, "key", "value");
  return builder.Build();
}

class RightsTest : public CoordinatorsFixture {
 protected:
  RightsTest() {
    principal = "User:alice";
    SetOffsetsTopic();
    subjects.batch = TransactionalBatch();
    subjects.topic_id = OrdersId();
    replicas.answer_trim = [](const TrimQuery&) { return TrimOutcome(); };
    replicas.answer_fetch = [](const FetchSpec& spec) {
      FetchResult result;
      for (const FetchPartition& asked : spec.partitions) {
        result.partitions.emplace_back().partition = asked.partition;
      }
      return result;
    };
  }

  std::string NameOf(ResourceType resource) const {
    switch (resource) {
      case kTopic:
        return subjects.topic;
      case kGroup:
        return subjects.group;
      case kTransactionalId:
        return subjects.transactional_id;
      default:
        return std::string(kClusterName);
    }
  }
  Acl AclFor(const Right& right) const {
    return Allow(right.operation, right.resource, NameOf(right.resource));
  }
  std::vector<Acl> AclsFor(const Right& right, Given given) const {
    Acl acl = AclFor(right);
    switch (given) {
      case Given::kNothing:
        return {};
      case Given::kAnotherOperation:  // which implies nothing
        acl.operation = right.operation == kCreate ? kDescribeConfigs : kCreate;
        return {acl};
      case Given::kTheRight:
        return {acl};
      case Given::kDenied: {
        Acl denied = acl;
        denied.permission = AclPermission::kDeny;
        return {acl, denied};
      }
      case Given::kPrefix:
        acl.pattern = PatternType::kPrefixed;
        acl.name = acl.name.substr(0, 3);
        return {acl};
      case Given::kAnyName:
        acl.name = kAnyName;
        return {acl};
    }
    return {};
  }

  // From now on requests are about a new group that has offsets: of another one OffsetDelete would
  // hear nothing of topics.
  void MakeGroup() {
    subjects.group = "readers-" + std::to_string(++last_group);
    registry.SetAuthorizer(nullptr);
    kafka::OffsetCommitRequest request;
    request.group_id = subjects.group;
    request.topics.emplace_back().name = subjects.topic;
    request.topics.back().partitions.emplace_back().committed_offset = 7;
    Send(request, 8);
    loop.Run();
  }

  std::shared_ptr<Exchange> Ask(const Row& row, int16_t version) {
    subjects.key_type = row.key_type;
    auto exchange = SendFrame(MakeAnyRequest(row.api, version, subjects).frame);
    loop.Run();  // OffsetDelete answers once the group's log has an answer
    return exchange;
  }
  // What the client hears of its rights; nothing if the answer takes longer.
  static std::set<KafkaError> RefusalsIn(const Row& row, int16_t version,
                                         const Exchange& exchange) {
    EXPECT_TRUE(exchange.closed.ok()) << exchange.closed;
    if (!exchange.answered) return {};
    std::set<KafkaError> refusals = ErrorsIn(row.api, version, exchange.frame);
    std::erase_if(refusals, [](KafkaError error) {
      return error != RefusalFor(kTopic) && error != RefusalFor(kGroup) &&
             error != RefusalFor(kTransactionalId) && error != RefusalFor(kCluster);
    });
    return refusals;
  }

  template <typename Do>
  static void ForEachVersion(const Row& row, Do what) {
    const kafka::ApiVersionRange& api = kafka::ApiFor(row.api);
    const int last = std::min(row.last_version, api.max_version);
    for (int version = std::max(row.first_version, api.codec_min_version); version <= last;
         ++version) {
      SCOPED_TRACE(std::string(api.name) + " " + std::to_string(version));
      what(static_cast<int16_t>(version));
    }
  }

  Subjects subjects;
  int last_group = 0;
};

TEST_F(RightsTest, EveryApiIsInTheTable) {
  for (const kafka::ApiVersionRange& api : kafka::ApiTable()) {
    if (api.key == ApiKey::kCallRegistry) continue;  // Each route has its own: see registry/.
    const bool known = kWithoutRights.contains(api.key) || kOfTokens.contains(api.key) ||
                       std::any_of(kTable.begin(), kTable.end(),
                                   [&api](const Row& row) { return row.api == api.key; });
    EXPECT_TRUE(known) << api.name;
  }
}

TEST_F(RightsTest, EachRightIsNeededAndAllAreEnough) {
  for (const Row& row : kTable) {
    ForEachVersion(row, [&](int16_t version) {
      for (const Right& tried : row.rights) {
        for (const Given given : kAllGiven) {
          SCOPED_TRACE("given " + std::to_string(static_cast<int>(given)) + " of operation " +
                       std::to_string(static_cast<int>(tried.operation)));
          MakeGroup();
          std::vector<Acl> acls = AclsFor(tried, given);
          for (const Right& other : row.rights) {
            if (!(other == tried)) acls.push_back(AclFor(other));
          }
          // No ACL on a single topic is enough; tests/backup shows that this one is needed.
          if (row.api == ApiKey::kTakeCut) acls.push_back(Allow(kRead, kTopic, "*"));
          SetAcls(acls);
          const auto refusals = RefusalsIn(row, version, *Ask(row, version));
          if (IsEnough(given)) {
            EXPECT_EQ(refusals, std::set<KafkaError>());
          } else {
            EXPECT_EQ(refusals, std::set{RefusalFor(tried.resource)});
          }
        }
      }
    });
  }
}

TEST_F(RightsTest, WhatNeedsNoRightIsAnsweredToEverybody) {
  SetAcls({});
  for (const Row& row : kTable) {
    if (!row.rights.empty()) continue;
    ForEachVersion(row, [&](int16_t version) {
      const auto exchange = Ask(row, version);
      EXPECT_TRUE(exchange->answered);
      EXPECT_EQ(RefusalsIn(row, version, *exchange), std::set<KafkaError>());
    });
  }
}

TEST_F(RightsTest, ATopicThatIsNotThereIsRefusedLikeOneThatIs) {
  for (const Row& row : kTable) {
    const Right* right = nullptr;
    std::vector<Acl> acls;  // all but the topic's
    for (const Right& each : row.rights) {
      if (each.resource == kTopic) {
        right = &each;
      } else {
        acls.push_back(AclFor(each));
      }
    }
    if (right == nullptr) continue;
    SetAcls(acls);
    ForEachVersion(row, [&](int16_t version) {
      subjects.topic = "orders";
      const auto there = Ask(row, version);
      subjects.topic = "absent";
      const auto absent = Ask(row, version);
      EXPECT_TRUE(there->answered);
      EXPECT_EQ(absl::StrReplaceAll(absent->frame, {{"absent", "orders"}}), there->frame);
    });
  }
}

// Whatever a request names by a field that this test does not know has to be entered in
// any_request_fixture.cc.
TEST_F(RightsTest, WhateverARequestNamesIsAskedFor) {
  SetAcls({Allow(kAll, kTopic, "*"), Allow(kAll, kGroup, "*"), Allow(kAll, kTransactionalId, "*")});
  for (const Row& row : kTable) {
    const bool about_cluster =
        !row.rights.empty() && std::all_of(row.rights.begin(), row.rights.end(),
                                           [](const Right& r) { return r.resource == kCluster; });
    for (const bool prefers_ids : {false, true}) {
      // It is about deleted topics, whose ids the others do not know.
      if (row.api == ApiKey::kRestoreTopics && prefers_ids) continue;
      subjects.prefers_ids = prefers_ids;
      subjects.key_type = row.key_type;
      ForEachVersion(row, [&](int16_t version) {
        AnyRequest request = MakeAnyRequest(row.api, version, subjects);
        EXPECT_EQ(request.strange, std::set<std::string>());
        if (about_cluster) request.named = {{kCluster, std::string(kClusterName)}};
        authorizer.asked.clear();
        const auto exchange = SendFrame(request.frame);
        EXPECT_TRUE(exchange->closed.ok()) << exchange->closed;
        for (const auto& [type, name] : request.named) {
          if (type == kTopic && kWithLateTopics.contains(row.api)) continue;
          EXPECT_TRUE(authorizer.asked.contains({type, name})) << name;
        }
      });
    }
  }
}

TEST_F(RightsTest, WithoutAclsOrWithOnlyClusterDescribeEachApiShowsWhatItsRowAllows) {
  const Right describe{kDescribe, kCluster};
  for (const bool describes : {false, true}) {
    for (const Row& row : kTable) {
      ForEachVersion(row, [&](int16_t version) {
        MakeGroup();
        SetAcls(describes ? std::vector{AclFor(describe)} : std::vector<Acl>());
        const bool is_allowed =
            row.rights.empty() || (describes && row.rights == std::vector{describe});
        const auto exchange = Ask(row, version);
        EXPECT_EQ(RefusalsIn(row, version, *exchange).empty(), is_allowed);
        // As in Kafka, Describe on the cluster lists all groups. From version 4 on, the request has
        // a filter that no group passes.
        const std::string request = MakeAnyRequest(row.api, version, subjects).frame;
        for (const std::string& name :
             {subjects.topic, subjects.group, subjects.transactional_id}) {
          if (request.find(name) != std::string::npos) continue;
          EXPECT_EQ(
              exchange->frame.find(name) != std::string::npos,
              describes && row.api == ApiKey::kListGroups && version < 4 && name == subjects.group)
              << name;
        }
      });
    }
  }
}

}  // namespace
}  // namespace quorate
