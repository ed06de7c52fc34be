#include "console/web/metadata_log_form.h"

#include <algorithm>
#include <cstdint>
#include <string_view>
#include <vector>

#include "absl/status/status.h"
#include "absl/strings/numbers.h"
#include "base/status_macros.h"
#include "console/web/frame.h"
#include "history/moment.h"
#include "history/past_answers.h"
#include "history/record_subject.h"

namespace quorate {
namespace {

// Narrower than a TextField, so that all filters share a row.
Html LogFilterField(std::string_view label, std::string_view name, std::string_view value,
                    std::string_view hint, int characters) {
  Html out;
  out << "<label>" << label << "<input name=\"" << name << "\" size=\"" << characters
      << "\" value=\"";
  return out.AddFieldValue(value)
         << "\" placeholder=\"" << hint
         << "\" autocomplete=\"off\" autocapitalize=\"off\" spellcheck=\"false\"></label>";
}

Html RecordTypeField(const std::string& chosen) {
  std::vector<std::string> types = RecordTypes();
  // These occur only in Apache Kafka's log, which the console does not read.
  std::erase_if(types, [](const std::string& type) {
    return type.starts_with("kafka_") || type == "clear_elr";
  });
  std::ranges::sort(types);
  Html out;
  out << "<label>Record type<select name=\"type\"><option value=\"\">any";
  for (const std::string& type : types)
    out << "<option" << std::string_view(type == chosen ? " selected" : "") << ">" << type;
  return out << "</select></label>";
}

}  // namespace

MetadataLogForm::MetadataLogForm(const WebRequest& request)
    : topic_(request.Word("topic")),
      broker_(request.Word("broker")),
      client_(request.Word("client")),
      type_(request.Word("type")),
      since_(request.Word("since")),
      until_(request.Word("until")),
      shows_all_(!request.Word("all").empty()),
      unfolds_(!request.Word("isr").empty()) {
  if (const std::optional<int64_t> offset = request.Number("before"))
    before_ = LogIndex(std::max<int64_t>(*offset, 0));
}

Html MetadataLogForm::ToHtml() const {
  return Html() << "<form>" << LogFilterField("Topic", "topic", topic_, "any", 14)
                << LogFilterField("Broker", "broker", broker_, "any", 4)
                << LogFilterField("Client or user", "client", client_, "any", 12)
                << RecordTypeField(type_) << LogFilterField("Since", "since", since_, "-2h", 13)
                << LogFilterField("Until", "until", until_, "now", 13)
                << Checkbox("With bookkeeping", "all", shows_all_)
                << "<button>Show</button></form>";
}

absl::StatusOr<DecisionQuery> MetadataLogForm::ToQuery(const MetadataPast& past,
                                                       WallMillis now) const {
  TimelineQuery selection = {.wanted = {.topic = topic_, .type = type_, .client = client_},
                             .before = before_,
                             .with_bookkeeping = shows_all_};
  if (!broker_.empty()) {
    int32_t id = 0;
    if (!absl::SimpleAtoi(broker_, &id) || id < 0)
      return absl::InvalidArgumentError("Enter a broker ID, such as 2.");
    selection.wanted.broker = id;
  }
  if (const auto types = RecordTypes(); !type_.empty() && std::ranges::count(types, type_) == 0)
    return absl::InvalidArgumentError(NotThere("record type", type_, types).message());
  // nullopt: after the last record.
  const auto find = [&](const std::string& text) -> absl::StatusOr<std::optional<LogIndex>> {
    Q_ASSIGN_OR_RETURN(const Moment moment, ParseMoment(text, now));
    return past.FindInLog(moment);
  };
  if (!since_.empty()) {
    Q_ASSIGN_OR_RETURN(const std::optional<LogIndex> since, find(since_));
    selection.from = since.value_or(LogIndex(INT64_MAX));
  }
  if (!until_.empty()) {
    Q_ASSIGN_OR_RETURN(const std::optional<LogIndex> until, find(until_));
    if (until && (!before_ || *until < *before_)) selection.before = until;
  }
  return DecisionQuery{selection, /*folds_runs=*/!shows_all_ && !unfolds_};
}

std::string MetadataLogForm::UrlBefore(std::optional<LogIndex> offset) const {
  return UrlOf({"metadata"}, {{"topic", topic_},
                              {"broker", broker_},
                              {"client", client_},
                              {"type", type_},
                              {"since", since_},
                              {"until", until_},
                              {"all", shows_all_ ? "on" : ""},
                              {"isr", unfolds_ ? "on" : ""},
                              {"before", offset ? std::to_string(offset->value()) : ""}});
}

MetadataLogForm MetadataLogForm::Unfolded() const {
  MetadataLogForm form = *this;
  form.unfolds_ = true;
  return form;
}

}  // namespace quorate
