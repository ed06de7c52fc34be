// What most files include. A file still includes what it uses: tests/tidy/run looks.
#include <algorithm>
#include <array>
#include <bit>
#include <chrono>
#include <compare>
#include <cstddef>
#include <cstdint>
#include <cstring>
#include <deque>
#include <functional>
#include <iterator>
#include <limits>
#include <map>
#include <memory>
#include <optional>
#include <ostream>
#include <set>
#include <span>
#include <sstream>
#include <string>
#include <string_view>
#include <utility>
#include <variant>
#include <vector>

#include "absl/container/flat_hash_map.h"
#include "absl/container/inlined_vector.h"
#include "absl/functional/any_invocable.h"
#include "absl/functional/function_ref.h"
#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/str_format.h"

// Nothing catches an error of the JSON library. Without this it would abort without a message in
// code that is compiled without exceptions.
#include <cstdio>
#include <cstdlib>
#define JSON_THROW_USER(error) (std::fprintf(stderr, "%s\n", (error).what()), std::abort())
