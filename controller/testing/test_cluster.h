// For tests: whole Nodes in one process, on a clock that the test moves, a ring that keeps a perfect order,
// and a world of services that says what is true. The planner is a small one of the tests' own: probes, one
// instance of each primitive on the lowest usable node, fencing before recovery, orderly stops. A test may
// give the DC another.
#pragma once

#include <gtest/gtest.h>

#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "base/lifetime.h"
#include "controller/inputs/input_note.h"
#include "controller/node.h"
#include "controller/testing/test_ports.h"

namespace systole::controller {

// A host's own clock: wrong by as much as a test says.
class HostClock : public Clock {
 public:
  explicit HostClock(const TestLoop& loop) : loop_(loop) {}
  Time now() const override { return loop_.now(); }
  WallTime wall() const override { return loop_.wall() + wrong; }
  Duration wrong{};

 private:
  const TestLoop& loop_;
};

// Timers that die with their node's life.
class LifeTimers : public Timers {
 public:
  explicit LifeTimers(TestLoop& loop) : loop_(loop) {}
  Id after(Duration delay, std::function<void()> fire) override {
    return loop_.after(delay, [alive = alive_.watch(), fire = std::move(fire)] {
      if (alive) fire();
    });
  }
  void cancel(Id id) override { loop_.cancel(id); }
  void post(std::function<void()> task) override { after(Duration::zero(), std::move(task)); }
  void end() { alive_.end(); }

 private:
  TestLoop& loop_;
  Lifetime alive_;
};

class TestCluster {
 public:
  struct Host;

  explicit TestCluster(unsigned nodes);
  ~TestCluster();
  TestCluster(const TestCluster&) = delete;
  TestCluster& operator=(const TestCluster&) = delete;

  void boot(const std::string& name);          // A new life of its daemon.
  void boot_mute(const std::string& name);     // One that is a member of the ring and says nothing more.
  void crash(const std::string& name);         // The machine: services gone, no goodbye.
  void crash_daemon(const std::string& name);  // Services go on.
  void partition(const std::vector<std::vector<std::string>>& parts);  // Views of exactly these.
  // Until the next view only this node gets safe messages. The others get them while their view ends.
  void delay_safe_messages(const std::string& except);
  void give_vote(const std::string& to, bool given);  // A quorum device's, to the part of this node.
  void clock_is_wrong(const std::string& node, Duration by);
  void run_for(Duration span) { loop.run_for(span); }
  // Until every live node is synced and the DC of each view is idle; false after `most`.
  bool settle(Duration most = Seconds(60));

  Node& node(const std::string& name);
  bool up(const std::string& name) const;
  // By any live node: applies, or fails the test.
  void change(cib::Op op);
  void configure(const std::string& section, const std::string& xml);
  void primitive(const std::string& id, Milliseconds monitor = Milliseconds(0));
  std::string query(const std::string& on, const std::string& xpath);  // "" when nothing matches.
  std::string state(const std::string& of, const char* attribute, const std::string& seen_by);

  // The truth.
  std::set<std::string> running(const std::string& node) const;
  std::set<std::string> where(const std::string& resource) const;
  void fails_next(const std::string& node, const std::string& resource, const std::string& action, int rc);
  void dies(const std::string& node, const std::string& resource);

  TestLoop loop;
  Duration agent_takes{Milliseconds(20)};
  Duration fencing_takes{Milliseconds(30)};
  int fence_exit = 0;
  std::vector<std::string> ran;     // "n1 r start"
  std::vector<std::string> fenced;  // Names, as devices were asked.
  bool fence_lies = false;          // They say that they did it.
  std::set<std::string> hanging;    // "n1 r stop": never ends.
  std::set<std::string> failing;    // "n1 r promote": fails each time. "n1 tcp://a:1": that check does.
  std::function<void()> planning;   // Told when a plan is asked for, which takes 2 ms.
  bool twice = false;               // A resource was active on two hosts with power.
  std::set<std::string> cloned;     // Resources that may be.
  std::function<pengine::Plan(const cib::Document&, WallTime)> planner;  // Empty: the tests' own.
  std::map<std::string, Duration> takes;     // "r promote": instead of agent_takes.
  std::map<std::string, std::string> wired;  // The node on an outlet, if it is another one.
  std::map<std::string, lrmd::HostSettings> settings;  // Of each node's next daemon.
  std::vector<InputNote> inputs;             // What the DCs wanted saved.
  // Told when an agent is called, with its environment.
  using Environment = std::map<std::string, std::string>;
  std::function<void(const std::string& node, const std::string& resource, const std::string& action,
                     Environment)>
      called;

 private:
  friend struct Host;
  class Ring;
  class Member;
  class Agents;
  class Planner;
  void note_start(const std::string& resource);
  std::map<std::string, std::unique_ptr<Host>> hosts_;
  std::set<std::string> outlets_off_;
  std::unique_ptr<Ring> ring_;
  membership::ClusterConfig config_;
};

}  // namespace systole::controller
