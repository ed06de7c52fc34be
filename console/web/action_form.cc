#include "console/web/action_form.h"

#include "absl/strings/ascii.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_split.h"
#include "base/printable.h"
#include "console/cluster_health.h"
#include "console/web/broker_caller.h"
#include "console/web/topic_pages.h"
#include "security/rights/right_words.h"

namespace quorate {
namespace {

std::string DigestOf(const ActionPlan& plan) {
  return std::to_string(std::hash<std::string>()(plan.facts.bytes()));
}

absl::Status CheckPermission(const FormAction& action, const FormAction::Input& in) {
  const bool may_create_any = action.needs == AclOperation::kCreate &&
                              in.env.Shows(action.needs, ResourceType::kCluster, kClusterName);
  if (may_create_any) return absl::OkStatus();
  return in.env.Check(action.needs, ResourceType::kTopic, in.topic);
}

// Whether the user may preview the action. A new topic's permission depends on its name.
bool MayPreview(const FormAction& action, const FormAction::Input& in) {
  return action.tab.empty() || in.env.Shows(action.needs, ResourceType::kTopic, in.topic);
}

// Says why the user cannot submit the form, or may be unable to; nothing if they can.
Html SubmitNotice(const FormAction& action, const FormAction::Input& in) {
  const Visitor& user = in.env.visitor;
  Html why;
  if (!MayPreview(action, in)) {
    why << "You cannot submit this form: " << user.principal << " lacks the permission "
        << WordFor(action.needs) << " on this topic.";
  } else if (!user.has_logged_in()) {
    why << "You cannot submit this form: only authenticated users can make changes in the console. "
           "You can preview the change, and copy the command that makes it.";
  } else if (action.tab.empty() &&
             !in.env.Shows(action.needs, ResourceType::kCluster, kClusterName) &&
             !in.env.Shows(action.needs, ResourceType::kTopic, "*")) {
    why << user.principal << " lacks the permission " << WordFor(action.needs)
        << " on the cluster, so this form works only for a topic name that an ACL allows.";
  }
  return why.empty() ? why : Html() << "<p class=\"card next\" id=\"notice\">" << why << "</p>";
}

Html PreviewOf(const FormAction& action, const FormAction::Input& in, const ActionPlan& plan) {
  Html out;
  if (!in.request.Word("confirm").empty())
    out << "<p class=\"card next\">Nothing was changed, because this differs from the last "
           "preview. Check it again.</p>";
  out << "<dl class=\"plan\">" << plan.facts << "</dl>";
  for (const std::string& warning : plan.warnings)
    out << "<p class=\"card next\"><span class=\"tag soon\">warning</span> " << warning << "</p>";
  if (in.env.visitor.has_logged_in()) {
    out << "<p><button form=\"action\" name=\"confirm\" value=\"" << DigestOf(plan) << "\">"
        << action.button << "</button></p>";
  } else if (plan.command.empty()) {
    out << "<p>No single command makes this change.</p>";
  }
  if (plan.command.empty()) return out;
  return out << "<p class=\"dim\">As a command:</p>" << CommandHtml(in.env, plan.command);
}

HttpResponse FormPage(const FormAction& action, const FormAction::Input& in,
                      const absl::StatusOr<Html>& preview) {
  const bool has_topic = !action.tab.empty();
  WebPage page{std::string(action.title), "topics", {}};
  if (has_topic) {
    page.title += ": " + in.topic;
    page.body << "<h1>" << in.topic << "</h1>" << TopicTabs(in.topic, action.tab) << "<h2>"
              << action.title << "</h2>";
  } else {
    page.body << "<h1>" << action.title << "</h1>";
  }
  page.body << SubmitNotice(action, in)
            << "<div class=\"pair\"><form id=\"action\" method=\"post\" action=\""
            << UrlOf({"do", action.name}, {{"topic", has_topic ? in.topic : ""}}) << "#preview\">"
            << action.fields(in) << "<p><button"
            << std::string_view(MayPreview(action, in) ? "" : " disabled")
            << ">Preview</button></p></form><div id=\"preview\"><h2>Preview</h2>";
  if (preview.ok()) {
    page.body << *preview;
  } else {
    Refuse(preview.status(), &page);
  }
  page.body << "</div></div>";
  if (action.tab == "configs" && !in.is_submitted) page.body << SettingsOf(in.env, in.topic);
  return Framed(page);
}

HttpResponse PreviewOrApply(const FormAction& action, const FormAction::Input& in,
                            BrokerClients& clients) {
  const absl::StatusOr<ActionPlan> plan = action.plan(in, clients);
  if (!plan.ok()) return FormPage(action, in, plan.status());
  if (in.request.Word("confirm") != DigestOf(*plan))
    return FormPage(action, in, PreviewOf(action, in, *plan));
  const absl::StatusOr<Html> done = plan->apply(clients);
  return OutcomePage("topics", done.status(), done.value_or(Html()));
}

}  // namespace

void ActionPlan::Add(std::string_view name, std::string_view value) {
  facts << "<dt>" << name << "<dd><pre>\n";
  facts.AddLines(value) << "</pre>";
}

HttpResponse ShowForm(const FormAction& action, const WebEnv& env, const WebRequest& request,
                      const std::string& topic) {
  if (!action.tab.empty() && env.cluster->image()->FindTopicByName(topic) == nullptr)
    return Refused("topics", NoSuchTopic(topic));
  return FormPage(action, {env, request, topic},
                  Html() << "<p class=\"dim\">A preview changes nothing.</p>");
}

void SubmitForm(const FormAction& action, const WebEnv& env, const WebRequest& request,
                HttpServer::Reply reply) {
  const FormAction::Input in{env, request, request.Word("topic"), /*is_submitted=*/true};
  if (!request.Word("confirm").empty() && !env.visitor.has_logged_in()) {
    return reply(OutcomePage(
        "topics", absl::PermissionDeniedError("Log in to make changes here, or use the command.")));
  }
  const absl::Status allowed = in.topic.empty() ? absl::InvalidArgumentError("Enter a topic name.")
                                                : CheckPermission(action, in);
  if (!allowed.ok()) return reply(FormPage(action, in, allowed));
  env.brokers->Run(
      [&action, in](BrokerClients& clients) { return PreviewOrApply(action, in, clients); },
      [reply = std::move(reply)](const absl::StatusOr<HttpResponse>& page) mutable {
        reply(page.ok() ? *page : OutcomePage("topics", page.status()));
      });
}

absl::StatusOr<FormPairs> ParsePairs(const std::string& lines, char separator) {
  FormPairs pairs;
  for (absl::string_view line : absl::StrSplit(lines, '\n', absl::SkipWhitespace())) {
    line = absl::StripAsciiWhitespace(line);
    const size_t at = line.find(separator);
    if (at == 0 || at == absl::string_view::npos) {
      return absl::InvalidArgumentError(
          absl::StrFormat("The line '%s' must have the form name%cvalue.", line, separator));
    }
    pairs.emplace_back(absl::StripAsciiWhitespace(line.substr(0, at)),
                       absl::StripAsciiWhitespace(line.substr(at + 1)));
  }
  return pairs;
}

HttpResponse OutcomePage(std::string_view section, const absl::Status& status, const Html& done) {
  WebPage page;
  page.section = section;
  // Without an answer nobody knows.
  const bool is_open = absl::IsUnavailable(status) || absl::IsDeadlineExceeded(status);
  page.title = status.ok() ? "Done" : is_open ? "Not known whether it is done" : "Not done";
  page.body << "<h1>" << page.title << "</h1>";
  if (status.ok()) {
    page.body << done;
  } else {
    Refuse(status, &page);
  }
  return Framed(page);
}

const BrokerImage* AnyBroker(const MetadataImage& image) {
  for (const auto& [id, broker] : image.brokers()) {
    if (broker.IsActive() && !broker.listeners.empty()) return &broker;
  }
  return nullptr;
}

std::string ServerOption(const WebEnv& env) {
  const BrokerImage* const broker = AnyBroker(*env.cluster->image());
  if (broker == nullptr) return "";
  const BrokerListener& listener = broker->listeners.front();
  return " --bootstrap-server " + ShellWord(Endpoint{listener.host, listener.port}.ToString());
}

Html CommandHtml(const WebEnv& env, const std::string& command) {
  return Html() << "<code class=\"command\">" << command << ServerOption(env) << "</code>";
}

bool FitsInLine(const std::string& text, std::string_view marks) {
  return IsUtf8(text) && Printable(text) == text && text.find_first_of(marks) == std::string::npos;
}

}  // namespace quorate
