#include "membership/corosync/corosync_node.h"

#include <unistd.h>

#include <boost/asio/io_context.hpp>
#include <boost/asio/posix/stream_descriptor.hpp>
#include <cstring>
#include <future>

#include "base/lifetime.h"
#include "membership/corosync/corosync_changes.h"
#include "membership/corosync/corosync_libraries.h"
#include "membership/corosync/corosync_map.h"
#include "membership/corosync/cpg_group.h"
#include "membership/corosync/shutdown_veto.h"
#include "membership/quorum/quorum.h"
#include "membership/totem/reserve.h"

namespace systole::membership {
namespace {

constexpr Duration kRetry = Milliseconds(500);  // Until Corosync answers; the group's time too.
constexpr int kBatch = 64;                      // Events taken from Corosync in one turn of the loop.

}  // namespace

struct CorosyncNode::State : GroupOutput {
  explicit State(Parts p)
      : parts(std::move(p)),
        self(parts.state.self()),
        group(self, parts.state.ring_sequence(), *this, parts.log),
        changes(parts.log, self.node),
        cpg_socket(context()),
        quorum_socket(context()),
        map_socket(context()),
        veto(context(), parts.log) {}

  boost::asio::io_context& context() {
    return *static_cast<boost::asio::io_context*>(parts.runtime->io_context());
  }
  Time now() const { return parts.runtime->clock().now(); }

  void connect();
  bool open();
  bool join();
  bool own_id_fits();
  bool cluster_fits();
  void close();
  void watch(boost::asio::posix::stream_descriptor& socket, bool cpg);
  void dispatch(bool cpg);
  void engine_lost(const char* what);
  void read_quorum();
  void watch_map();
  void follow_nodes();
  std::vector<RingStatus::Link> read_links();
  std::map<NodeId, QuorumDeviceVote> read_device();
  void tick();
  void offer_space();
  void finish_write(bool wait);

  // GroupOutput
  bool send(ByteView frame) override;
  bool store_sequence(std::uint64_t sequence) override;
  void rejoin() override;
  void gave_way(NodeId node) override {
    if (running && handler.too_old) handler.too_old(node, true);
  }
  void transitional(const View& surviving) override;
  void view(const View& view, const Quorum& quorum) override;
  void quorum(const Quorum& quorum) override;
  void message(NodeId sender, ByteView message) override;

  Parts parts;
  NodeLife self;
  CpgGroup group;
  Handler handler;
  bool running = false;
  bool connected = false;
  bool said_waiting = false;
  bool misfit = false;  // Corosync was last seen with another cluster's file.
  bool congested = false;
  bool space_wanted = false;
  bool rejoin_posted = false;
  bool retry_posted = false;
  bool cpg_watched = false;
  std::uint64_t connections = 0;  // Of this life: what waits for an earlier one's sockets is void.
  CorosyncChanges changes;
  CorosyncMap map;
  RingId quorum_ring;  // As Corosync's quorum service told last.
  bool quorate = false;
  std::map<NodeId, Incarnation> crashed;       // Their Corosync has said that the process ended.
  std::map<NodeId, Incarnation> said_goodbye;  // They have left the group by CorosyncNode::leave().

  cpg_handle_t cpg = 0;
  quorum_handle_t quorum_handle = 0;
  votequorum_handle_t votes = 0;
  corosync_cfg_handle_t cfg = 0;
  cpg_name name{};
  boost::asio::posix::stream_descriptor cpg_socket, quorum_socket, map_socket;
  ShutdownVeto veto;
  // Sequences are stored ahead on another thread, so that a disk that hangs seldom holds this one up.
  std::future<void> writing;
  std::function<void()> after_write;
  Reserve reserve{parts.state, parts.runtime->clock(), parts.log,
                  [this](std::function<void()> work, std::function<void()> then) {
                    writing = std::async(std::launch::async, std::move(work));
                    after_write = std::move(then);
                  },
                  [] {}};
  Lifetime alive;
};

namespace {

CorosyncNode::State& state_of(cpg_handle_t handle) {
  void* context = nullptr;
  corosync().cpg_context_get(handle, &context);
  return *static_cast<CorosyncNode::State*>(context);
}

void on_deliver(cpg_handle_t handle, const cpg_name*, std::uint32_t node, std::uint32_t pid, void* bytes,
                std::size_t size) {
  auto& s = state_of(handle);
  s.group.message(s.now(), {NodeId{node}, pid}, {static_cast<const std::uint8_t*>(bytes), size});
}

void on_members(cpg_handle_t handle, const cpg_name*, const cpg_address* members, std::size_t count,
                const cpg_address* left, std::size_t left_count, const cpg_address*, std::size_t) {
  auto& s = state_of(handle);
  for (const cpg_address& gone : std::span(left, left_count)) {
    if (gone.reason != CPG_REASON_PROCDOWN && gone.reason != CPG_REASON_LEAVE) continue;
    auto& ended = gone.reason == CPG_REASON_LEAVE ? s.said_goodbye : s.crashed;
    for (const NodeLife& life : s.group.view().members)
      if (life.node == NodeId{gone.nodeid}) ended[life.node] = life.incarnation;
  }
  std::vector<GroupMember> list;
  for (std::size_t i = 0; i < count; ++i) list.push_back({NodeId{members[i].nodeid}, members[i].pid});
  s.group.members(s.now(), {s.self.node, static_cast<std::uint32_t>(::getpid())}, std::move(list));
}

void on_ring(cpg_handle_t handle, cpg_ring_id ring, std::uint32_t, const std::uint32_t*) {
  state_of(handle).group.totem_ring({ring.seq, NodeId{ring.nodeid}});
}

void on_quorum(quorum_handle_t handle, std::uint32_t quorate, quorum_ring_id ring, std::uint32_t,
               const std::uint32_t*) {
  const void* context = nullptr;
  corosync().quorum_context_get(handle, &context);
  auto* const state = static_cast<CorosyncNode::State*>(const_cast<void*>(context));
  state->quorum_ring = {ring.seq, NodeId{ring.nodeid}};
  state->quorate = quorate != 0;
  state->read_quorum();
}

void on_nodes(quorum_handle_t, quorum_ring_id, std::uint32_t, const std::uint32_t*, std::uint32_t,
              const std::uint32_t*, std::uint32_t, const std::uint32_t*) {}

}  // namespace

// Until it holds: a Corosync that starts later than this node, or anew, is found.
void CorosyncNode::State::connect() {
  if (!running || connected || !group.may_join()) return;
  connected = open();
  if (!connected) {
    close();
    if (!std::exchange(said_waiting, true) && !misfit)
      parts.log.warning(
          "Waiting for Corosync on this host: start it (corosync -f, systemctl start corosync), admit this "
          "user (/etc/corosync/uidgid.d), or remove provider: corosync");
    return;
  }
  said_waiting = false;
  parts.log.notice("in Corosync's group {}", std::string_view(name.value, name.length));
  watch(cpg_socket, true);
  watch(quorum_socket, false);
  watch_map();
  follow_nodes();  // It may have another list than when it was here last.
}

bool CorosyncNode::State::open() {
  cpg_model_v1_data_t model{};
  model.model = CPG_MODEL_V1;
  model.cpg_deliver_fn = on_deliver;
  model.cpg_confchg_fn = on_members;
  model.cpg_totem_confchg_fn = on_ring;
  model.flags = CPG_MODEL_V1_DELIVER_INITIAL_TOTEM_CONF;
  if (corosync().cpg_model_initialize(&cpg, CPG_MODEL_V1, reinterpret_cast<cpg_model_data_t*>(&model),
                                      this) != CS_OK) {
    cpg = 0;
    return false;
  }
  quorum_model_v1_data_t quorum_model{};
  quorum_model.model = QUORUM_MODEL_V1;
  quorum_model.quorum_notify_fn = on_quorum;
  quorum_model.nodelist_notify_fn = on_nodes;
  std::uint32_t type = 0;
  if (corosync().quorum_model_initialize(&quorum_handle, QUORUM_MODEL_V1,
                                         reinterpret_cast<quorum_model_data_t*>(&quorum_model), &type,
                                         this) != CS_OK) {
    quorum_handle = 0;
    return false;
  }
  votequorum_callbacks_t none{};
  if (corosync().votequorum_initialize(&votes, &none) != CS_OK)
    votes = 0;  // Another quorum provider: quorate or not is enough.
  if (corosync().corosync_cfg_initialize(&cfg, nullptr) != CS_OK) cfg = 0;  // Links are not shown then.
  if (map.open() && map.descriptor() >= 0) map_socket.assign(map.descriptor());
  int cpg_fd = -1, quorum_fd = -1;
  if (corosync().cpg_fd_get(cpg, &cpg_fd) != CS_OK ||
      corosync().quorum_fd_get(quorum_handle, &quorum_fd) != CS_OK)
    return false;
  cpg_socket.assign(cpg_fd);
  quorum_socket.assign(quorum_fd);
  return own_id_fits() && cluster_fits() &&
         corosync().quorum_trackstart(quorum_handle, CS_TRACK_CURRENT | CS_TRACK_CHANGES) == CS_OK && join();
}

bool CorosyncNode::State::join() {
  const std::string group_name = "systole:" + parts.config.totem.cluster_name;
  name.length = static_cast<std::uint32_t>(std::min<std::size_t>(group_name.size(), CPG_MAX_NAME_LENGTH - 1));
  std::memcpy(name.value, group_name.data(), name.length);
  return corosync().cpg_join(cpg, &name) == CS_OK;
}

bool CorosyncNode::State::own_id_fits() {
  unsigned id = 0;
  if (corosync().cpg_local_get(cpg, &id) != CS_OK) return false;
  if (id == raw(self.node)) return true;
  if (!said_waiting)
    parts.log.error(
        "Corosync runs as node {} on this host, but corosync.conf says node {}: correct the nodelist, or "
        "restart Corosync if it read an older file",
        id, raw(self.node));
  return false;
}

// Debian starts Corosync with a sample file of one node. Its quorum would let this node fence all others.
bool CorosyncNode::State::cluster_fits() {
  const auto keys = map.read().settings;
  if (keys.empty()) return false;
  const auto cluster = keys.find("totem.cluster_name");
  const bool foreign = cluster != keys.end() && cluster->second.text != parts.config.totem.cluster_name;
  const auto nodes = std::ranges::count_if(keys, [](const auto& key) {
    return key.first.starts_with("nodelist.node.") && key.first.ends_with(".ring0_addr");
  });
  const bool fits = !foreign && (nodes != 1 || parts.config.nodes.size() <= 1);
  if (std::exchange(misfit, !fits) || fits) return fits;
  parts.log.error(
      "Waiting for Corosync, which runs with {} than corosync.conf: restart it (systemctl restart corosync)",
      foreign ? "another cluster_name" : "fewer nodes");
  changes.begin(handler);  // It may be this daemon that has the older file.
  return false;
}

void CorosyncNode::State::close() {
  // The descriptors belong to the libraries.
  if (cpg_socket.is_open()) cpg_socket.release();
  if (quorum_socket.is_open()) quorum_socket.release();
  if (map_socket.is_open()) map_socket.release();
  if (cpg != 0) corosync().cpg_finalize(std::exchange(cpg, 0));
  if (quorum_handle != 0) corosync().quorum_finalize(std::exchange(quorum_handle, 0));
  if (votes != 0) corosync().votequorum_finalize(std::exchange(votes, 0));
  if (cfg != 0) corosync().corosync_cfg_finalize(std::exchange(cfg, 0));
  map.close();
  veto.close();
  quorum_ring = {};
  cpg_watched = false;
  ++connections;
}

void CorosyncNode::State::watch(boost::asio::posix::stream_descriptor& socket, bool is_cpg) {
  if (is_cpg && std::exchange(cpg_watched, true)) return;
  socket.async_wait(boost::asio::posix::stream_descriptor::wait_read,
                    [this, &socket, is_cpg, weak = alive.watch(),
                     connection = connections](const boost::system::error_code& error) {
                      if (!weak || connection != connections) return;
                      if (is_cpg) cpg_watched = false;
                      if (error || !connected) return;
                      dispatch(is_cpg);
                      if (connected && !(is_cpg && congested)) watch(socket, is_cpg);
                    });
}

// A batch at a time, so that a flood of messages does not hold up what this node sends.
void CorosyncNode::State::dispatch(bool is_cpg) {
  for (int i = 0; i < kBatch && connected; ++i) {
    // A ring's quorum comes before its messages, but on another socket. Its own watch sees a failure.
    if (is_cpg && group.awaits_quorum()) (void)corosync().quorum_dispatch(quorum_handle, CS_DISPATCH_ALL);
    const cs_error_t result = is_cpg ? corosync().cpg_dispatch(cpg, CS_DISPATCH_ONE_NONBLOCKING)
                                     : corosync().quorum_dispatch(quorum_handle, CS_DISPATCH_ALL);
    if (result == CS_ERR_TRY_AGAIN || (result == CS_OK && !is_cpg)) break;
    if (result != CS_OK) return engine_lost("no longer responds");
  }
  group.pump();
  offer_space();
}

void CorosyncNode::State::engine_lost(const char* what) {
  if (!std::exchange(connected, false)) return;
  parts.log.critical("Corosync on this host {}: this node is alone and has no quorum until it is back", what);
  close();
  group.lost();
}

void CorosyncNode::State::watch_map() {
  if (!map_socket.is_open()) return;
  map_socket.async_wait(
      boost::asio::posix::stream_descriptor::wait_read,
      [this, weak = alive.watch(), connection = connections](const boost::system::error_code& error) {
        if (!weak || connection != connections || error) return;
        const auto reloaded = map.take_reload();
        if (!reloaded) return;  // The other sockets tell that Corosync is gone.
        watch_map();
        if (*reloaded) changes.begin(handler);
      });
}

void CorosyncNode::State::follow_nodes() {
  const std::set<NodeId> in_use = map.nodes();
  if (!in_use.empty() && in_use != node_ids(parts.config)) changes.begin(handler);
}

void CorosyncNode::State::read_quorum() {
  Quorum q;
  q.quorate = quorate;
  votequorum_info info{};
  if (votes != 0 && corosync().votequorum_getinfo(votes, raw(self.node), &info) == CS_OK) {
    q.votes = info.total_votes;
    q.expected_votes = info.node_expected_votes;
    q.threshold = info.quorum;
    q.two_node = (info.flags & VOTEQUORUM_INFO_TWONODE) != 0;
    q.wait_for_all = (info.flags & VOTEQUORUM_INFO_WAIT_FOR_ALL) != 0;
    q.waiting_for_all = q.wait_for_all && !quorate && map.waiting_for_all();
    q.last_man_standing = (info.flags & VOTEQUORUM_INFO_LAST_MAN_STANDING) != 0;
    q.auto_tie_breaker = (info.flags & VOTEQUORUM_INFO_AUTO_TIE_BREAKER) != 0;
    if (q.auto_tie_breaker && q.votes == q.expected_votes && !q.last_man_standing) {
      const auto ids = node_ids(parts.config);
      q.tie_breaker = tie_breaker_of(parts.config.quorum, {ids.begin(), ids.end()});
    }
    q.allow_downscale = (info.flags & VOTEQUORUM_INFO_ALLOW_DOWNSCALE) != 0;
    if ((info.flags & VOTEQUORUM_INFO_QDEVICE_REGISTERED) != 0) q.device_votes = info.qdevice_votes;
    q.device_casts = (info.flags & VOTEQUORUM_INFO_QDEVICE_CAST_VOTE) != 0;
  }
  group.quorum(quorum_ring, q);
}

// Each node's corosync-qdevice, as votequorum has heard of it.
std::map<NodeId, QuorumDeviceVote> CorosyncNode::State::read_device() {
  std::map<NodeId, QuorumDeviceVote> heard;
  if (votes == 0 || group.quorum().device_votes == 0) return heard;
  for (const NodeLife& life : group.view().members) {
    votequorum_info info{};
    if (corosync().votequorum_getinfo(votes, raw(life.node), &info) != CS_OK ||
        (info.flags & VOTEQUORUM_INFO_QDEVICE_ALIVE) == 0)
      continue;
    heard[life.node].casts = (info.flags & VOTEQUORUM_INFO_QDEVICE_CAST_VOTE) != 0;
  }
  return heard;
}

std::vector<RingStatus::Link> CorosyncNode::State::read_links() {
  std::vector<RingStatus::Link> found;
  for (const ConfiguredNode& node : parts.config.nodes) {
    corosync_cfg_node_status_v1 status{};
    if (cfg == 0 || node.id == self.node ||
        corosync().corosync_cfg_node_status_get(cfg, raw(node.id), CFG_NODE_STATUS_V1, &status) != CS_OK)
      continue;
    for (int i = 0; i < CFG_MAX_LINKS; ++i) {
      const auto& link = status.link_status[i];
      if (!link.enabled) continue;
      RingStatus::Link out;
      out.peer = node.id;
      out.link = i;
      out.local = link.src_ipaddr;
      out.remote = link.dst_ipaddr;
      out.up = link.connected != 0;
      found.push_back(std::move(out));
    }
  }
  return found;
}

void CorosyncNode::State::tick() {
  if (!running) return;
  finish_write(false);
  if (!connected) {
    connect();
  } else {
    group.set_patience(map.patience());  // A reload, or a node more, changes it.
    group.advance(now());
    // Votes and flags change without a word of the quorum service.
    if (quorum_ring.sequence != 0) read_quorum();
  }
  if (connected) veto.open();
  parts.runtime->timers().after(kRetry, [this, weak = alive.watch()] {
    if (weak) tick();
  });
}

void CorosyncNode::State::offer_space() {
  if (!space_wanted || !group.has_room(CpgGroup::kQueueBytes / 2)) return;
  space_wanted = false;
  if (handler.space) handler.space();
}

bool CorosyncNode::State::send(ByteView frame) {
  if (!connected) return false;
  iovec part{const_cast<std::uint8_t*>(frame.data()), frame.size()};
  const cs_error_t result = corosync().cpg_mcast_joined(cpg, CPG_TYPE_AGREED, &part, 1);
  if (result == CS_OK) return true;
  // Full, or synchronising: asked again when something arrives, and soon in any case.
  if (std::exchange(retry_posted, true)) return false;
  parts.runtime->timers().after(Milliseconds(2), [this, weak = alive.watch()] {
    if (!weak) return;
    retry_posted = false;
    group.pump();
  });
  return false;
}

bool CorosyncNode::State::store_sequence(std::uint64_t sequence) {
  finish_write(false);
  while (reserve.ask(sequence) == Stored::kSoon) finish_write(true);
  return reserve.ask(sequence) == Stored::kYes;
}

void CorosyncNode::State::finish_write(bool wait) {
  if (!writing.valid() || (!wait && writing.wait_for(Seconds(0)) != std::future_status::ready)) return;
  writing.get();
  std::exchange(after_write, nullptr)();
}

// Not within the call that found it necessary.
void CorosyncNode::State::rejoin() {
  if (std::exchange(rejoin_posted, true)) return;
  parts.runtime->timers().after(kRetry, [this, weak = alive.watch()] {
    if (!weak) return;
    rejoin_posted = false;
    if (!connected) return;
    connected = false;
    close();
    group.lost();
    connect();
  });
}

void CorosyncNode::State::transitional(const View& surviving) {
  for (const NodeLife& life : group.view().members) {
    const ConfiguredNode* node = parts.config.find(life.node);
    if (!connected || node == nullptr || std::ranges::count(surviving.members, life) > 0) continue;
    parts.log.notice("Node {} left the membership: it is no longer in Corosync's group; see Corosync's log",
                     node->name);
  }
  if (running && handler.transitional) handler.transitional(surviving);
}
void CorosyncNode::State::view(const View& view, const Quorum& quorum) {
  std::erase_if(crashed, [&](const auto& entry) {
    return std::ranges::count(view.members, NodeLife{entry.first, entry.second}) > 0;
  });
  if (running && handler.view) handler.view(view, quorum);
  if (running && connected) follow_nodes();
}
void CorosyncNode::State::quorum(const Quorum& quorum) {
  if (running && handler.quorum) handler.quorum(quorum);
}
void CorosyncNode::State::message(NodeId sender, ByteView message) {
  if (running && handler.message) handler.message(sender, message);
}

Result<std::unique_ptr<Membership>> CorosyncNode::create(Parts parts) {
  return load_corosync_libraries().transform(
      [&] { return std::unique_ptr<Membership>(new CorosyncNode(std::move(parts))); });
}

CorosyncNode::CorosyncNode(Parts parts) : state_(std::make_unique<State>(std::move(parts))) {}

CorosyncNode::~CorosyncNode() {
  state_->alive.end();
  state_->connected = false;
  state_->close();
}

void CorosyncNode::start(Handler handler) {
  state_->handler = std::move(handler);
  state_->running = true;
  state_->tick();
}

Result<void> CorosyncNode::multicast(Bytes message, Delivery delivery) {
  State& s = *state_;
  if (message.size() > kMaxMessage)
    return fail(Errc::kInvalidArgument, "cannot send a message of {} bytes: the limit is {} bytes",
                message.size(), kMaxMessage);
  if (!s.running) return fail(Errc::kUnavailable, "cannot send: this node is not in the group");
  if (!s.group.has_room(message.size())) {
    s.space_wanted = true;
    return fail(Errc::kUnavailable, "cannot send now: the group's queue is full");
  }
  s.group.enqueue(std::move(message), delivery == Delivery::kSafe);
  return {};
}

void CorosyncNode::leave() {
  State& s = *state_;
  s.running = false;
  if (!std::exchange(s.connected, false)) return;
  corosync().cpg_leave(s.cpg, &s.name);
  s.close();
}

RingStatus CorosyncNode::status() const {
  RingStatus status;
  status.state = state_->running ? state_->group.state() : RingStatus::State::kStopped;
  status.view = state_->group.view();
  status.quorum = state_->group.quorum();
  status.counters = state_->group.counters();
  for (const auto& [node, peer] : state_->group.too_old()) status.peers.push_back(peer);
  status.links = state_->read_links();
  status.device = state_->read_device();
  if (state_->connected && state_->parts.config.quorum.device_votes && status.quorum.expected_votes > 0 &&
      status.quorum.device_votes == 0)
    status.device_problem =
        "corosync.conf has a quorum device, but corosync-qdevice is not running on this node";
  for (const auto& [node, incarnation] : state_->crashed) status.crashed.push_back({node, incarnation});
  for (const auto& [node, incarnation] : state_->said_goodbye)
    status.said_goodbye.push_back({node, incarnation});
  status.silence_limit = state_->map.patience();
  status.patience = std::max(status.silence_limit, state_->group.silent_until_excluded());
  if (status.quorum.device_votes > 0) status.vote_wait = state_->parts.config.quorum.device.sync_timeout;
  return status;
}

Result<void> CorosyncNode::set_expected_votes(unsigned votes) {
  if (votes == 0) return fail(Errc::kInvalidArgument, "expected votes must be 1 or more");
  if (state_->votes == 0 || corosync().votequorum_setexpected(state_->votes, votes) != CS_OK)
    return fail(Errc::kUnavailable,
                "Corosync refused {} expected votes: the value must be at least half of the votes present",
                votes);
  return {};
}

Result<void> CorosyncNode::set_device_vote(const RingId&, const QuorumDeviceVote&) {
  return fail(Errc::kUnsupported, "a quorum device votes in Corosync itself (corosync-qdevice), not here");
}

Result<void> CorosyncNode::cancel_wait_for_all() {
  if (state_->map.cancel_wait_for_all()) return {};
  return fail(Errc::kUnavailable, "Corosync refused to cancel wait_for_all: see its log");
}

void CorosyncNode::read_engine(std::function<void(std::shared_ptr<const EngineKeys>)> done) {
  EngineKeys keys = state_->map.read();
  keys.connection = state_->connections;
  done(std::make_shared<const EngineKeys>(std::move(keys)));
}

Result<void> CorosyncNode::propose(RingChange::Kind kind, Bytes) {
  State& s = *state_;
  if (kind != RingChange::Kind::kConfiguration)
    return fail(Errc::kUnsupported,
                "Corosync uses its own key: stop all nodes, create one with corosync-keygen, and copy it to "
                "all nodes");
  if (s.cfg == 0) return fail(Errc::kUnavailable, "Corosync does not run on this host: start it first");
  s.changes.asked_here();
  const cs_error_t result = corosync().corosync_cfg_reload_config(s.cfg);
  if (result == CS_OK) return {};
  s.changes.asked_in_vain();
  return fail(Errc::kInvalidConfig, "Corosync refused corosync.conf (error {}): see its log",
              static_cast<int>(result));
}

void CorosyncNode::prepared(std::uint64_t id, Result<void> ready,
                            std::shared_ptr<const ClusterConfig> config) {
  State& s = *state_;
  if (!s.running) return;
  if (ready) ready = may_follow(s.parts.config, *config, s.map.nodes(), s.group.view(), s.self.node);
  s.changes.end(id, ready, config.get(), s.parts.config, s.handler);
}

bool CorosyncNode::has_room(std::size_t size) {
  if (!state_->running || state_->group.has_room(size)) return true;
  state_->space_wanted = true;
  return false;
}

void CorosyncNode::set_lead(Lead lead) { state_->reserve.set_lead(lead); }

// Events stay with Corosync, whose flow control then holds the senders.
void CorosyncNode::set_congested(bool congested) {
  State& s = *state_;
  if (std::exchange(s.congested, congested) && !congested && s.connected) s.watch(s.cpg_socket, true);
}

}  // namespace systole::membership
