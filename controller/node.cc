// Node: the wiring of one node.
#include "controller/node.h"

#include <google/protobuf/io/coded_stream.h>
#include <google/protobuf/io/zero_copy_stream_impl_lite.h>

#include "controller/dc/cluster_properties.h"
#include "controller/failure_log.h"
#include "controller/fencing/fence_reaction.h"
#include "controller/node_state.h"
#include "controller/records/attributes.h"
#include "controller/records/cleanup.h"
#include "controller/records/node_states.h"
#include "controller/records/properties.h"
#include "controller/records/results.h"

namespace systole::controller {
namespace {

constexpr const char* kFencingTimesRecord = "fencing-times";
constexpr const char* kOwedPowerRecord = "owed-power";

std::function<void(std::string)> keeper_of(const Node::Parts& parts, const Logger& log, const char* record) {
  return [journal = parts.journal, log, record](std::string text) {
    journal->store({{record, std::move(text)}}, [log, record](const Result<void>& stored) {
      if (!stored) log.warning("The record {} was not stored: {}", record, stored.error().message);
    });
  };
}

// With two_node, both nodes together have a majority, but each keeps quorum when they lose each other.
bool has_sole_quorum(const membership::Quorum& quorum) { return excludes_others(quorum) && !quorum.two_node; }

std::string own_name(const Node::Parts& parts) {
  const auto* node = parts.config.find(parts.self.node);
  return node != nullptr ? node->name : fmt::format("node{}", raw(parts.self.node));
}

cib::Site site_of(const Node::Parts& parts) {
  cib::Site site{{parts.config.totem.cluster_name, parts.config.totem.cluster_uuid},
                 {},
                 parts.paths.state,
                 parts.paths.cib + "/cib.xml"};
  for (const auto& node : parts.config.nodes) {
    site.nodes.insert(node.name);
    if (node.naming != membership::ConfiguredNode::Naming::kGiven)
      site.unnamed_ids.insert(std::to_string(raw(node.id)));
  }
  return site;
}

// Maps in one order: how far a message can be compressed would depend on where it lies in memory else, and a
// simulated story with it.
Bytes serialized(const wire::Message& message) {
  Bytes bytes(message.ByteSizeLong());
  google::protobuf::io::ArrayOutputStream array(bytes.data(), static_cast<int>(bytes.size()));
  google::protobuf::io::CodedOutputStream stream(&array);
  stream.SetSerializationDeterministic(true);
  message.SerializeWithCachedSizes(&stream);
  return bytes;
}

void log_quorum(const Logger& log, const membership::Quorum& quorum) {
  if (quorum.quorate) return log.notice("This partition has quorum");
  // Such as when Corosync has ended: its last count of the votes remains.
  if (quorum.votes >= quorum.threshold)
    return log.warning("This partition has lost quorum: {}; no-quorum-policy applies",
                       quorum.waiting_for_all ? "wait_for_all makes it wait for the absent nodes"
                                              : "the membership no longer confirms its votes");
  log.warning("This partition has lost quorum: it has {} of {} votes and needs {}; no-quorum-policy applies",
              quorum.votes, quorum.expected_votes, quorum.threshold);
}

}  // namespace

Node::State::State(Parts p)
    : parts(std::move(p)),
      name(own_name(parts)),
      log(parts.log.named("controller")),
      bus(*parts.membership, log),
      replica(parts.ports, parts.log.named("cib"), parts.self, name, *parts.journal,
              {[this](Bytes m) { return bus.multicast(Channel::kCib, std::move(m)); },
               [this](const cib::Change& c) { on_change(c); },
               [this](const membership::View& v, const std::vector<NodeId>& joined) { on_synced(v, joined); },
               [this](NodeId member, Bytes m) { bus.tell(Channel::kCib, member, std::move(m)); },
               [this](const std::string& why) { shutdown.go_unasked(why.c_str(), true); },
               [this](const Bytes& m) {
                 wire::Message message;
                 message.set_history(m.data(), m.size());
                 return send(message);
               },
               [this](NodeId id) {
                 const auto* node = parts.config.find(id);
                 return node != nullptr ? node->name : fmt::format("node{}", raw(id));
               }}),
      executor(parts.ports, parts.log.named("lrmd"), parts.paths, name),
      fencer(parts.ports, parts.log.named("stonith"), parts.paths, parts.self, name,
             {[this](Bytes m) {
                // Safe: of two nodes that part, the target must know of every order against it.
                return bus.multicast(Channel::kFencer, std::move(m), membership::Delivery::kSafe);
              },
              [this](const stonith::Outcome& o) { on_outcome(o); },
              [this]() -> const cib::Document& { return replica.document(); },
              [this] { return parts.local_now(); },
              [this] {
                const auto* own = parts.config.find(parts.self.node);
                return own != nullptr && parts.lacks_carrier && parts.lacks_carrier(own->addresses);
              },
              keeper_of(parts, log, kFencingTimesRecord),
              [this](const stonith::Request& request) {
                for (const auto& observer : fence_order_observers) observer(request);
              },
              [this](const stonith::Request& request) { early_query.on_switched_off(request.life); },
              keeper_of(parts, log, kOwedPowerRecord)}),
      runner(parts.ports, log, parts.paths.started(), name, executor, runner_effects()),
      ring_changes(*parts.membership, *parts.ports.random, log, parts.self.node, parts.ring_host,
                   [this](const membership::ClusterConfig& config) { configure(config); }),
      clocks(parts.ports, log, [this](const wire::Message& m) { (void)send(m); }),  // It asks again.
      dampener(parts.ports, log, parts.self.node, parts.config, replica,
               [this](const wire::Message& m) { return send(m); }),
      engine(parts.ports, log, parts.self, parts.config, parts.cores, replica, *parts.scheduler,
             {[this](cib::Op op, cib::Replica::Done done) { replica.submit(std::move(op), std::move(done)); },
              [this](const wire::Message& m, membership::Delivery d) { return send(m, d); },
              [this](stonith::Request r, std::function<void(const stonith::Outcome&)> done) {
                fence_for_dc(std::move(r), std::move(done));
              },
              [this](const std::string& target) { return fencer.withdraw(target); },
              [this] { answer_idle(); }, [this] { return parts.local_now(); }}),
      watchdog({parts.ports, parts.log.named("watchdog"), parts.self, name, parts.watchdog, &parts.config,
                parts.membership, &bus, &replica, [this] { return parts.local_now(); },
                [this](const std::string& node) {
                  return fencer.is_miswired(node, std::string(stonith::kWatchdogDevice));
                }}),
      sbd({parts.ports, parts.log.named("sbd"), parts.self, name, parts.sbd, &parts.config, parts.membership,
           &bus, &replica, &runner, [this] { return parts.local_now(); }, [this] { shutdown.leave(); }}),
      start_state({parts.ports, log, parts.paths, parts.config, name, parts.settings.start_state, replica,
                   [this] { return !shutdown.left() && joining.has_reported(); },
                   [this] { return majority.held(quorum) || majority.held_for_changes(quorum); }}),
      joining({parts.ports, log, parts.paths, parts.self, name, *parts.membership, replica, runner, crashes,
               start_state, parts.settings.action_limit}),
      shutdown({parts.ports, log, name, parts.config, replica, runner, own_stop,
                [this] { return parts.local_now(); }, [this] { return has_dc(); }, [this] { leave_ring(); },
                [this] { return fencer.gives_power() || sbd.is_leaving(); }, parts.stopped}) {
  fencer.set_fallback(&watchdog);
  fencer.set_sbd(&sbd);
  bus.receive(Channel::kCib, [this](NodeId s, ByteView m) { replica.on_message(s, m); });
  bus.receive_told(Channel::kCib, [this](NodeId s, ByteView m) { replica.on_told(s, m); });
  bus.receive(Channel::kFencer, [this](NodeId s, ByteView m) { fencer.on_message(s, m); });
  bus.receive(Channel::kController, [this](NodeId s, ByteView m) { on_message(s, m); });
}

Node::State::~State() { alive.end(); }

SickMembers::Parts Node::State::sickness_parts() {
  return {.ports = parts.ports,
          .log = log,
          .self = parts.self,
          .name = name,
          .config = parts.config,
          .view = view,
          .membership = *parts.membership,
          .replica = replica,
          .journal = *parts.journal,
          .executor_silent = [this] { return executor.is_silent(); },
          .has_joined = [this] { return !shutdown.left() && joining.has_reported(); },
          .local_now = [this] { return parts.local_now(); }};
}

// corosync.conf was changed in the running ring.
void Node::State::configure(const membership::ClusterConfig& config) {
  parts.config = config;
  tell_nodelist();
  engine.on_configuration();
}

void Node::State::tell_nodelist() {
  std::map<NodeId, unsigned> votes;
  std::set<NodeId> ids;
  for (const auto& node : parts.config.nodes) {
    votes[node.id] = node.votes;
    ids.insert(node.id);
  }
  replica.set_votes(std::move(votes));
  replica.set_site(site_of(parts));
  fencer.set_nodes(std::move(ids));
}

Result<void> Node::State::send(const wire::Message& message, membership::Delivery delivery) {
  return bus.multicast(Channel::kController, serialized(message), delivery);
}

// --- Views and changes ------------------------------------------------------------------------------------

void Node::State::on_view(const membership::View& installed, const membership::Quorum& judged) {
  if (shutdown.left()) return;
  const membership::RingStatus ring = parts.membership->status();
  joining.on_view();
  for (const NodeLife& life : ring.crashed) {
    if (std::ranges::count(view.members, life) == 0 || std::ranges::count(installed.members, life) > 0)
      continue;
    engine.on_crash(life);
    doubt_crash(life, parts.ports.clock->now() + Graces::kRestart);
  }
  view = installed;
  majority.on_view(view, ring.said_goodbye);
  const bool lost_quorum =
      std::exchange(quorum, majority.confirm(judged, parts.config)).quorate && !quorum.quorate;
  joining.note_quorum(quorum.quorate);
  idle_queries.clear();  // Asked again once synced.
  std::vector<std::string> names;
  for (const NodeLife& member : view.members) {
    const auto* node = parts.config.find(member.node);
    names.push_back(node != nullptr ? node->name : fmt::format("node{}", raw(member.node)));
  }
  log.notice("view {}.{}: {} ({} quorum)", view.id.sequence, raw(view.id.representative),
             fmt::join(names, " "), quorum.quorate ? "with" : "without");
  if (lost_quorum) log_quorum(log, quorum);
  provider.on_membership(parts.config.provider, quorum);
  watchdog.on_view(view, quorum);
  sbd.on_view(view, quorum);
  engine.on_view(view, quorum);
  fencer.on_quorum(quorum.quorate, has_sole_quorum(quorum));
  fencer.on_view(view, names, std::exchange(delays, ring.delays) != ring.delays);
  crashes.note_running(time_to_be_fenced());
  early_query.on_view(view, names);
  replica.set_quorum(quorum);
  replica.set_daemons(majority.daemons(quorum, parts.config));
  replica.on_view(view, majority.held(quorum));
  replica.set_changes_count(majority.held_for_changes(quorum));
  sick.on_view();
  dampener.on_view(view);
  clocks.on_view(names);
  end_view_of_connections();
  for (const auto& observer : view_observers) observer(view);
  releases.on_view(release_situation());
}

// A pause that the ring has outlived has nothing to do with the next view, and must not cost one of two nodes
// its head start.
void Node::State::forget_old_delays(std::uint64_t count) {
  const Duration patience = std::max<Duration>(parts.membership->status().patience, Seconds(5));
  parts.ports.timers->after(patience, [this, watch = alive.watch(), count] {
    if (!watch || shutdown.left()) return;
    delays = std::max(delays, count);
    forget_old_delays(parts.membership->status().delays);
  });
}

// A firewall can close a port too. That is a cut, and the node behind it may be fencing this one.
void Node::State::doubt_crash(NodeLife life, Time until) {
  parts.ports.timers->after(Milliseconds(100), [this, watch = alive.watch(), life, until] {
    if (!watch || shutdown.left() || parts.ports.clock->now() >= until) return;
    const membership::RingStatus ring = parts.membership->status();
    const bool heard = std::ranges::count(ring.peers, life, &membership::RingStatus::Peer::life) > 0 &&
                       std::ranges::count(ring.crashed, life) == 0;
    if (heard) return engine.on_no_crash(life);
    doubt_crash(life, until);
  });
}

void Node::State::on_quorum(const membership::Quorum& judged) {
  const bool was_quorate = std::exchange(quorum, majority.confirm(judged, parts.config)).quorate;
  if (quorum.quorate != was_quorate) log_quorum(log, quorum);
  // The delivery of any message ends this node's doubt of a silent ring, and an idle node would send none.
  if (was_quorate && !quorum.quorate && ring_stalled) {
    wire::Message message;
    message.mutable_recheck();
    (void)send(message);  // A full queue only makes the doubt last longer.
  }
  provider.on_membership(parts.config.provider, quorum);
  joining.note_quorum(quorum.quorate);
  watchdog.on_quorum(quorum);
  sbd.on_quorum(quorum);
  fencer.on_quorum(quorum.quorate, has_sole_quorum(quorum));
  crashes.note_running(time_to_be_fenced());
  engine.on_quorum(quorum);
  replica.set_quorum(quorum);
  replica.set_daemons(majority.daemons(quorum, parts.config));
  replica.on_quorum(majority.held(quorum));
  replica.set_changes_count(majority.held_for_changes(quorum));
  start_state.look();
  releases.on_view(release_situation());
}

// On a later turn: what is submitted from within would be sent twice.
void Node::State::on_synced(const membership::View& at, const std::vector<NodeId>& joined) {
  majority.on_synced();
  for (const auto& observer : sync_observers) observer();
  leave_if_fenced_meanwhile();
  if (joining.has_outlived_fencing()) start_state.begin(false);
  runner.look_for_leftovers();
  joining.on_synced(joined, engine.has_kept_own_place(), parts.local_now());
  parts.ports.timers->post([this, watch = alive.watch(), at, joined] {
    if (!watch || shutdown.left() || at != view || !replica.synced()) return;
    configure_parts();
    engine.on_synced(view, joined);
    releases.log_releases(replica.document(), view);
    joining.report_if_asked();
    start_state.look();
    if (!joined.empty()) connections.report_again();
    for (const auto& [id, unused] : waiting_idle) ask_idle(id);
  });
}

// On a later turn, because it may leave the ring.
void Node::State::leave_for_older_daemon() {
  parts.ports.timers->post([this, watch = alive.watch()] {
    if (watch && !shutdown.left()) shutdown.go_unasked("another node's release is too old");
  });
}

void Node::State::configure_parts() {
  fencer.configure(replica.document());
  watchdog.configure(fencer.registry());
  sbd.configure(fencer.registry());
  sick.configure();
  crashes.note_running(time_to_be_fenced());
  runner.note_left_alone(parts.local_now());
  if (replica.synced()) runner.look_for_leftovers();
  early_query.on_change();
}

void Node::State::on_change(const cib::Change& change) {
  joining.on_change(change);
  if (change.op != nullptr && change.op->client == clients::kCleanup) {
    std::vector<std::string> forgotten;
    for (const auto& [resource, whole] :
         erased_histories(change.patch, std::to_string(raw(parts.self.node)))) {
      if (whole) forgotten.push_back(resource);
      runner.failures_erased(resource);
    }
    runner.cleanup(forgotten, parts.local_now());
    connections.on_cleanup(change.patch);
  }
  if (change.op != nullptr && change.op->when != WallTime{} && change.op->origin != name &&
      parts.config.find(change.op->origin) != nullptr)
    clocks.heard(change.op->origin, change.op->when);
  if (change.op != nullptr && change.op->client == clients::kFencing) connections.on_fencing();
  if (change.op != nullptr && change.op->client == clients::kJoin)
    releases.log_releases(replica.document(), view);
  if (change.configuration) configure_parts();
  dampener.on_cib_change();
  if (engine.acting() && change.op != nullptr && change.op->client == clients::kResult)
    log_failures_of_others(log, change.op->xml, name);
  engine.on_change(change);
  if (change.status) {
    joining.report_if_asked();
    start_state.look();
    shutdown.on_status_change();
  }
  for (const auto& observer : change_observers) observer(change);
}

void Node::State::on_outcome(const stonith::Outcome& outcome) {
  for (const auto& observer : fencing_observers) observer(outcome);
  if (holds_outcome && holds_outcome(outcome))
    held_fencings.try_emplace(outcome.request.target);
  else
    believe(outcome);
}

// The request may be merged with a test. Then it ends with what believe() is given later, which is a failure
// if the test's success turns out to be false.
void Node::State::fence_for_dc(stonith::Request request, std::function<void(const stonith::Outcome&)> done) {
  fencer.fence(std::move(request), [this, done = std::move(done)](const stonith::Outcome& outcome) {
    const auto held = held_fencings.find(outcome.request.target);
    if (held == held_fencings.end() || outcome.request.action == "on") return done(outcome);
    held->second.push_back(done);
  });
}

void Node::State::believe(const stonith::Outcome& outcome) {
  for (const auto& observer : belief_observers) observer(outcome);
  engine.on_outcome(outcome);
  if (outcome.request.action != "on") {
    if (const auto held = held_fencings.extract(outcome.request.target))
      for (const auto& done : held.mapped()) done(outcome);
  }
  const bool of_other =
      outcome.request.target != name && parts.config.find(outcome.request.target) != nullptr;
  if (of_other && outcome.succeeded && outcome.request.action != "on") {
    majority.on_other_fenced();
    if (quorum.two_node) replica.on_quorum(majority.held(quorum));
  }
  const bool me = outcome.succeeded && outcome.request.action != "on" &&
                  outcome.request.life.node == parts.self.node &&
                  outcome.request.life.incarnation == parts.self.incarnation;
  if (!me) return;
  log.critical(
      "This node was fenced by {} with {} but is still running: stopping all resources and leaving the "
      "cluster; check the fencing device",
      outcome.request.origin, outcome.device);
  panic_if_configured(replica.document(), parts.local_now(), parts.settings.panic, *parts.ports.processes,
                      log);
  shutdown.go_fenced();
}

bool Node::State::has_dc() const {
  // Until the DC has noticed a quick restart, the state and its wish to stop are the previous daemon's.
  const pugi::xml_node state = node_state(replica.document(), parts.self.node);
  return !ring_stalled && !provider.is_lost() && replica.synced() && !dc_name().empty() &&
         state.attribute("incarnation").as_ullong() == raw(parts.self.incarnation) &&
         std::string_view(state.attribute("join").value()) == "member";
}

std::string Node::State::dc_name() const {
  const auto dc = dc_of(view);
  if (!dc || !replica.synced()) return {};
  if (std::to_string(raw(*dc)) != replica.document().root().attribute("dc-uuid").value()) return {};
  const auto* node = parts.config.find(*dc);
  return node != nullptr ? node->name : std::string();
}

void Node::State::leave_ring() {
  fencer.on_left();
  connections.close_all();
  watchdog.leave(runner.anything_active());
  sbd.leave();
  crashes.note_orderly_end();
  joining.on_leaving(parts.local_now());
  parts.membership->leave();
}

// --- Node -------------------------------------------------------------------------------------------------

Node::Node(Parts parts) : state_(std::make_unique<State>(std::move(parts))) {}
Node::~Node() = default;

Result<void> Node::start() {
  State& s = *state_;
  s.replica.set_site(site_of(s.parts));
  if (auto started = s.replica.start(); !started) return started;
  if (auto named = check_names(s.replica.document(), s.parts.config); !named) return named;
  s.crashes.note_running({});
  if (s.crashes.follows_crash()) s.runner.note_crash(s.crashes.loop_ends(*s.parts.ports.clock).has_value());
  s.start_state.begin(s.crashes.follows_crash());
  s.tell_nodelist();
  s.forget_old_delays(0);
  s.sick.start();
  s.fencer.restore(s.replica.loaded_record(kFencingTimesRecord));
  s.fencer.restore_owed(s.replica.loaded_record(kOwedPowerRecord));
  s.fencer.configure(s.replica.document());
  s.sbd.configure(s.fencer.registry());
  membership::Membership::Handler handler;
  handler.view = [&s](const membership::View& v, const membership::Quorum& q) { s.on_view(v, q); };
  handler.quorum = [&s](const membership::Quorum& q) { s.on_quorum(q); };
  handler.message = [&s](NodeId sender, ByteView m) {
    if (!s.shutdown.left()) s.bus.on_message(sender, m);
  };
  handler.told = [&s](NodeId sender, ByteView m) {
    if (!s.shutdown.left()) s.bus.on_told(sender, m);
  };
  handler.silent = [&s](const membership::Silence& silence) {
    s.silent_members = silence.members.size();
    for (const auto& observer : s.silence_observers) observer(silence);
    s.early_query.on_silence(silence);
  };
  handler.stalled = [&s](bool stalled) {
    s.ring_stalled = stalled;
    s.fencer.on_stalled(stalled);
  };
  handler.too_old = [&s](NodeId node, bool gave_way) {
    if (!s.shutdown.left()) s.releases.on_too_old(s.release_situation(), node, gave_way);
  };
  handler.dismissed = [&s](membership::Dismissal why) {
    s.ring_stalled = true;
    s.fencer.on_left();
    s.shutdown.go_dismissed(why);
  };
  handler.space = [&s] { s.bus.on_space(); };
  handler.transitional = [&s](const membership::View& surviving) {
    s.watchdog.on_transitional(surviving);
    s.sbd.on_transitional(surviving);
    s.end_view_of_connections();
    s.replica.on_transitional(surviving);
    for (const auto& observer : s.view_end_observers) observer();
  };
  if (s.ring_changes.possible())
    handler.prepare = [&s](const membership::RingChange& change) { s.ring_changes.prepare(change); };
  handler.changed = [&s](const membership::RingChange& change, const Result<void>& outcome) {
    s.ring_changes.changed(change, outcome);
  };
  s.parts.membership->start(std::move(handler));
  return {};
}

void Node::shutdown() { state_->shutdown.request(); }
void Node::reload_ring(RingChanges::Done done) { state_->ring_changes.reload(std::move(done)); }
void Node::check_files(std::function<void(const FilesOnDisk&)> done) {
  state_->ring_changes.check_files(std::move(done));
}
void Node::rotate_key(RingChanges::Done done) { state_->ring_changes.rotate_key(std::move(done)); }
void Node::check_remote_keys(bool renew, std::function<void(const ipc::RemoteKeys&)> done) {
  state_->connections.check_keys(renew, std::move(done));
}
cib::Replica& Node::cib() { return state_->replica; }
LocalTime Node::local_now() const { return state_->parts.local_now(); }
lrmd::Executor& Node::executor() { return state_->executor; }
stonith::Fencer& Node::fencer() { return state_->fencer; }
Dampener& Node::dampener() { return state_->dampener; }
membership::Membership& Node::membership() { return *state_->parts.membership; }
cib::Journal& Node::journal() { return *state_->parts.journal; }
const membership::ClusterConfig& Node::config() const { return state_->parts.config; }
const membership::View& Node::view() const { return state_->view; }
const membership::Quorum& Node::quorum() const { return state_->quorum; }
const std::string& Node::name() const { return state_->name; }

bool Node::ran_nothing() const { return state_->runner.ran_nothing(); }

Result<void> Node::cancel_wait_for_all() {
  State& s = *state_;
  s.majority.on_wait_cancelled();
  const membership::RingStatus ring = s.parts.membership->status();
  // The ring tells of no change if it has already stopped waiting.
  if (s.quorum.waiting_for_all && ring.quorum.quorate && ring.view == s.view) s.on_quorum(ring.quorum);
  return s.parts.membership->cancel_wait_for_all();
}

void Node::name_node(NodeId id, const std::string& name) {
  State& s = *state_;
  auto& node = *std::ranges::find(s.parts.config.nodes, id, &membership::ConfiguredNode::id);
  node.name = name;
  node.naming = membership::ConfiguredNode::Naming::kLearned;
  std::vector<std::string> names;
  for (const NodeLife& member : s.view.members) {
    const auto* known = s.parts.config.find(member.node);
    names.push_back(known != nullptr ? known->name : fmt::format("node{}", raw(member.node)));
    if (member.node == id) s.fencer.name_member(member, name);
  }
  s.early_query.on_view(s.view, names);
  s.engine.on_configuration();
}

NodeStatus Node::status() const {
  const State& s = *state_;
  return {s.dc_name(),        s.shutdown.requested() ? "S_STOPPING" : s.engine.state(),
          s.replica.synced(), s.shutdown.requested(),
          s.clocks.ahead(),   s.runner.has_services()};
}

Result<void> Node::check_invariants() const {
  const State& s = *state_;
  if (auto sound = s.replica.check_invariants(); !sound) return sound;
  if (auto sound = s.engine.check_invariants(); !sound) return sound;
  if (auto sound = s.runner.check_invariants(); !sound) return sound;
  if (auto sound = s.connections.check_invariants(); !sound) return sound;
  if (!s.idle_queries.empty() && dc_of(s.view) != s.parts.self.node)
    return fail(Errc::kCorrupt, "it holds questions that only the DC can answer");
  return s.joining.check_invariants().and_then([&] { return s.shutdown.check_invariants(); }).and_then([&] {
    return s.fencer.check_invariants();
  });
}

void Node::set_attribute(const std::string& node, const std::string& attribute, const std::string& value,
                         bool permanent, std::function<void(Result<void>)> done, bool is_private) {
  State& s = *state_;
  auto op = attribute_op(s.replica.document(), s.parts.config, node, attribute, value, permanent, is_private);
  if (!op) return done(fail(op.error()));
  op->when = s.parts.ports.clock->wall();
  s.replica.submit(std::move(*op), [done = std::move(done)](const Result<cib::Applied>& applied) {
    if (applied) {
      done({});
    } else {
      done(fail(applied.error()));
    }
  });
}

void Node::cleanup(const Cleanup& what, std::function<void(Result<void>)> done) {
  State& s = *state_;
  if (!s.replica.synced()) return done(fail(Errc::kUnavailable, "the cluster is just forming: try again"));
  wire::Cleanup whole;
  whole.set_resource(what.resource);
  whole.set_node(what.node);
  whole.set_failures_only(what.failures_only);
  whole.set_operation(what.operation);
  whole.set_interval_ms(static_cast<std::uint32_t>(what.interval.count()));
  const auto divided = cleanup_messages(s.replica.document(), whole, s.parts.ports.clock->wall());
  if (!divided) return done(fail(divided.error()));
  const std::vector<wire::Cleanup>& parts = *divided;
  if (parts.empty()) return done({});
  // Answered with the last of them, by what went wrong first.
  const auto answer = [left = std::make_shared<std::size_t>(parts.size()),
                       outcome = std::make_shared<Result<void>>(),
                       done = std::move(done)](const Result<void>& part) {
    if (*outcome) *outcome = part;
    if (--*left == 0) done(*outcome);
  };
  for (const wire::Cleanup& part : parts) {
    wire::Message message;
    *message.mutable_cleanup() = part;
    message.mutable_cleanup()->set_id(s.next_id++);
    if (const auto sent = s.send(message))
      s.waiting_cleanup.emplace(message.cleanup().id(), answer);
    else
      answer(sent);
  }
}

Result<void> Node::declare_failed(const std::string& resource, const std::string& reason) {
  if (!state_->replica.synced()) return fail(Errc::kUnavailable, "the cluster is just forming: try again");
  return state_->runner.declare_failed(resource,
                                       reason.empty() ? "Declared failed with crm_resource --fail" : reason);
}

void Node::reload_resource(const std::string& resource, std::function<void(const Result<void>&)> done) {
  if (!state_->replica.synced())
    return done(fail(Errc::kUnavailable, "the cluster is just forming: try again"));
  state_->runner.reload(resource, local_now(), std::move(done));
}

void Node::recheck() {
  wire::Message message;
  message.mutable_recheck();
  if (const auto sent = state_->send(message); !sent) state_->log.error("{}", sent.error().message);
}

void Node::when_idle(std::function<void()> done) {
  State& s = *state_;
  const std::uint64_t id = s.next_id++;
  s.waiting_idle.emplace(id, std::move(done));
  if (s.replica.synced()) s.ask_idle(id);
}

void Node::on_change(std::function<void(const cib::Change&)> observer) {
  state_->change_observers.push_back(std::move(observer));
}
void Node::on_view(std::function<void(const membership::View&)> observer) {
  state_->view_observers.push_back(std::move(observer));
}
void Node::on_view_end(std::function<void()> observer) {
  state_->view_end_observers.push_back(std::move(observer));
}
void Node::on_synced(std::function<void()> observer) {
  state_->sync_observers.push_back(std::move(observer));
}
void Node::on_silence(std::function<void(const membership::Silence&)> observer) {
  state_->silence_observers.push_back(std::move(observer));
}
void Node::on_fence_order(std::function<void(const stonith::Request&)> observer) {
  state_->fence_order_observers.push_back(std::move(observer));
}
void Node::on_fencing(std::function<void(const stonith::Outcome&)> observer) {
  state_->fencing_observers.push_back(std::move(observer));
}
void Node::on_believed_fencing(std::function<void(const stonith::Outcome&)> observer) {
  state_->belief_observers.push_back(std::move(observer));
}
void Node::screen_fencing(std::function<bool(const stonith::Outcome&)> holds) {
  state_->holds_outcome = std::move(holds);
}
void Node::believe_fencing(const stonith::Outcome& outcome) { state_->believe(outcome); }

}  // namespace systole::controller
