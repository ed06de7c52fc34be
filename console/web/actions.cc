#include "console/web/actions.h"

#include <algorithm>
#include <cstdint>
#include <utility>
#include <vector>

#include "absl/strings/str_format.h"
#include "admin/group_changes.h"
#include "admin/inverse.h"
#include "admin/suggestion.h"
#include "base/event_loop.h"
#include "base/printable.h"
#include "console/cluster_health.h"
#include "console/web/action_form.h"
#include "console/web/broker_caller.h"
#include "console/web/frame.h"
#include "console/web/group_pages.h"
#include "console/web/past_reader.h"
#include "diagnosis/config_risks.h"
#include "storage/records/record_batch_builder.h"

namespace quorate {
namespace {

constexpr int64_t kMostMinutes = 10'000'000;
constexpr size_t kMostWords = 100;  // lines about what is taken back

Html Button(const std::string& url, std::string_view title, const Html& fields = {}) {
  return Html() << "<form method=\"post\" action=\"" << url << "\">" << fields << "<button>"
                << title << "</button></form>";
}

bool MayPress(const WebEnv& env, AclOperation operation, ResourceType type, std::string_view name) {
  return env.visitor.has_logged_in() && env.Shows(operation, type, name);
}

bool MayUndo(const WebEnv& env, const Inverse& inverse) {
  const auto may_set = [&env](const OldSetting& old) {
    const std::vector<std::string>& parts = old.path.parts();
    return parts[1] == "topics"
               ? MayPress(env, AclOperation::kAlterConfigs, ResourceType::kTopic, parts[2])
               : MayPress(env, AclOperation::kAlterConfigs, ResourceType::kCluster, kClusterName);
  };
  return !inverse.settings.empty() && inverse.topics_to_delete.empty() &&
         inverse.topics_to_restore.empty() && std::ranges::all_of(inverse.settings, may_set);
}

Html WordsOf(const Inverse& inverse) {
  Html out;
  out << "<ul class=\"said\">";
  for (size_t i = 0; i < std::min(inverse.words.size(), kMostWords); ++i)
    out << "<li>" << inverse.words[i];
  if (inverse.words.size() > kMostWords)
    out << "<li>and " << inverse.words.size() - kMostWords << " more";
  return out << "</ul>";
}

// Nothing was sent that changes anything.
HttpResponse NotTried(std::string_view section, const absl::Status& why) {
  return OutcomePage(section, absl::FailedPreconditionError(why.message()));
}

void ReadInverse(const WebEnv& env, const WebRequest& request,
                 absl::AnyInvocable<void(absl::StatusOr<Inverse>)> done) {
  const int64_t record = request.Number("record").value_or(-1);
  if (record < 0) return done(absl::InvalidArgumentError("A record is a number, as 812."));
  env.past->Ask<Inverse>(
      [record](MetadataPast& past) { return InverseOf(&past, LogIndex(record)); }, std::move(done));
}

// Adds the records that the undo would delete to its words.
absl::StatusOr<Inverse> WithRecordsAtRisk(BrokerClients& clients, Inverse inverse) {
  Gaps gaps;
  for (std::string& line : RecordsAtRisk(clients, inverse.Edits()).Take(&gaps))
    inverse.words.push_back(std::move(line));
  for (const std::string& line : gaps) inverse.words.push_back("Not counted: " + line);
  return inverse;
}

// The offsets that move back. Adds to `records` how many the group then reads again.
absl::StatusOr<GroupOffsets> PlanRewind(const WebEnv& env, BrokerClients& clients,
                                        const std::string& group, WallMillis time, int64_t* records,
                                        GroupView* found) {
  Gaps gaps;
  Q_ASSIGN_OR_RETURN(*found, ViewGroup(clients, group).Take(&gaps));
  const GroupView& view = *found;
  if (!gaps.empty()) return absl::UnavailableError("Cannot read the " + gaps.front());
  if (!view.members.empty())
    return absl::FailedPreconditionError("The group has members: stop them first.");
  GroupOffsets committed;
  for (const auto& [name, position] : view.positions) {
    if (PartitionNamed(*env.cluster->image(), name.first, name.second) == nullptr) continue;
    // All or nothing, so that a second try does the same as the first.
    if (!env.Shows(AclOperation::kRead, ResourceType::kTopic, name.first))
      return absl::PermissionDeniedError("You may not read the topic " + name.first);
    committed[name] = position.committed;
  }
  Q_ASSIGN_OR_RETURN(const auto plan,
                     PlanReset(clients, view, committed, {OffsetGoal::Kind::kRewind, time}));
  GroupOffsets offsets;
  for (const auto& [name, planned] : plan) {
    if (planned.offset < committed[name]) offsets[name] = planned.offset;
    *records += committed[name] - planned.offset;
  }
  if (!offsets.empty()) return offsets;
  return absl::FailedPreconditionError("The group has read nothing that was written since then.");
}

}  // namespace

Html OfferToSetBack(const WebEnv& env, const GroupView& group) {
  Html out;
  if (group.positions.empty()) return out;
  out << "<h2>Reset offsets</h2><p>Stop its members first. The command resets the group to the "
         "first record of the last hour, which skips records if it is further behind; it shows the "
         "offsets and asks for confirmation.</p>"
      << CommandHtml(
             env, Suggestion("group reset {group} --all-topics --by-duration 1h", group.id).text());
  if (!group.members.empty() || !MayPress(env, AclOperation::kRead, ResourceType::kGroup, group.id))
    return out;
  return out << Button(UrlOf({"do", "reset"}, {{"group", group.id}}), "Reset offsets",
                       Html() << "<label>Minutes before now<input type=\"number\" name=\"minutes\" "
                                 "min=\"1\" value=\"60\" required></label>");
}

Html OfferToProduce(const WebEnv& env, const std::string& topic, const ShownMessage& message) {
  const auto fits = [](const auto& header) {
    return header.second && FitsInLine(header.first, ",:") && FitsInLine(*header.second, ",");
  };
  const std::string partition = std::to_string(message.partition.value());
  const std::string offset = std::to_string(message.offset.value());
  Html out;
  out << "<h2>Produce it again</h2>";
  if (message.value && !message.value->empty() && FitsInLine(*message.value, "") &&
      FitsInLine(message.key.value_or(""), "") && std::ranges::all_of(message.headers, fits)) {
    const std::string isolation =
        message.fate == Fate::kRead ? "" : " --isolation-level read_uncommitted";
    const auto properties = [&message](std::string_view verb) {
      return (message.key ? absl::StrFormat(" --property %s.key=true", verb) : "") +
             (message.headers.empty() ? "" : absl::StrFormat(" --property %s.headers=true", verb));
    };
    const auto consume = Suggestion("consume {topic} --partition {n} --offset {n} -n 1", topic,
                                    message.partition.value(), message.offset.value());
    out << CommandHtml(env, consume.text() + isolation + properties("print") + ServerOption(env) +
                                " | " + Suggestion("produce {topic}", topic).text() +
                                properties("parse"));
  } else {
    out << "<p class=\"dim\">No command does that: the message is not one line of text.</p>";
  }
  if (!MayPress(env, AclOperation::kWrite, ResourceType::kTopic, topic)) return out;
  return out << Button(UrlOf({"do", "produce"},
                             {{"topic", topic}, {"partition", partition}, {"offset", offset}}),
                       "Produce again");
}

void Actions::AddTo(Router* router) {
  router->Add("/metadata/undo", [this](const HttpMessage& request, HttpServer::Reply reply) {
    ShowUndo(WebRequest(request.target), std::move(reply));
  });
  const auto add = [this, router](const char* path,
                                  void (Actions::*act)(const WebRequest&, HttpServer::Reply)) {
    router->AddAction(path, [this, act](const HttpMessage& request, HttpServer::Reply reply) {
      if (!env_->visitor.has_logged_in()) {
        return reply(OutcomePage(
            "", absl::PermissionDeniedError("Log in to make changes here, or use the command.")));
      }
      (this->*act)(WebRequest(request.target + "&" + request.body), std::move(reply));
    });
  };
  add("/do/undo", &Actions::Undo);
  add("/do/produce", &Actions::Produce);
  add("/do/reset", &Actions::SetBack);
}

void Actions::ShowUndo(const WebRequest& request, HttpServer::Reply reply) {
  const int64_t index = request.Number("record").value_or(-1);
  auto show = guard_.Wrap(
      [this, index, reply = std::move(reply)](const absl::StatusOr<Inverse>& inverse) mutable {
        const std::string record = std::to_string(index);
        WebPage page;
        page.section = "metadata";
        page.title = "Undo record " + record;
        page.body << "<h1>" << page.title << "</h1>";
        if (!inverse.ok()) return reply(Refused(page, inverse.status()));
        page.body << "<p>This would happen:</p>" << WordsOf(*inverse)
                  << CommandHtml(*env_, Suggestion("metadata undo {n}", index).text());
        if (MayUndo(*env_, *inverse)) {
          page.body << Button(UrlOf({"do", "undo"}, {{"record", record}}), "Undo this change");
        }
        reply(Framed(page));
      });
  auto count = [this, show = std::move(show)](const absl::StatusOr<Inverse>& inverse) mutable {
    if (!inverse.ok() || inverse->settings.empty()) return show(inverse);
    env_->brokers->Run(
        [inverse](BrokerClients& clients) { return WithRecordsAtRisk(clients, *inverse); },
        [plain = *inverse, show = std::move(show)](const absl::StatusOr<Inverse>& counted) mutable {
          plain.words.push_back("Not counted: records at risk: " +
                                std::string(counted.status().message()));
          show(absl::StatusOr<Inverse>(counted.value_or(plain)));
        });
  };
  ReadInverse(*env_, request, guard_.Wrap(std::move(count)));
}

void Actions::Undo(const WebRequest& request, HttpServer::Reply reply) {
  auto known = [this, reply = std::move(reply)](const absl::StatusOr<Inverse>& inverse) mutable {
    if (!inverse.ok()) return reply(NotTried("metadata", inverse.status()));
    if (!MayUndo(*env_, *inverse)) {
      return reply(OutcomePage(
          "metadata",
          absl::PermissionDeniedError("The console can only undo configuration changes, and "
                                      "you need permission to alter all of them.")));
    }
    if (AnyBroker(*env_->cluster->image()) == nullptr)
      return reply(OutcomePage("metadata", absl::FailedPreconditionError("No broker is up.")));
    env_->brokers->Run(
        [inverse](BrokerClients& clients) {
          return ApplyInverse(clients, *inverse, /*dry_run=*/false).status();
        },
        [words = WordsOf(*inverse), reply = std::move(reply)](const absl::Status& status) mutable {
          reply(OutcomePage("metadata", status, words));
        });
  };
  ReadInverse(*env_, request, guard_.Wrap(std::move(known)));
}

void Actions::Produce(const WebRequest& request, HttpServer::Reply reply) {
  MessageQuestion place;
  place.topic = request.Word("topic");
  absl::Status allowed = env_->Check(AclOperation::kRead, ResourceType::kTopic, place.topic);
  allowed.Update(env_->Check(AclOperation::kWrite, ResourceType::kTopic, place.topic));
  if (!allowed.ok()) return reply(OutcomePage("topics", allowed));
  place.partition = PartitionIndex(static_cast<int32_t>(
      std::clamp<int64_t>(request.Number("partition").value_or(-1), -1, INT32_MAX)));
  place.from = MessageQuestion::From::kOffset;
  place.at = request.Number("offset").value_or(-1);
  place.most = 1;
  const PartitionState* const state =
      PartitionNamed(*env_->cluster->image(), place.topic, place.partition.value());
  const absl::Status gone =
      absl::NotFoundError("The message is not there, or its partition has no leader.");
  if (state == nullptr || state->leader == kNoNode) return reply(OutcomePage("topics", gone));
  place.leader = state->leader;
  messages_.Read(place, guard_.Wrap([this, place, gone, reply = std::move(reply)](
                                        const absl::StatusOr<MessageAnswer>& answer) mutable {
    if (!answer.ok()) return reply(NotTried("topics", answer.status()));
    const std::vector<ShownMessage>& found = answer->stretch.messages();
    if (found.empty() || found[0].offset != Offset(place.at))
      return reply(OutcomePage("topics", gone));
    Write(place, found[0], std::move(reply));
  }));
}

void Actions::Write(const MessageQuestion& place, const ShownMessage& message,
                    HttpServer::Reply reply) {
  std::vector<RecordHeader> headers;
  for (const auto& [name, value] : message.headers) headers.push_back({name, value});
  RecordBatchBuilder batch;
  batch.Add(env_->loop->clock().WallNow(), message.key, message.value, headers);
  env_->brokers->Run(
      [place, bytes = batch.Build()](BrokerClients& clients) {
        return ProduceBatch(clients.At(place.leader.value()),
                            {place.topic, place.partition.value()}, bytes);
      },
      [place, reply = std::move(reply)](const absl::StatusOr<int64_t>& offset) mutable {
        if (!offset.ok()) return reply(OutcomePage("topics", offset.status()));
        const std::string url = UrlOf({"topics", place.topic, "messages"},
                                      {{"partition", std::to_string(place.partition.value())},
                                       {"from", std::to_string(*offset)},
                                       {"one", "1"}});
        reply(OutcomePage("topics", absl::OkStatus(),
                          Html() << "<p>The message was produced again, at <a href=\"" << url
                                 << "\">offset " << *offset << "</a>.</p>"));
      });
}

void Actions::SetBack(const WebRequest& request, HttpServer::Reply reply) {
  const std::string& name = request.Exact("group");
  const absl::Status allowed = env_->Check(AclOperation::kRead, ResourceType::kGroup, name);
  if (!allowed.ok()) return reply(OutcomePage("groups", allowed));
  const int64_t minutes = request.Number("minutes").value_or(0);
  if (minutes < 1 || minutes > kMostMinutes) {
    return reply(OutcomePage(
        "groups", absl::InvalidArgumentError("Enter the minutes as a number, such as 60.")));
  }
  const WallMillis to = std::max<WallMillis>(env_->loop->clock().WallNow() - minutes * 60'000, 0);
  env_->brokers->Run(
      [env = env_, name, to](BrokerClients& clients) -> absl::StatusOr<int64_t> {
        int64_t records = 0;
        GroupView view;
        const auto offsets = PlanRewind(*env, clients, name, to, &records, &view);
        if (!offsets.ok()) return absl::FailedPreconditionError(offsets.status().message());
        Q_RETURN_IF_ERROR(ResetOffsets(clients, view, *offsets));
        return records;
      },
      [name, reply = std::move(reply)](const absl::StatusOr<int64_t>& records) mutable {
        reply(OutcomePage("groups", records.status(),
                          Html() << "<p class=\"said\"><a href=\"" << GroupUrl(name) << "\">"
                                 << name << "</a> will read "
                                 << Counted(records.value_or(0), "record") << " again.</p>"));
      });
}

}  // namespace quorate
