// console/web/action_form.h
//
// What the console's actions share, and the steps of those that have a form:
//
//   GET the form --> POST: the form and a preview --> POST with `confirm`: the change
//
// `confirm` is a digest of the previewed plan. If the fields or the cluster have changed so that
// the plan differs, the user gets a new preview instead. It is no secret and protects from no
// attack: the router rejects requests from other sites, and the brokers check the user's ACLs.
//
// Thread-compatible: runs on the HTTP loop.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "client/broker_channel.h"
#include "console/web/frame.h"
#include "console/web/web_env.h"
#include "console/web/web_request.h"

namespace quorate {

// A validated change that has not been made yet.
struct ActionPlan {
  // Adds a row to `facts`.
  void Add(std::string_view name, std::string_view value);

  Html facts;  // describes the whole change; this is what the user confirms
  std::vector<std::string> warnings;
  std::string command;  // that does the same; empty if none does
  // Makes the change and says what happened.
  std::function<absl::StatusOr<Html>(BrokerClients&)> apply;
};

// An action on a topic that has a form and a preview.
struct FormAction {
  // The arguments of each step.
  struct Input {
    const WebEnv& env;
    WebRequest request;
    std::string topic;
    bool is_submitted = false;
  };

  std::string_view name;  // the form is sent to /do/<name>
  std::string_view title;
  std::string_view button;  // confirms the preview
  std::string_view tab;     // of TopicTabs; empty if the topic does not exist yet
  AclOperation needs;       // on the topic
  Html (*fields)(const Input&);
  // Changes nothing. It may wait for brokers.
  absl::StatusOr<ActionPlan> (*plan)(const Input&, BrokerClients&);
};

// REQUIRES: the user may describe `topic`, unless the action creates it.
HttpResponse ShowForm(const FormAction& action, const WebEnv& env, const WebRequest& request,
                      const std::string& topic);
// `action` and `env` outlive `env.brokers`.
void SubmitForm(const FormAction& action, const WebEnv& env, const WebRequest& request,
                HttpServer::Reply reply);

// The name and value of each line that is not blank, without the spaces around them.
// ERRORS: kInvalidArgument for a line without a name or `separator`.
using FormPairs = std::vector<std::pair<std::string, std::string>>;
absl::StatusOr<FormPairs> ParsePairs(const std::string& lines, char separator);

// Says whether an action succeeded, with `done` if it did.
HttpResponse OutcomePage(std::string_view section, const absl::Status& status,
                         const Html& done = {});

// A broker that is up; null if none is.
const BrokerImage* AnyBroker(const MetadataImage& image);
// " --bootstrap-server host:port" of that broker.
std::string ServerOption(const WebEnv& env);
// A command line to copy, with ServerOption appended.
Html CommandHtml(const WebEnv& env, const std::string& command);
// True if a printed command can carry `text` unchanged, and it has none of `marks`.
bool FitsInLine(const std::string& text, std::string_view marks);

}  // namespace quorate
