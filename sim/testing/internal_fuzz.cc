// What ring nodes say to each other beside the cluster's messages: expected votes, a quorum device's vote,
// proposals of changes, who is prepared for one. The third of three says whatever the input has to the
// others.
//
// Input: a sequence of [ length u16 | bytes ]; length 0: the next byte says how long time passes, in 100 ms.
#include "base/check.h"
#include "membership/codec.h"
#include "sim/ring/ring_cluster.h"

namespace systole::membership {

// As `ring` hears it from `liar`, in the order: its own node would not say such things.
struct InternalLiar {
  static void say(RingNode& ring, NodeId liar, ByteView bytes) {
    ring.internal_message(liar, bytes);
    ring.after_step();
  }
};

}  // namespace systole::membership

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using namespace systole;
  using namespace systole::sim;
  if (size > 4096) return 0;
  World world(1);
  RingCluster cluster(world, 3, RingCluster::make_config(3), Logger());
  for (std::size_t i = 0; i < 3; ++i) check(cluster.start(i), "a simulated disk takes a ring's state");
  check(cluster.run_until([&] { return cluster.agreed(); }, Seconds(3)), "three nodes form a ring");
  membership::Reader input(ByteView(data, size));
  while (!input.done() && input.ok()) {
    const unsigned length = input.u16();
    if (length == 0) {
      world.run_for(Milliseconds(100 * input.u8()));
      continue;
    }
    const ByteView bytes = input.bytes(length);
    for (std::size_t i = 0; i < 2 && input.ok(); ++i)
      membership::InternalLiar::say(cluster.ring(i), NodeId{3}, bytes);
    world.run_for(Milliseconds(5));
  }
  world.run_for(Milliseconds(100));
  // Both have heard the same, and say the same of it.
  check(!cluster.agreed() || cluster.quorum(0) == cluster.quorum(1), "members of a view agree on its quorum");
  return 0;
}
