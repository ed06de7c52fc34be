// sim/cluster/sim_points.h
//
// SimPoints decides about the points of base/fault_point.h in one run: which BUGGIFY points are on
// follows from the seed and the point's name alone, when they fire from a stream of their own; a
// FAILPOINT can be armed to end the process that reaches it.
//
// One at a time, in one thread.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/fault_point.h"
#include "base/random.h"
#include "base/sim/world.h"

namespace quorate::sim {

class SimPoints final : public FaultDecider {
 public:
  // Each BUGGIFY point is on with chance `share`; then the chance that its place asks for is
  // multiplied with `rate`, 0 to 1.
  SimPoints(World& world, uint64_t seed, double share, double rate);
  ~SimPoints() override;
  SimPoints(const SimPoints&) = delete;
  SimPoints& operator=(const SimPoints&) = delete;

  bool Fires(const FaultPoint& point, double p) override;
  void Reached(const FaultPoint& point) override;

  // Whether the BUGGIFY point of this name is on in this run.
  bool IsOn(std::string_view name) const;

  // BUGGIFY points disturb nothing any more, and nothing is armed.
  void Stop();

  // What meets a process at a failpoint; runs inside the process' event.
  using Trap = std::function<void(const std::string& name, const Process& process)>;
  // `trap` meets, once, who comes to the failpoint `name` as the (skip + 1)-th from now on. One at
  // a time: the last call counts.
  void Arm(std::string name, int skip, Trap trap);
  void Disarm() { armed_.trap = nullptr; }
  bool armed() const { return armed_.trap != nullptr; }
  // `trap` meets who comes first, in this run, to a failpoint.
  void ArmFirst(Trap trap) { first_ = std::move(trap); }

  // BUGGIFY points that do not fire for now.
  std::set<std::string_view> suspended;
  // Called at every failpoint; may be empty.
  std::function<void(const FaultPoint&, const Process&)> on_reached;
  // Failpoints that were reached in this run, by name in order.
  std::vector<std::string> reached() const;
  // How often each point fired (BUGGIFY), or was reached (FAILPOINT), by name; all points.
  std::map<std::string, uint64_t> Counts() const;

 private:
  struct State {
    bool decided = false;
    bool on = false;
    uint64_t count = 0;
  };
  struct Armed {
    std::string name;
    int skip = 0;
    Trap trap;
  };

  State& StateOf(const FaultPoint& point);

  World& world_;
  const uint64_t seed_;
  const double share_;
  const double rate_;
  SeededRandom random_;
  bool stopped_ = false;
  std::vector<State> states_;  // by number
  Armed armed_;
  Trap first_;
  FaultDecider* const previous_;
};

}  // namespace quorate::sim
