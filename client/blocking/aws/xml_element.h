// client/blocking/aws/xml_element.h
//
// Reads the responses of S3 and STS.
//
// Pure.
#pragma once

#include <string>

#include "absl/strings/str_replace.h"

namespace quorate {

// The text of the first XML element `name`, with its entities replaced; "" if there is none.
inline std::string XmlElement(const std::string& xml, const std::string& name) {
  const size_t tag = xml.find("<" + name + ">");
  if (tag == std::string::npos) return "";
  const size_t begin = tag + name.size() + 2;
  return absl::StrReplaceAll(
      xml.substr(begin, xml.find('<', begin) - begin),
      {{"&amp;", "&"}, {"&lt;", "<"}, {"&gt;", ">"}, {"&quot;", "\""}, {"&apos;", "'"}});
}

}  // namespace quorate
