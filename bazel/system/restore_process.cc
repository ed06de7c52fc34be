// The tests of a layer share one process. This listener gives each of them back the working
// directory, the signal mask and the environment that it started with.
#include <gtest/gtest.h>
#include <signal.h>
#include <unistd.h>

#include <cstdlib>
#include <filesystem>
#include <string>
#include <vector>

namespace {

class ProcessRestorer : public testing::EmptyTestEventListener {
 public:
  void OnTestStart(const testing::TestInfo&) override {
    directory_ = std::filesystem::current_path();
    pthread_sigmask(SIG_SETMASK, nullptr, &blocked_);
    variables_ = Variables();
  }

  void OnTestEnd(const testing::TestInfo&) override {
    std::filesystem::current_path(directory_);
    pthread_sigmask(SIG_SETMASK, &blocked_, nullptr);
    if (Variables() == variables_) return;
    clearenv();
    for (const std::string& variable : variables_) {
      const size_t equals = variable.find('=');
      setenv(variable.substr(0, equals).c_str(), variable.substr(equals + 1).c_str(), 1);
    }
  }

 private:
  static std::vector<std::string> Variables() {
    std::vector<std::string> all;
    for (char** next = environ; next != nullptr && *next != nullptr; ++next) all.push_back(*next);
    return all;
  }

  std::filesystem::path directory_;
  sigset_t blocked_{};
  std::vector<std::string> variables_;  // NAME=value
};

[[maybe_unused]] const bool kInstalled = [] {
  testing::UnitTest::GetInstance()->listeners().Append(new ProcessRestorer);
  return true;
}();

}  // namespace
