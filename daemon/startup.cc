#include "daemon/startup.h"

#include <sstream>

#include "base/features.h"
#include "base/os/state_files.h"
#include "base/text.h"
#include "cib/journal/sqlite_file.h"
#include "controller/local/started_format.h"
#include "daemon/host.h"
#include "membership/crypto/key.h"
#include "membership/node/device_record.h"
#include "membership/node/voter_file.h"
#include "membership/totem/life.h"

namespace systole::daemon {
namespace {

// FNV-1a: tells one file from another, nothing more.
Bytes digest(std::string_view text) {
  std::uint64_t hash = 14695981039346656037ULL;
  for (const char c : text) hash = (hash ^ static_cast<unsigned char>(c)) * 1099511628211ULL;
  Bytes out;
  for (unsigned i = 0; i < 8; ++i) out.push_back(static_cast<std::uint8_t>(hash >> (8 * i)));
  return out;
}

// Without a nodelist, each host's file may have its own address, id and comments.
std::string shared_settings(std::string_view text) {
  std::string shared;
  std::istringstream lines{std::string(text)};
  for (std::string line; std::getline(lines, line);) {
    std::erase_if(line, [](char letter) { return letter == ' ' || letter == '\t' || letter == '\r'; });
    if (!line.starts_with('#') && !line.starts_with("bindnetaddr:") && !line.starts_with("nodeid:"))
      shared += line;
  }
  return shared;
}

// Takes the nodes from the stored roster, or else lists this host alone.
Result<void> load_roster(Files& files, const Paths& paths, Setup& setup) {
  const std::string path = roster_path(paths);
  const auto text = files.read(path);
  if (!text && text.error().code != Errc::kNotFound) return fail(text.error());
  const auto stored = text ? membership::parse_roster(as_text(*text), path) : membership::Roster();
  if (!stored) return fail(stored.error());
  const auto own = own_roster(setup.config, host_interfaces(), *stored);
  if (!own) return fail(own.error());
  setup.self = own->nodes.begin()->first;
  setup.roster = text ? *stored : *own;
  if (!setup.roster.nodes.contains(setup.self) ||
      setup.roster.nodes[setup.self] != own->nodes.begin()->second) {
    return fail(
        Errc::kInvalidConfig,
        "This host's address {} is not in the list of discovered nodes {}; restore the old address, or "
        "write a nodelist in corosync.conf",
        own->nodes.begin()->second[0], path);
  }
  apply_roster(setup.config, setup.roster);
  return {};
}

void warn_of_unknown_size(Setup& setup) {
  if (!setup.config.discovery || setup.config.discovery->stated_votes > 0 || setup.roster.cib_votes > 0)
    return;
  setup.config.warnings.emplace_back(
      "the cluster size is not configured, so quorum needs a majority of all nodes that have ever joined, "
      "and at least two. Nodes that cannot reach each other at their first start form separate clusters: "
      "set quorum.expected_votes, or write a nodelist");
}

// Before the daemon writes anything: a newer release must find all of its state as it left it.
Result<void> check_stored_formats(Files& files, const Paths& paths, NodeId self) {
  if (auto journal = cib::check_journal_format(paths.journal()); !journal) return journal;
  if (auto ring = membership::RingState::check_format(files, paths.state, self); !ring) return ring;
  if (auto device = membership::DeviceRecord::check_format(files, paths.state, self); !device) return device;
  if (auto voters = membership::VoterFile::check_format(files, paths.state); !voters) return voters;
  return controller::check_started_format(files, paths.started());
}

Result<void> open_disk(Setup& setup) {
  constexpr Milliseconds kPatience{3000};  // With one that hangs: whose it is shows later, then.
  auto disk =
      qdevice::Disk::await(setup.config.quorum.device.path, setup.config.totem.cluster_name, kPatience);
  if (!disk) return fail(disk.error());
  setup.disk = std::move(*disk);
  return {};
}

Result<void> load_device(Files& files, const Paths& paths, Setup& setup) {
  const auto& device = setup.config.quorum.device;
  using membership::DeviceOptions;
  if (setup.config.quorum.device_votes && device.model == DeviceOptions::Model::kDisk)
    return open_disk(setup);
  if (!setup.config.quorum.device_votes || device.model != DeviceOptions::Model::kNet ||
      device.tls == DeviceOptions::Tls::kOff)
    return {};
  const std::string folder = certificate_folder(paths);
  const auto credentials = qdevice::load_credentials(files, folder);
  if (!credentials && device.tls == DeviceOptions::Tls::kOn) {
    setup.config.warnings.push_back("Connecting to the quorum device without TLS: " +
                                    credentials.error().message);
    return {};
  }
  if (!credentials) return fail(credentials.error());
  auto context = qdevice::client_context(*credentials);
  if (!context) return fail(context.error().code, "{}: {}", folder, context.error().message);
  setup.device_tls = std::move(*context);
  setup.certificates = *credentials;
  return {};
}

// What systole-keygen has printed.
Result<std::string_view> printed(const ProcessResult& result) {
  if (result.end == ProcessResult::End::kExited && result.code == 0) return std::string_view(result.output);
  std::string_view text = result.errors;
  if (const auto name = text.find(": "); text.starts_with("systole-keygen")) text.remove_prefix(name + 2);
  while (text.ends_with('\n')) text.remove_suffix(1);
  return fail(Errc::kInvalidConfig, "{}",
              text.empty() ? "systole-keygen could not be run to check the cluster key" : text);
}

}  // namespace

std::string roster_path(const Paths& paths) { return paths.state + "/nodes"; }

std::unique_ptr<Files> daemon_files(const Paths& paths) {
  return state_files({paths.state + "/ring-", paths.state + "/quorum-", roster_path(paths),
                      paths.run + "/joined", paths.run + "/crashes"});
}

std::string certificate_folder(const Paths& paths) {
  return paths.conf.substr(0, paths.conf.rfind('/')) + "/qdevice/net/tls";
}

Result<Bytes> read_config(Files& files, const Paths& paths) {
  auto text = files.read(paths.conf);
  if (text) return text;
  if (text.error().code == Errc::kDenied) {
    return fail(Errc::kDenied,
                "the daemon's user may not read {}, so this node cannot reload it: run  "
                "chmod 0644 {}  (it contains no secrets)",
                paths.conf, paths.conf);
  }
  if (text.error().code != Errc::kNotFound) return fail(text.error());
  return fail(Errc::kNotFound,
              "there is no {}: copy it from another node, or write one with the cluster's nodelist "
              "(systole-corosync.conf(5)); COROSYNC_MAIN_CONFIG_FILE names another",
              paths.conf);
}

Result<void> check_keyfile(Files& files, const Paths& paths, const std::string& used) {
  const auto text = read_config(files, paths);
  if (!text) return fail(text.error());
  const auto config = membership::parse_corosync_conf(as_text(*text));
  if (!config) return fail(config.error().code, "{}: {}", paths.conf, config.error().message);
  const std::string& named = config->totem.keyfile.empty() ? paths.authkey : config->totem.keyfile;
  if (named == used) return {};
  return fail(Errc::kInvalidConfig,
              "{} names the keyfile {}, and this node runs with {}: restart it, or put the old path back",
              paths.conf, named, used);
}

Result<Setup> load_config(Files& files, const Paths& paths, NodeId running) {
  const auto text = read_config(files, paths);
  if (!text) return fail(text.error());
  Setup setup;
  auto config = membership::parse_corosync_conf(as_text(*text));
  if (!config) return fail(config.error().code, "{}: {}", paths.conf, config.error().message);
  setup.config = std::move(*config);
  if (setup.config.discovery) {
    if (auto listed = load_roster(files, paths, setup); !listed) return fail(listed.error());
  }
  setup.digest = setup.config.discovery ? digest(shared_settings(as_text(*text))) : digest(as_text(*text));
  if (setup.config.totem.keyfile.empty()) setup.config.totem.keyfile = paths.authkey;
  setup.keyfile = setup.config.totem.keyfile;
  const std::string host = host_name();
  // In the answer to a reload, kUnavailable would tell the tools that no daemon runs.
  Errc unresolved = Errc::kInvalidConfig;
  const auto resolve = [&](const std::string& name) {
    auto address = resolve_host(name, setup.config.totem.ip_version);
    if (!address && raw(running) == 0) unresolved = address.error().code;
    return address;
  };
  if (auto resolved = membership::resolve_addresses(setup.config, resolve); !resolved) {
    return fail(unresolved, "{}: {}", paths.conf, resolved.error().message);
  }
  if (raw(running) != 0 && setup.config.find(running) == nullptr)
    return fail(
        Errc::kInvalidConfig,
        "this node was removed from corosync.conf but is still running: stop it first (crm cluster stop)");
  const auto interfaces = host_interfaces();
  if (raw(setup.self) == 0) {
    std::vector<std::string> addresses;
    addresses.reserve(interfaces.size());
    for (const auto& each : interfaces) addresses.push_back(each.address);
    const auto self = membership::find_self(setup.config, host, addresses);
    if (!self) return fail(self.error().code, "{}: {}", paths.conf, self.error().message);
    setup.self = *self;
  }
  const membership::ConfiguredNode& own = *setup.config.find(setup.self);
  setup.name = own.naming == membership::ConfiguredNode::Naming::kGiven ? own.name : host;
  if (auto bound = membership::resolve_bindings(setup.config, setup.self, interfaces); !bound)
    return fail(bound.error().code, "{}: {}", paths.conf, bound.error().message);
  return setup;
}

Result<Setup> load_setup(Files& files, const Paths& paths) {
  auto setup = load_config(files, paths);
  if (!setup) return setup;
  warn_of_unknown_size(*setup);
  if (auto supported = check_stored_formats(files, paths, setup->self); !supported)
    return fail(supported.error());
  // A Corosync that runs here seals the frames itself, with a key that only it reads.
  if (setup->config.provider == membership::Provider::kCorosync) {
    if (!features::kCorosync.built) return features::left_out(features::kCorosync);
    return setup;
  }
  // Before the key: the process that opens a quorum disk has a copy of all that is known here.
  if (auto loaded = load_device(files, paths, *setup); !loaded) return fail(loaded.error());
  auto key = membership::load_key(files, setup->keyfile);
  if (!key) return fail(key.error());
  setup->key = std::move(*key);
  if (auto next = membership::load_key(files, setup->keyfile + membership::kNextKey);
      next && *next != setup->key)
    setup->next_key = std::move(*next);
  return setup;
}

ProcessSpec store_key(const std::string& keyfile, ByteView key, bool next) {
  ProcessSpec spec;
  spec.argv = {program_beside("systole-keygen"), "--store", "--key-file",
               next ? keyfile + membership::kNextKey : keyfile};
  spec.input = as_text(key);
  return spec;
}

ProcessSpec check_key(const std::string& keyfile) {
  ProcessSpec spec;
  spec.argv = {program_beside("systole-keygen"), "--fingerprint", "--key-file", keyfile};
  return spec;
}

ProcessSpec print_key(const std::string& keyfile) {
  ProcessSpec spec;
  spec.argv = {program_beside("systole-keygen"), "--print", "--key-file", keyfile};
  return spec;
}

Result<std::uint32_t> checked_key(const ProcessResult& result) {
  const auto text = printed(result);
  if (!text) return fail(text.error());
  return leading_number<std::uint32_t>(*text, 0, 16);
}

Result<Bytes> printed_key(const ProcessResult& result) {
  const auto text = printed(result);
  if (!text) return fail(text.error());
  Bytes key;
  for (std::string_view rest = *text; const auto byte = leading_hex_byte(rest); rest.remove_prefix(2))
    key.push_back(*byte);
  return key;
}

}  // namespace systole::daemon
