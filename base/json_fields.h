// base/json_fields.h
//
// JsonFields reads typed fields of a JSON object that another process wrote, and remembers the
// first one that is missing or has another type. The JSON library's own accessors abort on those.
//
//   const json parsed = ParseJson(text);
//   JsonFields fields(parsed);
//   fields.Read("name", &name);
//   fields.ReadEach("items", [&](auto& item) { item.Read("offset", &offsets.emplace_back()); });
//   if (!fields.ok()) return absl::DataLossError(fields.error());
//
// The JSON type is a parameter, so that this header does not include the library.
//
// Pure.
#pragma once

#include <string>
#include <type_traits>
#include <utility>
#include <vector>

namespace quorate {

// Checked access to the fields of one object. Thread-compatible.
template <typename Json>
class JsonFields {
 public:
  // `object` must outlive this.
  explicit JsonFields(const Json& object) : object_(object) {
    if (!object.is_object()) error_ = "not a JSON object";
  }
  explicit JsonFields(Json&&) = delete;

  // `T` is bool, a number, a string, or a vector or pair of those.
  template <typename T>
  void Read(const char* key, T* out) {
    if (!object_.contains(key) || !Convert(object_[key], out)) Fail(key);
  }

  // Leaves `*out` unchanged if the field is absent.
  template <typename T>
  void ReadOptional(const char* key, T* out) {
    if (object_.contains(key)) Read(key, out);
  }

  // Calls `read` with the JsonFields of each object in the array `key`.
  template <typename Function>
  void ReadEach(const char* key, const Function& read) {
    if (!object_.contains(key) || !object_[key].is_array()) return Fail(key);
    for (const Json& element : object_[key]) {
      JsonFields fields(element);
      read(fields);
      if (ok()) error_ = fields.error();
    }
  }

  bool ok() const { return error_.empty(); }
  const std::string& error() const { return error_; }

 private:
  void Fail(const std::string& key) {
    if (ok()) error_ = "the field '" + key + "' is missing or has the wrong type";
  }

  template <typename T>
  static bool Convert(const Json& value, T* out) {
    const bool fits = std::is_same_v<T, bool>          ? value.is_boolean()
                      : std::is_same_v<T, std::string> ? value.is_string()
                                                       : value.is_number();
    if (fits) value.get_to(*out);
    return fits;
  }

  template <typename First, typename Second>
  static bool Convert(const Json& value, std::pair<First, Second>* out) {
    return value.is_array() && value.size() >= 2 && Convert(value[0], &out->first) &&
           Convert(value[1], &out->second);
  }

  template <typename T>
  static bool Convert(const Json& value, std::vector<T>* out) {
    if (!value.is_array()) return false;
    out->clear();
    for (const Json& element : value) {
      if (!Convert(element, &out->emplace_back())) return false;
    }
    return true;
  }

  const Json& object_;
  std::string error_;
};

}  // namespace quorate
