#include "sim/cluster/stream.h"

namespace systole::sim {
namespace {
constexpr Duration kAgain = Milliseconds(200);  // What was lost is sent again.
}

Duration Stream::way(World& world) {
  const NetworkFaults& faults = world.network;
  SeededRandom& random = world.random();
  Duration delay = random.between(faults.least, faults.most);
  if (random.chance(faults.spike)) delay += random.between(Duration::zero(), faults.spike_most);
  return delay;
}

void Stream::send(Side from, std::string message) {
  if (ends_[from].open) push(from == kClient ? kServer : kClient, {{}, std::move(message)});
}

void Stream::close(Side by) {
  if (!std::exchange(ends_[by].open, false)) return;
  ends_[by].coming.clear();
  push(by == kClient ? kServer : kClient, {{}, {}, true});
}

void Stream::cut() {
  for (const Side side : {kClient, kServer}) end(side, "the connection was reset");
}

void Stream::push(Side to, Coming coming) {
  End& end = ends_[to];
  coming.at = now() + way(world_);
  if (!end.coming.empty()) coming.at = std::max(coming.at, end.coming.back().at);
  end.coming.push_back(std::move(coming));
  if (!end.waited) wait(to, end.coming.front().at - now());
}

void Stream::wait(Side to, Duration delay) {
  ends_[to].waited = true;
  const auto look = [self = shared_from_this(), to] {
    self->ends_[to].waited = false;
    self->arrive(to);
  };
  carrier_ != nullptr ? world_.after(delay, look) : world_.after_ring(delay, look);
}

void Stream::arrive(Side to) {
  End& here = ends_[to];
  End& there = ends_[to == kClient ? kServer : kClient];
  while (!here.coming.empty() && here.coming.front().at <= now()) {
    const bool lost =
        is_cut(world_, *ends_[kClient].host, carrier_ != nullptr ? *carrier_ : *ends_[kServer].host) ||
        world_.random().chance(world_.network.loss);
    const bool silent = !there.host->up();  // Who has no power sends nothing again, and says no goodbye.
    if ((lost || !here.host->up()) && !silent) return wait(to, kAgain);
    Coming coming = std::move(here.coming.front());
    here.coming.pop_front();
    if (silent && (lost || coming.last)) continue;
    if (here.open && here.alive()) {
      take(to, std::move(coming));
    } else {
      here.coming.clear();
      end(to == kClient ? kServer : kClient, "the connection was reset");
    }
  }
  if (!here.coming.empty()) wait(to, here.coming.front().at - now());
}

// A host that sleeps takes it when it wakes.
void Stream::take(Side to, Coming coming) {
  if (coming.last) return end(to, "it closed the connection");
  ends_[to].timers->post([self = shared_from_this(), to, message = std::move(coming.message)]() mutable {
    if (!self->ends_[to].open) return;
    const auto received = self->ends_[to].handler.received;  // It may close this end.
    received(std::move(message));
  });
}

void Stream::end(Side side, const std::string& why) {
  if (!ends_[side].alive()) return;
  ends_[side].timers->post([self = shared_from_this(), side, why] {
    if (!std::exchange(self->ends_[side].open, false)) return;
    const auto closed = self->ends_[side].handler.closed;
    closed(why);
  });
}

}  // namespace systole::sim
