// One bug for each check of .clang-tidy. tests/tidy/clang fails unless it finds them all.
#include <cstring>

namespace planted {

using std::set;  // misc-unused-using-decls

std::string Make();
const std::string& Find();
void Read(const std::string& text);
void Take(std::string text);

struct Guard {
  explicit Guard(int id);
  Guard(Guard&& other);  // performance-noexcept-move-constructor
  ~Guard();
};

struct Counter {
  int Get() const { return count; }  // clang-diagnostic-thread-safety-analysis
  absl::Mutex mutex;
  int count ABSL_GUARDED_BY(mutex);
};

template <typename T>
void Forward(T&& text) {
  Take(std::move(text));  // bugprone-move-forwarding-reference
}

double Bugs(std::string text, std::vector<std::string> texts, int count, int* numbers) {
  std::string_view view = Make();  // bugprone-dangling-handle
  while (count < 3) Read(text);    // bugprone-infinite-loop
  count = sizeof(sizeof(count));   // bugprone-sizeof-expression
  Read(std::string('a', 10));      // bugprone-string-constructor
  memset(numbers, '0', 8);         // bugprone-suspicious-memset-usage
  memset(&text, 0, sizeof text);   // bugprone-undefined-memory-manipulation
  Guard(1);                        // bugprone-unused-raii
  Forward(text);
  texts.push_back(std::move(text));
  Read(text);                          // bugprone-use-after-move
  if (count == count) Read(Find());    // misc-redundant-expression
  for (auto copy : texts) Read(copy);  // performance-for-range-copy
  const std::string found = Find();    // performance-unnecessary-copy-initialization
  Read(found);
  const std::string made = Make();
  Take(std::move(made));     // performance-move-const-arg
  return 1.0 * (count / 2);  // bugprone-integer-division
}

}  // namespace planted
