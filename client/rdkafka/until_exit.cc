#include "client/rdkafka/until_exit.h"

#include <cstdio>
#include <cstdlib>

#include "base/check.h"

namespace quorate {

void SkipCleanupAtExit() {
  const auto end = [](int exit_code, void*) {
    static_cast<void>(std::fflush(nullptr));  // FinishOutput has reported errors.
    std::_Exit(exit_code);
  };
  QCHECK_EQ(on_exit(end, nullptr), 0);
}

}  // namespace quorate
