#include "base/json_parse.h"

#include <nlohmann/json.hpp>
#include <string>

#include "base/check.h"

namespace quorate {
namespace {

// Without exceptions, the library reports a position only to a SAX handler.
struct JsonErrorFinder : nlohmann::detail::json_sax_acceptor<nlohmann::json> {
  // NOLINTNEXTLINE(readability-identifier-naming): the library's name
  bool parse_error(size_t at, const std::string& /*token*/,
                   const nlohmann::json::exception& /*error*/) {
    position = at;
    return false;
  }
  size_t position = 1;
};

}  // namespace

nlohmann::json ParseJson(std::string_view text) {
  return nlohmann::json::parse(text, nullptr, /*allow_exceptions=*/false);
}

nlohmann::json ParseOwnJson(std::string_view text) {
  nlohmann::json value = ParseJson(text);
  QCHECK(!value.is_discarded());
  return value;
}

size_t FindJsonError(std::string_view text) {
  JsonErrorFinder finder;
  return nlohmann::json::sax_parse(text, &finder) ? 0 : finder.position;
}

}  // namespace quorate
