// For tests and a fuzz target: one RemoteNode, and Connections to it over links in memory, with one CIB.
#pragma once

#include <deque>

#include "controller/actions.h"
#include "controller/records/properties.h"
#include "controller/remote/connection.h"
#include "controller/remote/remote_node.h"
#include "controller/testing/test_ports.h"

namespace systole::controller {

class RemotePair : public Dialer, public Processes {
 public:
  // One side of a link.
  struct End {
    Link::Events events;
    std::weak_ptr<End> other;
    bool open = true, reading = true;
    std::deque<std::string> queue{};      // On a slow link: what it has sent, and has not arrived.
    std::size_t queued = 0, carried = 0;  // Bytes: all of that, and those of its first that have arrived.
  };

  RemotePair() {
    member.ports = {&loop, &loop, &random_, nullptr, &files_, this};
    member.dialer = this;
    member.document = [this]() -> const cib::Document& { return document; };
    member.submit = [this](const cib::Op& op, const cib::Replica::Done& done) {
      loop.after(commit_takes, [this, op, done] { done(cib::apply(document, op)); });
    };
    member.when_all_know = [](const std::function<void()>& then) { then(); };
    member.runs_managed = [](const std::string&) { return false; };
    member.unrecorded = [this](const wire::ActionResult& result) { answers.push_back(result); };
    member.waiting = [](const wire::Waiting&) {};
    member.finished = [](const Recorded&) {};
    member.request = [this](const RemoteAddress&, const std::string& request, const RemoteAnswer& answer) {
      ++requests;
      answer("to " + request);
    };
    member.lost = [this](const std::string&, const std::string& why) { losses.push_back(why); };
    member.released = [this](const std::string&) { losses.emplace_back("released"); };
    restart();
  }

  void restart() {
    node.emplace(
        RemoteNode::Parts{member.ports, node_log, {}, {}, [this] { stopped = true; }, false, start_state});
  }

  std::unique_ptr<Connection> connect(std::uint64_t token, const std::string& name = "r1") {
    auto made = std::make_unique<Connection>(member, RemoteAddress{name, name}, token, Seconds(1),
                                             [](const auto&) {});
    loop.run_for(Milliseconds(20));
    return made;
  }

  static wire::ToRemote::Orders order(const std::string& task, int number, std::uint32_t interval_ms = 0) {
    wire::ToRemote::Orders orders;
    wire::Action& action = *orders.add_orders()->mutable_action();
    action.set_node_name("r1");
    action.set_resource("app");
    action.set_agent_class("lsb");
    action.set_type("app");
    action.set_task(task);
    action.set_id(number);
    action.set_interval_ms(interval_ms);
    action.set_timeout_ms(60'000);
    orders.mutable_orders(0)->set_transition_key(transition_key(action, 1, "dc"));
    return orders;
  }

  pugi::xml_node state() const { return node_state(document, std::string_view("r1")); }
  // "start 0": the operation and the op-status of an entry of `app`; empty if there is none.
  std::string entry(const std::string& id) const {
    const pugi::xml_node op = state().select_node(("lrm/*/*/*[@id='app_" + id + "']").c_str()).node();
    return op ? fmt::format("{} {}", op.attribute("operation").value(), op.attribute("op-status").value())
              : "";
  }
  // As if the other side of the newest link had sent it.
  void inject(bool to_member, const std::string& bytes) const {
    if (const auto end = (to_member ? member_end_ : remote_end_).lock(); end && end->open)
      Link::Events(end->events).received(bytes);
  }

  bool member_reads() const { return member_end_.lock()->reading; }

  std::unique_ptr<Link> dial(const RemoteAddress&, Link::Events events) override {
    const auto near = std::make_shared<End>(End{std::move(events)});
    member_end_ = near;
    node->accept("member", [&](Link::Events its) {
      const auto far = std::make_shared<End>(End{std::move(its), near});
      near->other = remote_end_ = far;
      return std::make_unique<MemoryLink>(*this, far);
    });
    deliver(near, [](const Link::Events& to) { to.opened(); });
    return std::make_unique<MemoryLink>(*this, near);
  }

  Id start(ProcessSpec spec, std::function<void(ProcessResult)> done) override {
    ran.push_back(spec.argv.back());
    loop.after(agent_takes, [this, done = std::move(done)] { done({.code = agent_exit}); });
    return ran.size();
  }
  void kill(Id, int) override {}

  TestLoop loop;
  cib::Document document = cib::Document::empty();
  Connection::Parts member;
  Duration commit_takes = Milliseconds(2), agent_takes = Milliseconds(10);
  int agent_exit = 0;
  bool cut = false, stopped = false;  // `cut`: nothing arrives.
  std::size_t bytes_per_second = 0;   // In each direction. 0: any message takes 1 ms.
  std::size_t most_queued = 0;        // Bytes that have ever waited at one end.
  Logger node_log;
  lrmd::StartState start_state = lrmd::StartState::kDefault;
  unsigned requests = 0;
  std::vector<std::string> ran, losses;
  std::vector<wire::ActionResult> answers;

 private:
  class MemoryLink : public Link {
   public:
    MemoryLink(RemotePair& pair, std::shared_ptr<End> end) : pair_(pair), end_(std::move(end)) {}
    ~MemoryLink() override {
      pair_.deliver(end_->other, [](const Events& to) { to.closed("it closed the connection"); });
    }
    MemoryLink(const MemoryLink&) = delete;
    MemoryLink& operator=(const MemoryLink&) = delete;
    void send(const google::protobuf::MessageLite& message) override {
      std::string bytes = message.SerializeAsString();
      if (pair_.bytes_per_second == 0)
        return pair_.deliver(end_->other, [bytes](const Events& to) { to.received(bytes); });
      end_->queued += bytes.size();
      pair_.most_queued = std::max(pair_.most_queued, end_->queued);
      end_->queue.push_back(std::move(bytes));
      if (end_->queue.size() == 1) pair_.carry(end_);
    }
    std::size_t queued() const override { return end_->queued; }
    void set_reading(bool reading) override { end_->reading = reading; }
    void finish() override { end_->open = false; }

   private:
    RemotePair& pair_;
    std::shared_ptr<End> end_;
  };

  // Moves the next bytes of a slow link.
  void carry(const std::shared_ptr<End>& from) {
    const std::size_t step = std::min<std::size_t>(from->queue.front().size() - from->carried, 16384);
    loop.after(Duration(Seconds(1)) * step / bytes_per_second, [this, weak = std::weak_ptr(from), step] {
      const auto end = weak.lock();
      if (!end || cut) return;
      end->queued -= step;
      end->carried += step;
      if (end->carried < end->queue.front().size()) {
        deliver(end->other, [](const Link::Events& events) { events.arriving(); });
        return carry(end);
      }
      deliver(end->other, [bytes = std::move(end->queue.front())](const Link::Events& events) {
        events.received(bytes);
      });
      end->queue.pop_front();
      end->carried = 0;
      if (!end->queue.empty()) carry(end);
      if (end->events.sent) end->events.sent();
    });
  }

  void deliver(const std::weak_ptr<End>& to, const std::function<void(const Link::Events&)>& event) {
    if (cut) return;
    loop.after(Milliseconds(1), [to, event] {
      if (const auto end = to.lock(); end && end->open) event(end->events);
    });
  }

  TestRandom random_{NodeLife{}};
  TestFiles files_;
  std::weak_ptr<End> member_end_, remote_end_;

 public:
  std::optional<RemoteNode> node;  // Last, because it uses the rest until it is destroyed.
};

}  // namespace systole::controller
