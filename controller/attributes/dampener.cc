#include "controller/attributes/dampener.h"

#include <algorithm>

#include "controller/records/attributes.h"
#include "controller/records/properties.h"
#include "controller/records/remote_states.h"

namespace systole::controller {
namespace {

// How often waiting values are looked at again until the CIB has them.
constexpr Duration kWriteRetry = Seconds(1);

// Adds the nodes that `addition` modifies to `update`. Both come from attribute_op(), for one section.
void merge_update(cib::Op& update, const cib::Op& addition) {
  pugi::xml_document whole, part;
  whole.load_string(update.xml.c_str());
  part.load_string(addition.xml.c_str());
  for (const pugi::xml_node node : part.first_child()) whole.first_child().append_copy(node);
  update.xml = cib::to_xml(whole.first_child());
}

}  // namespace

Dampener::Dampener(Ports ports, Logger log, NodeId self, const membership::ClusterConfig& config,
                   cib::Replica& replica, Send send)
    : ports_(ports),
      log_(std::move(log)),
      self_(self),
      config_(config),
      replica_(replica),
      send_(std::move(send)) {}

bool Dampener::handles(const std::string& name, bool permanent) const {
  const auto found = attributes_.find({name, permanent});
  if (found == attributes_.end()) return false;
  return found->second.delay > Milliseconds::zero() || !found->second.waiting.empty();
}

void Dampener::request(wire::AttributeChange change, Done done) {
  if (const auto valid = attribute_op(replica_.document(), config_, change.node(), change.name(),
                                      change.value(), change.permanent());
      !valid) {
    return done(fail(valid.error()));
  }
  if (attributes_.size() >= kMostAttributes && !attributes_.contains({change.name(), change.permanent()})) {
    return done(fail(Errc::kInvalidArgument, "cannot dampen {}: {} attributes have a delay already",
                     change.name(), kMostAttributes));
  }
  change.set_request(++last_request_);
  wire::Message message;
  *message.mutable_attributes()->add_changes() = std::move(change);
  if (const auto sent = send_(message); !sent) return done(sent);
  requests_.emplace(last_request_, std::move(done));
}

std::vector<wire::AttributeChange> Dampener::waiting() const {
  std::vector<wire::AttributeChange> all;
  for (const auto& [key, attribute] : attributes_) {
    for (const auto& [node, change] : attribute.waiting) all.push_back(change);
  }
  return all;
}

void Dampener::on_message(NodeId sender, const wire::AttributeChanges& message) {
  for (const wire::AttributeChange& change : message.changes()) {
    if (change.kind() != wire::AttributeChange::KNOWN_DELAY) {
      apply(sender, change);
    } else if (Attribute& attribute = attributes_[{change.name(), change.permanent()}];
               !std::exchange(attribute.has_delay, true)) {
      attribute.delay = Milliseconds(change.delay_ms());
    }
  }
}

Dampener::Done Dampener::take_request(NodeId sender, std::uint64_t id) {
  if (sender == self_) {
    if (auto request = requests_.extract(id); !request.empty()) return std::move(request.mapped());
  }
  return [](const Result<void>&) {};
}

void Dampener::apply(NodeId sender, wire::AttributeChange change) {
  const Key key{change.name(), change.permanent()};
  Attribute& attribute = attributes_[key];
  const Done done = take_request(sender, change.request());
  const bool delay_only = change.kind() == wire::AttributeChange::DELAY;
  const Milliseconds delay_before = attribute.delay;
  if (delay_only || change.delay_ms() > 0) {
    attribute.delay = Milliseconds(change.delay_ms());
    attribute.has_delay = true;
  }
  if (delay_only) {
    if (!attribute.waiting.empty() && attribute.delay != delay_before) wait(key, attribute.delay);
    return done({});
  }

  const std::string node = change.node();
  const auto earlier = attribute.waiting.find(node);
  const std::string newest = earlier == attribute.waiting.end() ? written(change) : earlier->second.value();
  change.set_value(counted(newest, change.value()));
  const bool shares_delay = attribute.delay > Milliseconds::zero();
  const Milliseconds own_delay(change.own_delay_ms());
  const bool immediate = change.kind() == wire::AttributeChange::IMMEDIATE ||
                         (!shares_delay && own_delay == Milliseconds::zero());
  if (immediate || change.value() == written(change)) {
    attribute.waiting.erase(node);
    if (attribute.writes > 0) attribute.overtaking[node] = change;
    return immediate && sender == self_ ? write(key, {{node, change}}, done) : done({});
  }
  if (attribute.waiting.empty()) {
    attribute.oldest = ports_.clock->now();
    attribute.senders.clear();
    attribute.due = Time::max();
  }
  attribute.senders.insert(sender);
  attribute.overtaking.erase(node);
  if (change.value() != newest) {
    attribute.waiting[node] = std::move(change);
    const Duration left = attribute.oldest + kMostDelays * attribute.delay - ports_.clock->now();
    // Values with delays of their own are written together, when the first of them is due.
    if (shares_delay)
      wait(key, std::clamp<Duration>(left, Duration::zero(), attribute.delay));
    else if (ports_.clock->now() + own_delay < attribute.due)
      wait(key, own_delay);
  }
  done({});
}

// Empty: not set.
std::string Dampener::written(const wire::AttributeChange& change) const {
  return attribute_value(replica_.document(), change.node(), change.name(), change.permanent()).value_or("");
}

void Dampener::wait(const Key& key, Duration time) {
  Attribute& attribute = attributes_.at(key);
  ports_.timers->cancel(attribute.timer);
  attribute.due = ports_.clock->now() + time;
  attribute.timer = ports_.timers->after(time, [this, key, watch = alive_.watch()] {
    if (watch) due(key);
  });
}

void Dampener::due(const Key& key) {
  const Attribute& attribute = attributes_.at(key);
  if (attribute.waiting.empty()) return;
  wait(key, kWriteRetry);
  const auto writer = std::ranges::find_if(attribute.senders, [this](NodeId sender) {
    return std::ranges::find(members_, sender, &NodeLife::node) != members_.end();
  });
  // A writer that has joined late may not know all values, so in the end everybody who does writes them.
  Milliseconds longest = kMostDelays * attribute.delay;
  if (longest == Milliseconds::zero())
    for (const auto& [node, change] : attribute.waiting)
      longest = std::max(longest, Milliseconds(change.own_delay_ms()));
  const bool overdue = ports_.clock->now() - attribute.oldest > longest + kWriteRetry;
  const bool writes = overdue || writer == attribute.senders.end() || *writer == self_;
  if (writes && attribute.writes == 0 && replica_.synced())
    write(key, attribute.waiting, [](const Result<void>&) {});
}

// At most two: one sets values, the other deletes.
std::vector<cib::Op> Dampener::updates(const Changes& changes) const {
  std::vector<cib::Op> ops;
  for (const auto& [node, change] : changes) {
    auto op = attribute_op(replica_.document(), config_, node, change.name(), change.value(),
                           change.permanent(), change.is_private());
    if (!op) continue;  // The node has been removed.
    op->when = ports_.clock->wall();
    const auto same = std::ranges::find(ops, op->kind, &cib::Op::kind);
    if (same == ops.end()) {
      ops.push_back(std::move(*op));
    } else if (change.value().empty()) {
      same->xpath += " | " + op->xpath;
    } else {
      merge_update(*same, *op);
    }
  }
  return ops;
}

// `done` is called for each update; an immediate change is one update.
void Dampener::write(const Key& key, const Changes& changes, const Done& done) {
  std::vector<cib::Op> ops = updates(changes);
  if (ops.empty()) {
    done(fail(Errc::kNotFound, "the node of attribute {} has been removed", key.first));
    std::erase_if(attributes_.at(key).waiting, [&](const auto& entry) { return updates({entry}).empty(); });
    return;
  }
  attributes_.at(key).writes += static_cast<unsigned>(ops.size());
  for (cib::Op& op : ops) {
    replica_.submit(std::move(op),
                    [this, key, done, watch = alive_.watch()](const Result<cib::Applied>& applied) {
                      if (!watch) return;
                      const Result<void> result = applied ? Result<void>() : fail(applied.error());
                      wrote(key, result);
                      done(result);
                    });
  }
}

void Dampener::wrote(const Key& key, const Result<void>& result) {
  Attribute& attribute = attributes_.at(key);
  if (!result) {
    log_.warning("Could not write the node attribute {}: {}", key.first, result.error().message);
    const Errc code = result.error().code;
    if (code != Errc::kUnavailable && code != Errc::kTimeout) attribute.waiting.clear();
  }
  if (--attribute.writes > 0) return;
  Changes again = std::exchange(attribute.overtaking, {});
  std::erase_if(again, [this](const auto& entry) { return written(entry.second) == entry.second.value(); });
  if (!again.empty()) write(key, again, [](const Result<void>&) {});
}

void Dampener::on_cib_change() {
  for (auto& [key, attribute] : attributes_) {
    std::erase_if(attribute.waiting, [this](const auto& entry) {
      const auto& [node, change] = entry;
      // What a remote node has said of itself ends with its fencing.
      return written(change) == change.value() ||
             (change.own_delay_ms() > 0 &&
              is_fenced_remote(node_state(replica_.document(), std::string_view(node))));
    });
  }
  std::erase_if(attributes_, [this](const auto& entry) {
    const Attribute& attribute = entry.second;
    if (attribute.has_delay || !attribute.waiting.empty() || attribute.writes > 0) return false;
    ports_.timers->cancel(attribute.timer);
    return true;
  });
}

// A transient value ends with its node's membership, so one that still waits must not appear afterwards.
void Dampener::on_view(const membership::View& view) {
  const auto missing_from = [](const std::vector<NodeLife>& list) {
    return [&list](const NodeLife& member) { return std::ranges::find(list, member) == list.end(); };
  };
  for (const NodeLife& member : members_) {
    const auto* node = config_.find(member.node);
    if (node == nullptr || !missing_from(view.members)(member)) continue;
    for (auto& [key, attribute] : attributes_) {
      if (!key.second) attribute.waiting.erase(node->name);
    }
  }
  const bool joined = std::ranges::any_of(view.members, missing_from(members_));
  members_.assign(view.members.begin(), view.members.end());
  if (joined && !attributes_.empty()) {
    ports_.timers->post([this, watch = alive_.watch()] {
      if (watch) share_delays();
    });
  }
}

void Dampener::share_delays() {
  wire::Message message;
  for (const auto& [key, attribute] : attributes_) {
    if (attribute.delay == Milliseconds::zero()) continue;
    wire::AttributeChange& known = *message.mutable_attributes()->add_changes();
    known.set_kind(wire::AttributeChange::KNOWN_DELAY);
    known.set_name(key.first);
    known.set_permanent(key.second);
    known.set_delay_ms(static_cast<std::uint32_t>(attribute.delay.count()));
  }
  if (!message.has_attributes()) return;
  if (const auto sent = send_(message); !sent)
    log_.warning("Could not tell new members the delays of node attributes: {}", sent.error().message);
}

}  // namespace systole::controller
