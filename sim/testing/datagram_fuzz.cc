// Datagrams to two real nodes with two networks, from a third one that has the key and lies, and from
// strangers: envelopes, beats, probes, parts, and whatever the ring's frames carry.
//
// Input: a sequence of [ operation u8 | length u16 | bytes ], its bits:
//   0-1  what: 0 time passes, `length` tenths of a millisecond, 100 ms at most; 1 as it is; 2 sealed, for the
//   ring; 3 sealed,
//        for the link it comes by
//   2    the network, 3 the node that gets it
#include "membership/codec.h"
#include "membership/crypto/seal.h"
#include "sim/ring/ring_cluster.h"
#include "sim/testing/fuzz_bench.h"

namespace {

using namespace systole;
using namespace systole::sim;

constexpr std::size_t kLiar = 2;

class Bench {
 public:
  Bench() {
    for (std::size_t i = 0; i < kLiar; ++i) check(cluster_.start(i), "a simulated disk takes a ring's state");
    check(cluster_.run_until([this] { return cluster_.agreed(); }, Seconds(3)), "two nodes form a ring");
  }
  void operate(membership::Reader& input) {
    const unsigned code = input.u8();
    const std::size_t link = code >> 2 & 1, to = code >> 3 & 1;
    const unsigned size = input.u16();
    if ((code & 3) == 0) return world_.run_for(std::chrono::microseconds(100) * std::min(size, 1000U));
    ByteView bytes = input.bytes(size);
    if (!input.ok()) return;
    if ((code & 3) == 2) bytes = sealer_.seal(bytes);
    if ((code & 3) == 3) bytes = sealer_.seal(bytes, membership::link_channel(link));
    world_.inject({cluster_.address(kLiar, link), 5405}, {cluster_.address(to, link), 5405},
                  Bytes(bytes.begin(), bytes.end()));
  }
  void rest() { world_.run_for(Milliseconds(100)); }

 private:
  World world_{1};
  RingCluster cluster_{world_, 3, RingCluster::make_config(3, 2), Logger()};
  membership::Sealer sealer_{
      cluster_.disk(0).key, "sim", {NodeId{kLiar + 1}, Incarnation{1}}, world_.random()};
};

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  return systole::sim::play<Bench>(data, size);
}
