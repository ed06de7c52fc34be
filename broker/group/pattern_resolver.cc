#include "broker/group/pattern_resolver.h"

#include <re2/re2.h>

#include <algorithm>
#include <memory>
#include <utility>

#include "absl/strings/str_replace.h"
#include "base/event_loop.h"

namespace quorate {

namespace {

// Kafka's RE2/J also writes a named group as "(?<name>", which this version of RE2 does not know.
std::unique_ptr<RE2> CompileSubscription(const std::string& pattern) {
  auto compiled = std::make_unique<RE2>(pattern, RE2::Quiet);
  if (compiled->ok()) return compiled;
  auto translated =
      std::make_unique<RE2>(absl::StrReplaceAll(pattern, {{"(?<", "(?P<"}}), RE2::Quiet);
  return std::move(translated->ok() ? translated : compiled);
}

}  // namespace

void PatternResolver::Check(std::string pattern, absl::AnyInvocable<void(std::string)> done) {
  pool_->RunThen(
      loop_, [pattern = std::move(pattern)] { return CompileSubscription(pattern)->error(); },
      guard_.Wrap(std::move(done)));
}

void PatternResolver::Resolve(std::string pattern, ImagePtr image, TopicFilter allows, Done done) {
  pool_->RunThen(
      loop_,
      [pattern = std::move(pattern), image = std::move(image), now = loop_->clock().WallNow()] {
        PatternMatches matches{{}, image->index(), now};
        const std::unique_ptr<RE2> compiled = CompileSubscription(pattern);
        for (const auto& [name, topic_id] : image->topic_ids()) {
          if (RE2::FullMatch(name, *compiled)) matches.topics.push_back(name);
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
