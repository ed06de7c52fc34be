// A cluster's certificate where the servers make a known mistake: $QUORATE_MUTANT names it as
// `quorate simulate --mutant` does; without it they make none.
//
//   QUORATE_MUTANT=ack-before-isr mutant chaos run --minutes 1
#include <cstdlib>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "absl/strings/str_format.h"
#include "base/fault_point.h"
#include "base/posix/own_binary.h"
#include "cli/chaos/chaos_certificate.h"
#include "cli/server/node_options.h"
#include "cli/terminal/command_line.h"
#include "cli/terminal/output.h"
#include "cli/terminal/terminal.h"
#include "node/server.h"
#include "sim/cluster/mutants.h"

namespace quorate {
namespace {

constexpr char kMutant[] = "QUORATE_MUTANT";

absl::Status Serve(const std::string& file) {
  if (const char* const name = std::getenv(kMutant)) {
    const std::vector<std::string_view> sites = sim::SitesOfMutant(name);
    if (sites.empty()) {
      return absl::InvalidArgumentError(absl::StrFormat("%s=%s: there is none", kMutant, name));
    }
    SetMutants(sites);  // RunServer starts the first thread that reads them.
  }
  NodeOptions node;
  node.file = file;
  absl::StatusOr<ServerConfig> config = ReadNodeConfig(node);
  if (!config.ok()) return config.status();
  return RunServer(*std::move(config), "mutant");
}

int Run(const std::vector<std::string>& words) {
  CommandLine line("mutant", "quorate chaos run, with servers that make a mistake", "0");
  auto file = std::make_shared<std::string>();
  Command server = line.root().AddCommand("server", "Run a node");
  server.Add("file", file.get(), "Its server.properties").Required();
  server.OnRun([file] {
    const absl::Status status = Serve(*file);
    return status.ok() ? +kExitDone : ReportError("server", status);
  });
  auto options = std::make_shared<CertificateOptions>();
  Command run = line.root().AddCommand("chaos", "Failures").AddCommand("run", "A certificate");
  run.Add("--minutes", &options->minutes, "How long the failures go on").ShowDefault();
  run.Add("--nodes", &options->nodes, "Of the cluster").Between(1, 9).ShowDefault();
  AddTableOutput(run, &options->output);
  AddCertificateOptions(run, options.get());
  run.OnRun([options] { return RunCertificate(*options); });
  return line.Run(words);
}

}  // namespace
}  // namespace quorate

int main(int argc, char** argv) {
  quorate::HoldStandardDescriptors(argv);
  return quorate::FinishOutput(quorate::Run({argv, argv + argc}));
}
