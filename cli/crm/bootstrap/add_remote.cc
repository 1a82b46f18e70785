// crm cluster add-remote
//
// The connection resource comes last, when every member has reached the host's daemon: a node that cannot be
// reached would be fenced.
#include <algorithm>

#include "cli/crm/bootstrap/bootstrap.h"
#include "cli/crm/bootstrap/live_cluster.h"
#include "cli/crm/bootstrap/steps.h"
#include "cli/tool/output.h"
#include "lrmd/remote_keys.h"

namespace systole::crm::bootstrap {
namespace {

constexpr Duration kListenLimit = Seconds(10), kOnlineLimit = Seconds(90);
constexpr const char* kKeyPath = lrmd::kRemoteKeyPath;

Result<void> check_host(Machine& host, const LiveCluster& cluster, const std::string& name) {
  if (cluster.in_cib(name) != nullptr || host.entry_in(cluster.conf) != nullptr)
    return fail(Errc::kExists, "{} is a member of the cluster, and cannot also be a remote node", name);
  if (!host.facts.systemd) return fail(Errc::kUnsupported, "{} does not run systemd", host.name());
  for (const char* other : {kUnit, "pacemaker.service", "pacemaker_remote.service"}) {
    const auto unit = host.host->unit(other);
    if (!unit) return fail(unit.error());
    if (unit->active || unit->enabled)
      return fail(Errc::kExists,
                  "{0} is in use on {1}. When its resources have been stopped, run there: systemctl disable "
                  "--now {0}",
                  other, host.name());
  }
  return {};
}

// Another host must not get the key of a node that is configured already.
Result<void> check_same_host(Machine& here, const Machine& host, const std::string& name,
                             const RemoteNodeState& state) {
  if (!state.configured) return {};
  const auto addresses = here.host->resolve(state.server);
  if (!addresses) return fail(addresses.error());
  if (state.port == std::to_string(kRemotePort) &&
      std::ranges::any_of(*addresses, [&](const std::string& address) { return host.has_address(address); }))
    return {};
  return fail(Errc::kExists,
              "The remote node {} is configured for port {} of {}, and not for port {} of the host {}. "
              "Correct its resource, or choose another name with --name",
              name, cli::printable(state.port), cli::printable(state.server), kRemotePort, host.name());
}

Result<std::vector<Machine*>> all_members(Operation& op, const LiveCluster& cluster) {
  std::vector<Machine*> members;
  for (const ConfiguredNode& node : cluster.conf.config().nodes) {
    const auto member = op.reach(cluster.conf, node);
    if (!member)
      return fail(member.error().code, "{}\nEvery member needs the key of the remote nodes.",
                  member.error().message);
    members.push_back(*member);
  }
  return members;
}

Result<void> write_key(Operation& op, Machine& machine, const std::string& content, unsigned mode) {
  const auto before = machine.host->read(kKeyPath);
  if (!before) return fail(before.error());
  if (*before == content) return {};
  if (auto going = op.step(fmt::format("Writing {} on {}", kKeyPath, machine.name())); !going) return going;
  op.undo().add(fmt::format("{} {} on {}", *before ? "restore" : "remove", kKeyPath, machine.name()),
                [&machine, before = *before] { return machine.host->write(kKeyPath, before, 0600); });
  return machine.host->write(kKeyPath, content, mode);
}

Result<void> check_no_rotation(Machine& member) {
  for (const char* ending : {lrmd::kNextKeyEnding, lrmd::kOldKeyEnding}) {
    const auto spare = member.host->read(std::string(kKeyPath) + ending);
    if (!spare) return fail(spare.error());
    if (*spare)
      return fail(Errc::kConflict,
                  "{} has {}{} from an unfinished rotation. First run: crm cluster rotate-key --remote",
                  member.name(), kKeyPath, ending);
  }
  return {};
}

// The key that the members have, or a new one. Afterwards all have it.
Result<lrmd::KeyFile> share_key(Operation& op, const std::vector<Machine*>& members) {
  FileContent shared;
  for (Machine* member : members) {
    if (auto settled = check_no_rotation(*member); !settled) return fail(settled.error());
    const auto own = member->host->read(kKeyPath);
    if (!own) return fail(own.error());
    if (shared && *own && *own != shared)
      return fail(Errc::kConflict, "{} on {} differs from that of other members. Copy the right one to all",
                  kKeyPath, member->name());
    if (*own) shared = *own;
  }
  const auto content =
      shared ? Result<std::string>(*shared) : op.environment().random_bytes(kSharedRemoteKeySize);
  if (!content) return fail(content.error());
  auto key = lrmd::KeyFile::parse(Bytes(content->begin(), content->end()));
  if (!key || !key->is_shared())
    return fail(Errc::kInvalidConfig, "{} on the members cannot be used: {}", kKeyPath,
                key ? "it is the key of one remote node" : key.error().message);
  for (Machine* member : members) {
    const auto written = write_key(op, *member, *content, 0640).and_then([&] {
      return member->host->give_to_daemon(kKeyPath);
    });
    if (!written) return fail(written.error());
  }
  return key;
}

// A daemon that runs with another key may be serving another cluster, or this one under another name.
Result<void> start_daemon(Operation& op, Machine& host, const std::string& key) {
  const auto unit = host.host->unit(kRemoteUnit);
  const auto present = host.host->read(kKeyPath);
  if (!unit || !present) return fail(unit ? present.error() : unit.error());
  if (!unit->installed)
    return fail(Errc::kNotFound, "{} is missing on {}. Install the package systole-remote there", kRemoteUnit,
                host.name());
  if (unit->active && *present != key)
    return fail(Errc::kExists,
                "{0} runs on {1} with another key. If nothing uses it, run there: systemctl stop {0}",
                kRemoteUnit, host.name());
  if (auto written = write_key(op, host, key, 0600); !written) return written;
  const auto ensure = [&](bool is_so, ServiceAction action, ServiceAction back, const char* undo) {
    if (is_so) return Result<void>();
    op.undo().add(fmt::format("{} {} on {}", undo, kRemoteUnit, host.name()),
                  [&host, back] { return host.host->remote_service(back); });
    return host.host->remote_service(action);
  };
  using enum ServiceAction;
  if (!unit->active) op.info(fmt::format("Starting {} on {}", kRemoteUnit, host.name()));
  return ensure(unit->enabled, kEnable, kDisable, "disable").and_then([&] {
    return ensure(unit->active, kStart, kStop, "stop");
  });
}

Result<void> check_reachable(Operation& op, const std::vector<Machine*>& members, const std::string& server) {
  for (Machine* member : members) {
    Result<void> last;
    auto reached = op.wait_for(fmt::format("{} to reach {}", member->name(), server), kListenLimit, [&] {
      last = member->host->connect(server, kRemotePort);
      return Result<bool>(last.has_value());
    });
    if (reached) continue;
    if (reached.error().code != Errc::kTimeout) return reached;
    return fail(Errc::kUnavailable,
                "{}\nOpen TCP port {} on {} for all members (firewalld: the service systole-remote), and see "
                "there: journalctl -u {}",
                last.error().message, kRemotePort, server, kRemoteUnit);
  }
  return {};
}

Result<void> wait_until_online(Operation& op, Machine& contact, const std::string& name) {
  const auto online = op.wait_for(fmt::format("the remote node {} to come online", name), kOnlineLimit, [&] {
    return contact.host->remote_node(name).transform(
        [](const RemoteNodeState& state) { return state.online || state.stopped; });
  });
  if (online) return {};
  return fail(online.error().code, "{}. It stays configured; `crm status` says what keeps it offline",
              online.error().message);
}

}  // namespace

Result<void> add_remote(Operation& op, const std::string& server, const std::string& given_name) {
  const auto here = op.local();
  if (!here) return fail(here.error());
  const auto cluster = open_cluster(op, **here);
  if (!cluster) return fail(cluster.error());
  const auto host = op.reach(server);
  if (!host) return fail(host.error());
  const std::string name = given_name.empty() ? (*host)->name() : given_name;
  if (auto fit = check_host(**host, *cluster, name); !fit) return fit;
  const auto state = (*here)->host->remote_node(name);
  if (!state) return fail(state.error());
  if (auto same = check_same_host(**here, **host, name, *state); !same) return same;
  const auto members = all_members(op, *cluster);
  if (!members) return fail(members.error());
  auto ready =
      op.confirm(fmt::format("Make {} the remote node {}, to which resources may move", server,
                             cli::printable(name)))
          .and_then([&] { return share_key(op, *members); })
          .and_then([&](const lrmd::KeyFile& key) { return start_daemon(op, **host, key.own_file(name)); })
          .and_then([&] { return check_reachable(op, *members, server); });
  if (!ready) return ready;
  // Resources may start there at once, so from here on nothing is undone.
  op.undo().commit();
  if (!state->configured) {
    op.info(fmt::format("Adding the resource {}", name));
    if (auto added = (*here)->host->add_connection(name, server); !added) return added;
  }
  if (auto online = wait_until_online(op, **here, name); !online) return online;
  op.info(state->stopped
              ? fmt::format("{0} is ready, and its resource is stopped. Run: crm resource start {0}", name)
              : fmt::format("The remote node {} is online", name));
  advise_on_fencing(op, cluster->cib, name);
  return {};
}

}  // namespace systole::crm::bootstrap
