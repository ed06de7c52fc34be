#include "chaos/runner/workspace.h"

#include <cstdint>
#include <future>
#include <optional>
#include <utility>

#include "absl/strings/ascii.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "base/posix/loop_thread.h"
#include "base/posix/posix_blocking_pool.h"
#include "base/posix/posix_clock.h"
#include "base/posix/posix_network.h"
#include "base/posix/posix_random.h"
#include "base/status_macros.h"
#include "chaos/runner/chaos_program.h"
#include "chaos/runner/socket_owner.h"
#include "node/config/server_config.h"

namespace quorate {
namespace {

// Calls `take(name)` for each {name} that is no ${name} of a shell, and puts in what it returns.
template <typename Take>
std::string ReplacePlaceholders(const std::string& text, Take take) {
  std::string out;
  size_t done = 0;
  for (size_t open = text.find('{'); open != std::string::npos; open = text.find('{', open + 1)) {
    const size_t close = text.find_first_of("{}", open + 1);
    if (close == std::string::npos || text[close] != '}' || (open > 0 && text[open - 1] == '$'))
      continue;
    const std::optional<std::string> value = take(text.substr(open + 1, close - open - 1));
    if (!value) continue;
    out += text.substr(done, open - done) + *value;
    done = close + 1;
  }
  return out + text.substr(done);
}

std::string WithValues(const std::string& text, const std::map<std::string, std::string>& values) {
  return ReplacePlaceholders(text, [&values](const std::string& name) {
    return values.contains(name) ? std::optional(values.at(name)) : std::nullopt;
  });
}

// Not {port:8080}, which is JavaScript or jq.
bool IsPortPlaceholder(const std::string& name) {
  return name == "port" || (name.starts_with("port:") && absl::ascii_isalpha(name[5]) &&
                            name.find_first_of(" ,\"'") == std::string::npos);
}

void SetAddress(const std::string& name, const Endpoint& address,
                std::map<std::string, std::string>* values) {
  (*values)[name] = address.ToString();
  (*values)[name + ".host"] = address.host;
  (*values)[name + ".port"] = std::to_string(address.port);
}

}  // namespace

// The proxies of all dependencies, and their loop.
class Workspace::Proxies {
 public:
  Proxies() { thread_.Start(); }
  ~Proxies() { thread_.StopAndJoin(); }

  absl::StatusOr<Endpoint> Add(const std::string& name, const Endpoint& target,
                               chaos::DependencyDirector* director, bool has_services) {
    return OnLoop([&]() -> absl::StatusOr<Endpoint> {
      chaos::DependencyProxy::Env env{thread_.loop(), &network_, director};
      if (has_services) env.service_of = ServiceOfConnection;
      auto& proxy = all_[name] = std::make_unique<chaos::DependencyProxy>(env, name, target);
      Q_RETURN_IF_ERROR(proxy->Start());
      return proxy->local();
    });
  }

  std::string Trouble() {
    return OnLoop([this] {
      for (const auto& [name, proxy] : all_) {
        if (proxy->connect_error().ok()) continue;
        return absl::StrFormat("dependency %s is unreachable: %s", name,
                               proxy->connect_error().message());
      }
      return std::string();
    });
  }

 private:
  template <typename Work>
  std::invoke_result_t<Work> OnLoop(Work work) {
    auto result = std::make_shared<std::promise<std::invoke_result_t<Work>>>();
    thread_.loop()->Post([&work, result] { result->set_value(work()); });
    return result->get_future().get();
  }

  PosixClock clock_;
  LoopThread thread_{"dependencies", &clock_};
  PosixBlockingPool pool_{1, "dependency-pool"};
  PosixNetwork network_{thread_.loop(), &pool_};
  std::map<std::string, std::unique_ptr<chaos::DependencyProxy>> all_;
};

Workspace::Workspace() = default;
Workspace::~Workspace() = default;

absl::StatusOr<std::unique_ptr<Workspace>> Workspace::Open(const chaos::ServiceOptions& options,
                                                           const std::string& folder,
                                                           chaos::DependencyDirector* director) {
  std::unique_ptr<Workspace> workspace(new Workspace());
  workspace->folder_ = folder;
  Q_RETURN_IF_ERROR(workspace->ClaimPortsIn(options.Arguments()));
  workspace->direct_["try"] = absl::StrFormat("try_%012x", PosixRandom().Below(uint64_t{1} << 48));
  workspace->proxied_ = workspace->direct_;
  for (const auto& [name, address] : options.Dependencies()) {
    const std::optional<Endpoint> target = ParseEndpoint(workspace->ForCommand(address));
    if (!target || target->host.empty() || target->port == 0) {
      return absl::InvalidArgumentError(absl::StrFormat(
          "--dependency %s: HOST:PORT is expected, without a scheme or path", name));
    }
    if (workspace->proxies_ == nullptr) workspace->proxies_ = std::make_unique<Proxies>();
    Q_ASSIGN_OR_RETURN(const Endpoint proxy, workspace->proxies_->Add(name, *target, director,
                                                                      options.services.size() > 1));
    SetAddress(name, *target, &workspace->direct_);
    SetAddress(name, proxy, &workspace->proxied_);
  }
  return workspace;
}

absl::Status Workspace::ClaimPortsIn(const std::string& text) {
  ReplacePlaceholders(text, [this](const std::string& name) -> std::optional<std::string> {
    if (IsPortPlaceholder(name)) direct_[name] = second_ports_[name] = "";
    return std::nullopt;
  });
  for (Values* const values : {&direct_, &second_ports_}) {
    for (auto& [name, value] : *values) {
      Q_ASSIGN_OR_RETURN(ports_.emplace_back(), ClaimedPort::Claim());
      value = std::to_string(ports_.back()->port());
    }
  }
  return absl::OkStatus();
}

std::string Workspace::ForCommand(const std::string& command) const {
  return InFolder(WithValues(command, direct_), folder_);
}

std::vector<std::string> Workspace::ForService(const chaos::ServiceProcess& process,
                                               bool is_second) const {
  Values values = proxied_;
  for (const auto& [name, port] : second_ports_) {
    const bool is_own = process.name.empty() || name == "port" || name == "port:" + process.name;
    if (is_second && is_own) values[name] = port;
  }
  std::vector<std::string> words;
  if (!process.name.empty()) words.push_back(std::string(kServiceVariable) + "=" + process.name);
  for (const std::string& word : process.words)
    words.push_back(InFolder(WithValues(word, values), folder_));
  return words;
}

std::string Workspace::Trouble() const { return proxies_ == nullptr ? "" : proxies_->Trouble(); }

}  // namespace quorate
