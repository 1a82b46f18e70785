#include "pengine/analysis/whatif_events.h"

#include <algorithm>

#include "base/text.h"
#include "cib/reading/nodes.h"
#include "cib/reading/resources.h"
#include "pengine/analysis/explain.h"
#include "pengine/config/basics.h"
#include "pengine/config/operations.h"
#include "pengine/observed/streaks.h"

namespace systole::pengine {
namespace {

using Words = std::vector<std::string>;

// The world an event speaks of.
struct Scene {
  Situation& s;
  const FencingPaths& fencing;
  const Present& present;
  LocalTime now;
};

bool is_node(const Scene& scene, const std::string& name) {
  return !scene.s.document.section("nodes").find_child_by_attribute("node", "uname", name.c_str()).empty();
}

pugi::xml_node resource_of(const Scene& scene, const std::string& id) {
  return cib::without_instance(id) == id ? cib::find_resource(scene.s.document, id) : pugi::xml_node();
}

Words names_of(const Scene& scene, bool nodes) {
  Words names;
  if (nodes) {
    for (const pugi::xml_node n : scene.s.document.section("nodes").children("node"))
      names.emplace_back(n.attribute("uname").value());
  } else {
    for (const pugi::xml_node r : scene.s.document.section("resources").children())
      if (*r.attribute("id").value()) names.emplace_back(r.attribute("id").value());
  }
  if (names.size() > 20) {
    names.resize(20);
    names.emplace_back("…");
  }
  return names;
}

auto unknown(const Scene& scene, const std::string& text, const std::string& why) {
  return fail(Errc::kInvalidArgument, "\"{}\": {}.\nUnderstood:\n{}Nodes: {}\nResources: {}\nDevices: {}",
              text, why, event_help(), fmt::join(names_of(scene, true), " "),
              fmt::join(names_of(scene, false), " "), fmt::join(scene.fencing.devices(), " "));
}

void set_node_attribute(cib::Document& d, const std::string& node, const char* name, const char* value) {
  pugi::xml_node state = cib::node_state(d, node);
  for (pugi::xml_node set : state.child("transient_attributes").children("instance_attributes"))
    while (pugi::xml_node pair = set.find_child_by_attribute("nvpair", "name", name)) set.remove_child(pair);
  pugi::xml_node entry = d.section("nodes").find_child_by_attribute("node", "uname", node.c_str());
  pugi::xml_node set = entry.child("instance_attributes");
  if (!set) {
    set = entry.append_child("instance_attributes");
    set.append_attribute("id") = fmt::format("what-if-{}", node).c_str();
  }
  pugi::xml_node pair = set.find_child_by_attribute("nvpair", "name", name);
  if (!pair) {
    pair = set.append_child("nvpair");
    pair.append_attribute("id") = fmt::format("what-if-{}-{}", node, name).c_str();
    pair.append_attribute("name") = name;
    pair.append_attribute("value");
  }
  pair.attribute("value") = value;
}

void set_target_role(pugi::xml_node r, const char* role) {
  for (pugi::xml_node set : r.children("meta_attributes"))
    while (pugi::xml_node pair = set.find_child_by_attribute("nvpair", "name", "target-role"))
      set.remove_child(pair);
  pugi::xml_node set = r.prepend_child("meta_attributes");
  set.append_attribute("id") = fmt::format("what-if-{}", r.attribute("id").value()).c_str();
  pugi::xml_node pair = set.append_child("nvpair");
  pair.append_attribute("id") = fmt::format("what-if-{}-role", r.attribute("id").value()).c_str();
  pair.append_attribute("name") = "target-role";
  pair.append_attribute("value") = role;
}

bool one_of(const std::string& word, std::initializer_list<const char*> list) {
  return std::find(list.begin(), list.end(), word) != list.end();
}

// Empty: not a thing that a node does.
std::string node_event(Scene& scene, const std::string& node, const std::string& verb) {
  cib::Document& d = scene.s.document;
  if (one_of(verb, {"dies", "fails", "crashes", "die", "fail", "down"})) {
    if (!fail_remote_node(scene.s, node, scene.now)) fail_node(scene.s, node, scene.present);
    return fmt::format("node {} dies", node);
  }
  if (one_of(verb, {"leaves", "stops", "shutdown"})) {
    set_node_attribute(d, node, "shutdown", "1");
    settle(scene.s, scene.now, scene.present, Delays::kGoOn);
    if (!living_nodes(d).contains(node)) {
      pugi::xml_node set =
          d.section("nodes").find_child_by_attribute("uname", node.c_str()).child("instance_attributes");
      set.remove_child(set.find_child_by_attribute("nvpair", "name", "shutdown"));
    }
    return fmt::format("node {} leaves in an orderly way", node);
  }
  if (one_of(verb, {"returns", "joins", "up"})) {
    // It comes without a history, unless its probes will find what it has left running.
    const bool has_left_services = std::ranges::any_of(services_of(d, scene.now), [&](const Service& each) {
      return std::ranges::contains(each.nodes, node);
    });
    if (!living_nodes(d).contains(node) && !has_left_services) inject_node(d, node, false, true);
    apply({Change::Kind::kNodeUp, "", node, ""}, d);
    follow_membership(d, scene.present);
    return fmt::format("node {} returns", node);
  }
  if (verb == "standby" || verb == "maintenance") {
    set_node_attribute(d, node, verb.c_str(), verb == "standby" ? "on" : "true");
    return fmt::format("node {} is put into {}", node, verb);
  }
  if (one_of(verb, {"online", "ready"})) {
    apply({Change::Kind::kNodeOnline, "", node, ""}, d);
    apply({Change::Kind::kNodeReady, "", node, ""}, d);
    return fmt::format("node {} is taken out of standby and maintenance", node);
  }
  return "";
}

// Every primitive of a collection, first of all itself. A bundle that has none stands for its containers.
Words primitives_in(pugi::xml_node r) {
  Words ids;
  if (std::string_view(r.name()) == "primitive") ids.emplace_back(r.attribute("id").value());
  r.find_node([&](pugi::xml_node n) {
    if (std::string_view(n.name()) == "primitive") ids.emplace_back(n.attribute("id").value());
    return false;
  });
  if (ids.empty()) ids.emplace_back(r.attribute("id").value());
  return ids;
}

// Those of the primitives that a failing health check restarts, and whose starts must pass it.
Words with_checked_starts(const Scene& scene, const Words& primitives) {
  const engine::Configuration config = engine::read_configuration(scene.s.document, scene.now);
  const auto only_demotes = [](const engine::Operation& op) {
    return op.attributes.get("on-fail") == "demote";
  };
  Words checked;
  for (const engine::ResourceId root : config.roots)
    for (const engine::ResourceId id : config.primitives(root))
      if (std::ranges::contains(primitives, config.definition(id).id) && has_checked_start(config, id) &&
          std::ranges::none_of(config.definition(id).operations, only_demotes))
        checked.push_back(config.definition(id).id);
  return checked;
}

// A simulated start fails by its check if the failure before it has.
void blame_check(cib::Document& document, const InjectedOp& start) {
  const pugi::xml_node state = cib::node_state(document, start.node);
  for (const pugi::xml_node history : state.child("lrm").child("lrm_resources").children()) {
    const std::string id = history.attribute("id").value();
    pugi::xml_node failure = history.find_child_by_attribute("id", (id + "_last_failure_0").c_str());
    if (cib::configured_id(id) != cib::configured_id(start.resource)) continue;
    failure.remove_attribute(engine::kFailedByCheck);
    failure.append_attribute(engine::kFailedByCheck) = true;
  }
}

Result<std::string> resource_event(Scene& scene, const std::string& text, const std::string& id, Words rest) {
  pugi::xml_node r = resource_of(scene, id);
  const std::string verb = rest.front();
  rest.erase(rest.begin());
  if (verb == "stops" || verb == "starts") {
    set_target_role(r, verb == "stops" ? "Stopped" : "Started");
    return fmt::format("resource {} is to be {}", id, verb == "stops" ? "stopped" : "started");
  }
  if (verb != "fails") return unknown(scene, text, fmt::format("resource {} does not know \"{}\"", id, verb));
  const bool by_check = std::ranges::starts_with(rest, Words{"its", "check"});
  const bool lasts = by_check || std::ranges::starts_with(rest, Words{"for", "good"});
  const std::string how = lasts ? fmt::format(" {} {}", rest[0], rest[1]) : "";
  if (lasts) rest.erase(rest.begin(), rest.begin() + 2);
  std::string node;
  if (rest.size() == 2 && rest[0] == "on") {
    node = rest[1];
    if (!is_node(scene, node)) return unknown(scene, text, fmt::format("there is no node {}", node));
    rest.clear();
  }
  if (!rest.empty()) return unknown(scene, text, fmt::format("what does \"{}\" mean?", fmt::join(rest, " ")));
  const std::vector<Service> services = services_of(scene.s.document, scene.now);
  const Words primitives = by_check ? with_checked_starts(scene, primitives_in(r)) : primitives_in(r);
  if (by_check && primitives.empty())
    return fail(Errc::kInvalidArgument,
                "\"{}\": {} has no health check that its start must pass, or has on-fail=demote", text, id);
  for (const std::string& primitive : primitives) {
    if (!fail_resource(scene.s, services, primitive, node, lasts, scene.now)) continue;
    if (by_check) blame_check(scene.s.document, scene.s.failing.back());
    return fmt::format("resource {} fails{}{}", primitive, how,
                       node.empty() ? " where it runs" : " on " + node);
  }
  return fail(Errc::kInvalidArgument, "\"{}\": {} does not run{}, so it cannot fail there", text, id,
              node.empty() ? "" : " on " + node);
}

Result<std::string> ticket_event(Scene& scene, const std::string& text, const Words& words) {
  if (words.size() != 3) return unknown(scene, text, "which ticket, and what happens to it?");
  const std::string &id = words[1], &verb = words[2];
  cib::Document& d = scene.s.document;
  const bool used = !d.section("constraints")
                         .find_node([&](pugi::xml_node n) { return id == n.attribute("ticket").value(); })
                         .empty();
  if (!used) return unknown(scene, text, fmt::format("no constraint depends on a ticket {}", id));
  if (one_of(verb, {"revoked", "lost"}))
    inject_ticket(d, id, "granted", "false");
  else if (verb == "granted")
    inject_ticket(d, id, "granted", "true");
  else if (verb == "standby")
    inject_ticket(d, id, "standby", "true");
  else if (verb == "active")
    inject_ticket(d, id, "standby", "false");
  else
    return unknown(scene, text, fmt::format("a ticket does not know \"{}\"", verb));
  return fmt::format("ticket {} is {}", id, verb);
}

}  // namespace

std::int64_t interval_ms(std::string_view text) { return cib::parse_operation_interval_ms(text); }

std::string event_help() {
  return "  NODE dies | leaves | returns | standby | online | maintenance\n"
         "  RESOURCE fails [for good | its check] [on NODE] | stops | starts\n"
         "  device DEVICE fails\n"
         "  ticket TICKET revoked | granted | standby | active\n"
         "  quorum lost | regained\n"
         "  (\"node\" or \"resource\" may stand before a name)\n";
}

bool is_device_event(const std::string& text) {
  const Words words = split(text);
  return !words.empty() && words[0] == "device";
}

Result<std::string> apply_event(const std::string& text, Situation& s, const FencingPaths& fencing,
                                const Present& present, LocalTime now) {
  Scene scene{s, fencing, present, now};
  const Words words = split(text);
  if (words.size() < 2) return unknown(scene, text, "an event is a name and what happens to it");
  const std::string& first = words[0];
  if (first == "quorum") {
    if (!one_of(words[1], {"lost", "regained"}) || words.size() != 2)
      return unknown(scene, text, "quorum is lost or regained");
    inject_quorum(s.document, words[1] == "regained");
    return "quorum is " + words[1];
  }
  if (first == "ticket") return ticket_event(scene, text, words);
  if (is_device_event(text)) {
    if (words.size() != 3 || !one_of(words[2], {"fails", "dies"}))
      return unknown(scene, text, "a device fails");
    if (!fencing.is_device(words[1]))
      return unknown(scene, text, fmt::format("there is no fencing device {}", words[1]));
    s.failed_devices.insert(words[1]);
    return fmt::format("device {} fails", words[1]);
  }
  const bool named = (first == "node" || first == "resource") && words.size() >= 3;
  const std::string& name = named ? words[1] : first;
  const Words rest(words.begin() + (named ? 2 : 1), words.end());
  if ((!named || first == "node") && is_node(scene, name)) {
    std::string verb = rest[0];
    if (rest.size() != 1) return unknown(scene, text, fmt::format("too many words after {}", name));
    std::string done = node_event(scene, name, verb);
    if (done.empty()) return unknown(scene, text, fmt::format("a node does not know \"{}\"", verb));
    return done;
  }
  if ((!named || first == "resource") && resource_of(scene, name))
    return resource_event(scene, text, name, rest);
  return unknown(scene, text, fmt::format("there is no {} {}", named ? first : "node or resource", name));
}

}  // namespace systole::pengine
