// Two members of a Corosync process group, in whose order a third one's frames come that have any content; it
// goes by the second one's name as well.
//
// Input: a sequence of [ what u8 | length u16 | bytes ]; what: 0 time passes, `length` milliseconds; 1 the
// third member sends the bytes, 2 or the second seems to; 3 a member sends a message of `length` bytes, 4 a
// safe one; 5 the third one leaves or comes; 6 the engine ends for the first one, and is there again. Other
// values: by their remainder.
#include <deque>
#include <utility>

#include "base/codec.h"
#include "membership/corosync/cpg_group.h"

namespace {

using namespace systole;
using namespace systole::membership;

constexpr std::size_t kMostFrames = 2000;

class Engine {
 public:
  Engine() { change(); }

  void operate(Reader& input) {
    const unsigned what = input.u8() % 7;
    const unsigned size = input.u16();
    if (what == 0) {
      now_ += Milliseconds(size);
      for (Member& m : members_) m.group.advance(now_);
    } else if (what <= 2) {
      const ByteView bytes = input.bytes(size);
      if (input.ok())
        ordered_.push_back({what == 1 ? kThird : members_[1].id, Bytes(bytes.begin(), bytes.end())});
    } else if (what <= 4) {
      Member& m = members_[size % 2];
      if (m.group.has_room(size)) m.group.enqueue(Bytes(size), what == 4);
    } else {
      third_ = what == 5 ? !third_ : third_;
      if (what == 6) members_[0].group.lost();
      change();
    }
    deliver();
  }

 private:
  struct Frame {
    GroupMember from;
    Bytes bytes;
  };
  struct Member : GroupOutput {
    Member(Engine& e, std::uint32_t i)
        : engine(e), id{NodeId{i}, 100 + i}, group({NodeId{i}, Incarnation{1}}, 1, *this, {}) {}
    bool send(ByteView frame) override {
      if (engine.ordered_.size() >= kMostFrames) return false;
      engine.ordered_.push_back({id, Bytes(frame.begin(), frame.end())});
      return true;
    }
    bool store_sequence(std::uint64_t) override { return true; }
    void rejoin() override { engine.changed_ = true; }
    void gave_way(NodeId) override {}
    void transitional(const View&) override {}
    void view(const View&, const Quorum&) override {}
    void quorum(const Quorum&) override {}
    void message(NodeId, ByteView) override {}
    Engine& engine;
    GroupMember id;
    CpgGroup group;
  };

  void change() {
    std::vector<GroupMember> all{members_[0].id, members_[1].id};
    if (third_) all.push_back(kThird);
    for (Member& m : members_) m.group.members(now_, m.id, all);
  }
  void deliver() {
    for (std::size_t i = 0; i < kMostFrames && !ordered_.empty(); ++i) {
      const Frame frame = std::move(ordered_.front());
      ordered_.pop_front();
      for (Member& m : members_) m.group.message(now_, frame.from, frame.bytes);
      if (std::exchange(changed_, false)) change();
    }
    for (Member& m : members_) m.group.pump();
  }

  static constexpr GroupMember kThird{NodeId{3}, 103};
  Time now_{Seconds(1)};
  bool third_ = false, changed_ = false;
  std::deque<Frame> ordered_;
  Member members_[2]{{*this, 1}, {*this, 2}};
};

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  if (size > 4096) return 0;
  Engine engine;
  Reader input(ByteView(data, size));
  while (!input.done() && input.ok()) engine.operate(input);
  return 0;
}
