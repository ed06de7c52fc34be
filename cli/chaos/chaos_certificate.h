// cli/chaos/chaos_certificate.h
//
// A cluster's certificate: clients of all kinds work with it while each kind of failure happens
// again and again, and then every promise that clients can see is looked at (chaos/workload).
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "chaos/plan.h"
#include "cli/chaos/chaos_verdict.h"
#include "cli/terminal/command_line.h"

namespace quorate {

struct CertificateOptions {
  double minutes = 2;   // > 0; for how long failures go on
  int nodes = 3;        // of the cluster that is started
  bool secure = false;  // that cluster has TLS and logins
  std::string output = "table";
  uint64_t seed = 0;  // of the order of failures, and of what clients do; 0: a random one
  // "host:port,..." of a cluster that somebody else runs, Apache Kafka's too; empty: one is
  // started.
  std::string bootstrap;
  std::string command_config;  // a file of client settings for that cluster, or ""
  // Called as PROGRAM NODE ORDER, has what LocalCluster::Order says happen to a process of that
  // cluster, and exits with 0. Empty: its processes are left alone.
  std::string node_program;
  bool quickstart = false;  // the running quickstart cluster, to which clients connect directly
  std::vector<chaos::PlanStep> plan;  // empty: random faults
  ReportOptions report;

  bool starts_cluster() const { return bootstrap.empty() && !quickstart; }
};

// Adds --seed, --secure, --quickstart, --bootstrap-server, --command-config and --node-program.
// `options` outlives the parse. REQUIRES: `run` has --nodes.
void AddCertificateOptions(Command run, CertificateOptions* options);

// Prints what was found, and returns the exit code: kExitDone for nothing, kExitProblemsFound for
// broken promises, kExitPartly if nothing was broken that could have shown any, kExitFailed if it
// could not run, kExitInterrupted.
int RunCertificate(const CertificateOptions& options);

}  // namespace quorate
