#include "console/web/security_pages.h"

#include <algorithm>
#include <map>

#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_replace.h"
#include "admin/acl_access.h"
#include "base/printable.h"
#include "broker/http_auth/door.h"
#include "console/cluster_health.h"
#include "console/web/frame.h"
#include "console/web/topic_pages.h"
#include "metadata/acls.h"
#include "metadata/users.h"
#include "security/rights/acl_text.h"
#include "security/rights/acl_validation.h"
#include "security/rights/right_words.h"

namespace quorate {
namespace {

constexpr int64_t kSecurityRows = 50;  // on a page
constexpr size_t kMaxAclsInRow = 5;

// What the cluster knows about one principal.
struct UserRow {
  std::vector<std::string> mechanisms;
  int64_t acls = 0;
  bool is_super_user = false;
};

// Super users are part of the broker's configuration.
bool ShowsSuperUsers(const WebEnv& env) {
  return env.Shows(AclOperation::kDescribeConfigs, ResourceType::kCluster, kClusterName);
}

Html PrincipalLink(const std::string& principal) {
  Html out;
  out << "<a href=\"" << UrlOf({"acls"}, {{"principal", principal}}) << "\">" << principal
      << "</a>";
  if (principal == kAnybody) out << " (everyone)";
  return out;
}

std::map<std::string, UserRow> UsersOf(const WebEnv& env) {
  std::map<std::string, UserRow> users;
  for (const auto& [key, iterations] : CredentialsIn(*env.cluster->image()))
    users["User:" + key.first].mechanisms.emplace_back(NameOf(key.second));
  for (const Acl& acl : EffectiveAcls(*env.cluster->image())) ++users[acl.principal].acls;
  if (ShowsSuperUsers(env)) {
    for (const std::string& name : env.door->authorizer().super_users)
      users[name].is_super_user = true;
  }
  return users;
}

Html EnforcementNotice(const AuthorizerSettings& settings) {
  if (settings.enabled && !settings.report_only) return {};
  return Html() << "<p class=\"card next\">Every client may do everything: "
                << std::string_view(settings.enabled
                                        ? "this node only reports what the ACLs would deny."
                                        : "this node has no authorizer.")
                << "</p>";
}

// The access that no ACL grants.
Html AccessWithoutAcls(const WebEnv& env, const std::string& principal, const std::string& topic,
                       const std::vector<Acl>& stored) {
  const AuthorizerSettings& settings = env.door->authorizer();
  Html out = EnforcementNotice(settings);
  if (!settings.enabled) return out;
  if (!ShowsSuperUsers(env)) {
    out << "<p class=\"dim\">Super users may do everything. To see who they are, you need "
           "describe-configs on the cluster.</p>";
  } else if (settings.super_users.contains(principal)) {
    out << "<p class=\"card well\">" << principal
        << " is a super user and may do everything, regardless of ACLs.</p>";
  } else if (principal.empty() && !settings.super_users.empty()) {
    out << "<p class=\"said\">Super users may do everything: "
        << absl::StrJoin(settings.super_users, "; ") << ".</p>";
  }
  const auto names_topic = [&topic](const Acl& acl) {
    return AppliesTo(acl, ResourceType::kTopic, topic);
  };
  if (settings.allows_without_acl && (topic.empty() || std::ranges::none_of(stored, names_topic))) {
    out << "<p class=\"card next\">Everyone has full access to "
        << std::string_view(topic.empty() ? "each resource that" : "this topic, which")
        << " has no ACL, because <code>allow.everyone.if.no.acl.found</code> is true.</p>";
  }
  return out;
}

Html ResourceCell(const AccessScope& scope) {
  if (scope.resource == ResourceType::kCluster && scope.name == kClusterName)
    return Html() << "the cluster";
  const std::string type =
      absl::StrReplaceAll(absl::AsciiStrToLower(std::string(NameOf(scope.resource))), {{"_", " "}});
  if (scope.pattern == PatternType::kPrefixed)
    return Html() << type << "s starting with <code>" << scope.name << "</code>";
  if (scope.name == kAnyName) return Html() << "all " << type << "s";
  if (scope.resource != ResourceType::kTopic) return Html() << type << " " << scope.name;
  return Html() << "topic <a href=\"" << UrlOf({"acls"}, {{"topic", scope.name}}) << "\">"
                << scope.name << "</a>";
}

std::string OperationsText(const std::vector<AclOperation>& operations) {
  return absl::StrJoin(operations, ", ",
                       [](std::string* out, AclOperation one) { *out += WordFor(one); });
}

Html AccessRow(const AccessScope& scope, const ScopeAccess& access) {
  Html out;
  out << "<tr><td>" << PrincipalLink(scope.principal);
  if (scope.host != kAnyName) out << " from <code>" << scope.host << "</code>";
  out << "<td>" << ResourceCell(scope) << "<td>";
  if (!access.allowed.empty())
    out << "<div class=\"good\">may " << OperationsText(access.allowed) << "</div>";
  if (!access.denied.empty())
    out << "<div class=\"bad\">may not " << OperationsText(access.denied) << "</div>";
  if (access.allowed.empty() && access.denied.empty()) out << "none";
  out << "<td class=\"dim\">";
  for (size_t i = 0; i < std::min(access.acls.size(), kMaxAclsInRow); ++i)
    out << "<div>" << RuleText(access.acls[i]) << "</div>";
  if (access.acls.size() > kMaxAclsInRow)
    out << "and " << access.acls.size() - kMaxAclsInRow << " more";
  return out << "</tr>";
}

std::string AclsTitle(const std::string& principal, const std::string& topic) {
  if (principal.empty()) return topic.empty() ? "ACLs" : "Who may read or write " + topic + "?";
  return "What may " + principal + (topic.empty() ? " do?" : " do with " + topic + "?");
}

// "alice" means "User:alice". A principal that an ACL has is taken as it is.
std::string PrincipalIn(const WebRequest& request, const std::vector<Acl>& acls) {
  const std::string& exact = request.Exact("principal");
  if (std::ranges::count(acls, exact, &Acl::principal) > 0) return exact;
  const std::string word = request.Word("principal");
  if (word.empty()) return word;
  return NormalizedPrincipal(absl::StartsWithIgnoreCase(word, "User:") ? word : "User:" + word);
}

}  // namespace

HttpResponse UsersPage(const WebEnv& env, const WebRequest& request) {
  const std::string filter = request.Word("filter");
  const int64_t page = request.PageNumber();
  Html rows;
  int64_t count = 0;
  for (const auto& [principal, user] : UsersOf(env)) {
    if (principal.find(filter) == std::string::npos || count++ / kSecurityRows + 1 != page)
      continue;
    rows << "<tr><td class=\"name\">" << PrincipalLink(principal);
    if (user.is_super_user) rows << " <span class=\"tag soon keep\">super user</span>";
    rows << "<td>" << (user.mechanisms.empty() ? "none" : absl::StrJoin(user.mechanisms, ", "))
         << "<td class=\"n\">" << Grouped(user.acls) << "</tr>";
  }
  WebPage out{"Users", "users", {}};
  out.body << "<h1>Users</h1>" << FilterForm(filter) << EnforcementNotice(env.door->authorizer())
           << "<p class=\"dim\">" << Counted(count, "principal") << "</p>";
  if (!rows.empty()) {
    out.body
        << OpenTable("Users")
        << "<thead><tr><th>Principal<th>Stored password<th class=\"n\">ACLs</tr></thead><tbody>"
        << rows << "</tbody></table></div>";
  }
  out.body << Pager(page, kSecurityRows, count, [&filter](int64_t number) {
    return UrlOf({"users"}, {{"filter", filter}, {"page", std::to_string(number)}});
  });
  out.body << "<p class=\"dim\">A user with only a certificate or a JAAS password appears once an "
              "ACL names that user.</p>";
  return Framed(out);
}

HttpResponse AclsPage(const WebEnv& env, const WebRequest& request) {
  const MetadataImage& image = *env.cluster->image();
  const std::vector<Acl> stored = AclsIn(image);
  const std::vector<Acl> acls = EffectiveAcls(image);
  const std::string principal = PrincipalIn(request, acls);
  const std::string topic = request.Word("topic");
  const std::vector<AccessScope> scopes = AccessScopes(acls, principal, topic);
  const int64_t page = request.PageNumber();
  WebPage out{AclsTitle(principal, topic), "acls", {}};
  out.body << "<h1>" << out.title << "</h1>";
  if (env.Shows(AclOperation::kDescribe, ResourceType::kTopic, topic) &&
      image.FindTopicByName(topic) != nullptr)
    out.body << TopicTabs(topic, "acls");
  out.body << "<form>"
           << TextField("What may this principal do?", "principal", principal, "any principal")
           << TextField("Who may read or write this topic?", "topic", topic, "any resource")
           << "<button>Show</button></form>" << AccessWithoutAcls(env, principal, topic, stored);
  if (scopes.empty()) out.body << "<p>No ACL applies.</p>";
  const int64_t end = std::min<int64_t>(page * kSecurityRows, std::ssize(scopes));
  if (int64_t i = (page - 1) * kSecurityRows; i < end) {
    out.body
        << "<table class=\"stack even\"><thead><tr><th>Principal<th>Resource<th>Access<th>Because "
           "of these ACLs</tr></thead><tbody>";
    for (; i < end; ++i) out.body << AccessRow(scopes[i], AccessIn(acls, scopes[i]));
    out.body << "</tbody></table><p class=\"dim\">Where rows overlap, a denial wins. A consumer in "
                "a group also needs read on that group.</p>";
  }
  out.body << Pager(page, kSecurityRows, std::ssize(scopes), [&](int64_t number) {
    return UrlOf({"acls"},
                 {{"principal", principal}, {"topic", topic}, {"page", std::to_string(number)}});
  });
  if (stored.size() > acls.size()) {
    out.body << "<p class=\"dim\">Not shown: "
             << Counted(std::ssize(stored) - std::ssize(acls), "ACL")
             << " whose host matches no client. The <a href=\"/\">overview</a> explains why.</p>";
  }
  return Framed(out);
}

}  // namespace quorate
