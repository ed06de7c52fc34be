// cli/terminal/output_pager.h
//
// OutputPager writes long output as git does: on a terminal through $PAGER, or else `less` if it is
// installed. Everywhere else, and with an empty $PAGER, it writes to standard output.
//
// Thread-compatible; calls BLOCK while the user reads.
#pragma once

#include <memory>
#include <string>
#include <string_view>

#include "absl/status/status.h"
#include "base/posix/piped_process.h"

namespace quorate {

class OutputPager {
 public:
  // The pager starts with the first output. Without `is_wanted`, there is none.
  explicit OutputPager(bool is_wanted);

  // Buffered.
  void PrintLine(std::string_view line);
  // Passes on what is buffered. Returns false if nobody reads any more.
  bool Flush();
  // True once a write has shown that the user has quit the pager.
  bool has_quit() const { return has_quit_; }

  // Waits until the user quits the pager. Notes for standard error belong after this call.
  // ERRORS: kFailedPrecondition if the shell cannot run $PAGER; as PipedProcess::Start.
  absl::Status Close();

 private:
  std::string command_;  // empty: there is no pager
  std::unique_ptr<PipedProcess> process_;
  std::string buffer_;
  bool has_quit_ = false;
  absl::Status start_error_;
};

}  // namespace quorate
