// For tests: machines n1, n2, ... with files, units and a model of the daemon, reached through the real wire
// encoding. The model fails the test where a real cluster would fence a node or have two quorums.
#pragma once

#include <gtest/gtest.h>

#include <algorithm>
#include <map>
#include <set>

#include "base/directories.h"
#include "cli/crm/bootstrap/arguments.h"
#include "cli/crm/bootstrap/remote.h"
#include "lrmd/remote_keys.h"

namespace systole::crm::bootstrap {

inline const std::string kFakeConf = "/etc/corosync/corosync.conf", kFakeKey = "/etc/corosync/authkey";
inline const std::string kFakeCa = "/etc/corosync/qdevice/net/tls/ca.pem";

struct FakeMachine {
  HostFacts facts;
  std::map<std::string, std::string> files;
  std::set<std::string> unreadable;  // Paths.
  std::set<std::string> state;  // File names.
  std::map<std::string, UnitState> units;
  std::optional<ConfFile> loaded;  // By the running daemon.
  std::string loaded_key;
  std::string corosync_conf;  // What its running Corosync uses.
  std::int64_t clock_ahead_ms = 0;
  bool reachable = true, firewalled = false, port_taken = false, isolated = false, crashes = false,
       reads_sbd_slots = false, locked = false;
  std::vector<std::string> probes;
  std::map<std::string, std::string> replica_keys;  // By the replica's name.
  std::optional<std::string> arbitrates;  // If it runs an arbitrator: what that lists of the cluster.
  std::string installation;               // Of its arbitrator. Another one accepts other certificates.
  bool refuses_nodes = false, withholds_vote = false;  // Its arbitrator does.
  std::string loaded_ca;                               // By the running daemon.
  std::map<std::string, std::string> disks;  // Paths, and the names of the site's disks to which they lead.
  std::set<std::string> watchdogs{"/dev/watchdog"};
  Time absent_until{};  // Its daemon runs, but does not answer yet.
};

class FakeSite final : public Environment {
 public:
  FakeSite() {
    for (int number = 1; number <= 4; ++number) {
      const std::string name = fmt::format("n{}", number);
      FakeMachine& machine = machines[name];
      machine.facts = {name, true, true, kFakeConf, kFakeKey, {}, "eth0"};
      for (int net = 0; net < 2; ++net)
        machine.facts.addresses.push_back(
            {fmt::format("eth{}", net), fmt::format("10.0.{}.{}", net, number)});
      machine.units[kUnit].installed = true;
      machine.units[kCorosyncUnit] = {};
      machine.units[kRemoteUnit].installed = true;
    }
  }

  // Runs `crm cluster WORDS` on a machine. Returns the error message; empty: success.
  std::string run(const std::string& where, const std::vector<std::string>& words, bool force = false) {
    auto command = parse_command(words.front(), {words.begin() + 1, words.end()});
    if (!command) return command.error().message;
    command->flags.force = command->flags.force || force;
    return run_parsed(where, *command);
  }
  std::string run_parsed(const std::string& where, const ParsedCommand& command) {
    here_ = where;
    calls = 0;
    Operation op(*this, command.flags);
    const auto done = op.run([&] { return command.run(op); });
    check_one_quorum();
    return done ? "" : done.error().message;
  }

  // Everything that a failed command must leave as it was.
  std::string snapshot() const {
    std::string text;
    for (const auto& [name, machine] : machines) {
      text += fmt::format("{}: enabled {}, state {}, runs with {}\n", name, machine.units.at(kUnit).enabled,
                          fmt::join(machine.state, " "), machine.loaded ? machine.loaded->text() : "nothing");
      text += fmt::format("Corosync: enabled {}, runs with {}\n", machine.units.at(kCorosyncUnit).enabled,
                          machine.corosync_conf);
      if (machine.loaded) text += fmt::format("Trusts: {}\n", machine.loaded_ca);
      const UnitState& remote = machine.units.at(kRemoteUnit);
      text += fmt::format("Remote: enabled {}, active {}\n", remote.enabled, remote.active);
      for (const auto& [path, content] : machine.files) text += fmt::format("{}: {}\n", path, content);
    }
    for (const auto& [key, nodes] : cib_nodes)
      for (const auto& [name, machine] : machines)
        if (machine.loaded && machine.loaded_key == key)
          text += fmt::format("CIB: {}\n", fmt::join(nodes, " "));
    return text;
  }

  std::vector<std::string> members_with(const FakeMachine& machine) const {
    std::vector<std::string> members;
    for (const auto& [name, other] : machines) {
      if (!machine.loaded || !other.loaded || other.loaded_key != machine.loaded_key) continue;
      const bool listed = machine.loaded->config().find(name) != nullptr &&
                          other.loaded->config().find(machine.facts.name) != nullptr;
      if (&other == &machine || (listed && !other.isolated && !machine.isolated)) members.push_back(name);
    }
    return members;
  }

  bool quorate(const FakeMachine& machine) const {
    if (!machine.loaded) return false;
    const auto& config = machine.loaded->config();
    const std::size_t members = members_with(machine).size();
    if (config.quorum.two_node) return members == 2 || had_quorum.contains(machine.facts.name);
    return 2 * members > expected_votes.value_or(config.nodes.size());
  }

  void check_one_quorum() {
    for (const auto& [name, machine] : machines) {
      if (!quorate(machine)) continue;
      had_quorum.insert(name);
      for (const auto& [other_name, other] : machines) {
        if (!quorate(other) || other.loaded_key != machine.loaded_key) continue;
        EXPECT_EQ(members_with(machine), members_with(other))
            << "split brain: " << name << ", " << other_name;
      }
    }
  }

  std::unique_ptr<Host> local_host() override { return remote_host(here_); }
  std::unique_ptr<Host> remote_host(const std::string& destination) override;
  // The script is the one that sets up an arbitrator.
  Result<std::string> run_script(const std::string& destination, const std::string&) override {
    std::optional<std::string>& listed = machines.at(destination).arbitrates;
    listed = listed.value_or("");
    return fmt::format(
        "== connected\n{0}== ca.pem\nca.pem of {1}\n== cert.pem\ncert.pem of {1}\n== key.pem\nkey.pem of "
        "{1}\n",
        *listed, destination + machines.at(destination).installation);
  }
  Time now() override { return now_; }
  void sleep(Duration time) override { now_ += time; }
  bool interrupted() override {
    if (interrupt_in < 0) return false;
    return interrupt_in-- == 0;
  }
  Result<std::string> random_bytes(std::size_t) override { return fmt::format("key{:016}", ++keys_); }
  void info(const std::string& message) override { output += message + "\n"; }
  void warn(const std::string& message) override { output += "WARNING: " + message + "\n"; }
  Result<void> confirm(const std::string&) override {
    return agrees ? Result<void>() : fail(Errc::kCancelled, "Cancelled");
  }
  Result<void> approve(const std::vector<std::string>& nodes, Switch what) override {
    output += fmt::format("checked {} nodes{}\n", nodes.size(),
                          what == Switch::kStopQuorum ? " for lost quorum" : "");
    return {};
  }

  std::map<std::string, FakeMachine> machines;
  std::map<std::string, SbdDiskState> disks;
  bool agrees = false;                                     // To every question.
  std::int64_t sbd_timeout = 0, watchdog_timeout = 0;      // In the CIB; 0: not there.
  std::map<std::string, std::set<std::string>> cib_nodes;  // By cluster key.
  std::set<std::string> lost, busy, had_quorum;
  std::map<std::string, std::string> connections;  // The host of each remote node.
  std::optional<std::size_t> expected_votes;
  CibSummary cib;  // Without nodes.
  std::string output;
  std::function<void()> on_key_change = [] {};  // Of a key for remote nodes.

  enum class Fault { kRefused, kReplyLost, kKilled };  // kKilled: all later calls fail too.
  Fault fault = Fault::kRefused;
  int failing_call = -1, calls = 0, interrupt_in = -1;
  std::int64_t clock_ms = 1'700'000'000'000;

 private:
  std::string here_;
  Time now_{};
  int keys_ = 0;
};

class FakeHost final : public Host {
 public:
  FakeHost(FakeSite& site, FakeMachine& machine) : site_(site), machine_(machine) {}

  Result<HostFacts> facts() override { return machine_.facts; }
  Result<std::int64_t> clock_ms() override { return ++site_.clock_ms + machine_.clock_ahead_ms; }
  Result<bool> try_lock() override { return !machine_.locked; }
  Result<std::vector<std::string>> resolve(const std::string& name) override {
    if (site_.machines.contains(name)) return std::vector{site_.machines[name].facts.addresses[0].address};
    return name.starts_with("10.") ? std::vector{name} : std::vector<std::string>{};
  }
  Result<std::string> source_address(const std::string& address) override {
    return machine_.facts.addresses[address.starts_with("10.0.1.") ? 1 : 0].address;
  }
  Result<void> listen(const std::vector<Endpoint>& endpoints) override {
    if (!endpoints.empty() && (machine_.port_taken || machine_.loaded)) return fail(Errc::kIo, "port in use");
    return {};
  }
  Result<void> send_probe(const Endpoint& to, const std::string& text) override {
    FakeMachine& target = site_.machines["n" + to.address.substr(to.address.size() - 1)];
    if (!target.firewalled) target.probes.push_back(text);
    return {};
  }
  Result<std::vector<std::string>> received_probes() override { return std::exchange(machine_.probes, {}); }

  Result<FileContent> read(const std::string& path) override {
    if (machine_.unreadable.contains(path)) return fail(Errc::kDenied, "cannot read {}", path);
    return machine_.files.contains(path) ? FileContent(machine_.files[path]) : FileContent();
  }
  Result<void> write(const std::string& path, const FileContent& content, unsigned mode) override {
    if (path == lrmd::kRemoteKeyPath) {
      EXPECT_EQ(mode & 0137U, 0U);
    } else {
      EXPECT_EQ(mode,
                path.starts_with(kFakeKey) || path.find("/key.pem") != std::string::npos ? 0400U : 0644U)
          << path;
    }
    machine_.files.erase(path);
    if (content) machine_.files[path] = *content;
    return {};
  }
  Result<bool> save_state(const std::string& tag) override {
    EXPECT_FALSE(machine_.loaded);
    std::set<std::string> saved;
    for (const std::string& name : machine_.state)
      saved.insert(name.starts_with("saved-") ? name : fmt::format("saved-{}.{}", tag, name));
    return std::exchange(machine_.state, saved) != saved;
  }
  Result<void> restore_state(const std::string& tag) override {
    std::set<std::string> restored;
    for (const std::string& name : machine_.state)
      restored.insert(name.starts_with("saved-" + tag) ? name.substr(tag.size() + 7) : name);
    machine_.state = restored;
    return {};
  }
  Result<void> discard_state() override {
    EXPECT_FALSE(machine_.loaded);
    std::erase_if(machine_.state, [](const std::string& name) { return !name.starts_with("saved-"); });
    return {};
  }

  Result<UnitState> unit(const std::string& name) override { return machine_.units[name]; }
  Result<void> service(ServiceAction action) override {
    UnitState& state = machine_.units[kUnit];
    if (action == ServiceAction::kEnable || action == ServiceAction::kDisable)
      state.enabled = action == ServiceAction::kEnable;
    if (action == ServiceAction::kStart && !machine_.loaded && !machine_.crashes) {
      const auto settings = machine_.files.find(SYSTOLE_ENVIRONMENT_FILE);
      machine_.reads_sbd_slots = settings != machine_.files.end() &&
                                 settings->second.find("SYSTOLE_SBD_DEVICE") != std::string::npos;
      start();
    }
    if (action == ServiceAction::kStop) {
      machine_.loaded.reset();
      site_.had_quorum.erase(machine_.facts.name);
    }
    state.active = machine_.loaded.has_value();
    site_.check_one_quorum();
    return {};
  }
  Result<void> corosync(CorosyncAction action) override {
    using enum CorosyncAction;
    UnitState& state = machine_.units[kCorosyncUnit];
    EXPECT_FALSE(action == kStop && machine_.loaded) << "the node would be fenced";
    if (action == kStart && !state.active) machine_.corosync_conf = machine_.files[kFakeConf];
    if (action == kStop) machine_.corosync_conf.clear();
    if (action == kStart || action == kStop) state.active = action == kStart;
    if (action == kEnable || action == kDisable) state.enabled = action == kEnable;
    if (action == kRequire) machine_.files[kCorosyncRequirement] = "link";
    if (action == kRelease || action == kDisable) machine_.files.erase(kCorosyncRequirement);
    return {};
  }
  Result<std::string> service_log() override { return "the daemon's last words"; }

  Result<DaemonState> daemon() override {
    if (!machine_.loaded || site_.now() < machine_.absent_until) return DaemonState{};
    const auto& config = machine_.loaded->config();
    const auto members = site_.members_with(machine_);
    return DaemonState{true,
                       true,
                       site_.quorate(machine_),
                       config.quorum.two_node ? 1 : static_cast<unsigned>(config.nodes.size() / 2 + 1),
                       static_cast<unsigned>(members.size()),
                       members};
  }
  Result<std::vector<std::string>> members_with_device_vote() override {
    std::vector<std::string> names = site_.members_with(machine_);
    std::erase_if(names, [&](const std::string& name) {
      const FakeMachine& member = site_.machines[name];
      const FakeMachine* arbitrator = arbitrator_of(*member.loaded);
      return !accepts(*member.loaded, member.loaded_ca) || arbitrator->withholds_vote;
    });
    return names;
  }
  Result<bool> conf_differs() override { return machine_.loaded->text() != machine_.files[kFakeConf]; }
  Result<CibSummary> cib() override {
    if (!machine_.loaded) return fail(Errc::kUnavailable, "not running");
    CibSummary summary = site_.cib;
    for (const std::string& name : site_.cib_nodes[machine_.loaded_key])
      summary.nodes.push_back(
          {name, "", is_member(name), site_.lost.contains(name), site_.busy.contains(name)});
    return summary;
  }
  Result<void> reload() override {
    auto conf = ConfFile::parse(machine_.files[kFakeConf]);
    if (!conf || !site_.quorate(machine_)) return fail(Errc::kInvalidConfig, "reload refused");
    const auto members = site_.members_with(machine_);
    for (const std::string& name : members)
      if (site_.machines[name].files[kFakeConf] != conf->text() || conf->config().find(name) == nullptr)
        return fail(Errc::kInvalidConfig, "reload refused by {}", name);
    const FakeMachine* arbitrator = arbitrator_of(*conf);
    const bool is_new = arbitrator != nullptr && arbitrator != arbitrator_of(*machine_.loaded);
    for (const std::string& name : members)
      if (is_new && !accepts(*conf, ca_of(site_.machines[name])))
        return fail(Errc::kUnavailable, "the arbitrator refuses {}", name);
    for (const std::string& name : members) {
      site_.machines[name].loaded = *conf;
      site_.machines[name].loaded_ca = ca_of(site_.machines[name]);
      if (conf->over_corosync()) site_.machines[name].corosync_conf = conf->text();
    }
    for (const ConfiguredNode& node : conf->config().nodes)
      site_.cib_nodes[machine_.loaded_key].insert(node.name);
    site_.check_one_quorum();
    if (is_new && arbitrator->withholds_vote) return fail(Errc::kTimeout, "reloaded, but no vote");
    return {};
  }
  Result<void> forget_node(const std::string& name) override {
    EXPECT_EQ(machine_.loaded->config().find(name), nullptr) << name << " would be fenced as an unseen node";
    EXPECT_FALSE(site_.lost.contains(name) || site_.busy.contains(name)) << "resources would run twice";
    site_.cib_nodes[machine_.loaded_key].erase(name);
    return {};
  }

  Result<void> give_to_daemon(const std::string&) override { return {}; }
  Result<void> remote_service(ServiceAction action) override {
    using enum ServiceAction;
    UnitState& state = machine_.units[kRemoteUnit];
    (action == kStart || action == kStop ? state.active : state.enabled) =
        action == kStart || action == kEnable;
    return {};
  }
  Result<void> connect(const std::string& host, unsigned) override {
    FakeMachine& target = site_.machines[host];
    if ((target.units[kRemoteUnit].active || target.arbitrates) && !target.firewalled) return {};
    return fail(Errc::kIo, "no answer");
  }
  Result<RemoteNodeState> remote_node(const std::string& name) override {
    if (!site_.connections.contains(name)) return RemoteNodeState{};
    return RemoteNodeState{true, true, false, site_.connections[name], std::to_string(kRemotePort)};
  }
  Result<void> add_connection(const std::string& name, const std::string& server) override {
    const std::string& shared = machine_.files[lrmd::kRemoteKeyPath];
    EXPECT_TRUE(connect(server, kRemotePort)) << "the node would be fenced";
    EXPECT_EQ(site_.machines[server].files[lrmd::kRemoteKeyPath],
              lrmd::KeyFile::parse(Bytes(shared.begin(), shared.end()))->own_file(name));
    EXPECT_TRUE(site_.connections.emplace(name, server).second);
    return {};
  }
  Result<std::string> remote_key_path() override { return lrmd::kRemoteKeyPath; }
  Result<void> write_remote_key(const std::string& path, const FileContent& content,
                                const std::string& model) override {
    EXPECT_TRUE(machine_.files.contains(model));
    machine_.files.erase(path);
    if (content) machine_.files[path] = *content;
    site_.on_key_change();
    return {};
  }
  Result<SbdDiskState> sbd_disk(const std::string& path) override {
    if (!machine_.disks.contains(path)) return fail(Errc::kNotFound, "{} cannot be opened", path);
    return site_.disks.at(machine_.disks.at(path));
  }
  Result<void> write_sbd_header(const std::string& path, const SbdHeaderChange& change) override {
    SbdDiskState& disk = site_.disks.at(machine_.disks.at(path));
    if (!change.random.empty()) disk = {SbdDiskState::Content::kSbd, "uuid of " + machine_.disks.at(path)};
    disk.watchdog = change.watchdog;
    disk.msgwait = change.msgwait;
    return {};
  }
  Result<std::string> find_watchdog(const std::string& name) override {
    if (name == "softdog") return "/dev/watchdog1";
    if (machine_.watchdogs.contains(name)) return name;
    return fail(Errc::kNotFound, "there is no watchdog {}", name);
  }
  Result<void> add_sbd_device(std::int64_t timeout) override {
    site_.sbd_timeout = timeout;
    return {};
  }
  Result<void> set_first_defaults() override { return {}; }
  Result<void> ask_for_watchdog(std::int64_t timeout) override {
    site_.watchdog_timeout = timeout;
    return {};
  }
  Result<std::vector<std::string>> sbd_readers() override {
    std::vector<std::string> nodes;
    for (const auto& [name, machine] : site_.machines)
      if (machine.loaded && machine.reads_sbd_slots) nodes.push_back(name);
    return nodes;
  }
  Result<void> enlist(const std::string&) override { return fail(Errc::kUnsupported, "no rolls"); }
  Result<void> cut_off(unsigned) override { return fail(Errc::kUnsupported, "no drills"); }
  Result<std::vector<TreeEntry>> list(const std::string&) override { return fail(Errc::kUnsupported, "no"); }
  Result<TreeEntry> fetch(const TreeEntry&) override { return fail(Errc::kUnsupported, "no"); }
  Result<void> place(const TreeEntry&) override { return fail(Errc::kUnsupported, "no"); }
  Result<void> kill_service(const std::string&) override { return fail(Errc::kUnsupported, "no drills"); }
  Result<void> renew_replica_keys(const std::string& key_path, const std::string& node) override {
    const std::string& key = machine_.files[key_path];
    for (auto& [replica, file] : machine_.replica_keys)
      file = lrmd::KeyFile::parse(Bytes(key.begin(), key.end()))->for_replicas_on(node).own_file(replica);
    site_.on_key_change();
    return {};
  }

 private:
  bool is_member(const std::string& name) const {
    return std::ranges::count(site_.members_with(machine_), name) > 0;
  }

  static std::string ca_of(const FakeMachine& machine) {
    return machine.files.contains(kFakeCa) ? machine.files.at(kFakeCa) : "";
  }
  const FakeMachine* arbitrator_of(const ConfFile& conf) const {
    const auto found = site_.machines.find(conf.config().quorum.device.host);
    return conf.config().quorum.device_votes && found != site_.machines.end() ? &found->second : nullptr;
  }
  bool accepts(const ConfFile& conf, const std::string& ca) const {
    const FakeMachine* arbitrator = arbitrator_of(conf);
    return arbitrator != nullptr && !arbitrator->refuses_nodes &&
           ca == fmt::format("ca.pem of {}{}\n", arbitrator->facts.name, arbitrator->installation);
  }

  void start() {
    ASSERT_TRUE(machine_.files.contains(kFakeConf) && machine_.files.contains(kFakeKey));
    EXPECT_FALSE(machine_.state.contains("foreign-journal")) << "an old CIB could supersede the cluster's";
    machine_.loaded = ConfFile::parse(machine_.files[kFakeConf]).value();
    if (machine_.loaded->over_corosync()) {
      EXPECT_EQ(machine_.corosync_conf, machine_.loaded->text());
    }
    machine_.loaded_key = machine_.files[kFakeKey];
    machine_.loaded_ca = ca_of(machine_);
    machine_.state.insert("journal");
    if (machine_.loaded->config().nodes.size() == 1)
      site_.cib_nodes[machine_.loaded_key].insert(machine_.facts.name);
  }

  FakeSite& site_;
  FakeMachine& machine_;
};

inline std::unique_ptr<Host> FakeSite::remote_host(const std::string& destination) {
  return host_over([this, destination](const std::string& request) -> Result<std::string> {
    if (!machines.contains(destination) || !machines[destination].reachable)
      return fail(Errc::kIo, "Cannot log in to {}", destination);
    const int call = calls++;
    const bool fails =
        call == failing_call || (fault == Fault::kKilled && failing_call >= 0 && call > failing_call);
    if (fails && fault != Fault::kReplyLost) return fail(Errc::kIo, "injected");
    FakeHost host(*this, machines[destination]);
    std::string reply = answer_request(host, request);
    if (fails) return fail(Errc::kIo, "injected");
    return reply;
  });
}

}  // namespace systole::crm::bootstrap
