// console/web/html.h
//
// Html is markup under construction. What is written in the source goes in as it is, all else as
// text, escaped: there is no way to forget it.
//
//   Html page;
//   page << "<a href=\"" << UrlOf({"topics", name}) << "\">" << name << "</a>";
//
// Pure.
#pragma once

#include <concepts>
#include <cstddef>
#include <cstdint>
#include <initializer_list>
#include <string>
#include <string_view>
#include <utility>

namespace quorate {

class Html {
 public:
  // Markup: a literal of the source.
  template <size_t N>
  Html& operator<<(const char (&literal)[N]) {
    bytes_.append(literal, N - 1);
    return *this;
  }
  // Text, in an element or in a quoted attribute.
  Html& operator<<(std::string_view text);
  Html& operator<<(const std::string& text) { return *this << std::string_view(text); }
  template <std::integral Number>
  Html& operator<<(Number number) {
    bytes_ += std::to_string(number);
    return *this;
  }
  Html& operator<<(const Html& other) {
    bytes_ += other.bytes_;
    return *this;
  }
  // Text whose lines stay lines, for <pre>.
  Html& AddLines(std::string_view text);
  // Text that a form must send back unchanged, so its control characters are not written out.
  Html& AddFieldValue(std::string_view text);

  size_t size() const { return bytes_.size(); }
  bool empty() const { return bytes_.empty(); }
  const std::string& bytes() const { return bytes_; }

 private:
  std::string bytes_;
};

// The path of these parts, then the parameters that are not empty: "/topics/a%2Fb?partition=3".
// Starts at the server's root, so that no user's text can lead elsewhere.
std::string UrlOf(std::initializer_list<std::string_view> path,
                  std::initializer_list<std::pair<std::string_view, std::string>> parameters = {});

// "12 345": a number that people read, with thin spaces.
std::string Grouped(int64_t number);

}  // namespace quorate
