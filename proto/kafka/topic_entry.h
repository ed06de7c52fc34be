// proto/kafka/topic_entry.h
//
// Messages list partitions by topic. TopicEntry builds such a list from partitions that come in the
// order of their topics:
//
//   TopicEntry(request.topics, name).partitions.push_back(partition);
//
// Pure.
#pragma once

#include <string>
#include <vector>

namespace quorate::kafka {

// The last one of `topics` if it has this name, else a new one.
template <typename Topic>
Topic& TopicEntry(std::vector<Topic>& topics, const std::string& name) {
  if constexpr (requires { &Topic::name; }) {
    if (topics.empty() || topics.back().name != name) topics.emplace_back().name = name;
  } else {  // some schemas call the field so
    if (topics.empty() || topics.back().topic != name) topics.emplace_back().topic = name;
  }
  return topics.back();
}

}  // namespace quorate::kafka
