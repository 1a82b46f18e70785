// WatchedRing: a RingNode as a simulated node's Membership, with what a simulator adds: whoever sends wakes
// the ring's time, and an observer sees what is delivered before the node does. As with a RingThread, what
// comes while the node's main loop hangs waits for it.
#pragma once

#include <deque>
#include <memory>

#include "membership/node/ring_node.h"
#include "sim/world/world.h"

namespace systole::sim {

class WatchedRing : public membership::Membership {
 public:
  struct Observer {
    std::function<void(const membership::View& surviving)> transitional;
    std::function<void(const membership::View& view, const membership::Quorum& quorum)> view;
    std::function<void(const membership::Quorum& quorum)> quorum;
    std::function<void(NodeId sender, ByteView message)> message;
    std::function<void(ByteView message)> sends;  // This node, to all.
  };
  WatchedRing(World& world, Host& host, std::unique_ptr<membership::RingNode> ring, Observer observer)
      : world_(world),
        host_(host),
        main_(*host.ports().timers),
        ring_(std::move(ring)),
        observer_(std::move(observer)) {}

  void start(Handler handler) override {
    handler_ = std::move(handler);
    Handler watched;
    watched.transitional = [this](const membership::View& v) {
      to_main([this, v] {
        observer_.transitional(v);
        handler_.transitional(v);
      });
    };
    watched.view = [this](const membership::View& v, const membership::Quorum& q) {
      to_main([this, v, q] {
        delivered_ = 0;
        observer_.view(v, q);
        handler_.view(v, q);
      });
    };
    watched.quorum = [this](const membership::Quorum& q) {
      to_main([this, q] {
        observer_.quorum(q);
        handler_.quorum(q);
      });
    };
    watched.message = [this](NodeId sender, ByteView m) {
      if (!behind()) return message(sender, m);
      to_main([this, sender, m = Bytes(m.begin(), m.end())] { message(sender, m); });
    };
    if (handler_.ask_device) {
      watched.ask_device = [this](const membership::View& v, const membership::Quorum& q) {
        to_main([this, v, q] { handler_.ask_device(v, q); });
      };
    }
    if (handler_.told) {
      watched.told = [this](NodeId sender, ByteView m) {
        to_main([this, sender, m = Bytes(m.begin(), m.end())] { handler_.told(sender, m); });
      };
    }
    if (handler_.prepare) {
      watched.prepare = [this](const membership::RingChange& c) {
        to_main([this, c] { handler_.prepare(c); });
      };
    }
    if (handler_.changed) {
      watched.changed = [this](const membership::RingChange& c, const Result<void>& outcome) {
        to_main([this, c, outcome] { handler_.changed(c, outcome); });
      };
    }
    if (handler_.silent) {
      watched.silent = [this](const membership::Silence& s) { to_main([this, s] { handler_.silent(s); }); };
    }
    if (handler_.too_old) {
      watched.too_old = [this](NodeId node, bool gave_way) {
        to_main([this, node, gave_way] { handler_.too_old(node, gave_way); });
      };
    }
    if (handler_.space) {
      watched.space = [this] { to_main([this] { handler_.space(); }); };
    }
    world_.wake();
    ring_->start(std::move(watched));
  }
  Result<void> multicast(Bytes message, membership::Delivery delivery) override {
    world_.wake();
    ++sent_;
    observer_.sends(message);
    auto accepted = ring_->multicast(std::move(message), delivery);
    if (accepted) ++outstanding_;
    return accepted;
  }
  void tell(NodeId member, Bytes message) override {
    world_.wake();
    ++sent_;
    ring_->tell(member, std::move(message));
  }
  void drop_silent(std::uint64_t number) override {
    world_.wake();
    ring_->drop_silent(number);
  }
  void leave() override {
    world_.wake();
    ring_->leave();
  }
  membership::RingStatus status() const override { return ring_->status(); }
  Result<void> set_expected_votes(unsigned votes) override {
    world_.wake();
    return ring_->set_expected_votes(votes);
  }
  Result<void> cancel_wait_for_all() override {
    world_.wake();
    return ring_->cancel_wait_for_all();
  }
  Result<void> set_device_vote(const RingId& view, const membership::QuorumDeviceVote& vote) override {
    world_.wake();
    return ring_->set_device_vote(view, vote);
  }
  Result<void> propose(membership::RingChange::Kind kind, Bytes payload) override {
    world_.wake();
    ++sent_;
    return ring_->propose(kind, std::move(payload));
  }
  void prepared(std::uint64_t id, Result<void> ready,
                std::shared_ptr<const membership::ClusterConfig> config) override {
    world_.wake();
    ++sent_;
    ring_->prepared(id, std::move(ready), std::move(config));
  }
  void set_lead(membership::Lead lead) override {
    world_.wake();  // The write takes ring time.
    ring_->set_lead(lead);
  }
  void set_congested(bool congested) override { ring_->set_congested(congested); }
  bool has_room(std::size_t size) override { return ring_->has_room(size); }
  std::uint64_t sent() const { return sent_; }
  std::uint64_t outstanding() const { return outstanding_; }  // Of its own, not delivered to itself yet.
  std::uint64_t delivered() const { return delivered_; }      // In this view.
  NodeLife self() const { return ring_->self(); }

 private:
  bool behind() const { return !waiting_.empty() || host_.hangs(); }
  void to_main(std::function<void()> event) {
    if (!behind()) return event();
    waiting_.push_back(std::move(event));
    if (waiting_.size() == 1) main_.post([this] { drain(); });
  }
  void drain() {
    while (!waiting_.empty()) {
      waiting_.front()();
      waiting_.pop_front();
    }
  }
  void message(NodeId sender, ByteView m) {
    ++delivered_;
    if (sender == ring_->self().node && outstanding_ > 0) --outstanding_;
    observer_.message(sender, m);
    handler_.message(sender, m);
  }

  World& world_;
  Host& host_;
  Timers& main_;
  std::unique_ptr<membership::RingNode> ring_;
  Observer observer_;
  Handler handler_;
  std::deque<std::function<void()>> waiting_;  // For the main loop.
  std::uint64_t sent_ = 0, outstanding_ = 0, delivered_ = 0;
};

}  // namespace systole::sim
