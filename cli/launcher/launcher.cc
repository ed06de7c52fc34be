// bin/quorate of the packages that bring their own C library: starts lib/quorate with the loader
// and the libraries beside it, wherever the package lies. Linked statically, as the system's C
// library may be too old, or missing.
//
// Arguments, environment and argv[0] arrive unchanged; OwnBinary() finds the way back.
#include <limits.h>
#include <sys/auxv.h>
#include <unistd.h>

#include <cerrno>
#include <cstdio>
#include <cstdlib>
#include <cstring>
#include <string>
#include <vector>

#include "base/posix/package_loader.h"

int main(int argc, char** argv) {
  // NOLINTNEXTLINE: the kernel gives the address as a number.
  const char* const started_as = reinterpret_cast<const char*>(getauxval(AT_EXECFN));
  char resolved[PATH_MAX];
  if (started_as == nullptr || realpath(started_as, resolved) == nullptr) {
    std::perror("error: quorate cannot find its own directory");
    return 1;
  }
  std::string package = resolved;
  for (int levels = 0; levels < 2; ++levels) package.resize(package.rfind('/'));  // bin/quorate
  const std::string loader = package + quorate::kPackageLoader;
  std::string program = package + "/lib/quorate";
  std::string name = argc > 0 ? argv[0] : "quorate";

  // The first word is what ps shows. $ORIGIN is the loader's directory: its path itself may have a
  // colon, which would end it.
  std::string words[] = {name, "--library-path", "$ORIGIN", "--argv0", name, program};
  std::vector<char*> arguments;
  for (std::string& word : words) arguments.push_back(word.data());
  for (int i = 1; i < argc; ++i) arguments.push_back(argv[i]);
  arguments.push_back(nullptr);
  execv(loader.c_str(), arguments.data());
  std::fprintf(stderr, "error: %s not started: %s\n", loader.c_str(), std::strerror(errno));
  return 1;
}
