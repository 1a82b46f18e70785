// For tests: several fencers on a totally ordered bus, in virtual time, with fencing devices that fail, hang,
// lie or answer late as told.
#pragma once

#include <gtest/gtest.h>

#include <csignal>
#include <deque>
#include <queue>

#include "base/fence_plugin.h"
#include "cib/document.h"
#include "stonith/fencer.h"

namespace systole::stonith {

class FakeTime : public Clock, public Timers {
 public:
  // As with a real clock, no two readings are equal.
  Time now() const override { return now_ + ++ahead_; }
  WallTime wall() const override { return WallTime(Seconds(1'700'000'000) + now_.time_since_epoch()); }
  Id after(Duration delay, std::function<void()> fire) override {
    const Id id = ++last_;
    due_.emplace(std::pair(now_ + std::max(delay, Duration::zero()), id), std::move(fire));
    return id;
  }
  void cancel(Id id) override {
    std::erase_if(due_, [&](const auto& item) { return item.first.second == id; });
  }
  void post(std::function<void()> task) override { after(Duration::zero(), std::move(task)); }
  // Everything that falls due within `span`.
  void run(Duration span) {
    const Time end = now_ + span;
    while (!due_.empty() && due_.begin()->first.first <= end) {
      auto first = due_.extract(due_.begin());
      now_ = std::max(now_, first.key().first);
      first.mapped()();
    }
    now_ = end;
  }
  // Nothing runs meanwhile, as on a host that was suspended.
  void stand_still(Duration span) { now_ += span; }

 private:
  Time now_{Seconds(1000)};
  mutable Duration ahead_{};
  Id last_ = 0;
  std::map<std::pair<Time, Id>, std::function<void()>> due_;
};

// Agents that are not like fence_fake: what they say of themselves, below the root.
inline const std::map<std::string, std::string>& special_agents() {
  static const std::map<std::string, std::string> agents{
      {"fence_fabric",
       R"(<parameters><parameter name="port"/></parameters><actions><action name="on"/><action name="off"/>)"
       R"(<action name="status"/><action name="monitor"/></actions>)"},
      {"fence_pill",
       R"(<parameters><parameter name="port"/><parameter name="method"><content default="cycle"/></parameter>)"
       R"(</parameters><actions><action name="on"/><action name="off"/><action name="reboot"/>)"
       R"(<action name="status"/></actions>)"},
      {"fence_board",
       R"(<parameters><parameter name="ip"/><parameter name="plug"/><parameter name="port"/>)"
       R"(<parameter name="port_as_ip"/></parameters><actions><action name="on"/><action name="off"/>)"
       R"(<action name="reboot"/><action name="status"/><action name="monitor"/></actions>)"},
      {"fence_keys", R"(<parameters><parameter name="port"/></parameters><actions><action name="off"/>)"
                     R"(<action name="on" on_target="1" automatic="1"/><action name="status"/></actions>)"},
      {"fence_dump",
       R"(<parameters><parameter name="port"/></parameters><actions><action name="off"/></actions>)"},
  };
  return agents;
}

class FakeFiles : public Files {
 public:
  std::set<std::string> programs{"/usr/sbin/fence_fake", "/usr/sbin/fence_plain", "/bin/power"};
  FakeFiles() {
    for (const auto& [name, metadata] : special_agents()) programs.insert("/usr/sbin/" + name);
  }
  Result<Bytes> read(const std::string& path) override { return fail(Errc::kNotFound, "no {}", path); }
  Result<void> write_atomic(const std::string&, ByteView, unsigned) override { return {}; }
  Result<Status> status(const std::string& path) override {
    if (programs.count(path) == 0) return fail(Errc::kNotFound, "cannot look at {}: no such file", path);
    return Status{1, 0755, 0, false, {}};
  }
  Result<std::vector<std::string>> list(const std::string& directory) override {
    std::vector<std::string> names;
    for (const auto& p : programs) {
      if (p.starts_with(directory + "/")) names.push_back(p.substr(directory.size() + 1));
    }
    return names;
  }
  Result<void> remove(const std::string&) override { return {}; }
  Result<void> make_directory(const std::string&, unsigned) override { return {}; }
};

class FakeRandom : public Random {
 public:
  std::uint64_t next() override { return 12345; }
  void fill(std::span<std::uint8_t> out) override { std::fill(out.begin(), out.end(), std::uint8_t{0}); }
};

// What a device does, by the value of its parameter "name".
struct Behaviour {
  Duration time = Milliseconds(100);
  bool lies = false;                       // Says yes and does nothing.
  bool hangs = false;                      // Power actions never end.
  int fails = 0;                           // So many power actions end with 1 before the first works.
  Duration late{};                         // Added to power actions.
  std::string list{};                      // Answer to the action list.
  std::string complaint = "out of order";  // Of a power action that fails.
  std::map<std::string, int> failing_reads{};  // As `fails`, for status, monitor and list.
  Time refuses_on_until{};                     // As a BMC does after "off".
  std::string password{};                      // Another one ends each action as a plugin's refused login.
};

struct Plant {
  std::map<std::string, Behaviour> devices;
  std::set<std::string> off;                      // "pdu n3": what has no power from that device.
  std::vector<std::string> calls;                 // "n1 pdu off n3", power actions only
  std::map<std::string, std::string> last_order;  // The agent's options for the last of these.
  lrmd::Environment last_environment;             // Of any agent.
  bool metadata_hangs = false, ignores_sigterm = false;
  std::vector<int> signals;         // That the agents got.
  std::vector<std::string> others;  // The same of status, monitor, list.
  std::vector<std::string> refused;  // The same of all actions that had a wrong password.
};

class FakeProcesses : public Processes {
 public:
  FakeProcesses(FakeTime& time, Plant& plant, std::string node)
      : time_(time), plant_(plant), node_(std::move(node)) {}

  Id start(ProcessSpec spec, std::function<void(ProcessResult)> done) override {
    const Id id = ++last_;
    running_[id].done = std::move(done);
    running_[id].output_limit = spec.output_limit;
    plant_.last_environment = {spec.environment.begin(), spec.environment.end()};
    if (spec.argv[0] == "/bin/power") return run_command(id, spec);
    std::map<std::string, std::string> options;
    for (std::size_t at = 0; at < spec.input.size();) {
      const std::size_t end = spec.input.find('\n', at);
      const std::string line = spec.input.substr(at, end - at);
      options[line.substr(0, line.find('='))] = line.substr(line.find('=') + 1);
      at = end + 1;
    }
    run_agent(id, spec.argv[0], options);
    return id;
  }
  void kill(Id id, int signal) override {
    if (running_.count(id) == 0) return;
    plant_.signals.push_back(signal);
    if (signal != SIGKILL && plant_.ignores_sigterm) return;
    time_.cancel(running_[id].timer);
    ProcessResult result;
    result.end = ProcessResult::End::kKilledByUs;
    end_after(id, Milliseconds(1), result);
  }
  std::size_t running() const { return running_.size(); }
  bool dead = false;  // The node has no power: nothing ends any more.

 private:
  struct Running {
    std::function<void(ProcessResult)> done;
    Timers::Id timer = 0;
    std::size_t output_limit = 0;
  };
  void end_after(Id id, Duration delay, ProcessResult result) {
    running_[id].timer = time_.after(delay, [this, id, result = std::move(result)] {
      if (dead) return;
      const auto done = std::move(running_[id].done);
      running_.erase(id);
      done(result);
    });
  }
  void exit_after(Id id, Duration delay, int code, std::string output = {}) {
    ProcessResult result;
    result.code = code;
    result.output_truncated = output.size() > running_[id].output_limit;
    result.output = std::move(output);
    if (result.output_truncated) result.output.resize(running_[id].output_limit);
    end_after(id, delay, std::move(result));
  }
  Id run_command(Id id, const ProcessSpec& spec) {
    std::string call = node_;
    for (std::size_t i = 1; i < spec.argv.size(); ++i) call += " " + spec.argv[i];
    plant_.calls.push_back(call);
    exit_after(id, Milliseconds(10), 0);
    return id;
  }
  void run_agent(Id id, const std::string& program, std::map<std::string, std::string>& o) {
    const std::string action = o["action"], target = o["port"];
    Behaviour& b = plant_.devices[o["name"]];
    if (action == "metadata") {
      if (plant_.metadata_hangs) return;
      if (const auto found = special_agents().find(program.substr(program.rfind('/') + 1));
          found != special_agents().end())
        return exit_after(id, Milliseconds(20), 0, "<resource-agent>" + found->second + "</resource-agent>");
      std::string actions =
          R"(<action name="off"/><action name="on"/><action name="reboot"/><action name="monitor"/>)";
      if (program.ends_with("fake") || program.ends_with("redfish"))
        actions += R"(<action name="status"/><action name="list"/>)";
      return exit_after(
          id, Milliseconds(20), 0,
          R"(<resource-agent name="x"><parameters><parameter name="port"/></parameters><actions>)" + actions +
              "</actions></resource-agent>");
    }
    const std::string call = node_ + " " + o["name"] + " " + action + (target.empty() ? "" : " " + target);
    if (o["password"] != b.password && !b.password.empty()) {
      plant_.refused.push_back(call);
      return exit_after(id, b.time, kExitLoginRefused, "wrong password");
    }
    if (action == "status" || action == "monitor" || action == "list") {
      plant_.others.push_back(call);
      if (b.failing_reads[action]-- > 0) return exit_after(id, b.time, 1, b.complaint);
      const int code = action == "status" && plant_.off.count(o["name"] + " " + target) != 0 ? 2 : 0;
      return exit_after(id, b.time, code, action == "list" ? b.list : "");
    }
    plant_.calls.push_back(call);
    plant_.last_order = o;
    if (b.hangs) return;
    if (action == "on" && time_.now() < b.refuses_on_until) return exit_after(id, b.time, 1, b.complaint);
    if (b.fails > 0) {
      --b.fails;
      return exit_after(id, b.time, 1, b.complaint);
    }
    const std::string feed = o["name"] + " " + target;
    running_[id].timer = time_.after(b.time + b.late, [this, id, &b, action, feed] {
      if (dead) return;
      if (!b.lies && action == "on") plant_.off.erase(feed);
      if (!b.lies && action == "off") plant_.off.insert(feed);
      exit_after(id, Duration::zero(), 0);
    });
  }

  FakeTime& time_;
  Plant& plant_;
  std::string node_;
  std::map<Id, Running> running_;
  Id last_ = 0;
};

// Nodes n1, n2, … with ids 1, 2, …
class TestCluster {
 public:
  struct Node {
    std::string name;
    NodeLife life;
    std::vector<std::string> log;
    std::unique_ptr<FakeProcesses> processes;
    std::unique_ptr<Fencer> fencer;
    std::vector<Outcome> outcomes;
  };

  TestCluster(unsigned count, const std::string& resources, const std::string& topology = "",
              const std::string& constraints = "", Plant with = {})
      : plant(std::move(with)) {
    std::string xml = R"(<cib><configuration><crm_config><cluster_property_set id="p">)"
                      R"(<nvpair id="p-t" name="stonith-timeout" value="20s"/>)"
                      "</cluster_property_set></crm_config><nodes>";
    for (unsigned i = 1; i <= count; ++i) xml += fmt::format(R"(<node id="{0}" uname="n{0}"/>)", i);
    xml += "</nodes><resources>" + resources + "</resources><constraints>" + constraints +
           "</constraints><fencing-topology>" + topology +
           "</fencing-topology></configuration><status/></cib>";
    document = std::make_unique<cib::Document>(cib::Document::parse(xml).value());
    for (unsigned i = 1; i <= count; ++i) boot(i, 1);
    std::vector<unsigned> all;
    for (unsigned i = 1; i <= count; ++i) all.push_back(i);
    view(all);
    time.run(Seconds(1));
  }
  ~TestCluster() { nodes.clear(); }
  TestCluster(const TestCluster&) = delete;
  TestCluster& operator=(const TestCluster&) = delete;

  void boot(unsigned id, std::uint64_t incarnation) {
    auto node = std::make_unique<Node>();
    node->name = "n" + std::to_string(id);
    node->life = {NodeId{id}, Incarnation{incarnation}};
    node->processes = std::make_unique<FakeProcesses>(time, plant, node->name);
    Ports ports;
    ports.clock = &time;
    ports.timers = &time;
    ports.random = &random;
    ports.files = &files;
    ports.processes = node->processes.get();
    Node* raw_node = node.get();
    Fencer::Effects effects;
    effects.multicast = [this, id](Bytes message) -> Result<void> {
      if (refuse_messages) return fail(Errc::kUnavailable, "full");
      const unsigned long generation = generation_;
      time.after(Milliseconds(1), [this, id, generation, message = std::move(message)] {
        if (generation == generation_ || carry_messages_over) deliver(id, message);
      });
      return {};
    };
    effects.outcome = [raw_node](const Outcome& o) { raw_node->outcomes.push_back(o); };
    effects.lacks_carrier = [this, id] { return unplugged.contains(id); };
    effects.store = [this, id](std::string record) { stored[id] = std::move(record); };
    effects.store_owed = [this, id](std::string record) { owed[id] = std::move(record); };
    const Logger log([raw_node](systole::Level, std::string_view,
                                std::string_view line) { raw_node->log.emplace_back(line); },
                     "stonith", systole::Level::kNotice);
    node->fencer = std::make_unique<Fencer>(ports, log, Paths{}, node->life, node->name, std::move(effects));
    node->fencer->restore(stored[id]);
    node->fencer->restore_owed(owed[id]);
    node->fencer->configure(*document);
    nodes[id] = std::move(node);
  }
  // Members of the one view that counts. Others hear nothing.
  void view(const std::vector<unsigned>& ids) {
    ++generation_;
    members_ = ids;
    membership::View v;
    v.id = {generation_, NodeId{ids.front()}};
    v.level = level;
    std::vector<std::string> names;
    for (const unsigned id : ids) {
      v.members.push_back(nodes[id]->life);
      names.push_back(nodes[id]->name);
    }
    for (const unsigned id : ids) nodes[id]->fencer->on_view(v, names);
  }
  void deliver(unsigned sender, const Bytes& message) {
    const auto to = members_;
    if (std::find(to.begin(), to.end(), sender) == to.end()) return;
    delivered.emplace_back(sender, message);
    for (const unsigned id : to) {
      nodes[id]->fencer->on_message(NodeId{sender}, message);
      const auto sound = nodes[id]->fencer->check_invariants();
      if (!sound) ADD_FAILURE() << "n" << id << ": " << sound.error().message;
    }
  }
  void set_property(const std::string& name, const std::string& value) {
    std::string xml = cib::to_xml(document->root());
    xml.insert(xml.find("</cluster_property_set>"),
               fmt::format(R"(<nvpair id="p-{0}" name="{0}" value="{1}"/>)", name, value));
    document = std::make_unique<cib::Document>(cib::Document::parse(xml).value());
    for (const auto& [id, node] : nodes) node->fencer->configure(*document);
  }
  void take_turns() { set_property("stonith-head-start", "turns"); }
  Request request(const std::string& target, const std::string& action = "off") {
    Request r;
    r.target = target;
    r.life = {NodeId{static_cast<unsigned>(std::stoul(target.substr(1)))}, Incarnation{1}};
    r.action = action;
    r.timeout = Seconds(20);
    r.origin = "test";
    return r;
  }
  // Asks on `node`, remembers the answer.
  void fence(unsigned node, const Request& r) {
    nodes[node]->fencer->fence(r, [this](const Outcome& o) { answers.push_back(o); });
  }

  FakeTime time;
  FakeFiles files;
  FakeRandom random;
  Plant plant;
  std::unique_ptr<cib::Document> document;
  std::map<unsigned, std::unique_ptr<Node>> nodes;
  std::vector<Outcome> answers;
  std::vector<std::pair<unsigned, Bytes>> delivered;  // All messages, with who sent them.
  std::set<unsigned> unplugged;                       // Nodes without a carrier.
  std::map<unsigned, std::string> stored, owed;       // By node; it outlasts boot().
  std::uint8_t level = membership::kLevels.newest;
  bool refuse_messages = false;
  bool carry_messages_over = false;  // What was sent in a view and not delivered comes in the next.

 private:
  std::vector<unsigned> members_;
  unsigned long generation_ = 0;
};

// A stonith primitive of type fence_fake (or another), with parameters "a=1 b=2".
inline std::string device(const std::string& id,
                          const std::vector<std::pair<std::string, std::string>>& parameters,
                          const std::string& type = "fence_fake", const std::string& meta = "") {
  std::string xml =
      fmt::format(R"(<primitive id="{0}" class="stonith" type="{1}"><instance_attributes id="{0}-a">)"
                  R"(<nvpair id="{0}-name" name="name" value="{0}"/>)",
                  id, type);
  for (const auto& [name, value] : parameters) {
    xml += fmt::format(R"(<nvpair id="{0}-{1}" name="{1}" value="{2}"/>)", id, name, value);
  }
  return xml + "</instance_attributes>" + meta + "</primitive>";
}

}  // namespace systole::stonith
