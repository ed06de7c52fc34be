#include "cluster/testing/shell_cluster.h"

#include <gtest/gtest.h>
#include <sys/stat.h>

#include <utility>

#include "base/check.h"
#include "client/blocking/testing/strange_servers.h"

namespace quorate {
namespace {

int AnyPort() { return Door(Door::Kind::kShut).endpoint().port; }

}  // namespace

ShellCluster::ShellCluster() {
  options.directory =
      testing::TempDir() + testing::UnitTest::GetInstance()->current_test_info()->name();
  options.port = AnyPort();
  QCHECK(files.RemoveTree(options.directory).ok());
  SetServer("exec sleep 60");
}

void ShellCluster::SetServer(const std::string& command) {
  options.binary = options.directory + "-server";
  QCHECK(files.WriteFileAtomically(options.binary, "#!/bin/sh\n" + command + "\n").ok());
  QCHECK_EQ(chmod(options.binary.c_str(), 0700), 0);
}

absl::StatusOr<std::unique_ptr<LocalCluster>> ShellCluster::Create() {
  return LocalCluster::Create(options, files, random);
}

std::unique_ptr<LocalCluster> ShellCluster::CreateAnywhere() {
  auto cluster = Create();
  for (; absl::IsAlreadyExists(cluster.status()); cluster = Create()) options.port = AnyPort();
  QCHECK(cluster.ok());
  return *std::move(cluster);
}

std::string ShellCluster::FileOf(int node, const std::string& name) {
  const std::string path = options.directory + "/node-" + std::to_string(node) + "/" + name;
  return files.ReadFile(path).value_or("");
}

}  // namespace quorate
