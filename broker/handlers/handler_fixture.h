// broker/handlers/handler_fixture.h
//
// A registry and a broker's parts over fakes, for handler tests: requests go in as frames, answers
// come out decoded. A test calls ServeAll(registry, parts) first.
#pragma once

#include <gtest/gtest.h>

#include <deque>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "base/testing/test_loop.h"
#include "broker/auth/delegation_tokens.h"
#include "broker/auth/logins.h"
#include "broker/control/broker_config.h"
#include "broker/control/controller_channel.h"
#include "broker/control/image_view.h"
#include "broker/control/producer_id_allocator.h"
#include "broker/control/topic_creator.h"
#include "broker/handlers/admin_calls.h"
#include "broker/handlers/serve.h"
#include "broker/replica/fetch/fetch_session.h"
#include "broker/replica/replica_api.h"
#include "broker/testing/fake_rpc.h"
#include "metadata/acls.h"
#include "metadata/testing/records.h"
#include "proto/kafka/error.h"
#include "proto/kafka/status_to_error.h"
#include "security/login/password.h"

namespace quorate {

// Keeps appends and fetches for the test to answer.
class FakeReplicas final : public ReplicaApi {
 public:
  void Append(AppendRequest request, AppendDone done) override {
    if (!request.refusal.ok()) {
      AppendOutcome refused;
      refused.status = request.refusal;
      return done(std::move(refused));
    }
    appends.emplace_back(std::move(request), std::move(done));
  }
  FetchId Fetch(FetchSpec spec, FetchDone done) override {
    if (answer_fetch) {
      done(answer_fetch(spec));
      fetched.push_back(std::move(spec));
      return FetchId::kNone;
    }
    const auto id = FetchId{++last_fetch};
    fetched.push_back(std::move(spec));
    parked.emplace(id, std::move(done));
    return id;
  }
  void CancelFetch(FetchId id) override { parked.erase(id); }
  void CompleteFetchOf(NodeId follower) override {
    if (complete_fetch) complete_fetch(follower);
  }
  void ListOffsets(std::vector<ListOffsetsQuery> asked, ListOffsetsDone done) override {
    std::vector<ListOffsetsOutcome> outcomes;
    for (const auto& query : asked) {
      outcomes.push_back(answer_offsets ? answer_offsets(query) : ListOffsetsOutcome());
    }
    offset_queries = std::move(asked);
    done(std::move(outcomes));
  }
  void Trim(std::vector<TrimQuery> asked, TrimAllDone done) override {
    std::vector<TrimOutcome> outcomes;
    for (const auto& query : asked) outcomes.push_back(answer_trim(query));
    done(std::move(outcomes));
  }
  std::vector<EpochEndOutcome> EndOffsetsFor(
      const std::vector<EpochEndQuery>& asked) const override {
    epoch_queries = asked;
    return std::vector<EpochEndOutcome>(asked.size(), epoch_answer);
  }

  std::optional<ProducerView> ViewProducer(const TopicPartition&, ProducerId,
                                           ProducerEpoch) const override {
    return producer_view;
  }
  std::optional<std::vector<ProducerOutline>> Producers(const TopicPartition&) const override {
    return producers;
  }
  void DescribeDirectories(const std::optional<std::set<TopicPartition>>& wanted,
                           DirectoriesDone done) override {
    described = wanted;
    done(directories);
  }
  absl::Status MoveToDirectory(const TopicPartition& partition,
                               const std::string& directory) override {
    wanted_directories[partition] = directory;
    return absl::OkStatus();
  }
  std::optional<Offset> LogEndOffset(const TopicPartition&) const override { return log_end; }
  std::map<NodeId, MonoTime> LeadersInDoubt() const override { return in_doubt; }

  std::map<TopicPartition, std::string> wanted_directories;
  std::vector<DirectoryOutline> directories;
  std::optional<std::set<TopicPartition>> described;
  std::optional<ProducerView> producer_view;
  std::optional<std::vector<ProducerOutline>> producers;

  std::map<NodeId, MonoTime> in_doubt;
  std::deque<std::pair<AppendRequest, AppendDone>> appends;
  std::vector<FetchSpec> fetched;
  std::map<FetchId, FetchDone> parked;
  std::function<void(NodeId follower)> complete_fetch;
  uint64_t last_fetch = 0;
  std::function<FetchResult(const FetchSpec&)> answer_fetch;
  std::function<ListOffsetsOutcome(const ListOffsetsQuery&)> answer_offsets;
  std::function<TrimOutcome(const TrimQuery&)> answer_trim;
  std::vector<ListOffsetsQuery> offset_queries;
  mutable std::vector<EpochEndQuery> epoch_queries;
  EpochEndOutcome epoch_answer;
  std::optional<Offset> log_end;
};

// Notes the name of everything that it is asked for.
class NotingAuthorizer final : public Authorizer {
 public:
  using Authorizer::Authorizer;
  bool Has(const RightAsked& right, MonoTime now, Lacking lacking,
           RightUses::Memo* memo) const override {
    asked.emplace(right.type, right.name);
    return Authorizer::Has(right, now, lacking, memo);
  }
  mutable std::set<std::pair<ResourceType, std::string>> asked;
};

// One request and what became of it.
struct Exchange : Responder::Sink {
  void Complete(uint64_t, std::vector<OutPiece> reply) override {
    answered = true;
    for (const OutPiece& piece : reply) frame += std::get<SharedBytes>(piece).view();
  }
  void Identify(std::shared_ptr<const ConnectionInfo> connection) override {
    identified = std::move(connection);
  }
  void Drain() override { is_last = true; }
  void Mute(MonoTime) override {}
  void Abandon(const absl::Status& why) override { closed = why; }
  std::shared_ptr<const ConnectionInfo> identified;  // by a login
  bool is_last = false;                              // the connection ends behind it
  bool answered = false;
  std::string frame;    // with its size; empty: answered with nothing
  absl::Status closed;  // not OK: the connection was closed
};

class HandlerFixture : public ::testing::Test {
 protected:
  static constexpr char kListener[] = "PLAINTEXT";
  HandlerFixture() {
    config.node_id = NodeId(1);
    config.cluster_id = "test-cluster";
    std::get<EventLoop*>(parts) = &loop;
    std::get<const BrokerConfig*>(parts) = &config;
    std::get<ImageView*>(parts) = &images;
    std::get<AdminCalls*>(parts) = &admin;
    std::get<ReplicaApi*>(parts) = &replicas;
    std::get<TopicCreator*>(parts) = &topics;
    std::get<ProducerIdAllocator*>(parts) = &producer_ids;
    std::get<FetchSessionCache*>(parts) = &sessions;
    std::get<const ClientQuotas*>(parts) = &quotas;
    std::get<const DelegationTokens*>(parts) = &tokens;
    std::get<Logins*>(parts) = &logins;
    std::get<const Authorizer*>(parts) = &authorizer;
    std::get<const ClientsSeen*>(parts) = &registry.clients_seen();
    std::get<ConnectedClients*>(parts) = &registry.connected();
  }

  // Makes `records` the broker's image.
  void SetImage(const std::vector<std::string>& records) {
    images.Update(std::make_shared<const MetadataImage>(quorate::testing::ImageOf(records)));
  }
  // From now on clients have the rights that `acls` give, and no others.
  void SetAcls(const std::vector<Acl>& acls) {
    std::vector<std::string> records;
    for (const Acl& acl : acls) records.push_back(RecordOf(acl).SerializeAsString());
    const ImagePtr image =
        std::make_shared<const MetadataImage>(quorate::testing::ImageOf(records));
    MetadataDelta delta;
    delta.previous = std::exchange(acls_, image);
    for (const ImagePtr& side : {delta.previous, image}) {
      for (const auto& [key, entry] : side->entries()) delta.entries.insert(key);
    }
    authorizer.OnImage(*image, delta);
    registry.SetAuthorizer(&authorizer);
  }
  // What lets `principal` do `operation`.
  Acl Allow(AclOperation operation, ResourceType type, const std::string& name) const {
    return {type,      PatternType::kLiteral, name, principal, std::string(kAnyName),
            operation, AclPermission::kAllow};
  }

  // Three brokers (3 fenced); topic "orders" with partitions 0 (led by 1) and 1 (led by 2).
  static std::vector<std::string> BaseRecords() {
    using namespace quorate::testing;  // NOLINT: short names of records
    return {RegisterRecord(1, 0),
            RegisterRecord(2, 1, false, "rack-2"),
            RegisterRecord(3, 2, true),
            TopicRecord("orders", OrdersId()),
            PartitionRecord(OrdersId(), 0, {1, 2}),
            PartitionRecord(OrdersId(), 1, {2, 3})};
  }
  static Uuid OrdersId() { return quorate::testing::TestUuid(77); }
  static TopicPartition Orders(int partition) { return {OrdersId(), PartitionIndex(partition)}; }

  template <typename Request>
  std::shared_ptr<Exchange> Send(const Request& request, int16_t version, bool internal = false) {
    kafka::RequestHeader header;
    header.api_version = version;
    header.correlation_id = 42;
    header.client_id = client_id;
    std::string frame;
    for (const OutPiece& piece : kafka::RequestFrame(header, request)) {
      frame += std::get<SharedBytes>(piece).view();
    }
    return SendFrame(frame.substr(4), internal);
  }
  std::shared_ptr<Exchange> SendFrame(const std::string& frame, bool internal = false) {
    auto info = std::make_shared<ConnectionInfo>();
    info->id = internal ? 900 : 901;
    info->listener = internal ? "REPLICATION" : kListener;
    info->internal = internal;
    info->principal = principal;
    info->node = internal ? node : kNoNode;
    auto exchange = std::make_shared<Exchange>();
    registry.HandleFrame(info, SharedBytes::Copy(frame), Responder(exchange, 0));
    exchanges.push_back(exchange);
    return exchange;
  }

  // The decoded answer. Fails the test if there is none.
  template <typename Response>
  static Response Answer(const Exchange& exchange, int16_t version) {
    EXPECT_TRUE(exchange.answered) << exchange.closed;
    if (exchange.frame.size() < 4) return Response();
    kafka::Reader in(SharedBytes::Copy(exchange.frame.substr(4)));
    auto correlation =
        kafka::DecodeResponseHeader(in, static_cast<kafka::ApiKey>(Response::kApiKey), version);
    EXPECT_TRUE(correlation.ok() && *correlation == 42);
    auto response = kafka::DecodeMessage<Response>(in, version);
    EXPECT_TRUE(response.ok()) << response.status();
    return response.ok() ? *response : Response();
  }
  template <typename Response, typename Request>
  Response Call(const Request& request, int16_t version, bool internal = false) {
    return Answer<Response>(*Send(request, version, internal), version);
  }

  TestLoop loop;
  FakeRpcClient rpc;
  SeededRandom random{1};
  BrokerConfig config;
  ImageView images{&loop};
  ControllerChannel channel{
      &loop, &rpc, &random, {{NodeId(9), {"c9", 1}}}, [] { return NodeId(9); }};
  FakeReplicas replicas;
  TopicCreator topics{&loop, &channel, &images,
                      CallingBroker{"cluster", NodeId(1), [] { return BrokerEpoch(7); }}};
  ProducerIdAllocator producer_ids{
      &loop, &channel, CallingBroker{"cluster", NodeId(1), [] { return BrokerEpoch(7); }}};
  FetchSessionCache sessions{&loop.clock(), &random};
  AdminCalls admin{&loop, &images, &channel, {"cluster", NodeId(1), [] { return BrokerEpoch(7); }}};
  OpenSslSecretSource secrets;
  // Nobody has to log in.
  Logins logins{{&loop, nullptr, &secrets, [this] { return images.image(); },
                 [](const std::string&) { return nullptr; }, ""}};
  ClientQuotas quotas{&loop, {}};
  DelegationTokens tokens{""};
  BrokerParts parts;  // without coordinators; CoordinatorsFixture has them
  HandlerRegistry registry{&loop};
  std::vector<std::shared_ptr<Exchange>> exchanges;
  std::string client_id = "client";
  std::string principal = "User:ANONYMOUS";        // of the connection
  NodeId node = kNoNode;                           // of one between nodes
  NotingAuthorizer authorizer{{.enabled = true}};  // asked from SetAcls on

 private:
  ImagePtr acls_ = std::make_shared<const MetadataImage>();
};

}  // namespace quorate
