// chaos/runner/workspace.h
//
// Workspace holds what one run of an application has to itself, and puts it into commands:
// {folder}, {try}, {port} and {port:LABEL}, and {NAME}, {NAME.host} and {NAME.port} for each
// dependency. Services reach a dependency through its proxy; the test's own commands bypass that.
//
// Composition root code; owned by one thread. The proxies have a thread of their own.
#pragma once

#include <map>
#include <memory>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "base/network.h"
#include "chaos/runner/claimed_port.h"
#include "chaos/service/dependency_proxy.h"
#include "chaos/service/service_options.h"

namespace quorate {

// Destroy it before its director.
class Workspace {
 public:
  // Claims the ports that `options` mention, and starts the proxies. `options` and `director`
  // outlive it. ERRORS: kInvalidArgument for a dependency's address; as ClaimedPort.
  static absl::StatusOr<std::unique_ptr<Workspace>> Open(const chaos::ServiceOptions& options,
                                                         const std::string& folder,
                                                         chaos::DependencyDirector* director);
  ~Workspace();

  std::string ForCommand(const std::string& command) const;
  // For ProgramArguments. A second instance gets other ports: all if it is the only service, else
  // {port} and {port:NAME}, where NAME is its own.
  std::vector<std::string> ForService(const chaos::ServiceProcess& process,
                                      bool is_second = false) const;

  // Says which dependency has refused the last connection; empty if none has.
  std::string Trouble() const;

 private:
  class Proxies;
  using Values = std::map<std::string, std::string>;  // by placeholder, without its braces

  Workspace();
  absl::Status ClaimPortsIn(const std::string& text);

  std::string folder_;
  Values direct_;
  Values proxied_;
  Values second_ports_;
  std::vector<std::unique_ptr<ClaimedPort>> ports_;
  std::unique_ptr<Proxies> proxies_;  // null without dependencies
};

}  // namespace quorate
