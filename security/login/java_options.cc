#include "security/login/java_options.h"

#include <cstdlib>

#include "absl/strings/str_replace.h"
#include "absl/strings/str_split.h"
#include "absl/strings/strip.h"

namespace quorate {

std::string FileInKafkaOpts(const std::string& property) {
  const char* const options = std::getenv("KAFKA_OPTS");
  if (options == nullptr) return "";
  std::string file;
  for (absl::string_view word : absl::StrSplit(options, absl::ByAnyChar(" \t\r\n"))) {
    const std::string unquoted = absl::StrReplaceAll(word, {{"\"", ""}, {"'", ""}, {"==", "="}});
    word = unquoted;
    if (absl::ConsumePrefix(&word, "-D" + property + "="))
      file = std::string(absl::StripPrefix(word, "file:"));
  }
  return file;
}

}  // namespace quorate
