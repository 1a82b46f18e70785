// A node's side of the arbitrator's protocol, and an arbitrator that lies, hangs up and is late.
//
// Input: a sequence of [ what u8 | length u16 | bytes ]; what: 0 time passes, `length` milliseconds, 10 s at
// most; 1 the arbitrator sends the bytes; 2 the connection is opened, 3 or ends; 4 the ring has a new view; 5
// it counts the vote, 6 or counts it no more. Other values: by their remainder.
#include "base/check.h"
#include "membership/codec.h"
#include "qdevice/net/net_device.h"
#include "sim/testing/fuzz_bench.h"
#include "sim/world/world.h"

namespace {

using namespace systole;
using namespace systole::sim;

class NoProcesses : public Processes {
 public:
  Id start(ProcessSpec, std::function<void(ProcessResult)>) override { return 1; }
  void kill(Id, int) override {}
};

class Wire : public qdevice::Connection {
 public:
  explicit Wire(Handler& handler) : handler_(handler) {}
  void open(Handler handler) override { handler_ = std::move(handler); }
  void send(const google::protobuf::MessageLite&) override {}
  void close() override { handler_ = {}; }
  bool encrypted() const override { return true; }

 private:
  Handler& handler_;
};

class Bench {
 public:
  Bench() {
    config_.totem.cluster_name = "fuzz";
    for (unsigned i = 1; i <= 3; ++i) config_.nodes.push_back({NodeId{i}, fmt::format("n{}", i), {}, 1});
    config_.quorum.device.model = membership::DeviceOptions::Model::kNet;
    host_.boot();
    Ports ports = host_.ports();
    ports.processes = &processes_;
    device_ = std::make_unique<qdevice::NetDevice>(
        ports, Logger(), config_, NodeLife{NodeId{1}, Incarnation{1}}, std::make_unique<Wire>(handler_));
    // A vote that outlives its lease would count when another partition has the next one.
    device_->start([this](const RingId&, const membership::QuorumDeviceVote& vote) {
      check(!vote.casts || (vote.holds > Milliseconds(0) && vote.holds <= config_.quorum.device.timeout),
            "a vote holds no longer than the device's timeout");
    });
    view();
  }
  void operate(membership::Reader& input) {
    const unsigned what = input.u8() % 7;
    const unsigned size = input.u16();
    if (what == 0) return world_.run_for(Milliseconds(std::min(size, 10000U)));
    const qdevice::Connection::Handler handler = handler_;  // What it calls may open the connection anew.
    if (what == 1) {
      const ByteView bytes = input.bytes(size);
      if (input.ok() && handler.received) handler.received(std::string(as_text(bytes)));
    }
    if (what == 2 && handler.opened) handler.opened();
    if (what == 3 && handler.closed) handler.closed("the other end");
    if (what == 4) view();
    if (what >= 5) {
      membership::Quorum quorum;
      quorum.device_casts = what == 5;
      device_->counted(quorum);
    }
  }

 private:
  void view() {
    device_->view({{++sequence_, NodeId{1}}, {{NodeId{1}, Incarnation{1}}, {NodeId{2}, Incarnation{1}}}, 1},
                  {});
  }

  World world_{1};
  Host& host_ = world_.add_host("n1", {"10.0.0.1"});
  NoProcesses processes_;
  membership::ClusterConfig config_;
  qdevice::Connection::Handler handler_;
  std::unique_ptr<qdevice::NetDevice> device_;
  std::uint64_t sequence_ = 0;
};

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  return systole::sim::play<Bench>(data, size);
}
