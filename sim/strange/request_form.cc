#include "sim/strange/request_form.h"

#include <cctype>
#include <charconv>

#include "base/check.h"

namespace quorate::sim {
namespace {

using kafka::FieldSchema;
using kafka::StructSchema;
using kafka::Tree;

class FormReader {
 public:
  FormReader(std::string_view text, const KnownNames& known) : rest_(text), known_(known) {}

  MadeRequest Read(const StructSchema& schema) {
    made_.tree = Struct(schema, "");
    return std::move(made_);
  }

 private:
  bool Take(char c) {
    while (!rest_.empty() && rest_.front() == ' ') rest_.remove_prefix(1);
    if (rest_.empty() || rest_.front() != c) return false;
    rest_.remove_prefix(1);
    return true;
  }
  std::string_view Word() {
    size_t length = 0;
    while (length < rest_.size() &&
           (std::isalnum(static_cast<unsigned char>(rest_[length])) || rest_[length] == '-')) {
      ++length;
    }
    const std::string_view word = rest_.substr(0, length);
    rest_.remove_prefix(length);
    return word;
  }

  Tree Struct(const StructSchema& schema, const std::string& path) {
    QCHECK(Take('{'));
    Tree tree = kafka::DefaultTree(schema);
    while (!Take('}')) {
      while (Take(' ')) {
      }
      const std::string_view name = Word();
      QCHECK(Take('='));
      size_t index = 0;
      while (index < schema.fields.size() && schema.fields[index].name != name) ++index;
      QCHECK_LT(index, schema.fields.size());
      tree.parts[index] = Value(schema.fields[index], path + std::string(name));
    }
    return tree;
  }

  Tree Value(const FieldSchema& field, const std::string& path) {
    if (Take('[')) {
      Tree array;
      while (!Take(']')) array.parts.push_back(One(field, path));
      return array;
    }
    return One(field, path);
  }

  Tree One(const FieldSchema& field, const std::string& path) {
    if (Take('$')) {
      const std::string_view name = Word();
      made_.names[path] = std::string(name);
      const auto known = known_.find(name);
      QCHECK(known != known_.end());
      return known->second;
    }
    if (Take('\'')) {
      const size_t end = rest_.find('\'');
      Tree text = TextTree(rest_.substr(0, end));
      rest_.remove_prefix(end + 1);
      return text;
    }
    if (!rest_.empty() && rest_.front() == '{') return Struct(*field.of, path + ".");
    const std::string_view word = Word();
    Tree tree;
    tree.null = word == "null";
    tree.number = word == "true" ? 1 : 0;
    if (tree.null || word == "true" || word == "false") return tree;
    const auto [end, error] = std::from_chars(word.begin(), word.end(), tree.number);
    QCHECK(error == std::errc() && end == word.end());
    return tree;
  }

  std::string_view rest_;
  const KnownNames& known_;
  MadeRequest made_;
};

}  // namespace

MadeRequest MakeRequest(const kafka::ExampleRequest& form, const KnownNames& known) {
  return FormReader(form.text, known).Read(kafka::RequestSchema(form.key));
}

Tree TextTree(std::string_view text) {
  Tree tree;
  tree.bytes = std::string(text);
  return tree;
}

Tree NumberTree(int64_t number) {
  Tree tree;
  tree.number = number;
  return tree;
}

}  // namespace quorate::sim
