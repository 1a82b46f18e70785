// Node: the wiring of one node, its joining and its leaving.
#include "controller/node.h"

#include <google/protobuf/io/coded_stream.h>
#include <google/protobuf/io/zero_copy_stream_impl_lite.h>

#include "base/os/loop_watch.h"
#include "controller/dc/cluster_properties.h"
#include "controller/failure_log.h"
#include "controller/fencing/device_rules.h"
#include "controller/fencing/fence_reaction.h"
#include "controller/node_state.h"
#include "controller/records/attributes.h"
#include "controller/records/cleanup.h"
#include "controller/records/node_states.h"
#include "controller/records/properties.h"
#include "controller/records/results.h"
#include "pengine/analysis/cluster_status.h"

namespace systole::controller {
namespace {

constexpr const char* kFencingTimesRecord = "fencing-times";

// A stopping node that sees no DC for this long stops its resources by itself, and then in no order with
// those of other nodes. A member whose main loop hangs keeps a DC from coming until it gives up its place.
constexpr Duration kNoDcPatience = LoopWatch::kGiveUpAfter + Seconds(5);
constexpr Duration kShutdownLook = Seconds(1);  // So often a node that is to stop looks for a DC.
// And in any case after shutdown-escalation, once no stop is under way that still has time.
constexpr Duration kStopHere = Seconds(60);
constexpr Duration kStopFenced = Seconds(10);  // When the others wait for it, or take it for dead already.
constexpr Duration kGivePower = Seconds(20);   // So long a node that leaves is at it at most.
constexpr Milliseconds kRetry{100};
// A node that survives its fencing stays in the ring this long, so that its report of that is delivered.
constexpr Milliseconds kReportSurvival{500};

// With two_node, both nodes together have a majority, but each keeps quorum when they lose each other.
bool has_sole_quorum(const membership::Quorum& quorum) { return excludes_others(quorum) && !quorum.two_node; }

std::string own_name(const Node::Parts& parts) {
  const auto* node = parts.config.find(parts.self.node);
  return node != nullptr ? node->name : fmt::format("node{}", raw(parts.self.node));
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
               [this](const std::string& why) { go_unasked(why.c_str(), true); },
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
              [this](pugi::xml_node rule, const std::string& node, pugi::xml_node agent) {
                return device_rule_holds(replica.document(), parts.local_now(), rule, node, agent);
              },
              [this] {
                const auto* own = parts.config.find(parts.self.node);
                return own != nullptr && parts.lacks_carrier && parts.lacks_carrier(own->addresses);
              },
              [this](std::string times) {
                parts.journal->store(
                    {{kFencingTimesRecord, std::move(times)}}, [log = log](const Result<void>& stored) {
                      if (!stored)
                        log.warning("The fencing times were not stored: {}", stored.error().message);
                    });
              }}),
      runner(parts.ports, log, parts.paths.started(), parts.self, name, replica, executor, fencer,
             {[this](cib::Op op, cib::Replica::Done done) { replica.submit(std::move(op), std::move(done)); },
              [this](const wire::ActionResult& result) {
                wire::Message message;
                *message.mutable_result() = result;
                if (const auto sent = send(message); !sent)
                  log.error("a result is lost: {}", sent.error().message);
              },
              [this](const wire::Waiting& waiting) {
                wire::Message message;
                *message.mutable_waiting() = waiting;
                if (const auto sent = send(message); !sent)
                  log.warning("Could not tell the DC that an action is waiting: {}", sent.error().message);
              },
              [this] { return attributes(); },
              [this](const Recorded& op) {
                for (const auto& observer : operation_observers) observer(op);
              }}),
      ring_changes(*parts.membership, *parts.ports.random, log, parts.self.node, parts.ring_host,
                   [this](const membership::ClusterConfig& config) { configure(config); }),
      clocks(log),
      dampener(parts.ports, log, parts.self.node, parts.config, replica,
               [this](const wire::Message& m) { return send(m); }),
      engine(parts.ports, log, parts.self, parts.config, parts.cores, replica, *parts.scheduler,
             {[this](cib::Op op, cib::Replica::Done done) { replica.submit(std::move(op), std::move(done)); },
              [this](const wire::Message& m, membership::Delivery d) { return send(m, d); },
              [this](stonith::Request r, std::function<void(const stonith::Outcome&)> done) {
                fencer.fence(std::move(r), std::move(done));
              },
              [this] { answer_idle(); }, [this] { return parts.local_now(); }}),
      watchdog({parts.ports, parts.log.named("watchdog"), parts.self, name, parts.watchdog, &parts.config,
                parts.membership, &bus, &replica, [this] { return parts.local_now(); }}) {
  fencer.set_fallback(&watchdog);
  bus.receive(Channel::kCib, [this](NodeId s, ByteView m) { replica.on_message(s, m); });
  bus.receive_told(Channel::kCib, [this](NodeId s, ByteView m) { replica.on_told(s, m); });
  bus.receive(Channel::kFencer, [this](NodeId s, ByteView m) { fencer.on_message(s, m); });
  bus.receive(Channel::kController, [this](NodeId s, ByteView m) { on_message(s, m); });
}

Node::State::~State() { *alive = false; }

// corosync.conf was changed in the running ring.
void Node::State::configure(const membership::ClusterConfig& config) {
  parts.config = config;
  tell_nodelist();
  engine.on_configuration();
}

void Node::State::tell_nodelist() {
  std::map<NodeId, unsigned> votes;
  for (const auto& node : parts.config.nodes) votes[node.id] = node.votes;
  replica.set_votes(std::move(votes));
  fencer.set_nodes(parts.config.nodes.size());
}

Result<void> Node::State::send(const wire::Message& message, membership::Delivery delivery) {
  return bus.multicast(Channel::kController, serialized(message), delivery);
}

// --- Views and changes ------------------------------------------------------------------------------------

void Node::State::on_view(const membership::View& installed, const membership::Quorum& judged) {
  if (left) return;
  bus.set_level(installed.level);
  if (attributes_known && replica.synced()) save_attributes();
  view = installed;
  view_is_new = true;
  other_fenced = false;
  if (view.members.size() > 1) shared = false;
  const bool lost_quorum = std::exchange(quorum, judged).quorate && !judged.quorate;
  had_quorum |= quorum.quorate;
  idle_queries.clear();  // Asked again once synced.
  std::vector<std::string> names;
  for (const NodeLife& member : view.members) {
    const auto* node = parts.config.find(member.node);
    names.push_back(node != nullptr ? node->name : fmt::format("node{}", raw(member.node)));
  }
  log.notice("view {}.{}: {} ({} quorum)", view.id.sequence, raw(view.id.representative),
             fmt::join(names, " "), quorum.quorate ? "with" : "without");
  if (lost_quorum) log_quorum(log, quorum);
  watchdog.on_view(view, quorum);
  engine.on_view(view, quorum);
  fencer.on_quorum(quorum.quorate, has_sole_quorum(quorum));
  const std::uint64_t late = parts.membership->status().delays;
  fencer.on_view(view, names, std::exchange(delays, late) != late);
  early_query.on_view(view, names);
  replica.on_view(view, has_majority());
  dampener.on_view(view);
  for (const auto& observer : view_observers) observer(view);
}

// A pause that the ring has outlived has nothing to do with the next view, and must not cost one of two nodes
// its head start.
void Node::State::forget_old_delays(std::uint64_t count) {
  const Duration patience = std::max<Duration>(parts.membership->status().patience, Seconds(5));
  parts.ports.timers->after(patience, [this, watch = alive, count] {
    if (!*watch || left) return;
    delays = std::max(delays, count);
    forget_old_delays(parts.membership->status().delays);
  });
}

void Node::State::on_quorum(const membership::Quorum& judged) {
  if (std::exchange(quorum, judged).quorate != judged.quorate) log_quorum(log, quorum);
  had_quorum |= quorum.quorate;
  watchdog.on_quorum(quorum);
  fencer.on_quorum(quorum.quorate, has_sole_quorum(quorum));
  engine.on_quorum(quorum);
  replica.on_quorum(has_majority());
}

// On a later turn: what is submitted from within would be sent twice.
void Node::State::on_synced(const membership::View& at, const std::vector<NodeId>& joined) {
  shared |= at.members.size() > 1;
  const bool joins = std::ranges::find(joined, parts.self.node) != joined.end();
  if (std::exchange(view_is_new, false) && joins) attributes_known = false;
  parts.ports.timers->post([this, watch = alive, at, joined] {
    if (!*watch || left || at != view || !replica.synced()) return;
    fencer.configure(replica.document());
    watchdog.configure();
    runner.note_left_alone(parts.local_now());
    runner.look_for_leftovers();
    early_query.on_change();
    engine.on_synced(view, joined);
    check_join();
    for (const auto& [id, unused] : waiting_idle) ask_idle(id);
  });
}

void Node::State::on_change(const cib::Change& change) {
  if (!attributes_known && change.status && change.op != nullptr && change.op->client != clients::kJoin)
    (void)cib::apply(saved, *change.op);  // What is about others may find nothing there.
  if (change.op != nullptr && change.op->client == clients::kCleanup) {
    std::vector<std::string> forgotten;
    for (const auto& [resource, whole] : erased_histories(change.patch, parts.self.node)) {
      if (whole) forgotten.push_back(resource);
      runner.failures_erased(resource);
    }
    runner.cleanup(forgotten, parts.local_now());
  }
  if (change.op != nullptr && change.op->when != WallTime{} && change.op->origin != name &&
      parts.config.find(change.op->origin) != nullptr)
    clocks.heard(change.op->origin, change.op->when, parts.ports.clock->wall(), parts.ports.clock->now());
  if (change.configuration) fencer.configure(replica.document());
  if (change.configuration) watchdog.configure();
  if (change.configuration) runner.note_left_alone(parts.local_now());
  if (change.configuration && replica.synced()) runner.look_for_leftovers();
  dampener.on_cib_change();
  if (change.configuration) early_query.on_change();
  if (engine.acting() && change.op != nullptr && change.op->client == clients::kResult)
    log_failures_of_others(log, change.op->xml, name);
  engine.on_change(change);
  if (change.status) {
    check_join();
    check_shutdown();
  }
  for (const auto& observer : change_observers) observer(change);
}

void Node::State::on_outcome(const stonith::Outcome& outcome) {
  for (const auto& observer : fencing_observers) observer(outcome);
  if (!holds_outcome || !holds_outcome(outcome)) believe(outcome);
}

void Node::State::believe(const stonith::Outcome& outcome) {
  engine.on_outcome(outcome);
  const bool of_two = quorum.two_node && shared && view.members.size() == 1 &&
                      outcome.request.target != name && parts.config.find(outcome.request.target) != nullptr;
  if (of_two && outcome.succeeded && outcome.request.action != "on") {
    other_fenced = true;
    replica.on_quorum(has_majority());
  }
  const bool me = outcome.succeeded && outcome.request.action != "on" &&
                  outcome.request.life.node == parts.self.node &&
                  outcome.request.life.incarnation == parts.self.incarnation;
  if (!me) return;
  log.critical(
      "This node was fenced by {} with {} but is still running: stopping all resources and leaving the "
      "cluster; check the fencing device",
      outcome.request.origin, outcome.device);
  panic_if_configured(replica.document(), parts.local_now(), *parts.ports.processes, log);
  // Its services start elsewhere in a moment: they have no order here any more.
  stop_here("this node counts as down", kStopFenced, true, {}, kReportSurvival);
}

// --- Joining ----------------------------------------------------------------------------------------------

// This node's <transient_attributes>.
pugi::xml_node Node::State::attributes() const {
  const cib::Document& document = attributes_known && replica.synced() ? replica.document() : saved;
  return node_state(document, parts.self.node).child("transient_attributes");
}

// Another partition's document does not know them.
void Node::State::save_attributes() {
  const pugi::xml_node present = attributes();
  cib::Document document = cib::Document::empty();
  pugi::xml_node state = document.section("status").append_child("node_state");
  state.append_attribute("id") = std::to_string(raw(parts.self.node)).c_str();
  state.append_attribute("uname") = name.c_str();
  if (present) state.append_copy(present);
  saved = std::move(document);
}

void Node::State::check_join() {
  if (refreshing || left || !replica.synced()) return;
  const pugi::xml_node own = node_state(replica.document(), parts.self.node);
  if (std::string_view(own.attribute("join").value()) != "pending" ||
      std::to_string(raw(parts.self.incarnation)) != own.attribute("incarnation").value()) {
    return;
  }
  refreshing = true;
  if (attributes_known) save_attributes();
  attributes_known = false;
  const pugi::xml_node present = attributes();
  cib::Op op = own_state(name, parts.self, feature_set(parts.membership->status().levels.newest), had_quorum,
                         runner.history().to_lrm(std::to_string(raw(parts.self.node)), own.child("lrm")),
                         present ? cib::to_xml(present) : std::string());
  op.when = parts.ports.clock->wall();
  std::vector<std::string> told;
  for (const pugi::xml_node set : present.children("instance_attributes"))
    for (const pugi::xml_node pair : set.children("nvpair"))
      told.emplace_back(pair.attribute("name").value());
  replica.submit(std::move(op), [this, watch = alive, told](const Result<cib::Applied>& applied) {
    if (!*watch) return;
    refreshing = false;
    if (applied) return restore_attributes(told);
    log.warning("Could not report this node's resource state; retrying: {}", applied.error().message);
    parts.ports.timers->after(kRetry, [this, watch] {
      if (*watch) check_join();
    });
  });
}

// What was set while this node's node_state was on its way has been overwritten by it.
void Node::State::restore_attributes(const std::vector<std::string>& told) {
  const std::string id = std::to_string(raw(parts.self.node));
  pugi::xml_document change;
  pugi::xml_node state = change.append_child("status").append_child("node_state");
  state.append_attribute("id") = id.c_str();
  state.append_attribute("uname") = name.c_str();
  for (const pugi::xml_node set : attributes().children("instance_attributes")) {
    for (const pugi::xml_node pair : set.children("nvpair")) {
      const std::string attribute = pair.attribute("name").value(), value = pair.attribute("value").value();
      if (attribute_value(replica.document(), name, attribute, false) != value)
        append_attribute(state, id, attribute, value, is_private_pair(pair),
                         node_state(replica.document(), parts.self.node).child("transient_attributes"));
    }
  }
  const std::string gone = deleted_meanwhile(told);
  attributes_known = true;
  cib::Op op;
  op.section = "status";
  if (state.first_child()) {
    op.kind = cib::Op::Kind::kModify;
    op.xml = cib::to_xml(change.first_child());
    op.allow_create = true;
    submit_attributes(std::move(op));
  }
  if (gone.empty()) return;
  op = {};
  op.kind = cib::Op::Kind::kDeleteAll;
  op.section = "status";
  op.xpath = gone;
  submit_attributes(std::move(op));
}

// The paths of those that were told and have been deleted since.
std::string Node::State::deleted_meanwhile(const std::vector<std::string>& told) const {
  const pugi::xml_node there = node_state(replica.document(), parts.self.node).child("transient_attributes");
  std::string paths;
  for (const std::string& attribute : told) {
    const pugi::xml_node stale = find_pair(there, attribute);
    if (!stale || find_pair(attributes(), attribute)) continue;
    paths += fmt::format(
        "{}/cib/status/node_state[@id='{}']/transient_attributes/instance_attributes/nvpair[@id='{}']",
        paths.empty() ? "" : " | ", raw(parts.self.node), stale.attribute("id").value());
  }
  return paths;
}

void Node::State::submit_attributes(cib::Op op) {
  op.user = "hacluster";
  op.client = clients::kAttributes;
  op.when = parts.ports.clock->wall();
  replica.submit(std::move(op), [this, watch = alive](const Result<cib::Applied>& applied) {
    if (*watch && !applied) log.error("Could not record this node's attributes: {}", applied.error().message);
  });
}

// --- Leaving ----------------------------------------------------------------------------------------------

bool Node::State::has_dc() const {
  return replica.synced() && !dc_name().empty() &&
         std::string_view(node_state(replica.document(), parts.self.node).attribute("join").value()) ==
             "member";
}

std::string Node::State::dc_name() const {
  const auto dc = dc_of(view);
  if (!dc || !replica.synced()) return {};
  if (std::to_string(raw(*dc)) != replica.document().root().attribute("dc-uuid").value()) return {};
  const auto* node = parts.config.find(*dc);
  return node != nullptr ? node->name : std::string();
}

void Node::State::shutdown() {
  if (std::exchange(stopping, true)) return;
  log.notice("Shutdown requested: the DC will move this node's resources");
  stop_asked = dc_seen = parts.ports.clock->now();
  ask_to_stop();
  // Nothing ever ran here, and nobody is there to ask: nothing to wait for.
  if (!has_dc() && runner.ran_nothing()) return leave();
  watch_shutdown();
}

void Node::State::ask_to_stop() {
  const std::string when = std::to_string(epoch_seconds(parts.ports.clock->wall()));
  auto op = attribute_op(replica.document(), parts.config, name, "shutdown", when, false);
  if (!op) return;
  op->when = parts.ports.clock->wall();
  replica.submit(std::move(*op), [this, watch = alive](const Result<cib::Applied>& applied) {
    if (*watch && !applied) log.error("Could not record the shutdown request: {}", applied.error().message);
  });
}

// Somebody asked for it from another node.
void Node::State::check_shutdown() {
  if (stopping || left || !replica.synced()) return;
  const auto asked = attribute_value(replica.document(), name, "shutdown", false);
  if (!asked || *asked == "0" || !has_dc()) return;
  stopping = true;
  log.notice("Shutdown requested from another node: the DC will move this node's resources");
  stop_asked = dc_seen = parts.ports.clock->now();
  watch_shutdown();
}

void Node::State::watch_shutdown() {
  if (stopping_here || left) return;
  const Time now = parts.ports.clock->now();
  // While this node stood still it could not see whether there was one.
  const bool stood_still = now - shutdown_watched > 2 * kShutdownLook;
  shutdown_watched = now;
  if (has_dc() || stood_still) dc_seen = now;
  if (now - dc_seen > kNoDcPatience) return go_unasked("there is no DC");
  const Milliseconds most = pengine::ClusterProperties(replica.document().root(), parts.local_now())
                                .duration("shutdown-escalation");
  if (most > Milliseconds::zero() && now - stop_asked > most && !runner.stopping())
    return go_unasked("the DC did not confirm the shutdown in time");
  // The document that had the wish may have given way to another one.
  const auto wish = attribute_value(replica.document(), name, "shutdown", false);
  if (replica.synced() && (!wish || *wish == "0")) ask_to_stop();
  parts.ports.timers->after(kShutdownLook, [this, watch = alive] {
    if (*watch) watch_shutdown();
  });
}

// In maintenance mode nothing is touched, not even now; nor is what is not managed.
void Node::State::go_unasked(const char* why, bool at_once) {
  if (!property_is(replica.document(), "maintenance-mode", false, parts.local_now()))
    return stop_here(why, at_once ? kStopFenced : kStopHere, at_once, unmanaged());
  log.warning(
      "This node is leaving ({}); its resources keep running because the cluster is in maintenance mode",
      why);
  leave();
}

// What runs here and is to be left alone, by the names that histories have.
std::set<std::string> Node::State::unmanaged() const {
  std::set<std::string> names;
  const std::function<void(const pengine::ResourceStatus&)> look = [&](const pengine::ResourceStatus& r) {
    std::ranges::for_each(r.children, look);
    if (r.kind != pengine::ResourceStatus::Kind::kPrimitive || !r.left_alone ||
        std::ranges::find(r.nodes, name) == r.nodes.end())
      return;
    names.insert({r.id, r.shown_id});
  };
  const WallTime now = parts.ports.clock->wall();
  const LocalTime here = parts.zone != nullptr ? parts.zone(now) : LocalTime(now);
  std::ranges::for_each(pengine::cluster_status(replica.document(), here).resources, look);
  return names;
}

void Node::State::stop_here(const char* why, Duration deadline, bool at_once,
                            const std::set<std::string>& kept, Duration linger) {
  if (stopping_here && (!at_once || in_a_hurry)) return;
  stopping_here = true;
  in_a_hurry = at_once;
  log.warning("Stopping this node's resources without the DC: {}", why);
  runner.stop_all(deadline, at_once, kept, [this, watch = alive, linger] {
    if (!*watch) return;
    if (linger == Duration::zero()) return leave();
    parts.ports.timers->after(linger, [this, watch] {
      if (*watch) leave();
    });
  });
}

void Node::State::leave() {
  if (std::exchange(left, true)) return;
  log.notice("this node leaves the cluster");
  fencer.on_quorum(false);  // It has no say any more: others take over what it is at.
  watchdog.leave(runner.anything_active());
  parts.membership->leave();
  end(parts.ports.clock->now() + kGivePower);
}

// A node that was rebooted from here would stay off if the daemon ended before it has power again.
void Node::State::end(Time latest) {
  const bool wait = fencer.gives_power() && parts.ports.clock->now() < latest;
  parts.ports.timers->after(wait ? kRetry : Milliseconds(0), [this, watch = alive, wait, latest] {
    if (!*watch) return;
    if (wait) return end(latest);
    if (parts.stopped) parts.stopped();
  });
}

// --- Node -------------------------------------------------------------------------------------------------

Node::Node(Parts parts) : state_(std::make_unique<State>(std::move(parts))) {}
Node::~Node() = default;

Result<void> Node::start() {
  State& s = *state_;
  if (auto started = s.replica.start(); !started) return started;
  if (auto named = check_names(s.replica.document(), s.parts.config); !named) return named;
  s.tell_nodelist();
  s.forget_old_delays(0);
  s.fencer.restore(s.replica.loaded_record(kFencingTimesRecord));
  s.fencer.configure(s.replica.document());
  membership::Membership::Handler handler;
  handler.view = [&s](const membership::View& v, const membership::Quorum& q) { s.on_view(v, q); };
  handler.quorum = [&s](const membership::Quorum& q) { s.on_quorum(q); };
  handler.message = [&s](NodeId sender, ByteView m) {
    if (!s.left) s.bus.on_message(sender, m);
  };
  handler.told = [&s](NodeId sender, ByteView m) {
    if (!s.left) s.bus.on_told(sender, m);
  };
  handler.silent = [&s](const membership::Silence& silence) {
    for (const auto& observer : s.silence_observers) observer(silence);
    s.early_query.on_silence(silence);
  };
  handler.space = [&s] { s.bus.on_space(); };
  handler.transitional = [&s](const membership::View& surviving) {
    s.watchdog.on_transitional(surviving);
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

void Node::shutdown() { state_->shutdown(); }
void Node::reload_ring(RingChanges::Done done) { state_->ring_changes.reload(std::move(done)); }
void Node::check_files(std::function<void(const FilesOnDisk&)> done) {
  state_->ring_changes.check_files(std::move(done));
}
void Node::rotate_key(RingChanges::Done done) { state_->ring_changes.rotate_key(std::move(done)); }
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
  return {s.dc_name(), s.stopping ? "S_STOPPING" : s.engine.state(), s.replica.synced(), s.stopping,
          s.clocks.ahead()};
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
  const std::vector<wire::Cleanup> parts = cleanup_parts(s.replica.document(), whole);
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
void Node::on_silence(std::function<void(const membership::Silence&)> observer) {
  state_->silence_observers.push_back(std::move(observer));
}
void Node::on_fencing(std::function<void(const stonith::Outcome&)> observer) {
  state_->fencing_observers.push_back(std::move(observer));
}
void Node::screen_fencing(std::function<bool(const stonith::Outcome&)> holds) {
  state_->holds_outcome = std::move(holds);
}
void Node::believe_fencing(const stonith::Outcome& outcome) { state_->believe(outcome); }

}  // namespace systole::controller
