#include "broker/group/pattern_resolver.h"

#include <re2/re2.h>

#include <algorithm>
#include <utility>

#include "base/event_loop.h"

namespace quorate {

void PatternResolver::Check(std::string pattern, absl::AnyInvocable<void(std::string)> done) {
  pool_->RunThen(
      loop_, [pattern = std::move(pattern)] { return RE2(pattern, RE2::Quiet).error(); },
      guard_.Wrap(std::move(done)));
}

void PatternResolver::Resolve(std::string pattern, ImagePtr image, TopicFilter allows, Done done) {
  pool_->RunThen(
      loop_,
      [pattern = std::move(pattern), image = std::move(image), now = loop_->clock().WallNow()] {
        PatternMatches matches{{}, image->index(), now};
        const RE2 compiled(pattern, RE2::Quiet);
        for (const auto& [name, topic_id] : image->topic_ids()) {
          if (RE2::FullMatch(name, compiled)) matches.topics.push_back(name);
        }
        return matches;
      },
      guard_.Wrap([this, allows = std::move(allows),
                   done = std::move(done)](PatternMatches matches) mutable {
        Filter(std::move(matches), 0, std::move(allows), std::move(done));
      }));
}

void PatternResolver::Filter(PatternMatches matches, size_t next, TopicFilter allows, Done done) {
  constexpr size_t kTopicsPerTurn = 500;
  TopicNames& topics = matches.topics;
  if (!allows || next == topics.size()) {
    std::erase(topics, std::string());
    return done(std::move(matches));
  }
  for (const size_t end = std::min(next + kTopicsPerTurn, topics.size()); next < end; ++next) {
    if (!allows(topics[next])) topics[next].clear();
  }
  loop_->Post(guard_.Wrap([this, matches = std::move(matches), next, allows = std::move(allows),
                           done = std::move(done)]() mutable {
    Filter(std::move(matches), next, std::move(allows), std::move(done));
  }));
}

}  // namespace quorate
