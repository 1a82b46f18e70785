// primitive, rsc_template, group, clone, ms.
#include "admin/language/parse_parts.h"
#include "admin/language/xml.h"
#include "base/text.h"
#include "cib/document/nearest.h"
#include "cib/document/options.h"

namespace systole::crm {
namespace {

using std::string_view;

bool is_op_attribute(string_view name) {
  return name == "description" || cib::find_option(cib::OptionScope::kOperation, name) != nullptr;
}

struct AgentName {
  std::string agent_class, provider, type;
};

// "ocf:heartbeat:IPaddr2", "ocf::heartbeat:IPaddr2", "lsb:httpd", "stonith:external/ssh", "IPaddr2".
Result<AgentName> parse_agent_name(const Cursor& c, string_view text) {
  // The name of a unit may hold colons.
  if (text.starts_with("systemd:") && text.size() > 8 && text[8] != ':')
    return AgentName{"systemd", {}, std::string(text.substr(8))};
  std::vector<std::string> parts;
  while (true) {
    const auto colon = text.find(':');
    if (colon != 0 || parts.empty()) parts.emplace_back(text.substr(0, colon));
    if (colon == string_view::npos) break;
    text.remove_prefix(colon + 1);
  }
  for (const auto& part : parts)
    if (part.empty()) return c.error("an agent is [CLASS:[PROVIDER:]]TYPE, such as ocf:heartbeat:IPaddr2");
  if (parts.size() == 1) return AgentName{"ocf", "heartbeat", parts[0]};
  if (parts.size() == 2 && parts[0] == "ocf") return AgentName{"ocf", "heartbeat", parts[1]};
  if (parts.size() == 2) return AgentName{parts[0], {}, parts[1]};
  if (parts.size() == 3 && parts[0] == "ocf") return AgentName{parts[0], parts[1], parts[2]};
  // Units like systemd:getty@tty1 have no colon; only ocf has providers.
  return c.error("only agents of class ocf have a provider: [CLASS:[PROVIDER:]]TYPE");
}

pugi::xml_node operations_of(Parsing& p, std::string_view id = {}) {
  auto operations = p.node.child("operations");
  if (operations) return operations;
  return id.empty() ? add_child(p.node, "operations") : add_child(p.node, "operations", id);
}

Result<void> parse_operations(Parsing& p) {
  if (p.c.peek().starts_with("$id-ref=")) {
    set_attr(operations_of(p), "id-ref", split_assignment(p.c.next().substr(1)).value);
  } else if (p.c.peek().starts_with("$id=")) {
    const std::string id = split_assignment(p.c.peek()).value;
    if (auto taken = take_given_id(p.c, id, p.used); !taken) return taken;
    p.c.next();
    set_attr(operations_of(p), "id", id);
  } else {
    operations_of(p);
  }
  return {};
}

bool is_op_id(string_view word) { return word.starts_with("$id=") || word.starts_with("id="); }

Result<void> set_op_attribute(Parsing& p, pugi::xml_node op) {
  auto pair = split_assignment(p.c.peek());
  if (pair.name == "role") {
    const auto role = parse_role_name(p.c, pair.value);
    if (!role) return fail(role.error());
    pair.value = *role;
  }
  if (const auto earlier = op.attribute(pair.name.c_str()); earlier && earlier.value() != pair.value)
    return p.c.error(fmt::format("{} is given twice; is `op` missing before an operation?", pair.name));
  set_attr(op, pair.name, pair.value);
  p.c.next();
  return {};
}

// The attributes of an operation: its own ones on <op>, all others in a set below.
Result<void> parse_op_attributes(Parsing& p, pugi::xml_node op, const std::string& id) {
  pugi::xml_node params;
  while (!p.c.done()) {
    const bool of_params = p.c.accept("op_params") || equal_ignoring_case(p.c.peek(), "rule");
    if (of_params || p.c.accept("op_meta")) {
      const char* element = of_params ? "instance_attributes" : "meta_attributes";
      auto set = parse_set(p.c, op, element, id + '-' + element, p.used, Bare::kNames);
      if (!set) return fail(set.error());
    } else if (is_op_id(p.c.peek())) {
      p.c.next();
    } else if (!is_assignment(p.c.peek())) {
      break;
    } else if (is_op_attribute(split_assignment(p.c.peek()).name)) {
      if (auto set = set_op_attribute(p, op); !set) return set;
    } else {
      const auto pair = split_assignment(p.c.next());
      if (!params)
        params = add_child(op, "instance_attributes", unused_id(id + "-instance_attributes", p.used));
      set_nvpair(params, pair.name, pair.value, p.used);
    }
  }
  return {};
}

// The interval is part of the id, so both are looked for before the attributes are read.
std::optional<std::string> value_ahead(const Cursor& c, string_view name) {
  for (std::size_t i = 0; is_assignment(c.peek(i)) || is_op_id(c.peek(i)); ++i) {
    auto pair = split_assignment(c.peek(i).substr(c.peek(i).starts_with('$') ? 1 : 0));
    if (pair.name == name) return std::move(pair.value);
  }
  return std::nullopt;
}

Result<void> parse_op(Parsing& p, const std::string& owner) {
  if (p.c.peek().empty() || is_assignment(p.c.peek()))
    return p.c.error("op: the operation's name is missing");
  if (p.node.child("operations").attribute("id-ref"))
    return p.c.error("a resource that refers to shared operations has none of its own");
  const std::string name = p.c.next();
  auto op = add_child(operations_of(p), "op");
  const auto given_id = value_ahead(p.c, "id");
  if (given_id)
    if (auto taken = take_given_id(p.c, *given_id, p.used); !taken) return taken;
  const std::string interval = value_ahead(p.c, "interval").value_or(name == "monitor" ? "20s" : "0s");
  const std::string id =
      given_id ? *given_id : unused_id(fmt::format("{}-{}-{}", owner, as_id(name), as_id(interval)), p.used);
  set_attr(op, "name", name);
  if (auto parsed = parse_op_attributes(p, op, id); !parsed) return parsed;
  if (!op.attribute("interval")) {
    // A monitor without interval would be a probe only; everybody who writes one wants it repeated.
    auto attribute = op.insert_attribute_after("interval", op.attribute("name"));
    attribute.set_value(interval.c_str());
    if (name == "monitor") p.c.warn("op monitor has no interval; it is run every 20s");
  }
  set_attr(op, "id", id);
  return {};
}

pugi::xml_node plain_meta_attributes(Parsing& p) {
  for (const auto set : p.node.children("meta_attributes"))
    if (!set.child("rule") && !set.attribute("id-ref")) return set;
  return add_child(p.node, "meta_attributes",
                   unused_id(fmt::format("{}-meta_attributes", attr(p.node, "id")), p.used));
}

// Since Pacemaker 2.0 it is a meta attribute of the resource, and the schema refuses it on an operation.
void move_requires(Parsing& p) {
  for (auto op : p.node.child("operations").children("op")) {
    if (!op.attribute("requires")) continue;
    const bool counts = attr(op, "name") == "start" || attr(op, "name") == "promote";
    if (counts && !find_nvpair(plain_meta_attributes(p), "requires"))
      set_nvpair(plain_meta_attributes(p), "requires", attr(op, "requires"), p.used);
    p.c.warn(fmt::format("requires of op {} {}", attr(op, "name"),
                         counts ? "is now a meta attribute, and was stored as one" : "has no effect"));
    op.remove_attribute("requires");
  }
}

bool is_meta_attribute(string_view name) {
  return cib::find_option(cib::OptionScope::kResource, name) != nullptr;
}

// Some agents have parameters of these names. For any other agent the commit refuses them as unknown.
bool is_also_parameter(string_view name) {
  return name == "priority" || name == "provides" || name == "notify" || name == "container";
}

void warn_of_misplaced_meta(Parsing& p) {
  const bool has_agent = name_of(p.node) == "primitive" || name_of(p.node) == "template";
  for (const auto set : p.node.children("instance_attributes"))
    for (const auto pair : set.children("nvpair"))
      if (const auto name = attr(pair, "name");
          is_meta_attribute(name) && !(has_agent && is_also_parameter(name)))
        p.c.warn(fmt::format("{} is given as a parameter for the {}; write `meta` before it", name,
                             has_agent ? "agent" : "agents"));
  for (const auto op : p.node.child("operations").children("op"))
    for (const auto set : op.children())
      for (const auto pair : set.children("nvpair"))
        if (is_meta_attribute(attr(pair, "name")))
          p.c.warn(fmt::format(
              "{} is read as part of op {} and does not apply to the resource; write `meta` before it",
              attr(pair, "name"), attr(op, "name")));
}

Result<void> parse_named_set(Parsing& p, const char* element) {
  const std::string owner(attr(p.node, "id"));
  auto set = parse_set(p.c, p.node, element, owner + '-' + element, p.used, Bare::kNames);
  if (!set) return fail(set.error());
  return {};
}

}  // namespace

Result<std::string> parse_id(Parsing& p, string_view what) {
  if (p.c.done()) return p.c.error(fmt::format("{} is missing", what));
  std::string id(p.c.peek().substr(p.c.peek().starts_with("id=") ? 3 : 0));  // crmsh also takes id=NAME.
  if (!valid_id(id))
    return p.c.error(
        fmt::format("'{}' cannot be {}: letters, digits, '_', '-', '.', and a letter first", id, what));
  p.c.next();
  set_attr(p.node, "id", id);
  p.used.insert(id);
  return id;
}

bool accept_description(Cursor& c, pugi::xml_node element) {
  if (!c.peek().starts_with("description=")) return false;
  set_attr(element, "description", split_assignment(c.next()).value);
  return true;
}

Result<void> parse_clauses(Parsing& p, bool bare_attributes_are_params) {
  const std::string owner(attr(p.node, "id"));
  const bool has_agent = name_of(p.node) == "primitive" || name_of(p.node) == "template";
  while (!p.c.done()) {
    Result<void> parsed;
    if (p.c.accept("params"))
      parsed = parse_named_set(p, "instance_attributes");
    else if (p.c.accept("meta"))
      parsed = parse_named_set(p, "meta_attributes");
    else if (has_agent && p.c.accept("utilization"))
      parsed = parse_named_set(p, "utilization");
    else if (has_agent && p.c.accept("operations"))
      parsed = parse_operations(p);
    else if (has_agent && p.c.accept("op"))
      parsed = parse_op(p, owner);
    else if (accept_description(p.c, p.node))
      continue;
    else if (bare_attributes_are_params &&
             (is_assignment(p.c.peek()) || (p.c.peek().size() > 1 && p.c.peek().starts_with('@')) ||
              (p.c.peek().starts_with('$') && is_assignment(p.c.peek().substr(1)))))
      parsed = parse_named_set(p, "instance_attributes");
    else
      break;
    if (!parsed) return parsed;
  }
  return {};
}

Result<void> parse_primitive(Parsing& p) {
  if (auto id = parse_id(p, "the resource's id"); !id) return fail(id.error());
  if (p.c.done() || is_assignment(p.c.peek()) || p.c.peek() == "params" || p.c.peek() == "op")
    return p.c.error("the agent, [CLASS:[PROVIDER:]]TYPE, is missing");
  if (p.c.peek().starts_with("@")) {
    set_attr(p.node, "template", p.c.next().substr(1));
  } else {
    auto agent = parse_agent_name(p.c, p.c.peek());
    if (!agent) return fail(agent.error());
    p.provider_assumed = agent->agent_class == "ocf" && p.c.peek().find(":heartbeat:") == string_view::npos &&
                         agent->provider == "heartbeat";
    p.c.next();
    set_attr(p.node, "class", agent->agent_class);
    if (!agent->provider.empty()) set_attr(p.node, "provider", agent->provider);
    set_attr(p.node, "type", agent->type);
  }
  if (auto clauses = parse_clauses(p, true); !clauses) return clauses;
  move_requires(p);
  warn_of_misplaced_meta(p);
  return {};
}

Result<void> parse_container(Parsing& p) {
  auto id = parse_id(p, p.node.name() == string_view("group") ? "the group's id" : "the clone's id");
  if (!id) return fail(id.error());
  Words members;
  constexpr string_view kClauses[] = {"params", "meta", "description"};
  const auto ends = [&](string_view word) {
    for (const auto clause : kClauses)
      if (equal_ignoring_case(word, clause)) return true;
    return is_assignment(word);
  };
  while (!p.c.done() && !ends(p.c.peek())) {
    if (!valid_id(p.c.peek())) return p.c.error("a resource's id is expected");
    if (is_assignment(p.c.peek(1)) && !cib::nearest_name(p.c.peek(), {"meta", "params"}).empty())
      return p.c.error("not understood", p.c.peek(), {"meta", "params"});
    if (p.c.peek() == "op" && is_assignment(p.c.peek(2))) return p.c.error("only a primitive has operations");
    members.push_back(p.c.next());
  }
  const bool group = name_of(p.node) == "group";
  if (members.empty())
    return p.c.error(group ? "a group needs at least one primitive" : "the resource to clone is missing");
  if (!group && members.size() > 1)
    return p.c.error("a clone has exactly one resource (a primitive or a group)");
  if (auto clauses = parse_clauses(p, true); !clauses) return clauses;
  warn_of_misplaced_meta(p);
  if (p.keyword == "promotable") {
    auto meta = plain_meta_attributes(p);
    if (!find_nvpair(meta, "promotable")) set_nvpair(meta, "promotable", "true", p.used);
  }
  for (const auto& member : members) add_child(p.node, kMember, member);
  return {};
}

}  // namespace systole::crm
