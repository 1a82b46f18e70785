#include "cli/crm/bootstrap/arbitrator.h"

#include <algorithm>

#include "cli/crm/bootstrap/live_cluster.h"
#include "cli/crm/bootstrap/steps.h"
#include "cli/tool/output.h"
#include "membership/quorum/counted_device.h"

namespace systole::crm::bootstrap {
namespace {

constexpr const char* kCertificateFiles[] = {"ca.pem", "cert.pem", "key.pem"};
constexpr Duration kArbitratorStartLimit = Seconds(5);  // An arbitrator that was just started.
constexpr Duration kVoteLimit = Seconds(30);

// The arbitrator's host has only the package systole-qnetd, so it runs this in place of `crm cluster serve`.
// Each part of its output follows a line "== NAME".
constexpr const char* kEnrolScript = R"(set -e
command -v systole-qnetd >/dev/null || { echo 'install the package systole-qnetd there' >&2; exit 1; }
out=$(mktemp -d)
trap 'rm -r "$out"' EXIT
if ! systole-qnetd --sign "$cluster" --out "$out" >/dev/null; then
  systole-qnetd --init >/dev/null
  systole-qnetd --sign "$cluster" --out "$out" >/dev/null
fi
echo '== connected'
systole-qnetd-tool -l -c "$cluster" 2>/dev/null || systemctl enable --now systole-qnetd.service >&2
for file in ca.pem cert.pem key.pem; do echo "== $file"; cat "$out/$file"; done
)";

std::string part_of_output(const std::string& output, const std::string& name) {
  const std::string head = "== " + name + "\n";
  const std::size_t found = output.find(head);
  if (found == std::string::npos) return {};
  const std::size_t end = output.find("\n== ", found + head.size() - 1), begin = found + head.size();
  return output.substr(begin, end == std::string::npos ? end : end + 1 - begin);
}

std::string certificate_path(const Machine& machine, const std::string& name) {
  const std::string& conf = machine.facts.conf_path;
  return conf.substr(0, conf.rfind('/')) + "/qdevice/net/tls/" + name;
}

Result<LiveCluster> open_whole_cluster(Operation& op) {
  const auto here = op.local();
  if (!here) return fail(here.error());
  if (!(*here)->facts.root) return fail(Errc::kDenied, "This command must run as root");
  auto cluster = open_cluster(op, **here);
  if (!cluster) return cluster;
  if (cluster->conf.over_corosync()) return fail(Errc::kUnsupported, "{}", kNoArbitratorOverCorosync);
  for (const ConfiguredNode& node : cluster->conf.config().nodes) {
    if (cluster->is_member(node.name)) continue;
    return fail(Errc::kUnavailable,
                "The quorum device can change only while all nodes are members, and {0} is offline. Start it "
                "(crm cluster start {0}), or remove it first (crm cluster remove {0})",
                node.name);
  }
  return cluster;
}

// `known`: the nodes that the arbitrator lists under the cluster's name are known to be this cluster's.
Result<Certificates> enrol(Operation& op, const ConfFile& conf, bool known) {
  const std::string &cluster = conf.config().totem.cluster_name, &host = conf.config().quorum.device.host;
  if (!is_plain_name(cluster))
    return fail(
        Errc::kInvalidConfig,
        "This command cannot get a certificate for the cluster name \"{}\": follow the guide \"Quorum "
        "devices\"",
        cli::printable(cluster));
  if (auto going = op.step(fmt::format("Setting up the arbitrator on {}", host)); !going)
    return fail(going.error());
  const auto output = op.environment().run_script(host, fmt::format("cluster={}\n{}", cluster, kEnrolScript));
  if (!output) return fail(output.error());
  if (!known && !part_of_output(*output, "connected").empty()) {
    auto allowed = op.refuse_unless_forced(fmt::format(
        "The arbitrator on {} already serves a cluster named {}. Unless that is this cluster, the two would "
        "take each other's vote: give this one another cluster_name.",
        host, cluster));
    if (!allowed) return fail(allowed.error());
  }
  Certificates certificates;
  for (const char* name : kCertificateFiles) {
    certificates[name] = part_of_output(*output, name);
    if (certificates[name].empty()) return fail(Errc::kIo, "The arbitrator on {} sent no {}", host, name);
  }
  return certificates;
}

// A cluster that keeps its arbitrator keeps its certificates, if each member gets the vote with them.
// `voting`: how many members do.
Result<Certificates> certificates_for(Operation& op, const LiveCluster& cluster, const ConfFile& next,
                                      std::size_t voting) {
  const membership::ClusterConfig &now = cluster.conf.config(), &wanted = next.config();
  const bool same = membership::device_of(now).name == membership::device_of(wanted).name;
  if (same && voting == now.nodes.size()) {
    auto kept = read_certificates(*cluster.contact);
    if (!kept || !kept->empty() || wanted.quorum.device.tls == membership::DeviceOptions::Tls::kOff)
      return kept;
  }
  return enrol(op, next, same && voting > 0);
}

bool runs_with(Machine& machine, const ConfFile& conf) {
  return machine.host->read(machine.facts.conf_path).value_or(FileContent()) == conf.text() &&
         !machine.host->conf_differs().value_or(true);
}

// A reload waits for the vote only if it changes the device's section, and not for new certificates.
Result<void> wait_for_votes(Operation& op, Machine& contact, std::size_t members) {
  return op.wait_for("the arbitrator's vote on every node", kVoteLimit, [&] {
    return contact.host->members_with_device_vote().transform(
        [&](const std::vector<std::string>& names) { return names.size() == members; });
  });
}

}  // namespace

Result<Certificates> enrol_at_arbitrator(Operation& op, const ConfFile& conf) {
  return enrol(op, conf, false);
}

Result<Certificates> read_certificates(Machine& member) {
  Certificates certificates;
  for (const char* name : kCertificateFiles) {
    auto content = member.host->read(certificate_path(member, name));
    if (!content) return fail(content.error());
    if (!*content) return Certificates();
    certificates[name] = std::move(**content);
  }
  return certificates;
}

Result<void> prepare_for_arbitrator(Operation& op, Machine& machine, const ConfFile& conf,
                                    const Certificates& certificates) {
  const membership::DeviceOptions& device = conf.config().quorum.device;
  Result<void> connected;
  auto reached = op.wait_for("the arbitrator", kArbitratorStartLimit, [&]() -> Result<bool> {
    connected = machine.host->connect(device.host, device.port);
    return connected.has_value();
  });
  if (!reached && reached.error().code != Errc::kTimeout) return reached;
  if (!connected)
    return fail(Errc::kUnavailable,
                "{0} does not reach the arbitrator. {1}\nOpen TCP port {2} on {3}. The arbitrator listens on "
                "port 5403, unless SYSTOLE_QNETD_OPTIONS there has --port",
                machine.name(), connected.error().message, device.port, device.host);
  for (const auto& [name, content] : certificates) {
    auto done =
        install_file(op, machine, certificate_path(machine, name), content, name == "key.pem" ? 0400 : 0644);
    if (!done) return done;
  }
  return {};
}

// The daemons make the change. They refuse it unless each of them is accepted by the arbitrator, and answer
// once it votes.
Result<void> set_arbitrator(Operation& op, const ArbitratorChoice& choice) {
  const auto cluster = open_whole_cluster(op);
  if (!cluster) return fail(cluster.error());
  const auto change =
      plan_change(op, *cluster, "", {}, [&](const ConfFile& conf) { return conf.with_arbitrator(choice); });
  if (!change) return fail(change.error());
  const membership::CountedDevice before = membership::device_of(cluster->conf.config());
  const std::string wanted = membership::describe(membership::device_of(change->conf.config()));
  Machine& contact = *cluster->contact;
  const auto voting = contact.host->members_with_device_vote();
  if (!voting) return fail(voting.error());
  if (!change->needed && voting->size() == change->members.size()) {
    op.info(fmt::format("The cluster already has {}", wanted));
    return {};
  }
  if (change->needed && change->members.size() == 1)
    return fail(Errc::kUnsupported,
                "A single node would lose its quorum until the arbitrator votes. Join a second node first");
  std::string question = before.votes == 0
                             ? "Add " + wanted
                             : fmt::format("Replace {} by {}", membership::describe(before), wanted);
  if (!change->needed) question = fmt::format("Set up {} again, as not every node gets its vote", wanted);
  if (auto agreed = op.confirm(question); !agreed) return agreed;
  const auto certificates = certificates_for(op, *cluster, change->conf, voting->size());
  if (!certificates) return fail(certificates.error());
  auto changed = change_nodelist(op, change->members, change->conf, [&](Machine& member) {
    return prepare_for_arbitrator(op, member, change->conf, *certificates);
  });
  if (changed && !change->needed) changed = wait_for_votes(op, contact, change->members.size());
  // If only the vote is late, the daemons run with the new files, and these stay. The old arbitrator may be
  // gone, so the daemons might refuse to go back to it.
  if (!changed && changed.error().code == Errc::kTimeout && runs_with(contact, change->conf)) {
    op.undo().commit();
    return fail(Errc::kTimeout,
                "{}\nThe cluster keeps {}. Run crm cluster health on each node to see what is missing",
                changed.error().message, wanted);
  }
  if (!changed) return changed;
  op.info(fmt::format("The cluster has {}", wanted));
  return {};
}

Result<void> remove_quorum_device(Operation& op) {
  const auto cluster = open_whole_cluster(op);
  if (!cluster) return fail(cluster.error());
  const auto change =
      plan_change(op, *cluster, "", {}, [](const ConfFile& conf) { return conf.without_quorum_device(); });
  if (!change) return fail(change.error());
  if (!change->needed) {
    op.warn("The cluster has no quorum device; nothing to remove");
    return {};
  }
  if (auto agreed = op.confirm("Remove the quorum device"); !agreed) return agreed;
  if (auto changed = change_nodelist(op, change->members, change->conf); !changed) return changed;
  op.info("Removed the quorum device");
  if (change->conf.config().quorum.two_node && !cluster->cib.fencing_enabled)
    op.warn("Fencing is disabled, so both nodes will run the resources if they lose contact");
  return {};
}

}  // namespace systole::crm::bootstrap
