#include "controller/fencing/fence_history.h"

#include <algorithm>
#include <pugixml.hpp>

#include "base/stored_format.h"
#include "cib/document.h"

namespace systole::controller {
namespace {

constexpr StoredFormat kFenceHistoryFormat{"fencing history", 1};
constexpr std::size_t kEventsPerPage = 10;

void write_cause(pugi::xml_node node, const ipc::FenceOutcome& event) {
  node.append_attribute("kind") = event.cause().kind().c_str();
  node.append_attribute("resource") = event.cause().resource().c_str();
  node.append_attribute("operation") = event.cause().operation().c_str();
  node.append_attribute("program") = event.requester().program().c_str();
  node.append_attribute("user") = event.requester().user().c_str();
  node.append_attribute("node") = event.requester().node().c_str();
  node.append_attribute("withdrawn") = event.withdrawn();
}

void read_cause(pugi::xml_node node, ipc::FenceOutcome& event) {
  event.mutable_cause()->set_kind(node.attribute("kind").value());
  event.mutable_cause()->set_resource(node.attribute("resource").value());
  event.mutable_cause()->set_operation(node.attribute("operation").value());
  event.mutable_requester()->set_program(node.attribute("program").value());
  event.mutable_requester()->set_user(node.attribute("user").value());
  event.mutable_requester()->set_node(node.attribute("node").value());
  event.set_withdrawn(node.attribute("withdrawn").as_bool());
}

void write_event(pugi::xml_node node, const ipc::FenceOutcome& event) {
  node.append_attribute("succeeded") = event.succeeded();
  node.append_attribute("called-off") = event.called_off();
  node.append_attribute("survived") = event.survived();
  node.append_attribute("device") = event.device().c_str();
  node.append_attribute("executed-by") = event.executed_by().c_str();
  node.append_attribute("origin") = event.origin().c_str();
  node.append_attribute("reason") = event.reason().c_str();
  if (event.has_cause()) write_cause(node.append_child("cause"), event);
  for (const std::string& attempt : event.failed_attempts())
    node.append_child("failed").append_attribute("reason") = attempt.c_str();
  if (!event.instead_of().empty()) node.append_attribute("instead-of") = event.instead_of().c_str();
  for (const ipc::FenceOutcome::Miswired& each : event.miswired()) {
    pugi::xml_node miswired = node.append_child("miswired");
    miswired.append_attribute("node") = each.node().c_str();
    miswired.append_attribute("device") = each.device().c_str();
  }
}

ipc::FenceOutcome read_event(pugi::xml_node node) {
  ipc::FenceOutcome event;
  event.set_target(node.attribute("target").value());
  event.set_action(node.attribute("action").value());
  event.set_succeeded(node.attribute("succeeded").as_bool());
  event.set_called_off(node.attribute("called-off").as_bool());
  event.set_survived(node.attribute("survived").as_bool());
  event.set_device(node.attribute("device").value());
  event.set_executed_by(node.attribute("executed-by").value());
  event.set_origin(node.attribute("origin").value());
  event.set_reason(node.attribute("reason").value());
  if (const pugi::xml_node cause = node.child("cause")) read_cause(cause, event);
  for (const auto failed : node.children("failed"))
    event.add_failed_attempts(failed.attribute("reason").value());
  event.set_instead_of(node.attribute("instead-of").value());
  for (const auto miswired : node.children("miswired"))
    add_miswired(event, miswired.attribute("node").value(), miswired.attribute("device").value());
  return event;
}

// Copies of one event differ only in what an older daemon left out, or what became known later.
bool complete_event(ipc::FenceOutcome& known, const ipc::FenceOutcome& other) {
  const std::size_t before = known.ByteSizeLong();
  if (other.survived()) known.set_survived(true);
  if (other.called_off()) known.set_called_off(true);
  if (!known.has_cause() && other.has_cause()) {
    *known.mutable_cause() = other.cause();
    *known.mutable_requester() = other.requester();
    known.set_withdrawn(other.withdrawn());
  }
  if (known.failed_attempts().empty()) *known.mutable_failed_attempts() = other.failed_attempts();
  if (known.instead_of().empty()) known.set_instead_of(other.instead_of());
  for (const auto& each : other.miswired()) add_miswired(known, each.node(), each.device());
  return known.ByteSizeLong() != before;
}

}  // namespace

void add_miswired(ipc::FenceOutcome& event, const std::string& node, const std::string& device) {
  const auto pair_of = [](const ipc::FenceOutcome::Miswired& each) {
    return std::pair(each.node(), each.device());
  };
  auto& list = *event.mutable_miswired();
  if (std::ranges::count(list, std::pair(node, device), pair_of) != 0) return;
  ipc::FenceOutcome::Miswired& added = *list.Add();
  added.set_node(node);
  added.set_device(device);
  std::sort(list.pointer_begin(), list.pointer_end(),
            [&](const auto* one, const auto* other) { return pair_of(*one) < pair_of(*other); });
}

FenceHistory::Key FenceHistory::key_of(WallTime completed, const ipc::FenceOutcome& event) {
  return {completed.time_since_epoch().count(), event.target(), event.action()};
}

bool FenceHistory::withdraw(WallTime completed, const ipc::FenceOutcome& event) {
  return remove(key_of(completed, event));
}

bool FenceHistory::survived(WallTime completed, const ipc::FenceOutcome& event) const {
  const auto found = events_.find(key_of(completed, event));
  return found != events_.end() && found->second.survived();
}

std::set<std::pair<std::string, std::string>> FenceHistory::miswired() const {
  std::set<std::pair<std::string, std::string>> all;
  for (const auto& [key, event] : events_)
    for (const auto& each : event.miswired()) all.emplace(each.node(), each.device());
  return all;
}

std::vector<std::pair<WallTime, ipc::FenceOutcome>> FenceHistory::failed_power_ons() const {
  std::vector<std::pair<WallTime, ipc::FenceOutcome>> found;
  for (const auto& [key, event] : events_)
    if (event.action() == "on" && !event.succeeded() && !event.device().empty())
      found.emplace_back(WallTime(Duration(key.completed)), event);
  return found;
}

bool FenceHistory::add(WallTime completed, const ipc::FenceOutcome& event) {
  const Key key = key_of(completed, event);
  // An event that keeps a device out of use does not age, or the failures that it causes would push it out.
  const auto ages = [](const ipc::FenceOutcome& each) { return each.miswired().empty(); };
  if (rewired_.contains(key) || (ages(event) && is_removed(key))) return false;
  if (removed_.contains(key)) return note_rewired(key);
  const auto [place, added] = events_.try_emplace(key, event);
  if (!added) return complete_event(place->second, event);
  place->second.set_completed(epoch_seconds(completed));
  place->second.set_completed_ms(to_ms(completed.time_since_epoch()));
  if (events_.size() <= kMostEvents) return true;
  const auto oldest = std::ranges::find_if(events_, [&](const auto& entry) { return ages(entry.second); });
  remove(Key((oldest != events_.end() ? oldest : events_.begin())->first));
  return true;
}

bool FenceHistory::clean(const std::string& target) {
  std::vector<Key> keys;
  for (const auto& [key, event] : events_)
    if (target.empty() || key.target == target) keys.push_back(key);
  for (const Key& key : keys) remove(key);
  return !keys.empty();
}

bool FenceHistory::note_proof(WallTime completed, const std::string& node, const std::string& device) {
  const auto is_meant = [&](const ipc::FenceOutcome::Miswired& each) {
    return each.node() == node && each.device() == device;
  };
  std::vector<Key> keys;
  for (const auto& [key, event] : events_)
    if (WallTime(Duration(key.completed)) < completed && std::ranges::any_of(event.miswired(), is_meant))
      keys.push_back(key);
  for (const Key& key : keys) remove(key);
  return !keys.empty();
}

bool FenceHistory::is_removed(const Key& key) const {
  return removed_.contains(key) || (removed_.size() >= kMostRemoved && key < *removed_.begin());
}

bool FenceHistory::note_rewired(const Key& key) {
  const bool erased = events_.erase(key) > 0, added = rewired_.insert(key).second;
  if (rewired_.size() > kMostRewired) rewired_.erase(rewired_.begin());
  return erased || (added && rewired_.contains(key));
}

bool FenceHistory::remove(const Key& key) {
  const auto found = events_.find(key);
  const bool miswired = found != events_.end() && !found->second.miswired().empty();
  const bool erased = miswired ? note_rewired(key) : events_.erase(key) > 0;
  if (is_removed(key)) return erased;
  removed_.insert(key);
  if (removed_.size() > kMostRemoved) removed_.erase(removed_.begin());
  return true;
}

std::vector<ipc::FenceOutcome> FenceHistory::events() const {
  std::vector<ipc::FenceOutcome> list;
  list.reserve(events_.size());
  for (auto it = events_.rbegin(); it != events_.rend(); ++it) list.push_back(it->second);
  return list;
}

// The removed events are written with the first ones.
std::string FenceHistory::write(std::size_t first, std::size_t count) const {
  pugi::xml_document document;
  pugi::xml_node root = document.append_child("fencing-history");
  root.append_attribute("format") = kFenceHistoryFormat.newest;
  const auto append = [&root](const char* name, const Key& key) {
    pugi::xml_node node = root.append_child(name);
    node.append_attribute("completed") = key.completed;
    node.append_attribute("target") = key.target.c_str();
    node.append_attribute("action") = key.action.c_str();
    return node;
  };
  if (first == 0) {
    for (const Key& key : removed_) append("removed", key);
    for (const Key& key : rewired_) append("rewired", key);
  }
  auto event = std::next(events_.begin(), static_cast<std::ptrdiff_t>(first));
  for (; event != events_.end() && count > 0; ++event, --count)
    write_event(append("event", event->first), event->second);
  return cib::to_xml(root);
}

std::string FenceHistory::text() const { return write(0, events_.size()); }

std::vector<std::string> FenceHistory::pages() const {
  std::vector<std::string> list{write(0, kEventsPerPage)};
  for (std::size_t first = kEventsPerPage; first < events_.size(); first += kEventsPerPage)
    list.push_back(write(first, kEventsPerPage));
  return list;
}

Result<bool> FenceHistory::merge(std::string_view text) {
  pugi::xml_document document;
  if (!document.load_buffer(text.data(), text.size()) || !document.child("fencing-history"))
    return fail(Errc::kParse, "The fencing history is not well-formed");
  const pugi::xml_node root = document.child("fencing-history");
  if (const auto known = kFenceHistoryFormat.check("record", root.attribute("format").as_ullong()); !known)
    return fail(known.error());
  bool changed = false;
  const auto read_key = [](pugi::xml_node node) {
    return Key{node.attribute("completed").as_llong(), node.attribute("target").value(),
               node.attribute("action").value()};
  };
  for (const auto node : root.children("removed")) changed |= remove(read_key(node));
  for (const auto node : root.children("rewired")) changed |= note_rewired(read_key(node));
  for (const auto node : root.children("event"))
    changed |= add(WallTime(Duration(node.attribute("completed").as_llong())), read_event(node));
  return changed;
}

}  // namespace systole::controller
