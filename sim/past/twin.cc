// In one world an address has one host. So the twin has a world of its own, in which the other nodes are
// off. The two worlds advance in turns and pass datagrams to each other.
#include "sim/past/twin.h"

#include "sim/past/stored_state.h"

namespace systole::sim {

void run_twin(Bench& bench, const Cluster::Machine& original, Duration lasts, std::uint64_t seed) {
  constexpr Milliseconds kTurn{1};
  World& world = bench.world();
  World beside(seed);
  beside.run_until(world.now());
  if (world.traced())
    beside.on_trace = [&](Time, std::string_view line) { world.trace(fmt::format("twin: {}", line)); };
  Cluster copy(beside, bench.cluster.shape());
  Cluster::Machine& twin = *copy.machine(original.id);
  StoredState::of(original).put_on(copy, twin);
  copy.real().listen([&](const ClusterWorld::Event& event) {
    using EventKind = ClusterWorld::Event::Kind;
    const bool starts = event.kind == EventKind::kAgentRuns && event.action == "start";
    if (starts || (event.kind == EventKind::kFenceRuns && event.action != "status"))
      bench.violated("P5 twin", fmt::format("the twin of {} runs {} of {}", original.name, event.action,
                                            starts ? event.resource : event.node));
  });
  const auto pass_on = [&twin](World& to_world, bool for_twin) {
    return [&twin, &to_world, for_twin](const Endpoint& from, const Endpoint& to, ByteView datagram) {
      if ((std::ranges::count(twin.addresses, to.address) > 0) == for_twin)
        to_world.inject(from, to, Bytes(datagram.begin(), datagram.end()));
    };
  };
  world.tap = pass_on(beside, true);
  beside.tap = pass_on(world, false);
  const membership::View view = original.view;
  copy.crash_host(twin);
  copy.boot(twin);
  for (const Time end = world.now() + lasts; world.now() < end && bench.violation.empty();) {
    for (World* each : {&world, &beside}) {
      each->wake();
      each->run_for(kTurn);
    }
    for (const auto& m : bench.cluster.machines())
      if (m->view != view)
        bench.violated("P5 twin",
                       fmt::format("the twin of {} has ended the view of {}", original.name, m->name));
  }
  world.tap = nullptr;
  world.note(beside.digest());
}

}  // namespace systole::sim
