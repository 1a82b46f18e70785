// node, property, rsc_defaults, op_defaults, tag, fencing_topology.
#include "admin/language/parse_parts.h"
#include "admin/language/xml.h"

namespace systole::crm {
namespace {

using std::string_view;

struct Target {
  std::string attribute, name, value;  // target, target-pattern, or target-attribute with its value.
  bool implied = false;                // The text names none. The id records that, for format.cc.
};

Target parse_target(string_view word) {
  if (word.ends_with(':')) word.remove_suffix(1);
  if (word.starts_with("pattern:")) return {"target-pattern", std::string(word.substr(8)), {}};
  if (word.starts_with("attr:")) {
    const auto pair = split_assignment(word.substr(5));
    return {"target-attribute", pair.name, pair.value};
  }
  return {"target", std::string(word), {}};
}

void add_level(Parsing& p, const Target& target, int index, string_view devices) {
  auto level = add_child(p.node, "fencing-level");
  if (!target.attribute.empty()) set_attr(level, target.attribute, target.name);
  if (target.attribute == "target-attribute") set_attr(level, "target-value", target.value);
  set_attr(level, "index", std::to_string(index));
  set_attr(level, "devices", devices);
  const std::string of =
      target.implied ? "all" : target.name + (target.value.empty() ? "" : "-" + target.value);
  set_attr(level, "id", unused_id(as_id(fmt::format("fencing-{}-{}", of, index)), p.used));
}

}  // namespace

Result<void> parse_node(Parsing& p) {
  if (p.c.done()) return p.c.error("the node's name is missing");
  std::string id;
  if (p.c.peek().starts_with("$id="))
    id = split_assignment(p.c.next().substr(1)).value;
  else if (ends_in_colon(p.c.peek())) {
    id = p.c.next();
    id.pop_back();
  }
  if (p.c.done()) return p.c.error("the node's name is missing");
  std::string name = p.c.next();
  std::string type;
  if (const auto colon = name.find(':'); colon != std::string::npos) {
    type = name.substr(colon + 1);
    name.erase(colon);
  }
  if (name.empty() || is_assignment(name))
    return fail(Errc::kParse, "syntax in node: Invalid node name '{}'", name);
  if (type == "normal") type.clear();  // Later schemas only have "member", which is the default.
  if (!type.empty() && type != "member" && type != "ping" && type != "remote")
    return fail(Errc::kParse, "syntax in node: Invalid node type '{}' (use member, ping or remote)", type);
  if (!id.empty()) set_attr(p.node, "id", id);
  set_attr(p.node, "uname", name);
  if (!type.empty()) set_attr(p.node, "type", type);
  // Configuration::put() gives the sets their final ids when the node is already known by another.
  const std::string owner = as_id("nodes-" + (id.empty() ? name : id));
  while (!p.c.done()) {
    Result<pugi::xml_node> set;
    if (p.c.accept("attributes"))
      set = parse_set(p.c, p.node, "instance_attributes", owner, p.used, Bare::kNames);
    else if (p.c.accept("utilization"))
      set = parse_set(p.c, p.node, "utilization", owner + "-utilization", p.used);
    else if (!accept_description(p.c, p.node))
      break;
    if (!set) return fail(set.error());
  }
  return {};
}

Result<void> parse_options(Parsing& p) {
  std::string id(default_set_id(p.keyword));
  bool named = true;
  if (p.c.peek().starts_with("$id=")) {
    id = split_assignment(p.c.next().substr(1)).value;
  } else if (ends_in_colon(p.c.peek()) && parse_score(p.c.peek().substr(0, p.c.peek().size() - 1)).empty()) {
    id = p.c.next();
    id.pop_back();
  } else {
    named = false;
  }
  if (!valid_id(id)) return p.c.error(fmt::format("Invalid id '{}'", id));
  if (p.c.done() && !named) return p.c.error("NAME=VALUE is missing");
  bool any_value = false;
  for (std::size_t i = 0; i < p.c.words_left(); ++i) any_value |= is_assignment(p.c.peek(i));
  pugi::xml_document holder;
  auto set = parse_set(p.c, holder, name_of(p.node), id, p.used, any_value ? Bare::kNames : Bare::kEnds);
  if (!set) return fail(set.error());
  for (const auto& a : set->attributes()) set_attr(p.node, a.name(), a.value());
  for (const auto part : elements(*set)) p.node.append_copy(part);
  return {};
}

Result<void> parse_tag(Parsing& p) {
  if (p.c.done()) return p.c.error("the tag's id is missing");
  std::string id = p.c.next();
  if (ends_in_colon(id)) id.pop_back();
  if (!valid_id(id)) return p.c.error(fmt::format("Invalid tag id '{}'", id));
  set_attr(p.node, "id", id);
  p.c.accept(":");
  accept_description(p.c, p.node);
  if (p.c.done()) return p.c.error("a tag needs at least one object");
  while (!p.c.done()) {
    if (!valid_id(p.c.peek())) return p.c.error("an object's id is expected");
    add_child(p.node, "obj_ref", p.c.next());
  }
  return {};
}

Result<void> parse_topology(Parsing& p) {
  Target target{"target-pattern", ".*", {}, true};  // Without a target, the levels are for all nodes.
  int index = 0;
  if (p.c.done()) return p.c.error("fencing resources are missing: [NODE:] DEVICE[,DEVICE] [DEVICE]...");
  while (!p.c.done()) {
    const std::string word(p.c.peek());
    if (ends_in_colon(word) || word.starts_with("pattern:") || word.starts_with("attr:")) {
      if (target.implied && index > 0)
        return p.c.error("levels for all nodes cannot be mixed with targets; use pattern:.* for them");
      if (!target.implied && index == 0) break;
      target = parse_target(word);
      if (target.name.empty() ||
          (word.starts_with("attr:") && (target.value.empty() || word.find('=') == std::string::npos)))
        return p.c.error("expected NODE:, pattern:REGEX or attr:NAME=VALUE");
      p.c.next();
      index = 0;
    } else if (word.starts_with(',') || word.ends_with(',') || word.find(",,") != std::string::npos) {
      return p.c.error("the devices of a level are joined by commas, without blanks");
    } else {
      add_level(p, target, ++index, p.c.next());
    }
  }
  if (index == 0) return p.c.error(fmt::format("the target {} has no fencing devices", target.name));
  return {};
}

}  // namespace systole::crm
