// Two whole nodes, the first of which has the key, is the DC and lies: whatever it says on the bus reaches
// the other's CIB, fencer and controller.
//
// Input: a sequence of [ what u8 | length u16 | bytes ]; what: 0 time passes, `length` milliseconds, 1 s at
// most; 1 to 3 the bytes as a message on that channel; 4 the bytes as they are, their channel among them,
// perhaps compressed; 5 beside the order, as they are. Other values: by their remainder.
#include "membership/codec.h"
#include "sim/cluster/cluster.h"
#include "sim/testing/fuzz_bench.h"

namespace {

using namespace systole;
using namespace systole::sim;

constexpr const char* kDocument =
    R"(<cib validate-with="pacemaker-3.9" admin_epoch="0" epoch="1" num_updates="0"><configuration><crm_config>)"
    R"(<cluster_property_set id="p"><nvpair id="p-s" name="stonith-enabled" value="false"/></cluster_property_set>)"
    R"(</crm_config><nodes><node id="1" uname="n1"/><node id="2" uname="n2"/></nodes><resources>)"
    R"(<primitive id="r0" class="ocf" provider="pacemaker" type="Dummy"/></resources><constraints/></configuration>)"
    R"(<status/></cib>)";

ClusterShape two_nodes() {
  ClusterShape shape;
  shape.nodes = 2;
  shape.cib = kDocument;
  return shape;
}

class Bench {
 public:
  Bench() { world_.run_for(Seconds(1)); }
  void operate(membership::Reader& input) {
    const unsigned what = input.u8() % 6;
    const unsigned size = input.u16();
    if (what == 0) return world_.run_for(Milliseconds(std::min(size, 1000U)));
    const ByteView bytes = input.bytes(size);
    Cluster::Machine& liar = *cluster_.machines()[0];
    if (!input.ok() || !liar.alive()) return;
    Bytes message(bytes.begin(), bytes.end());
    if (what <= 3) message.insert(message.begin(), static_cast<std::uint8_t>(what));
    if (what == 5)
      liar.ring->tell(NodeId{2}, std::move(message));
    else
      (void)liar.ring->multicast(std::move(message), membership::Delivery::kAgreed);
    world_.run_for(Milliseconds(5));
  }
  void rest() { world_.run_for(Seconds(1)); }

 private:
  World world_{1};
  Cluster cluster_{world_, two_nodes()};
};

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  return systole::sim::play<Bench>(data, size);
}
