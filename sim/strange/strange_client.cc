#include "sim/strange/strange_client.h"

#include <algorithm>
#include <chrono>

#include "absl/strings/str_format.h"
#include "base/event_loop.h"
#include "proto/kafka/error.h"
#include "sim/strange/oddity.h"
#include "storage/records/record_batch_builder.h"

namespace quorate::sim {
namespace {

using kafka::ApiKey;
using kafka::Tree;

constexpr Micros kStrangeTimeout = std::chrono::seconds(3);
constexpr int64_t kOwnTopics = 3;
constexpr char kOwnTopicPrefix[] = "of-strange";

// What a request asks a broker to wait for, at most.
Micros WaitIn(ApiKey key, const Tree& request) {
  const kafka::StructSchema& schema = kafka::RequestSchema(key);
  int64_t wait = 0;
  for (size_t i = 0; i < schema.fields.size(); ++i) {
    const std::string_view name = schema.fields[i].name;
    if (name.ends_with("Ms")) wait = std::max(wait, request.parts[i].number);
  }
  return Micros(std::min<int64_t>(wait, 3'600'000) * 1000);
}

bool IsAnswered(ApiKey key, const Tree& request) {
  constexpr size_t kAcks = 1;
  return key != ApiKey::kProduce || request.parts[kAcks].number != 0;
}

std::string Describe(ApiKey key, int16_t version, const std::vector<Change>& changes) {
  std::string text = absl::StrFormat("%s v%d", kafka::ApiFor(key).name, version);
  for (const Change& change : changes) {
    absl::StrAppendFormat(&text, ", %s: %s", change.path, change.oddity);
  }
  return text;
}

// The value at a path of fields and numbers of elements; null if the answer has none.
const Tree* At(ApiKey key, const Tree& answer, std::initializer_list<std::string_view> path) {
  const kafka::StructSchema* schema = &kafka::ResponseSchema(key);
  const Tree* tree = &answer;
  for (const std::string_view name : path) {
    size_t i = 0;
    while (i < schema->fields.size() && schema->fields[i].name != name) ++i;
    if (i == schema->fields.size() || i >= tree->parts.size()) return nullptr;
    tree = &tree->parts[i];
    if (schema->fields[i].type != kafka::FieldType::kStruct) return tree;
    schema = schema->fields[i].of;
    if (tree->parts.empty()) return nullptr;
    tree = &tree->parts.front();
  }
  return tree;
}

}  // namespace

StrangeClient::StrangeClient(SimClient& client, StrangeOptions options, History& history,
                             std::function<void(int, const std::string&)> tell)
    : client_(client),
      options_(std::move(options)),
      examples_(Examples()),
      history_(history),
      tell_(std::move(tell)),
      next_number_(options_.first_number) {}

std::vector<const kafka::ExampleRequest*> StrangeClient::Examples() const {
  std::vector<const kafka::ExampleRequest*> examples;
  for (const kafka::ExampleRequest& example : kafka::ExampleRequests()) {
    examples.push_back(&example);
  }
  // What is about transactions stands together. Another order would change every run.
  const auto place = [](const kafka::ExampleRequest* example) {
    const bool about_transactions = example->key == ApiKey::kDescribeProducers ||
                                    example->key == ApiKey::kDescribeTransactions ||
                                    example->key == ApiKey::kListTransactions;
    return about_transactions ? ApiKey::kTxnOffsetCommit : example->key;
  };
  std::ranges::stable_sort(examples, {}, place);
  return examples;
}

bool StrangeClient::MayHaveMade(std::string_view topic) {
  return topic.starts_with(kOwnTopicPrefix) || topic == LongestName();
}

void StrangeClient::Start() {
  client_.RefreshMetadata();
  Ask();
}

void StrangeClient::Ask() {
  if (stopped_) return;
  const int number = next_number_++;
  SeededRandom random(options_.seed ^ static_cast<uint64_t>(number) * 0x9e3779b97f4a7c15u);
  client_.loop().RunAfter(Micros(random.Between(1'000, options_.pause_high.count())),
                          [this] { Ask(); });
  const bool skipped = std::any_of(
      options_.skipped.begin(), options_.skipped.end(),
      [number](const auto& range) { return range.first <= number && number <= range.second; });
  if (!skipped && (!options_.may_ask || options_.may_ask())) Send(random, number);
}

std::string StrangeClient::NextBatch(Random& random) const {
  BatchOptions options;
  if (producer_ >= 0 && random.Chance(0.5)) {
    options.producer_id = ProducerId(producer_);
    options.producer_epoch = ProducerEpoch(0);
    options.base_sequence =
        random.Chance(0.2) ? sequence_ + static_cast<int32_t>(random.Below(9)) : sequence_;
  }
  RecordBatchBuilder batch(options);
  batch.Add(client_.loop().clock().WallNow(), "k", std::string(random.Below(100), 'v'));
  return batch.Build();
}

KnownNames StrangeClient::NamesNow(Random& random) const {
  const PartitionName partition{options_.topic, 0};
  const LeaderView* leader = client_.LeaderOf(partition);
  const Uuid* id = client_.TopicId(options_.topic);
  kafka::Writer id_bytes;
  id_bytes.Uuid128(id == nullptr ? Uuid() : *id);
  const std::string own =
      absl::StrFormat("%s-%s-%d", kOwnTopicPrefix, client_.name(), random.Below(kOwnTopics));
  return {{"topic", TextTree(options_.topic)},
          {"topic-id", TextTree(id_bytes.ToString())},
          {"partition", NumberTree(0)},
          {"leader-epoch", NumberTree(leader == nullptr ? -1 : leader->epoch)},
          {"batch", TextTree(NextBatch(random))},
          {"new", TextTree(own)},
          {"own", TextTree(own)},
          {"group", TextTree("group-of-" + client_.name())},
          {"member", TextTree(member_)},
          {"generation", NumberTree(generation_)},
          {"session", NumberTree(session_)},
          {"session-epoch", NumberTree(session_epoch_)}};
}

KafkaPeer* StrangeClient::PeerFor(kafka::Addressee to, Random& random) {
  if (to == kafka::Addressee::kAny || random.Chance(0.05)) return client_.AnyPeer();
  if (to == kafka::Addressee::kCoordinator) {
    return coordinator_ < 0 ? client_.AnyPeer() : client_.PeerOf(coordinator_);
  }
  const LeaderView* leader = client_.LeaderOf({options_.topic, 0});
  return leader == nullptr ? nullptr : client_.PeerOf(leader->leader);
}

void StrangeClient::Alter(const kafka::ExampleRequest& form, Random& random, MadeRequest* request,
                          Asked* asked) {
  const uint64_t dice = random.Below(100);
  for (int n = dice < 35 ? 0 : dice < 90 ? 1 : 2; n > 0; --n) {
    const std::vector<Place> places = PlacesOf(form.key, asked->version, *request);
    if (places.empty()) return;
    const Place& place = places[random.Below(places.size())];
    std::vector<Oddity> odd = OdditiesOf(place, form.key, asked->version);
    if (odd.empty()) continue;
    Oddity& chosen = odd[random.Below(odd.size())];
    asked->changes.push_back({place.path, std::string(place.name), std::string(chosen.name)});
    *place.tree = std::move(chosen.value);
  }
}

void StrangeClient::Send(Random& random, int number) {
  const kafka::ExampleRequest& form = *examples_[random.Below(examples_.size())];
  const kafka::ApiVersionRange& range = kafka::ApiFor(form.key);
  Asked asked;
  asked.number = number;
  asked.key = form.key;
  asked.version = static_cast<int16_t>(
      random.Between(std::max(range.codec_min_version, form.first_version), range.max_version));
  const KnownNames names = NamesNow(random);
  asked.sequence = RecordBatchView::Parse(names.at("batch").bytes)->base_sequence();
  MadeRequest request = MakeRequest(form, names);
  Alter(form, random, &request, &asked);
  KafkaPeer* const peer = PeerFor(form.to, random);
  if (peer == nullptr) return client_.RefreshMetadata();
  tell_(number, Describe(asked.key, asked.version, asked.changes));
  if (!IsAnswered(form.key, request.tree)) return peer->Tell(form.key, asked.version, request.tree);
  const Micros wait = WaitIn(form.key, request.tree);
  peer->CallAny(form.key, asked.version, request.tree,
                {kStrangeTimeout + std::min(wait, kStrangeTimeout), wait <= kStrangeTimeout},
                [this, asked](const absl::StatusOr<Tree>& answer) { OnAnswer(asked, answer); });
}

void StrangeClient::OnAnswer(const Asked& asked, const absl::StatusOr<Tree>& answer) {
  const std::string what = Describe(asked.key, asked.version, asked.changes);
  if (!answer.ok()) {
    if (absl::IsDataLoss(answer.status())) {
      history_.OnOutrage("strange", what + ": " + std::string(answer.status().message()), {});
    }
    return;
  }
  const std::vector<kafka::KafkaError> errors = ErrorsIn(asked.key, asked.version, *answer);
  const bool succeeded = std::all_of(errors.begin(), errors.end(), [](kafka::KafkaError error) {
    return error == kafka::KafkaError::kNone;
  });
  tally_.succeeded[Describe(asked.key, asked.version, {})] += succeeded ? 1 : 0;
  for (const kafka::KafkaError error : errors) {
    if (error != kafka::KafkaError::kNone) ++tally_.errors[std::string(kafka::Name(error))];
  }
  const std::string wrong = WhatIsWrong(asked.key, asked.changes, errors);
  if (!wrong.empty() && !options_.believes_answers) {
    history_.OnOutrage("strange", absl::StrFormat("request %d, %s: %s", asked.number, what, wrong),
                       {});
  }
  if (asked.changes.empty() && (succeeded || asked.key != ApiKey::kProduce)) Learn(asked, *answer);
  if (!succeeded) client_.RefreshMetadata();
}

void StrangeClient::Learn(const Asked& asked, const Tree& answer) {
  const auto number = [&](std::initializer_list<std::string_view> path, int64_t otherwise) {
    const Tree* tree = At(asked.key, answer, path);
    return tree == nullptr ? otherwise : tree->number;
  };
  switch (asked.key) {
    case ApiKey::kFindCoordinator:
      coordinator_ = static_cast<int32_t>(
          asked.version >= 4 ? number({"Coordinators", "NodeId"}, -1) : number({"NodeId"}, -1));
      return;
    case ApiKey::kJoinGroup:
      member_ = At(asked.key, answer, {"MemberId"})->bytes;
      generation_ = number({"GenerationId"}, -1);
      return;
    case ApiKey::kLeaveGroup:
      member_.clear();
      generation_ = -1;
      return;
    case ApiKey::kInitProducerId:
      producer_ = number({"ProducerId"}, -1);
      sequence_ = 0;
      return;
    case ApiKey::kProduce:
      if (asked.sequence >= 0) sequence_ = asked.sequence + 1;
      return;
    case ApiKey::kFetch: {
      const int64_t session = number({"SessionId"}, 0);
      session_epoch_ = session == 0 ? 0 : session == session_ ? session_epoch_ + 1 : 1;
      session_ = session;
      return;
    }
    default:
      return;
  }
}

}  // namespace quorate::sim
