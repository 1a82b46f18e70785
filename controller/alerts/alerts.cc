#include "controller/alerts/alerts.h"

#include "controller/dc/dc.h"
#include "controller/records/attributes.h"

namespace systole::controller {
namespace {

constexpr Seconds kDrainMost{3};
constexpr Milliseconds kDrainPoll{10};

std::map<NodeLife, std::string> member_names(const Node& node, const membership::View& view) {
  std::map<NodeLife, std::string> names;
  for (const NodeLife& member : view.members) {
    const auto* configured = node.config().find(member.node);
    names[member] = configured != nullptr ? configured->name : fmt::format("node{}", raw(member.node));
  }
  return names;
}

}  // namespace

Alerts::Alerts(Ports ports, Logger log, Node& node, AlertQueue::Environment environment)
    : ports_(ports),
      node_(node),
      queue_(*ports.timers, *ports.processes, std::move(log), std::move(environment)),
      members_(member_names(node, node.view())) {
  node.on_view([this](const membership::View& view) { on_view(view); });
  node.on_change([this](const cib::Change& change) { on_change(change); });
  node.on_fencing([this](const stonith::Outcome& outcome) { raise(fencing_event(outcome)); });
  node.on_operation([this](const Recorded& op) {
    if (node_.cib().document().section("alerts") && is_worth_an_alert(op)) raise(resource_event(op));
  });
}

std::vector<AlertCall> Alerts::calls_for(AlertEvent event) {
  event.values["cluster"] = node_.config().totem.cluster_name;
  return alert_calls(node_.cib().document(), event, node_.local_now(), ++sequence_);
}

void Alerts::raise(const AlertEvent& event) {
  for (AlertCall& call : calls_for(event)) queue_.add(std::move(call));
}

// A node that has restarted between two views is lost, and then a member.
void Alerts::on_view(const membership::View& view) {
  std::map<NodeLife, std::string> present = member_names(node_, view);
  for (const auto& [member, name] : members_)
    if (!present.contains(member)) raise(node_event(name, member.node, false));
  for (const auto& [member, name] : present)
    if (!members_.contains(member)) raise(node_event(name, member.node, true));
  members_ = std::move(present);
}

void Alerts::on_change(const cib::Change& change) {
  if (change.configuration) forget_removed();
  compare_remote_nodes(change.op != nullptr);
  if (!selects_attributes(node_.cib().document())) return attributes_.reset();
  // What differs in a CIB that is taken over whole was reported where it changed.
  compare_attributes(change.op != nullptr && dc_of(node_.view()) == node_.self().node);
}

void Alerts::compare_remote_nodes(bool report) {
  const cib::Document& document = node_.cib().document();
  if (!document.section("alerts").child("alert")) return remote_nodes_.reset();
  std::set<std::string> present;
  for (const pugi::xml_node state : document.section("status").children("node_state"))
    if (state.attribute("remote_node").as_bool() && state.attribute("in_ccm").as_bool())
      present.insert(state.attribute("uname").value());
  const auto before = std::exchange(remote_nodes_, present);
  if (!report || !before) return;
  for (const std::string& name : *before)
    if (!present.contains(name)) raise(node_event(name, NodeId{}, false));
  for (const std::string& name : present)
    if (!before->contains(name)) raise(node_event(name, NodeId{}, true));
}

void Alerts::compare_attributes(bool report) {
  Attributes present;
  for (const bool permanent : {true, false}) {
    const pugi::xml_node section = node_.cib().document().section(permanent ? "nodes" : "status");
    for (const pugi::xml_node node : section.children(permanent ? "node" : "node_state")) {
      const pugi::xml_node holder = permanent ? node : node.child("transient_attributes");
      for (const pugi::xml_node set : holder.children("instance_attributes"))
        for (const pugi::xml_node pair : set.children("nvpair"))
          if (!is_private_pair(pair))
            present.try_emplace({node.attribute("uname").value(), pair.attribute("name").value(), permanent},
                                pair.attribute("value").value());
    }
  }
  const std::optional<Attributes> before = std::exchange(attributes_, std::move(present));
  if (!report || !before) return;
  for (const auto& [key, value] : *before)
    if (!attributes_->contains(key)) raise(attribute_event(std::get<0>(key), std::get<1>(key), ""));
  for (const auto& [key, value] : *attributes_)
    if (const auto old = before->find(key); old == before->end() || old->second != value)
      raise(attribute_event(std::get<0>(key), std::get<1>(key), value));
}

void Alerts::forget_removed() {
  const pugi::xml_node alerts = node_.cib().document().section("alerts");
  queue_.retain([alerts](const std::string& alert, const std::string& recipient) {
    const pugi::xml_node element = alerts.find_child_by_attribute("alert", "id", alert.c_str());
    if (recipient.empty()) return element && !element.child("recipient");
    return !element.find_child_by_attribute("recipient", "id", recipient.c_str()).empty();
  });
}

std::map<std::string, std::string> Alerts::failures() {
  forget_removed();
  return queue_.failures();
}

void Alerts::drain(std::function<void()> done) {
  drain_until(ports_.clock->now() + kDrainMost, std::move(done));
}

void Alerts::drain_until(Time latest, std::function<void()> done) {
  if (!queue_.busy() || ports_.clock->now() >= latest) return done();
  ports_.timers->after(kDrainPoll, [this, latest, done = std::move(done)] { drain_until(latest, done); });
}

}  // namespace systole::controller
