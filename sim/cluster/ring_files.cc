#include "sim/cluster/ring_files.h"

#include <span>

#include "base/check.h"
#include "base/paths.h"
#include "membership/crypto/key.h"
#include "membership/crypto/seal.h"
#include "sim/cluster/quorum_device.h"

namespace systole::sim {
namespace {

constexpr Duration kLongest = Milliseconds(20);  // That a program or thread takes to read or store a file.

// The quorum section is taken from the shape, and these lines say how it differs.
constexpr std::string_view kSecondDevice = "# the second arbitrator\n", kNoDevice = "# no quorum device\n";

void change_device(membership::ClusterConfig& config, std::string_view text) {
  membership::QuorumOptions& quorum = config.quorum;
  if (text.ends_with(kSecondDevice)) quorum.device.host = kSecondArbitrator;
  if (!text.ends_with(kNoDevice)) return;
  *quorum.expected_votes -= *std::exchange(quorum.device_votes, std::nullopt);
  quorum.device = {};
  quorum.two_node = config.nodes.size() == 2;
}

std::string conf_text(const membership::ClusterConfig& shape, const RingFiles::Conf& conf) {
  std::string text =
      fmt::format("totem {{\n  version: 2\n  cluster_name: {}\n  config_version: {}\n  token: {}\n}}\n",
                  shape.totem.cluster_name, conf.version, conf.token.count());
  if (!shape.totem.cluster_uuid.empty())
    text.insert(text.rfind('}'), fmt::format("  cluster_uuid: {}\n", shape.totem.cluster_uuid));
  text += "nodelist {\n";
  for (const membership::ConfiguredNode& node :
       std::span(shape.nodes).first(conf.nodes).subspan(conf.skipped)) {
    text += fmt::format("  node {{\n    nodeid: {}\n    name: {}\n", raw(node.id), node.name);
    for (std::size_t link = 0; link < node.addresses.size(); ++link)
      text += fmt::format("    ring{}_addr: {}\n", link, node.addresses[link]);
    text += "  }\n";
  }
  text += "}\nquorum {\n  provider: corosync_votequorum\n}\n";
  if (conf.device != RingFiles::Device::kFirst)
    text += conf.device == RingFiles::Device::kSecond ? kSecondDevice : kNoDevice;
  return text;
}

}  // namespace

RingFiles::RingFiles(World& world, Host& host, const membership::ClusterConfig& shape, ByteView key)
    : world_(world), host_(host), shape_(shape) {
  check(copy_conf({shape.totem.token, 1, shape.nodes.size()}) && copy_key(key), "a new disk has room");
}

Result<void> RingFiles::copy_conf(const Conf& conf) {
  return host_.files().write_atomic(Paths().conf, as_bytes(conf_text(shape_, conf)), 0644);
}

Result<void> RingFiles::copy_key(ByteView key) {
  auto stored = membership::store_key(host_.files(), Paths().authkey, key);
  if (stored) lacks_key_ = false;
  return stored;
}

RingFiles::Keys RingFiles::keys() const {
  const std::string path = Paths().authkey;
  auto key = membership::load_key(host_.files(), path);
  check(key.has_value(), "a host has a key");
  auto next = membership::load_key(host_.files(), path + membership::kNextKey);
  if (!next || *next == *key) return {std::move(*key), {}};
  return {std::move(*key), std::move(*next)};
}

controller::RingHost::Loaded RingFiles::load() const {
  auto text = host_.files().read(Paths().conf);
  check(text.has_value(), "a host has a corosync.conf");
  auto config = membership::parse_corosync_conf(as_text(*text));
  check(config.has_value(), config ? "" : config.error().message.c_str());
  config->wait_for_consensus = shape_.wait_for_consensus;
  config->quorum = shape_.quorum;
  change_device(*config, as_text(*text));
  if (const std::size_t missing = shape_.nodes.size() - config->nodes.size(); missing > 0)
    *config->quorum.expected_votes -= static_cast<unsigned>(missing);
  return {std::move(*config), std::move(*text)};  // Whatever tells one file from another is a digest.
}

template <typename Read>
void RingFiles::soon(Read read) {
  host_.ports().timers->after(world_.random().between(Milliseconds(1), kLongest), std::move(read));
}

// By a program of its own: the daemon does not stand still meanwhile, however slow the disk is.
void RingFiles::store(const Bytes& key, bool next, const std::function<void(Result<void>)>& done) {
  const Duration takes = world_.random().between(Milliseconds(1), std::max(kLongest, host_.write_takes));
  world_.after(takes, [this, key, next, done, life = host_.life(), timers = host_.ports().timers] {
    if (!host_.up() || host_.life() != life) return;
    const std::string path = Paths().authkey;
    auto stored = membership::store_key(host_.files(), next ? path + membership::kNextKey : path, key);
    if (!next) lacks_key_ = !stored;
    timers->post([done, stored] { done(stored); });
  });
}

controller::RingHost RingFiles::port() {
  controller::RingHost port;
  port.digest = load().digest;
  port.load = [this](const std::function<void(Result<controller::RingHost::Loaded>)>& done) {
    soon([this, done] { done(load()); });
  };
  port.store_key = [this](const Bytes& key, bool next, const std::function<void(Result<void>)>& done) {
    store(key, next, done);
  };
  port.check_key = [this](const std::string&, const std::function<void(Result<std::uint32_t>)>& done) {
    soon([this, done] { done(membership::key_fingerprint(keys().key)); });
  };
  port.read_key = [this](const std::function<void(Result<Bytes>)>& done) {
    soon([this, done] { done(keys().key); });
  };
  return port;
}

}  // namespace systole::sim
