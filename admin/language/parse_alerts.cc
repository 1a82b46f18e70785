// alert.
#include <algorithm>

#include "admin/language/parse_parts.h"
#include "admin/language/xml.h"
#include "base/text.h"

namespace systole::crm {
namespace {

// attributes, meta or description= of an alert or a recipient. False: none of them is next.
Result<bool> alert_setting(Parsing& p, pugi::xml_node owner) {
  if (accept_description(p.c, owner)) return true;
  const bool meta = p.c.accept("meta");
  if (!meta && !p.c.accept("attributes")) return false;
  const char* element = meta ? "meta_attributes" : "instance_attributes";
  const auto set =
      parse_set(p.c, owner, element, fmt::format("{}-{}", attr(owner, "id"), element), p.used, Bare::kNames);
  if (!set) return fail(set.error());
  return true;
}

Result<void> selected_attributes(Parsing& p, pugi::xml_node list) {
  if (!p.c.accept("{")) return {};  // All of them.
  while (!p.c.accept("}")) {
    if (p.c.done()) return p.c.error("'{' is not closed");
    const std::string name = p.c.next();
    const auto id = unused_id(as_id(fmt::format("{}-attribute-{}", attr(p.node, "id"), name)), p.used);
    set_attr(add_child(list, "attribute", id), "name", name);
  }
  return {};
}

Result<void> alert_select(Parsing& p) {
  auto select = p.node.child("select");
  if (!select) select = add_child(p.node, "select");
  const Words events = {"nodes", "fencing", "resources", "attributes"};
  bool any = false;
  while (std::ranges::find(events, lower_case(p.c.peek())) != events.end()) {
    if (equal_ignoring_case(p.c.peek(), "attributes") && is_assignment(p.c.peek(1)))
      break;  // The alert's own.
    const std::string element = "select_" + lower_case(p.c.next());
    auto event = select.child(element.c_str());
    if (!event) event = add_child(select, element);
    if (element == "select_attributes")
      if (auto names = selected_attributes(p, event); !names) return names;
    any = true;
  }
  if (any) return {};
  return p.c.error("expected nodes, fencing, resources or attributes { NAME... }", p.c.peek(), events);
}

Result<void> alert_recipient(Parsing& p, int number) {
  const bool braces = p.c.accept("{");
  if (p.c.peek().empty() || p.c.peek() == "}") return p.c.error("the recipient is missing");
  if (p.c.peek().starts_with('{') && !braces) return p.c.error("braces need blanks around them");
  auto recipient = add_child(p.node, "recipient",
                             unused_id(fmt::format("{}-recipient-{}", attr(p.node, "id"), number), p.used));
  set_attr(recipient, "value", p.c.next());
  Result<bool> more = true;
  while (more && *more) more = alert_setting(p, recipient);
  if (!more) return fail(more.error());
  if (braces && !p.c.accept("}")) return p.c.error("expected attributes, meta or '}'");
  return {};
}

}  // namespace

Result<void> parse_alert(Parsing& p) {
  if (auto id = parse_id(p, "the alert's id"); !id) return fail(id.error());
  if (p.c.peek().empty() || is_clause_word(p.c.peek()))
    return p.c.error("the path of the program is missing");
  set_attr(p.node, "path", p.c.next());
  int recipients = 0;
  while (!p.c.done()) {
    Result<void> parsed;
    if (p.c.accept("select")) {
      parsed = alert_select(p);
    } else if (p.c.accept("to")) {
      parsed = alert_recipient(p, ++recipients);
    } else {
      const auto setting = alert_setting(p, p.node);
      if (!setting) return fail(setting.error());
      if (!*setting) break;
    }
    if (!parsed) return parsed;
  }
  return {};
}

}  // namespace systole::crm
