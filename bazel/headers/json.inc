// What commands and reports include.
#include <nlohmann/json.hpp>
