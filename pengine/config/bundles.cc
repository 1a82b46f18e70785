// Bundles: each replica becomes an address, a container, a connection to it and an instance of the primitive
// inside. Names and parameters are part of the history and its digests, so they are fixed to the byte.
#include <fmt/format.h>

#include <array>

#include "cib/document/values.h"
#include "pengine/config/reader.h"

namespace systole::pengine::engine {
namespace {

// How a container engine spells its options, as format strings.
struct Dialect {
  const char *engine, *always;
  const char* host_name;    // name
  const char* environment;  // assignment
  const char* volume;       // source, target, options with their separator, number
  const char* port;         // address with its colon, outer port, inner port
  const char* host_entry;   // name, address
  const char* option_separator;
};
constexpr std::array<Dialect, 3> kDialects{{
    {"docker", " --restart=no", " -h {}", " -e {}", " -v {0}:{1}{2}", " -p {0}{1}:{2}", " --add-host={0}:{1}",
     ":"},
    {"podman", "", " -h {}", " -e {}", " -v {0}:{1}{2}", " -p {0}{1}:{2}", " --add-host={0}:{1}", ":"},
    {"rkt", "", " --hostname={}", " --environment={}",
     " --volume vol{3},kind=host,source={0}{2} --mount volume=vol{3},target={1}", " --port={2}:{0}{1}",
     " --hosts-entry={1}={0}", ","},
}};

struct Mount {
  std::string source, target, options;
  bool per_replica = false;
};

// Host numbers run from 1 to 254.
std::string next_address(const std::string& address) {
  std::array<std::int64_t, 4> parts{};
  std::string_view rest = address;
  for (std::int64_t& part : parts) {
    part = std::clamp<std::int64_t>(parse_int(rest).value_or(0), 0, 255);
    rest.remove_prefix(std::min(rest.find('.'), rest.size() - 1) + 1);
  }
  if (++parts[3] > 254) {
    parts[3] = 1;
    ++parts[2];
  }
  return fmt::format("{}.{}.{}.{}", parts[0], parts[1], parts[2], parts[3]);
}

class BundleReader {
 public:
  BundleReader(Reading& reading, pugi::xml_node xml, const Dialect& dialect)
      : reading_(reading),
        config_(reading.config),
        xml_(xml),
        engine_(xml.child(dialect.engine)),
        network_(xml.child("network")),
        primitive_(xml.child("primitive")),
        dialect_(dialect),
        id_(xml.attribute("id").value()) {}

  void read() {
    const std::string first_address = network_.attribute("ip-range-start").value();
    if (primitive_ && first_address.empty() && !network_.attribute("control-port")) {
      reading_.error(
          fmt::format("Bundle {}: its primitive is ignored; set control-port or ip-range-start", id_));
      primitive_ = {};
    }
    Definition definition = read_definition(reading_, xml_, {});
    arrange(definition, !first_address.empty());
    const Arrangement arrangement = definition.arrangement;
    if (!has_room(reading_, id_, 4 * static_cast<std::size_t>(arrangement.max))) return;
    definition_ = config_.definitions.add(std::move(definition));
    bundle_ = add_resource(config_, definition_, Resource::Kind::kBundle, {});
    replicas_.resize(static_cast<std::size_t>(arrangement.max));
    for (std::size_t i = 0; i < replicas_.size() && !first_address.empty(); ++i)
      replicas_[i].address = i == 0 ? first_address : next_address(replicas_[i - 1].address);
    if (primitive_) add_inner_clone(arrangement);
    read_mounts();
    for (std::size_t i = 0; i < replicas_.size(); ++i) add_replica(i);
    config_.resources[bundle_].replicas = std::move(replicas_);
  }

 private:
  int count(const char* name, int fallback) const {
    constexpr std::int64_t kMostReplicas = 1'000;
    const std::int64_t value = parse_int(engine_.attribute(name).value()).value_or(0);
    if (value > kMostReplicas)
      reading_.error(fmt::format("Bundle {}: {} is lowered to {}", id_, name, kMostReplicas));
    return value > 0 ? static_cast<int>(std::min(value, kMostReplicas)) : fallback;
  }

  void arrange(Definition& definition, bool has_addresses) const {
    Arrangement& a = definition.arrangement;
    const int by_meta = cib::is_true(definition.meta.get("promotable"))
                            ? std::max(1, parse_score(definition.meta.get("promoted-max")))
                            : 0;
    a.promoted_max = count("promoted-max", count("masters", by_meta));
    a.promotable = a.promoted_max > 0;
    a.promoted_node_max = a.promotable ? 1 : 0;
    a.max = count("replicas", count("promoted-max", count("masters", 1)));
    // Replicas that share the host's address would share its control port.
    a.node_max = primitive_ && !has_addresses ? 1 : count("replicas-per-host", 1);
    a.unique = a.node_max > 1;
    a.interleave = !cib::is_false(definition.meta.get("interleave"));
    a.notify = cib::is_true(definition.meta.get("notify"));
    definition.image = engine_.attribute("image").value();
  }

  void add_inner_clone(Arrangement arrangement) {
    Definition clone{
        .id = id_ + (arrangement.promotable ? "-master" : "-clone"), .implicit = true, .cloned = true};
    clone.parent = definition_;
    clone.arrangement = arrangement;
    clone.arrangement.ordered = true;
    clone.arrangement.interleave = cib::is_true(config_.definitions[definition_].meta.get("interleave"));
    settle_options(reading_, clone);
    const DefinitionId clone_definition = config_.definitions.add(std::move(clone));
    Definition inner = read_definition(reading_, primitive_, clone_definition);
    if (inner.id.empty() || inner.agent.type.empty()) {
      reading_.error(
          fmt::format("Bundle {}: its primitive is ignored because it has no id or names no agent", id_));
      primitive_ = {};
      return;
    }
    // Either may ask for notifications, whatever the other says.
    if (cib::is_true(inner.meta.get("notify")))
      config_.definitions[clone_definition].arrangement.notify = true;
    utilization_ = std::exchange(inner.utilization, {});
    const std::vector<DefinitionId> model{config_.definitions.add(std::move(inner))};
    const ResourceId id = add_resource(config_, clone_definition, Resource::Kind::kClone, bundle_);
    for (std::size_t i = 0; i < replicas_.size(); ++i) {
      replicas_[i].inner = add_instance(config_, id, model);
      config_.resources[replicas_[i].inner].replica = static_cast<int>(i);
    }
  }

  void read_mounts() {
    for (const pugi::xml_node xml : xml_.child("storage").children("storage-mapping")) {
      const bool per_replica = !xml.attribute("source-dir");
      mounts_.push_back({xml.attribute(per_replica ? "source-dir-root" : "source-dir").value(),
                         xml.attribute("target-dir").value(), xml.attribute("options").value(), per_replica});
    }
    if (!primitive_) return;
    mounts_.push_back({"/etc/pacemaker/authkey", "/etc/pacemaker/authkey", "", false});
    if (std::ranges::count(mounts_, "/var/log", &Mount::target) == 0)
      mounts_.push_back({"/var/log/pacemaker/bundles", "/var/log", "", true});
  }

  std::string control_port() const { return network_.attribute("control-port").as_string("3121"); }
  std::string replica_name(std::size_t index) const { return fmt::format("{}-{}", id_, index); }
  std::string source(const Mount& mount, std::size_t index) const {
    return mount.per_replica ? mount.source + "/" + replica_name(index) : mount.source;
  }

  std::string port_options(const std::string& address) const {
    if (address.empty() && std::string_view(engine_.attribute("network").value()) == "host") return "";
    const std::string prefix = address.empty() ? "" : address + ":";
    std::string options;
    for (const pugi::xml_node xml : network_.children("port-mapping")) {
      const char* outer = xml.attribute("port").as_string(xml.attribute("range").value());
      const char* inner = xml.attribute("port") ? xml.attribute("internal-port").as_string(outer) : outer;
      options += fmt::format(fmt::runtime(dialect_.port), prefix, outer, inner);
    }
    if (primitive_)
      options += fmt::format(fmt::runtime(dialect_.port), prefix, control_port(), control_port());
    return options;
  }

  std::string run_options(std::size_t index) const {
    const std::string& address = replicas_[index].address;
    std::string options = dialect_.always;
    const auto add = [&](const char* format, const auto&... values) {
      options += fmt::format(fmt::runtime(format), values...);
    };
    if (!address.empty()) add(dialect_.host_name, replica_name(index));
    add(dialect_.environment, "PCMK_stderr=1");
    if (const pugi::xml_attribute network = engine_.attribute("network")) add(" --net={}", network.value());
    add(dialect_.environment, "PCMK_remote_port=" + control_port());
    for (std::size_t i = 0; i < mounts_.size(); ++i) {
      const Mount& mount = mounts_[i];
      add(dialect_.volume, source(mount, index), mount.target,
          mount.options.empty() ? "" : dialect_.option_separator + mount.options, i);
    }
    options += port_options(address);
    if (const pugi::xml_attribute own = engine_.attribute("options")) add(" {}", own.value());
    options += " ";
    if (address.empty() || cib::is_false(network_.attribute("add-host").value())) return options;
    for (std::size_t i = 0; i < replicas_.size(); ++i)
      add(dialect_.host_entry, replica_name(i), replicas_[i].address);
    return options;
  }

  Definition container_definition(std::size_t index) const {
    AttributeMap parameters{
        {"allow_pull", "true"},       {"force_kill", "false"}, {"image", engine_.attribute("image").value()},
        {"monitor_cmd", "/bin/true"}, {"reuse", "false"},      {"run_opts", run_options(index)}};
    std::string directories;
    for (const Mount& mount : mounts_)
      if (mount.per_replica) directories += (directories.empty() ? "" : ",") + source(mount, index);
    parameters.emplace("mount_points", directories);
    const std::string command =
        engine_.attribute("run-command").as_string(primitive_ ? "/usr/sbin/pacemaker-remoted" : "");
    if (!command.empty()) parameters.emplace("run_cmd", command);
    Definition definition =
        implicit_definition(fmt::format("{}-{}-{}", id_, dialect_.engine, index),
                            {"ocf", "heartbeat", dialect_.engine}, parameters, Seconds(60));
    definition.utilization = utilization_;
    return definition;
  }

  Definition address_definition(const std::string& address) const {
    AttributeMap parameters{{"ip", address},
                            {"cidr_netmask", network_.attribute("host-netmask").as_string("32")}};
    if (const pugi::xml_attribute nic = network_.attribute("host-interface"))
      parameters.emplace("nic", nic.value());
    return implicit_definition(id_ + "-ip-" + address, {"ocf", "heartbeat", "IPaddr2"}, parameters,
                               Seconds(60));
  }

  ResourceId add_part(Definition definition, std::size_t index) {
    definition.parent = definition_;
    settle_options(reading_, definition);
    const ResourceId id = add_resource(config_, config_.definitions.add(std::move(definition)),
                                       Resource::Kind::kPrimitive, bundle_);
    config_.resources[id].replica = static_cast<int>(index);
    return id;
  }

  void add_replica(std::size_t index) {
    Replica& replica = replicas_[index];
    if (!replica.address.empty()) replica.ip = add_part(address_definition(replica.address), index);
    replica.container = add_part(container_definition(index), index);
    if (!primitive_) return;
    std::string name = replica_name(index);
    const auto taken = [&] {
      const NodeId node = config_.find_node(name);
      return config_.resource_ids.contains(name) ||
             (node && (config_[node].kind == Node::Kind::kCluster || config_[node].connection));
    };
    while (taken()) name += "-guest";
    Definition connection = connection_definition(
        name, {{"addr", replica.address.empty() ? "#uname" : replica.address}, {"port", control_port()}});
    connection.meta.emplace("container", config_[replica.container].id);
    replica.connection = add_part(std::move(connection), index);
    replica.node = connect_node(config_, replica.connection, replica.container);
    config_.nodes[replica.node].bundle = bundle_;
  }

  Reading& reading_;
  Configuration& config_;
  pugi::xml_node xml_, engine_, network_, primitive_;
  const Dialect& dialect_;
  std::string id_;
  DefinitionId definition_;
  ResourceId bundle_;
  std::vector<Replica> replicas_;
  std::vector<Mount> mounts_;
  std::vector<Amount> utilization_;
};

}  // namespace

void add_bundle(Reading& reading, pugi::xml_node xml) {
  for (const Dialect& dialect : kDialects)
    if (xml.child(dialect.engine)) return BundleReader(reading, xml, dialect).read();
  reading.error(
      fmt::format("Bundle {} is ignored: it needs a docker or podman element", xml.attribute("id").value()));
}

}  // namespace systole::pengine::engine
