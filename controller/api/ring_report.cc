#include "controller/api/ring_report.h"

#include <algorithm>
#include <array>
#include <optional>

#include "base/text.h"
#include "ipc/systole.pb.h"
#include "membership/node/ring_node.h"
#include "membership/transport/links.h"

namespace systole::controller {
namespace {

std::uint64_t microseconds(Duration d) {
  return static_cast<std::uint64_t>(
      std::max<std::int64_t>(0, std::chrono::duration_cast<std::chrono::microseconds>(d).count()));
}

std::uint64_t milliseconds(Duration d) { return microseconds(d) / 1000; }

void set_traffic(ipc::Status::Traffic& out, const membership::RingStatus::Link::Traffic& traffic) {
  out.set_packets(traffic.packets);
  out.set_bytes(traffic.bytes);
}

void set_levels(ipc::Status::Levels& out, membership::Levels levels) {
  out.set_oldest(levels.oldest);
  out.set_newest(levels.newest);
}

}  // namespace

const char* ring_state(membership::RingStatus::State state) {
  switch (state) {
    case membership::RingStatus::State::kGather:
      return "GATHER";
    case membership::RingStatus::State::kCommit:
      return "COMMIT";
    case membership::RingStatus::State::kRecovery:
      return "RECOVERY";
    case membership::RingStatus::State::kOperational:
      return "OPERATIONAL";
    case membership::RingStatus::State::kStopped:
      break;
  }
  return "STOPPED";
}

void add_ring(ipc::Status& out, const membership::RingStatus& ring) {
  const auto count = [&out](const std::string& name, std::uint64_t value) {
    (*out.mutable_counters())[name] = value;
  };
  const auto& c = ring.counters;
  count("messages_sent", c.messages_sent);
  count("messages_delivered", c.messages_delivered);
  count("retransmits", c.retransmits);
  count("tokens", c.tokens);
  count("frames_refused_auth", c.frames_refused_auth);
  count("frames_refused_replay", c.frames_refused_replay);
  count("frames_refused_malformed", c.frames_refused_malformed);
  count("frames_refused_unknown_peer", c.frames_refused_unknown_peer);
  count("views", c.views);
  count("token_losses", c.token_losses);
  count("gathers", c.gathers);
  count("consensus_timeouts", c.consensus_timeouts);
  for (const auto& link : ring.links) {
    ipc::Status::Link& l = *out.add_links();
    l.set_peer(raw(link.peer));
    l.set_link(static_cast<std::uint32_t>(link.link));
    l.set_local(link.local);
    l.set_remote(link.remote);
    l.set_up(link.up);
    l.set_latency_us(microseconds(link.latency));
    l.set_loss(link.loss);
    l.set_mtu(link.mtu);
    l.set_priority(link.priority);
    l.set_transport(link.transport);
    l.set_used(link.used);
    l.set_ups(link.ups);
    l.set_downs(link.downs);
    l.set_latency_min_us(microseconds(link.latency_min));
    l.set_latency_max_us(microseconds(link.latency_max));
    l.set_latency_samples(link.latency_samples);
    set_traffic(*l.mutable_tx_data(), link.sent);
    set_traffic(*l.mutable_rx_data(), link.received);
    set_traffic(*l.mutable_tx_link(), link.link_sent);
    set_traffic(*l.mutable_rx_link(), link.link_received);
  }
  for (ipc::Status::Member& member : *out.mutable_nodes()) {
    const auto said = ring.device.find(NodeId{member.id()});
    member.set_device_alive(said != ring.device.end());
    member.set_device_casts(said != ring.device.end() && said->second.casts);
  }
  out.set_device_problem(ring.device_problem);
  for (const std::string& name : ring.missed_voters) out.add_missed_voters(name);
  out.set_config_version(ring.config_version);
  for (const auto& other : ring.other_confs)
    (*out.mutable_other_confs())[raw(other.node)] = other.config_version;
  for (const auto& peer : ring.peers) {
    ipc::Status::Peer& p = *out.add_peers();
    p.set_id(raw(peer.life.node));
    p.set_incarnation(raw(peer.life.incarnation));
    p.set_member(peer.member);
    p.set_heard(peer.heard);
    p.set_hears_us(peer.hears_us);
    p.set_flaps(peer.flaps);
    p.set_quarantine_ms(milliseconds(peer.quarantine));
    set_levels(*p.mutable_levels(), peer.levels);
  }
  out.set_level(ring.view.level);
  set_levels(*out.mutable_levels(), ring.levels);
  out.set_token_rotation_us(microseconds(ring.token_rotation));
  out.set_silence_limit_ms(milliseconds(ring.silence_limit));
  out.set_longest_silence_ms(milliseconds(ring.longest_silence));
  out.set_longest_silence_node(raw(ring.longest_silence_of));
  out.set_worst_delay_us(microseconds(ring.worst_delay));
  out.set_delays(ring.delays);
  for (const auto& each : ring.refused) {
    ipc::Status::Refused& r = *out.add_refused();
    r.set_sender(each.sender);
    r.set_reason(each.reason);
    r.set_frames(each.frames);
  }
  ipc::Status::Key& key = *out.mutable_key();
  key.set_fingerprint(ring.key.fingerprint);
  key.set_next(ring.key.next);
  key.set_phase(ring.key.phase);
  for (const NodeId id : ring.key.waiting_for) key.add_waiting_for(raw(id));
}

void add_settings(ipc::Status& out, const membership::ClusterConfig& config) {
  const membership::TotemOptions& totem = config.totem;
  const membership::RingParameters used = membership::ring_parameters(config);
  out.set_transport(totem.transport);
  const auto put = [&out](const std::string& name, std::uint64_t value) {
    (*out.mutable_totem())[name] = value;
  };
  put("token", milliseconds(used.token));
  put("token_retransmit", milliseconds(used.token_retransmit));
  put("token_retransmits_before_loss_const", totem.token_retransmits_before_loss_const);
  put("hold", milliseconds(used.hold));
  put("join", milliseconds(used.join));
  put("consensus", milliseconds(used.consensus));
  put("merge", milliseconds(totem.merge));
  put("fail_recv_const", used.fail_recv_const);
  put("seqno_unchanged_const", used.seqno_unchanged_const);
  put("window_size", used.window_size);
  put("max_messages", used.max_messages);
  put("block_unlisted_ips", totem.block_unlisted_ips ? 1 : 0);
  put("knet_pmtud_interval", static_cast<std::uint64_t>(totem.pmtud_interval.count()));
  put("knet_mtu", totem.netmtu.value_or(0));
  for (unsigned number = 0; number < config.links(); ++number) {
    const membership::PathTimes times = membership::path_times(config, number);
    put(fmt::format("interface.{}.knet_ping_interval", number), milliseconds(times.interval));
    put(fmt::format("interface.{}.knet_ping_timeout", number), milliseconds(times.timeout));
    put(fmt::format("interface.{}.mcastport", number), config.port_of(number));
  }
}

namespace {

using Keys = std::map<std::string, membership::EngineKeys::Value>;

std::optional<std::uint64_t> number_of(const Keys& keys, const std::string& name) {
  const auto found = keys.find(name);
  return found == keys.end() ? std::nullopt : number_from<std::uint64_t>(found->second.text);
}

void put_keys(google::protobuf::Map<std::string, ipc::Status::EngineKey>& out, const Keys& keys) {
  for (const auto& [name, value] : keys) {
    out[name].set_type(value.type);
    out[name].set_value(value.text);
  }
}

// knet's counters: of data, and of all.
void put_traffic(ipc::Status::Traffic& data, ipc::Status::Traffic& link, const Keys& keys,
                 const std::string& way) {
  const auto value = [&](const char* name) { return number_of(keys, way + name).value_or(0); };
  data.set_packets(value("_data_packets"));
  data.set_bytes(value("_data_bytes"));
  link.set_packets(value("_total_packets") - std::min(value("_total_packets"), data.packets()));
  link.set_bytes(value("_total_bytes") - std::min(value("_total_bytes"), data.bytes()));
}

void put_link(ipc::Status::Link& link, const Keys& keys) {
  const std::string key = fmt::format("stats.knet.node{}.link{}.", link.peer(), link.link());
  const auto value = [&](const char* name) { return number_of(keys, key + name).value_or(0); };
  link.set_mtu(static_cast<std::uint32_t>(value("mtu")));
  link.set_ups(static_cast<std::uint32_t>(value("up_count")));
  link.set_downs(static_cast<std::uint32_t>(value("down_count")));
  link.set_latency_us(value("latency_ave"));
  link.set_latency_min_us(value("latency_min"));
  link.set_latency_max_us(value("latency_max"));
  link.set_latency_samples(value("latency_samples"));
  put_traffic(*link.mutable_tx_data(), *link.mutable_tx_link(), keys, key + "tx");
  put_traffic(*link.mutable_rx_data(), *link.mutable_rx_link(), keys, key + "rx");
}

// Those of the group above Corosync stay; the ring's are Corosync's.
void put_counters(ipc::Status& out, const Keys& keys) {
  constexpr std::array<std::pair<const char*, const char*>, 8> kRing{
      {{"retransmits", "stats.srp.mcast_retx"},
       {"tokens", "stats.srp.orf_token_rx"},
       {"token_losses", "stats.srp.operational_token_lost"},
       {"gathers", "stats.srp.gather_entered"},
       {"consensus_timeouts", "stats.srp.consensus_timeouts"},
       {"frames_refused_auth", ""},
       {"frames_refused_replay", ""},
       {"frames_refused_unknown_peer", ""}}};
  for (const auto& [name, theirs] : kRing) {
    const std::string ours = name;
    out.mutable_counters()->erase(ours);
    if (const auto value = number_of(keys, theirs)) (*out.mutable_counters())[ours] = *value;
  }
  out.set_token_rotation_us(1000 * number_of(keys, "stats.srp.mtt_rx_token").value_or(0));
}

}  // namespace

void add_engine(ipc::Status& out, const membership::EngineKeys& keys) {
  constexpr std::string_view kTotem = "runtime.config.totem.";
  put_keys(*out.mutable_engine()->mutable_settings(), keys.settings);
  put_keys(*out.mutable_engine()->mutable_statistics(), keys.statistics);
  const auto transport = keys.settings.find("totem.transport");
  out.set_transport(transport == keys.settings.end() ? "knet" : transport->second.text);  // Its default.
  for (const auto& [name, unused] : keys.settings) {
    const auto value = name.starts_with(kTotem) ? number_of(keys.settings, name) : std::nullopt;
    if (value) (*out.mutable_totem())[name.substr(kTotem.size())] = *value;
  }
  for (ipc::Status::Link& link : *out.mutable_links()) put_link(link, keys.statistics);
  put_counters(out, keys.statistics);
  out.clear_key();
}

}  // namespace systole::controller
