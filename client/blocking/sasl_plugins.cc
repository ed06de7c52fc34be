#include "client/blocking/sasl_plugins.h"

#include <cstdlib>
#include <string>

#include "base/posix/own_binary.h"
#include "base/posix/posix_file_system.h"

namespace quorate {

void UseBundledSaslPlugins() {
  const std::string binary = OwnBinary();
  const std::string plugins = binary.substr(0, binary.rfind('/')) + "/../lib/quorate-sasl2";
  if (PosixFileSystem().IsDirectory(plugins)) setenv("SASL_PATH", plugins.c_str(), 0);
}

}  // namespace quorate
