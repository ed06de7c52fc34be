// cli/terminal/output.h
//
// Standard output of the commands. Output that could not be written is an error of the command,
// whichever it is: main ends with FinishOutput for all of them.
//
// One thread writes.
#pragma once

#include <string>
#include <string_view>

#include "admin/partial.h"

namespace quorate {

// If the process was started with standard input, output or error closed, a library has taken its
// number by now, for something else. Then this starts the process anew with all three open; using
// one that was closed is an error, as it should be.
void HoldStandardDescriptors(char** argv);

// Writes `text` as it is, zero bytes too; buffered.
void Print(std::string_view text);
// The same with a line end.
void PrintLine(std::string_view text);

// What the command's result lacks. FinishGaps reports it, and PrintJson adds it as "missing".
Gaps* CommandGaps();
// Names the gaps on stderr. Returns kExitPartly for a success that has any, else `exit_code`.
int FinishGaps(int exit_code);

// Prints an nlohmann::json indented, with a line end. Bytes that are no UTF-8 become U+FFFD. A
// template, so that this header needs none of that library.
template <typename Json>
void PrintJson(Json document) {
  if (document.is_object() && !CommandGaps()->empty()) document["missing"] = *CommandGaps();
  PrintLine(document.dump(2, ' ', false, Json::error_handler_t::replace));
}

// Writes `line` and a line end to standard error: what a person is told beside the result.
void SayOnStderr(const std::string& line);

// Has everything written so far reach the file or pipe. False if any of it was lost, now or
// earlier: there is no sense in writing on.
bool FlushOutput();

// True once nobody can read what is written, as after `| head`. A pipe tells it without a write.
bool ReaderIsGone();

// Has FinishOutput print `line` after all other output, as the result of a test. It replaces an
// earlier one.
enum class LastLineTo { kStdout, kStderr };
void SetLastLine(LastLineTo stream, std::string line);

// Flushes and returns the exit code of the process: `exit_code`, unless output was lost. Then the
// reason is said on stderr, but not if only the reader has gone, as `| head` does.
int FinishOutput(int exit_code);

}  // namespace quorate
