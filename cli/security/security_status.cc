#include "cli/security/security_status.h"

#include <algorithm>
#include <nlohmann/json.hpp>
#include <set>
#include <string>
#include <vector>

#include "absl/strings/str_format.h"
#include "admin/nodes.h"
#include "admin/outages.h"
#include "base/posix/posix_clock.h"
#include "base/printable.h"
#include "cli/security/acl_subjects.h"
#include "cli/shared/metadata_source.h"
#include "cli/shared/with_brokers.h"
#include "cli/terminal/output.h"
#include "cli/terminal/table.h"
#include "diagnosis/acl_findings.h"
#include "diagnosis/certificate_findings.h"
#include "diagnosis/findings.h"
#include "history/moment.h"
#include "metadata/acls.h"
#include "security/rights/acl_advice.h"

namespace quorate {
namespace {

using nlohmann::json;

struct Status {
  json certificates = json::array();
  json strangers = json::array();
  std::vector<std::string> problems;  // sentences
  std::vector<std::vector<std::string>> certificate_rows, stranger_rows;
};

absl::StatusOr<pb::NodeAnswer> AskAboutSecurity(BrokerClients& clients, int32_t broker,
                                                bool certificates) {
  pb::NodeQuestion question;
  if (certificates) {
    question.mutable_list_certificates();
  } else {
    question.mutable_read_rights();
  }
  return AskNode(clients.At(broker), question);
}

void AddCertificates(int32_t broker, const pb::NodeAnswer& answer, int64_t now_ms, Status* out) {
  const pb::Certificates& shown = answer.certificates();
  for (const auto& one : shown.certificates()) {
    const int64_t left = one.ends_ms() - now_ms;
    out->certificate_rows.push_back({std::to_string(broker), one.place(), Printable(one.subject()),
                                     TimeText(one.ends_ms()).substr(0, 10),
                                     absl::StrFormat("%d", left / kDayMs)});
    out->certificates.push_back({{"broker", broker},
                                 {"listener", one.place()},
                                 {"subject", one.subject()},
                                 {"ends_ms", one.ends_ms()}});
  }
  for (const WhyFinding& trouble : CertificateTroubles(broker, answer)) {
    out->problems.push_back(Printable(
        WhatText(trouble) + (BecauseText(trouble).empty() ? "" : ": " + BecauseText(trouble))));
  }
  if (!shown.nodes_are_protected()) {
    out->problems.push_back(
        absl::StrFormat("broker %d does not restrict its internal listeners to cluster nodes "
                        "(quorate.node.keystore.location, quorate.node.tls)",
                        broker));
  }
}

void AddRights(int32_t broker, const pb::RightsUsed& used, int64_t now_ms, Status* out) {
  if (!used.has_authorizer()) {
    out->problems.push_back(
        absl::StrFormat("broker %d does not enforce ACLs: every connected client has full access "
                        "(authorizer.class.name)",
                        broker));
  } else if (used.report_only()) {
    out->problems.push_back(
        absl::StrFormat("broker %d denies no requests: it only records what it would deny "
                        "(quorate.authorizer.report.only)",
                        broker));
  }
  if (used.has_authorizer() && used.allows_without_acl()) {
    out->problems.push_back(
        absl::StrFormat("broker %d opens each resource without an ACL to every user, also the "
                        "cluster (allow.everyone.if.no.acl.found)",
                        broker));
  }
  if (std::ranges::count(used.super_users(), kAnonymous) > 0) {
    out->problems.push_back(absl::StrFormat(
        "broker %d lets unauthenticated clients do everything (User:ANONYMOUS in super.users)",
        broker));
  }
  for (const auto& client : used.clients()) {
    if (client.principal() != kAnonymous) continue;
    const int64_t ago = std::max<int64_t>(now_ms - client.last_ms(), 0);
    out->stranger_rows.push_back({std::to_string(broker), client.listener(),
                                  Printable(client.client_id()), client.host(),
                                  SpanText(ago) + " ago"});
    out->strangers.push_back({{"broker", broker},
                              {"listener", client.listener()},
                              {"client_id", Printable(client.client_id())},
                              {"host", client.host()},
                              {"last_ms", client.last_ms()}});
  }
}

Status Read(BrokerClients& clients) {
  Status status;
  std::set<int32_t> unlisted;
  const int64_t now_ms = PosixClock().WallNow();
  for (const auto& [id, address] : clients.brokers()) {
    const auto certificates = AskAboutSecurity(clients, id, true);
    const auto rights = AskAboutSecurity(clients, id, false);
    if (!certificates.ok() || !rights.ok()) {
      const absl::Status& why = certificates.ok() ? rights.status() : certificates.status();
      status.problems.push_back(
          absl::StrFormat("broker %d was not checked: %s", id, std::string(why.message())));
      continue;
    }
    AddCertificates(id, *certificates, now_ms, &status);
    AddRights(id, rights->rights_used(), now_ms, &status);
    unlisted.insert(rights->unlisted_brokers().begin(), rights->unlisted_brokers().end());
  }

  for (const int32_t id : unlisted) {
    status.problems.push_back(absl::StrFormat(
        "broker %d lacks this listener and was not checked: repeat this with its address", id));
  }
  return status;
}

// Only for a user who may read the metadata log.
void AddMetadataProblems(BrokerClients& clients, const ClientOptions& client, Status* status) {
  const MetadataImage image = ReadPresentImage(client).value_or(MetadataImage());

  // The metadata also has the brokers that lack this listener.
  for (const auto& [id, broker] : image.brokers()) {
    if (broker.fenced)
      status->problems.push_back(
          absl::StrFormat("broker %d is down and was not checked", id.value()));
  }
  if (image.brokers().size() == 0) AddGaps(DownBrokers(clients), &status->problems);
  std::vector<Acl> denials;
  for (const Acl& acl : AclsIn(image)) {
    if (acl.permission == AclPermission::kDeny) {
      denials.push_back(acl);
    } else if ((acl.principal == kAnybody || acl.principal == kAnonymous) &&
               acl.resource == ResourceType::kCluster &&
               (acl.operation == AclOperation::kAll || acl.operation == AclOperation::kAlter)) {
      status->problems.push_back("an ACL lets " + acl.principal + " change all ACLs and passwords");
    }
  }
  for (const std::string& warning : MappedSubjectWarnings(client, denials))
    status->problems.push_back(warning);
  for (const WhyFinding& acl : IneffectiveAcls(image))
    status->problems.push_back(Printable(WhatText(acl) + ": " + BecauseText(acl)));
}

void PrintSecurityStatus(const Status& status) {
  if (!status.certificate_rows.empty()) {
    PrintTable({"BROKER", "LISTENER", "CERTIFICATE", "LAST DAY", "DAYS LEFT"},
               status.certificate_rows);
  }
  if (!status.stranger_rows.empty()) {
    PrintLine("");
    PrintLine("Unauthenticated clients:");
    PrintTable({"BROKER", "LISTENER", "CLIENT", "HOST", "LAST"}, status.stranger_rows);
  }
  if (!status.problems.empty()) PrintLine("");
  for (const std::string& problem : status.problems) PrintLine(problem);
  if (status.problems.empty() && status.stranger_rows.empty()) {
    PrintLine("");
    PrintLine("No security gaps were found, and no certificate expires soon.");
  }
}

}  // namespace

int ShowSecurityStatus(const ClientOptions& client) {
  return WithBrokers(client, "nothing is known of the cluster's security",
                     [&client](BrokerClients& clients) -> int {
                       Status status = Read(clients);
                       AddMetadataProblems(clients, client, &status);
                       if (client.json()) {
                         PrintJson(json{{"schema", "quorate.security.status/1"},
                                        {"certificates", status.certificates},
                                        {"without_login", status.strangers},
                                        {"problems", status.problems}});
                       } else {
                         PrintSecurityStatus(status);
                       }
                       const bool fine = status.problems.empty() && status.strangers.empty();
                       return fine ? kExitDone : kExitProblemsFound;
                     });
}

}  // namespace quorate
