#include "broker/share/share_store.h"

#include <algorithm>
#include <memory>
#include <utility>

namespace quorate {
namespace {

constexpr size_t kMaxCallsAtOnce = 64;

// The calls of one CallAll.
struct CallSeries {
  std::vector<StateCall> calls;
  ShareStore::AllDone done;
  std::vector<StateResult> results = {};
  size_t started = 0;
  size_t ended = 0;
};

void StartNextCall(ShareStore* store, const std::shared_ptr<CallSeries>& series) {
  const size_t index = series->started++;
  store->Post([store, series, index] {
    store->Call(std::move(series->calls[index]), [store, series, index](StateResult result) {
      series->results[index] = std::move(result);
      if (series->started < series->calls.size()) StartNextCall(store, series);
      if (++series->ended == series->calls.size()) series->done(std::move(series->results));
    });
  });
}

}  // namespace

void ShareStore::CallAll(std::vector<StateCall> calls, AllDone done) {
  if (calls.empty()) return Post([done = std::move(done)]() mutable { done({}); });
  const auto series = std::make_shared<CallSeries>(CallSeries{std::move(calls), std::move(done)});
  series->results.resize(series->calls.size());
  while (series->started < std::min(series->calls.size(), kMaxCallsAtOnce))
    StartNextCall(this, series);
}

}  // namespace quorate
