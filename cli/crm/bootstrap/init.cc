// crm cluster init
#include <algorithm>

#include "cli/crm/bootstrap/arbitrator.h"
#include "cli/crm/bootstrap/bootstrap.h"
#include "cli/crm/bootstrap/checks.h"
#include "cli/crm/bootstrap/live_cluster.h"
#include "cli/crm/bootstrap/steps.h"
#include "cli/crm/bootstrap/timers/timers.h"
#include "cli/tool/output.h"
#include "membership/crypto/key.h"

namespace systole::crm::bootstrap {
namespace {

constexpr const char* kDefaultClusterName = "hacluster";

Result<std::vector<Machine*>> check_other_hosts(Operation& op, Machine& here, const InitRequest& request,
                                                membership::Provider provider) {
  std::vector<Machine*> others;
  for (const std::string& destination : request.others) {
    const auto other = op.reach(destination);
    if (!other) return fail(other.error());
    if (*other == &here || std::ranges::count(others, *other) > 0) continue;
    if (auto fit = check_new_node(op, **other, provider); !fit) return fail(fit.error());
    others.push_back(*other);
  }
  return others;
}

// A second run must ask for what the first one made.
Result<void> check_same_cluster(Machine& here, const ConfFile& conf, const InitRequest& request) {
  const std::string& name = conf.config().totem.cluster_name;
  const ConfiguredNode* self = here.entry_in(conf);
  if (self == nullptr)
    return fail(Errc::kExists,
                "{} describes cluster \"{}\", which does not include {}. Move the file away first",
                here.facts.conf_path, cli::printable(name), here.name());
  if (!request.name.empty() && request.name != name)
    return fail(
        Errc::kExists,
        "{0} is already a node of cluster \"{1}\". To start over, first run: crm cluster remove --force {0}",
        self->name, cli::printable(name));
  if (request.provider && request.provider != conf.config().provider)
    return fail(Errc::kExists,
                "{} is already a node of cluster \"{}\", which has the provider {}. To change it, see the "
                "guide \"Systole's ring or Corosync\"",
                self->name, cli::printable(name), conf.over_corosync() ? "corosync" : "ring");
  const membership::TotemOptions& totem = conf.config().totem;
  if (request.token && (totem.token_is_default || request.token != totem.token))
    return fail(Errc::kExists,
                "{} is already a node of cluster \"{}\", which has another token. To change it, set "
                "totem.token in corosync.conf on all nodes and run: crm cluster reload",
                self->name, cli::printable(name));
  const LinkChoice& links = request.links;
  if (links.interfaces.empty() && !links.ipv6 && !links.two_links) return {};
  const auto wanted = first_node_addresses(here, links);
  if (!wanted) return fail(wanted.error());
  if (*wanted == addresses_in_use(self->addresses)) return {};
  return fail(
      Errc::kExists,
      "{} is already configured with the addresses {}. To change links, edit corosync.conf on all nodes "
      "and run: crm cluster reload",
      self->name, fmt::join(addresses_in_use(self->addresses), ", "));
}

Result<ConfFile> create_cluster(Operation& op, Machine& here, std::vector<Machine*> others,
                                const InitRequest& request) {
  const auto daemon = here.host->daemon();
  if (!daemon) return fail(daemon.error());
  if (daemon->running)
    return fail(Errc::kExists, "A cluster is already running on {}. Stop it first: crm cluster stop",
                here.name());
  const auto addresses = first_node_addresses(here, request.links);
  if (!addresses) return fail(addresses.error());
  const ConfiguredNode self{NodeId{1}, here.name(), *addresses};
  const std::string name = request.name.empty() ? kDefaultClusterName : request.name;
  others.insert(others.begin(), &here);
  const auto choice = choose_token(op, others, request.token);
  if (!choice) return fail(choice.error());
  auto conf = ConfFile::create(name, self, is_ipv6(addresses->front()),
                               request.provider.value_or(membership::Provider::kRing), choice->token);
  // Several nodes get their arbitrator last, because its votes can depend on their number.
  if (conf && request.arbitrator && others.size() == 1) conf = conf->with_arbitrator(*request.arbitrator);
  if (!conf) return conf;
  if (auto unused = check_ports(op, here, *conf, self, {}); !unused) return fail(unused.error());
  explain_token(op, *choice, *conf);
  const std::string plan =
      fmt::format("cluster {} on {} ({})", name, here.name(), fmt::join(*addresses, ", "));
  if (auto agreed = op.confirm("Create " + plan); !agreed) return fail(agreed.error());
  op.info("Creating " + plan);
  if (conf->config().quorum.device_votes) {
    auto ready = enrol_at_arbitrator(op, *conf).and_then([&](const Certificates& certificates) {
      return prepare_for_arbitrator(op, here, *conf, certificates);
    });
    if (!ready) return fail(ready.error());
  }
  const auto key = op.environment().random_bytes(membership::kNewKey);
  if (!key) return fail(key.error());
  if (auto written = install_files(op, here, *conf, *key, false); !written) return fail(written.error());
  return conf;
}

Result<ConfFile> configure_first_node(Operation& op, Machine& here, const std::vector<Machine*>& others,
                                      const InitRequest& request) {
  auto existing = read_conf(here);
  if (!existing) return fail(existing.error());
  if (!*existing) return create_cluster(op, here, others, request);
  if (auto same = check_same_cluster(here, **existing, request); !same) return fail(same.error());
  op.info(fmt::format("{} is already a node of cluster {}; keeping its configuration", here.name(),
                      cli::printable((*existing)->config().totem.cluster_name)));
  if (auto checked = warn_of_short_token(op, here, **existing); !checked) return fail(checked.error());
  return std::move(**existing);
}

// Until the node is in the CIB, the cluster cannot tell a node that joins from one that was lost.
Result<void> wait_until_formed(Operation& op, Machine& here, const ConfFile& conf) {
  return op.wait_for("the cluster to form", kStartLimit, [&]() -> Result<bool> {
    const auto daemon = here.host->daemon();
    if (!daemon) return fail(daemon.error());
    if (!daemon->synced || conf.config().nodes.size() > 1) return daemon->synced;
    return here.host->cib().transform(
        [](const CibSummary& cib) { return std::ranges::any_of(cib.nodes, &CibNode::online); });
  });
}

// A single node has quorum only with its arbitrator's vote.
Result<void> wait_for_arbitrator(Operation& op, Machine& here, const ConfFile& conf) {
  if (conf.config().nodes.size() > 1 || !conf.config().quorum.device_votes) return {};
  auto voted = op.wait_for("the arbitrator's vote", Seconds(30), [&] {
    return here.host->daemon().transform([](const DaemonState& daemon) { return daemon.quorate; });
  });
  if (voted || voted.error().code != Errc::kTimeout) return voted;
  return fail(Errc::kTimeout, "{}. The end of the log (journalctl -u {}):\n{}", voted.error().message, kUnit,
              here.host->service_log().value_or("(not available)"));
}

}  // namespace

Result<void> init_cluster(Operation& op, const InitRequest& request) {
  if (!request.name.empty() && !is_plain_name(request.name))
    return fail(
        Errc::kInvalidArgument,
        "Invalid cluster name \"{}\": use letters, digits, '.', '-' and '_', starting with a letter or digit",
        cli::printable(request.name));
  const auto local = op.local();
  if (!local) return fail(local.error());
  Machine& here = **local;
  op.info(fmt::format("Checking {}", here.name()));
  const auto provider = request.provider ? *request.provider : provider_of(here);
  if (!provider) return fail(provider.error());
  if (request.arbitrator && *provider == membership::Provider::kCorosync)
    return fail(Errc::kUnsupported, "{}", kNoArbitratorOverCorosync);
  if (auto fit = check_new_node(op, here, *provider); !fit) return fit;
  const auto others = check_other_hosts(op, here, request, *provider);
  if (!others) return fail(others.error());
  if (auto locked = lock_machine(op, here); !locked) return locked;

  const auto conf = configure_first_node(op, here, *others, request);
  if (!conf) return fail(conf.error());
  const auto before = here.host->daemon();
  if (!before) return fail(before.error());
  if (request.sbd && !before->running) {
    auto ready = (request.arbitrator ? conf->with_arbitrator(*request.arbitrator) : *conf)
                     .and_then([&](const ConfFile& planned) {
                       return prepare_sbd(op, here, planned, 1 + others->size(), *request.sbd);
                     });
    if (!ready) return ready;
  }
  if (auto started = start_node(op, here, *conf); !started) return started;
  if (auto voted = wait_for_arbitrator(op, here, *conf); !voted) return voted;
  if (auto formed = wait_until_formed(op, here, *conf); !formed) return formed;
  if (auto enabled = set_enabled(op, here, true); !enabled) return enabled;
  if (auto set = here.host->set_first_defaults(); !set) return set;
  for (Machine* other : *others)
    if (auto added = add_node(op, *other, here, {}, ""); !added) return added;
  if (request.arbitrator) {
    if (auto set = set_arbitrator(op, *request.arbitrator); !set) return set;
  }
  if (request.sbd) {
    auto set = before->running ? set_up_sbd_in_cluster(op, *request.sbd) : enable_sbd(op, here, *request.sbd);
    if (!set) return set;
  }

  const auto cib = here.host->cib();
  if (!cib) return fail(cib.error());
  if (auto checked = warn_of_enabled_units(op, here, *cib); !checked) return checked;
  op.info(fmt::format("Cluster {} is running. To add a node, run on it: systole crm cluster join -c {}",
                      cli::printable(conf->config().totem.cluster_name), here.name()));
  if (!request.sbd) advise_on_fencing(op, *cib, here.name());
  return {};
}

}  // namespace systole::crm::bootstrap
