#include "console/web/metadata_pages.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/str_join.h"
#include "base/event_loop.h"
#include "base/printable.h"
#include "base/status_macros.h"
#include "console/cluster_health.h"
#include "console/web/frame.h"
#include "console/web/metadata_log_form.h"
#include "console/web/past_html.h"
#include "console/web/past_reader.h"
#include "console/web/topic_pages.h"
#include "diagnosis/for_people.h"
#include "history/bookkeeping.h"
#include "history/decision_log.h"
#include "history/moment.h"

namespace quorate {
namespace {

constexpr size_t kDecisions = 50;       // on a page
constexpr size_t kMaxRead = 200;        // decisions in one read, with those that get no line
constexpr int64_t kMostRecords = 2000;  // of these
constexpr size_t kMostBlamed = 100;
constexpr size_t kMostDifferences = 250;
constexpr char kPathHint[] = "orders, orders/3, brokers/2, configs/orders";

// The tabs above each page.
Html Top(std::string_view here, std::string_view title) {
  struct Tab {
    std::string_view name;
    std::string_view url;
    std::string_view title;
  };
  constexpr Tab kTabs[] = {{"timeline", "/metadata", "Log"},
                           {"state", "/metadata/state", "State"},
                           {"diff", "/metadata/diff", "Diff"},
                           {"blame", "/metadata/blame", "Blame"}};
  Html out;
  out << "<h1>" << title << "</h1><nav class=\"tabs\" aria-label=\"Metadata\">";
  for (const Tab& tab : kTabs) out << TabLink(tab.url, tab.title, tab.name == here);
  return out << "</nav>";
}

WebPage PageOf(std::string_view here, std::string title) {
  WebPage page;
  page.section = "metadata";
  page.title = std::move(title);
  page.body << Top(here, page.title);
  return page;
}

void NoteKnownSince(const KnownSince& since, Html* out) {
  if (since.index == LogIndex(0)) return;
  *out << "<p class=\"dim\">History starts at offset " << since.index.value() << " ("
       << TimeElement(since.time) << "): this node no longer has earlier changes.</p>";
}

struct TimelineAnswer {
  KnownSince since;
  std::vector<DecisionLine> lines;
  std::optional<LogIndex> older;  // `before` of the next page; nullopt: there is none
};
struct StateAnswer {
  KnownSince since;
  absl::StatusOr<PastState> state;
};
struct DiffAnswer {
  KnownSince since;
  bool cut_short = false;
  PastDiff diff;
};
struct BlameAnswer {
  KnownSince since;
  std::vector<PastDecision> decisions;
};

// Reads further while hidden and folded decisions would leave the page nearly empty.
absl::StatusOr<TimelineAnswer> ReadTimeline(MetadataPast& past, const DecisionQuery& query) {
  constexpr int kMaxRounds = 4;
  constexpr size_t kMinRows = 10;
  DecisionLog log(&past, query);
  TimelineAnswer answer;
  for (int round = 0; round < kMaxRounds && log.has_older() && answer.lines.size() < kMinRows;
       ++round) {
    Q_ASSIGN_OR_RETURN(std::vector<DecisionLine> lines, log.ReadOlder(kMaxRead, kMostRecords));
    for (DecisionLine& line : lines) answer.lines.push_back(std::move(line));
  }
  log.FinishRun(&answer.lines);
  if (log.has_older()) answer.older = log.read_from();
  if (answer.lines.size() > kDecisions) {
    answer.lines.resize(kDecisions);
    answer.older = answer.lines.back().begin;
  }
  answer.since = past.known_since();
  return answer;
}

absl::StatusOr<DiffAnswer> Compare(MetadataPast& past, const Moment& from, const Moment& to,
                                   const StatePath& path) {
  Q_ASSIGN_OR_RETURN(const std::optional<LogIndex> end, past.Find(to));
  absl::StatusOr<std::optional<LogIndex>> begin = past.Find(from);
  DiffAnswer answer;
  answer.cut_short = absl::IsOutOfRange(begin.status());
  answer.since = past.known_since();
  if (answer.cut_short) begin = std::optional(answer.since.index);
  Q_RETURN_IF_ERROR(begin.status());
  Q_ASSIGN_OR_RETURN(answer.diff, DiffBetween(&past, *begin, end, path));
  return answer;
}

}  // namespace

void MetadataPages::AddTo(Router* router) {
  const auto add = [this, router](const char* path, void (MetadataPages::*answer)(
                                                        const WebRequest&, HttpServer::Reply)) {
    router->Add(path, [this, answer](const HttpMessage& request, HttpServer::Reply reply) {
      (this->*answer)(WebRequest(request.target), std::move(reply));
    });
  };
  add("/metadata", &MetadataPages::AnswerTimeline);
  add("/metadata/state", &MetadataPages::AnswerState);
  add("/metadata/diff", &MetadataPages::AnswerDiff);
  add("/metadata/blame", &MetadataPages::AnswerBlame);
  add("/metadata/blame/", &MetadataPages::AnswerBlame);
}

void MetadataPages::AnswerTimeline(const WebRequest& request, HttpServer::Reply reply) {
  WebPage page = PageOf("timeline", "Metadata log");
  const MetadataLogForm form(request);
  page.body << form.ToHtml();
  env_->past->Ask<TimelineAnswer>(
      [form,
       now = env_->loop->clock().WallNow()](MetadataPast& past) -> absl::StatusOr<TimelineAnswer> {
        Q_ASSIGN_OR_RETURN(const DecisionQuery query, form.ToQuery(past, now));
        return ReadTimeline(past, query);
      },
      guard_.Wrap([page, form,
                   reply = std::move(reply)](absl::StatusOr<TimelineAnswer> answer) mutable {
        if (!answer.ok()) return reply(Refused(page, answer.status()));
        if (!answer->lines.empty()) {
          page.body << TableOf(answer->lines,
                               [&form](LogIndex end) { return form.Unfolded().UrlBefore(end); });
        } else if (answer->older) {
          page.body << "<p>This part of the log has only bookkeeping.</p>";
        } else {
          page.body << "<p>No decision matches.</p>";
        }
        page.body << "<nav class=\"pager\" aria-label=\"Pages\">";
        if (!form.is_first_page())
          page.body << "<a href=\"" << form.UrlBefore(std::nullopt) << "\">Latest</a> ";
        if (answer->older)
          page.body << "<a rel=\"next\" href=\"" << form.UrlBefore(answer->older) << "\">Older</a>";
        page.body << "</nav>";
        if (!answer->older) NoteKnownSince(answer->since, &page.body);
        reply(Framed(page));
      }));
}

void MetadataPages::AnswerState(const WebRequest& request, HttpServer::Reply reply) {
  WebPage page = PageOf("state", "Metadata state");
  const std::string path_text = request.Word("path");
  const std::string at = request.Word("at").empty() ? "now" : request.Word("at");
  const absl::StatusOr<StatePath> path = StatePath::Parse(path_text);
  const absl::StatusOr<Moment> moment = ParseMoment(at, env_->loop->clock().WallNow());
  const int64_t end = env_->cluster->image()->index().value();
  const bool shows_all = !request.Word("all").empty();
  auto finish = [page, path_text, at, end, shows_all, reply = std::move(reply)](
                    const KnownSince& since, const absl::StatusOr<PastState>& state) mutable {
    const int64_t here = state.ok() ? state->place.index.value() : end;
    page.body << "<form data-live>";
    page.body << TextField("Path", "path", path_text, kPathHint);
    page.body << TextField("Before offset or time", "at", at, "812, -2h, 2026-12-19 03:14, now");
    page.body << Checkbox("Internal counters", "all", shows_all)
              << "<button>Show</button><label class=\"long\" hidden>History"
                 "<input type=\"range\" min=\""
              << since.index.value() << "\" max=\"" << end << "\" value=\"" << here
              << "\"></label></form><div id=\"state\">";
    if (state.ok()) {
      page.body << "<p class=\"dim\">" << ToString(state->place) << "</p>"
                << TablesOf(state->parts);
      if (state->parts.empty()) page.body << "<p>No entries.</p>";
    } else {
      Refuse(state.status(), &page);
    }
    page.body << "</div>";
    NoteKnownSince(since, &page.body);
    reply(Framed(page));
  };
  if (!path.ok() || !moment.ok()) {
    return finish({}, path.ok() ? moment.status() : path.status());
  }
  env_->past->Ask<StateAnswer>(
      [path = *path, moment = *moment,
       shows_all](MetadataPast& past) -> absl::StatusOr<StateAnswer> {
        const absl::StatusOr<std::optional<LogIndex>> index = past.Find(moment);
        if (!index.ok()) return StateAnswer{past.known_since(), index.status()};
        absl::StatusOr<PastState> state = StateBefore(&past, *index, path);
        if (state.ok() && path.parts().empty() && !shows_all)
          std::erase_if(state->parts,
                        [](const StatePart& one) { return IsBookkeepingPart(one.path); });
        return StateAnswer{past.known_since(), std::move(state)};
      },
      guard_.Wrap([finish = std::move(finish)](absl::StatusOr<StateAnswer> answer) mutable {
        if (!answer.ok()) return finish({}, answer.status());
        finish(answer->since, answer->state);
      }));
}

void MetadataPages::AnswerDiff(const WebRequest& request, HttpServer::Reply reply) {
  WebPage page = PageOf("diff", "Metadata diff");
  const std::string from = request.Word("from");
  const std::string to = request.Word("to");
  const std::string path_text = request.Word("path");
  page.body << "<form>";
  page.body << TextField("From", "from", from.empty() ? "-1h" : from, "-1h");
  page.body << TextField("To", "to", to.empty() ? "now" : to, "now");
  page.body << TextField("Path", "path", path_text, kPathHint);
  const bool epochs = !request.Word("epochs").empty();
  page.body << Checkbox("Epoch-only changes", "epochs", epochs)
            << "<button>Compare</button></form>";
  const WallMillis now = env_->loop->clock().WallNow();
  const absl::StatusOr<Moment> begin = ParseMoment(from.empty() ? "-1h" : from, now);
  const absl::StatusOr<Moment> end = ParseMoment(to.empty() ? "now" : to, now);
  const absl::StatusOr<StatePath> path = StatePath::Parse(path_text);
  for (const absl::Status& status : {begin.status(), end.status(), path.status()}) {
    if (!status.ok()) return reply(Refused(page, status));
  }
  env_->past->Ask<DiffAnswer>(
      [begin = *begin, end = *end, path = *path](MetadataPast& past) {
        return Compare(past, begin, end, path);
      },
      guard_.Wrap([page, epochs,
                   reply = std::move(reply)](absl::StatusOr<DiffAnswer> answer) mutable {
        if (!answer.ok()) return reply(Refused(page, answer.status()));
        PastDiff& diff = answer->diff;
        const size_t left_out = SortForPeople(epochs, &diff.changes);
        if (answer->cut_short) NoteKnownSince(answer->since, &page.body);
        page.body << "<p class=\"dim\">From " << ToString(diff.from) << " to " << ToString(diff.to)
                  << "</p>" << ListOf(diff.changes, StatePath(), kMostDifferences);
        if (left_out > 0) {
          page.body << "<p class=\"dim\">"
                    << Counted(static_cast<int64_t>(left_out), "epoch-only change")
                    << " hidden</p>";
        } else if (diff.changes.empty()) {
          page.body << "<p>Nothing changed.</p>";
        }
        reply(Framed(page));
      }));
}

void MetadataPages::AnswerBlame(const WebRequest& request, HttpServer::Reply reply) {
  // From the form, or from the address: /metadata/blame/topics/orders.
  std::string text = request.Word("path");
  if (text.empty() && request.path().size() > 2) {
    text = absl::StrJoin(request.path().begin() + 2, request.path().end(), "/");
  }
  const absl::StatusOr<StatePath> path = StatePath::Parse(text);
  WebPage page = PageOf("blame", path.ok() && !text.empty() ? "History of " + path->ToShortString()
                                                            : "Metadata blame");
  if (path.ok() && path->parts().size() >= 2 && path->parts()[0] == "topics" &&
      env_->cluster->image()->FindTopicByName(path->parts()[1]) != nullptr) {
    page.section = "topics";
    page.body = Html() << "<h1>" << page.title << "</h1>" << TopicTabs(path->parts()[1], "history");
  }
  page.body << "<form action=\"/metadata/blame\">";
  page.body << TextField("Path", "path", path.ok() ? path->ToShortString() : text, kPathHint);
  const bool epochs = !request.Word("epochs").empty();
  page.body << Checkbox("Epoch-only changes", "epochs", epochs) << "<button>Show</button></form>";
  if (text.empty()) return reply(Framed(page));
  if (!path.ok()) return reply(Refused(page, path.status()));
  UnfoldedUrl unfolded;
  // The history of a single partition is mostly that of its ISR.
  if (request.Word("isr").empty() && !epochs && path->parts().size() < 3)
    unfolded = [url = BlameUrl(*path)](LogIndex) { return url + "?isr=on"; };
  env_->past->Ask<BlameAnswer>(
      [path = *path, epochs](MetadataPast& past) -> absl::StatusOr<BlameAnswer> {
        int64_t hidden = 0;
        Q_ASSIGN_OR_RETURN(
            std::vector<PastDecision> decisions,
            DecisionsOn(&past, path, kMostBlamed + 1, std::nullopt, epochs ? nullptr : &hidden));
        return BlameAnswer{past.known_since(), std::move(decisions)};
      },
      guard_.Wrap([page, path = *path, unfolded,
                   reply = std::move(reply)](absl::StatusOr<BlameAnswer> answer) mutable {
        if (!answer.ok()) return reply(Refused(page, answer.status()));
        const bool more = answer->decisions.size() > kMostBlamed;
        if (more) answer->decisions.pop_back();
        page.body << "<p><a href=\"" << UrlOf({"metadata", "state"}, {{"path", path.ToString()}})
                  << "\">Current and earlier states</a></p>";
        if (answer->decisions.empty()) {
          page.body << "<p>No change is recorded.</p>";
        } else {
          page.body << TableOf(answer->decisions, path, unfolded);
        }
        if (more) page.body << "<p class=\"dim\">The latest " << kMostBlamed << " are shown.</p>";
        if (!more) NoteKnownSince(answer->since, &page.body);
        reply(Framed(page));
      }));
}

}  // namespace quorate
