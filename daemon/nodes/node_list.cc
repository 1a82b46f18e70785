#include "daemon/nodes/node_list.h"

#include "cib/journal/sqlite_journal.h"
#include "controller/records/properties.h"
#include "daemon/host.h"
#include "daemon/nodes/node_names.h"

namespace systole::daemon {
namespace {

using membership::ClusterConfig;
using membership::Roster;

constexpr Milliseconds kAnnounceEvery{500};
constexpr Seconds kListenBeforeFounding{2};
constexpr Seconds kPauseAfterRefusal{2};

Bytes with_roster(Bytes digest, const Roster& roster) {
  const std::string text = to_text(roster);
  digest.insert(digest.end(), text.begin(), text.end());
  return digest;
}

}  // namespace

NodeList::NodeList(Ports ports, Logger log, const Paths& paths, Setup& setup)
    : ports_(ports), log_(std::move(log)), paths_(paths), self_(setup.self), roster_(setup.roster) {
  if (setup.config.discovery) key_ = setup.key;
  if (has_unnamed_nodes(setup.config)) name_nodes(setup);
}

// The node opens the journal again, and reports it if that fails.
void NodeList::name_nodes(Setup& setup) {
  auto loaded =
      cib::SqliteJournal(paths_.journal(), *ports_.timers, log_).load().value_or(cib::Journal::Loaded());
  for (const std::string& damage : loaded.damage) log_.error("{}", damage);
  name_at_start(setup.config, self_, host_name(),
                std::move(loaded.document).value_or(cib::Document::empty()));
  setup.name = setup.config.find(self_)->name;
}

void NodeList::extend(controller::RingHost& host) {
  using Loaded = Result<controller::RingHost::Loaded>;
  if (!roster_.nodes.empty()) host.digest = with_roster(host.digest, roster_);
  host.load = [this, load = host.load](const std::function<void(Loaded)>& done) {
    load([this, done](Loaded loaded) {
      if (loaded) complete(*loaded);
      done(std::move(loaded));
    });
  };
  host.configured = [this, configured = host.configured](const ClusterConfig& config) {
    if (config.discovery) roster_changed(config);
    learn_names();
    configured(config);
  };
  host.name_nodes = [this](ClusterConfig& config) { keep_names(node_->config(), config); };
  if (!host.store_key) return;
  host.store_key = [this, store = host.store_key](const Bytes& key, bool next,
                                                  std::function<void(Result<void>)> done) {
    if (!next && announcer_) announcer_->set_key(key);
    store(key, next, std::move(done));
  };
}

void NodeList::observe(controller::Node& node, std::function<void()> restart) {
  node_ = &node;
  restart_ = std::move(restart);
  node.on_change([this](const cib::Change&) { learn_names(); });
  if (!node.config().discovery) return;
  announcer_.emplace(ports_, log_, node.config(), node.self(), key_);
  began_ = ports_.clock->now();
  timer_ = ports_.timers->after({}, [this] { discover(); });
}

void NodeList::complete(controller::RingHost::Loaded& loaded) {
  if (loaded.config.discovery && announcer_) {
    prepared_ = wanted_roster();
    apply_roster(loaded.config, prepared_);
    loaded.digest = with_roster(loaded.digest, prepared_);
  }
  keep_names(node_->config(), loaded.config);
}

void NodeList::learn_names() {
  if (!has_unnamed_nodes(node_->config())) return;
  const cib::Document& document = node_->cib().document();
  for (const auto& [id, name] : new_names(node_->config(), self_, document)) {
    log_.notice("Node {} is called {}", raw(id), name);
    node_->name_node(id, name);
  }
  if (!restart_ || !node_->ran_nothing()) return;
  if (const std::string conflict = name_conflict(node_->config(), self_, document); !conflict.empty()) {
    log_.error("{}", conflict);
    ports_.timers->post(std::exchange(restart_, nullptr));
  }
}

Roster NodeList::wanted_roster() {
  Roster own = roster_;
  if (node_->cib().synced()) {
    const auto text =
        controller::property(node_->cib().document(), "expected-quorum-votes", node_->local_now());
    const std::int64_t votes = controller::parse_number(text.value_or("")).value_or(0);
    own.cib_votes = static_cast<unsigned>(std::clamp<std::int64_t>(votes, 0, Roster::kMostNodes));
  }
  if (own != roster_) return own;
  const membership::RosterSituation situation{self_, least_votes(*node_->config().discovery, own),
                                              node_->view().members.size(), node_->quorum().quorate,
                                              ports_.clock->now() - began_ >= kListenBeforeFounding};
  auto next = next_roster(own, announcer_->heard(), situation);
  for (const NodeId stranger : next.strangers) {
    if (!strangers_.insert(stranger).second) continue;
    log_.error(
        "Node {} has this cluster's key and group, but belongs to another cluster. To make it join, stop it "
        "and "
        "empty its {}",
        raw(stranger), paths_.state);
  }
  return std::move(next.roster);
}

// One member proposes; the others come to the same roster when they prepare the reload.
void NodeList::discover() {
  if (!node_->config().discovery) return;
  timer_ = ports_.timers->after(kAnnounceEvery, [this] { discover(); });
  if (unsaved_) save_roster();
  announcer_->announce(roster_);
  if (reloading_ || ports_.clock->now() < next_reload_ || !node_->cib().synced() ||
      node_->status().shutting_down)
    return;
  const bool first = node_->view().members.front().node == self_;
  const Roster wanted = wanted_roster();
  const bool behind =
      std::ranges::any_of(announcer_->heard(), [&](const auto& heard) { return heard.second == wanted; });
  if (wanted == roster_ || !(first || behind)) return;
  reloading_ = true;
  node_->reload_ring([this](const controller::RingChanges::Outcome& outcome) {
    reloading_ = false;
    if (outcome) return;
    log_.warning("Could not update the list of discovered nodes: {}", outcome.error().message);
    next_reload_ = ports_.clock->now() + kPauseAfterRefusal;
  });
}

// The nodes are taken from the configuration, since the file may have been read again meanwhile.
void NodeList::roster_changed(const ClusterConfig& config) {
  Roster now{{}, prepared_.cib_votes};
  for (const membership::ConfiguredNode& node : config.nodes) {
    now.nodes.emplace(node.id, node.addresses);
    if (!roster_.nodes.contains(node.id)) log_.notice("Found node {} at {}", raw(node.id), node.addresses[0]);
  }
  if (std::exchange(roster_, now) == now) return;
  save_roster();
  if (announcer_) announcer_->announce(roster_);
}

void NodeList::save_roster() {
  const auto written = ports_.files->write_atomic(roster_path(paths_), as_bytes(to_text(roster_)), 0640);
  if (!std::exchange(unsaved_, !written) && !written)
    log_.error("Could not save the list of discovered nodes; retrying: {}", written.error().message);
}

}  // namespace systole::daemon
