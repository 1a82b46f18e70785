// role, acl_target, acl_group, and the older user.
#include <cctype>

#include "admin/language/parse_parts.h"
#include "admin/language/xml.h"
#include "base/text.h"

namespace systole::crm {
namespace {

using std::string_view;

// The XPath of a shortcut is `path`, then `first` and `second` for each argument that is given.
struct AclShortcut {
  string_view name, path, first, second;
  bool needs_argument = false;
};

constexpr string_view kPairNamed = "/nvpair[@name='{0}']";
constexpr AclShortcut kAclShortcuts[] = {
    {"meta", "//primitive", "[@id='{0}']/meta_attributes", kPairNamed, true},
    {"params", "//primitive", "[@id='{0}']/instance_attributes", kPairNamed, true},
    {"utilization", "//primitive", "[@id='{0}']/utilization", kPairNamed, true},
    {"location", "//rsc_location", "[@id='cli-prefer-{0}' and @rsc='{0}']", "", true},
    {"property", "//crm_config/cluster_property_set", kPairNamed, ""},
    {"node", "//nodes/node", "[@uname='{0}']", ""},
    {"nodeattr", "//nodes/node/instance_attributes", kPairNamed, ""},
    {"nodeutil", "//nodes/node/utilization", "[../@uname='{0}']", ""},
    {"status", "/cib/status", "", ""},
    {"cib", "/cib", "", ""}};

bool is_right(string_view word) {
  return equal_ignoring_case(word, "read") || equal_ignoring_case(word, "write") ||
         equal_ignoring_case(word, "deny");
}

Result<std::string> expand_shortcut(const Cursor& c, const AclShortcut& shortcut, string_view arguments) {
  if (arguments.empty() && shortcut.needs_argument)
    return c.error(fmt::format("expected {}:RESOURCE", shortcut.name));
  std::string xpath(shortcut.path);
  for (const string_view pattern : {shortcut.first, shortcut.second}) {
    if (arguments.empty() || pattern.empty()) break;
    arguments.remove_prefix(1);
    const string_view argument = arguments.substr(0, arguments.find(':'));
    if (argument.empty() || argument.find('\'') != string_view::npos) return c.error("a name is expected");
    xpath += fmt::format(fmt::runtime(pattern), argument);
    arguments.remove_prefix(argument.size());
  }
  if (!arguments.empty()) return c.error(fmt::format("too many parts for {}", shortcut.name));
  return xpath;
}

// Splitting a line into words turns [@id='web'] into [@id=web], which matches nothing.
std::string restore_quotes(Cursor& c, std::string xpath) {
  if (xpath.find_first_of("'\"") != std::string::npos) return xpath;
  const std::size_t size = xpath.size();
  for (auto at = xpath.find('='); at != std::string::npos; at = xpath.find('=', at + 1)) {
    const auto end = xpath.find_first_of("] ", at);
    if (end == std::string::npos || !valid_id(string_view(xpath).substr(at + 1, end - at - 1))) continue;
    xpath.insert(end, "'").insert(at + 1, "'");
  }
  if (xpath.size() != size) c.warn(fmt::format("the XPath lacks quotes and was read as {}", xpath));
  return xpath;
}

// One word of a permission, as an attribute of <acl_permission>.
Result<Assignment> permission_part(Cursor& c) {
  static constexpr std::pair<string_view, const char*> kPrefixes[] = {
      {"ref:", "reference"},       {"reference:", "reference"},     {"tag:", "object-type"},
      {"type:", "object-type"},    {"object-type:", "object-type"}, {"attr:", "attribute"},
      {"attribute:", "attribute"}, {"description=", "description"}};
  const string_view word = c.peek();
  if (word.starts_with("xpath:")) return Assignment{"xpath", restore_quotes(c, std::string(word.substr(6)))};
  if (word.starts_with('/')) return Assignment{"xpath", restore_quotes(c, std::string(word))};
  for (const auto& [prefix, attribute] : kPrefixes)
    if (word.starts_with(prefix)) return Assignment{attribute, std::string(word.substr(prefix.size()))};
  const string_view name = word.substr(0, word.find(':'));
  Words names = {"read", "write", "deny", "xpath", "ref", "type", "attribute"};
  for (const auto& shortcut : kAclShortcuts) {
    names.emplace_back(shortcut.name);
    if (shortcut.name != name) continue;
    return expand_shortcut(c, shortcut, word.substr(name.size())).transform([](const std::string& xpath) {
      return Assignment{"xpath", xpath};
    });
  }
  return c.error("expected xpath:PATH, ref:ID, type:ELEMENT, attr:NAME or a shortcut such as meta:RESOURCE",
                 name, names);
}

Result<void> parse_permission(Parsing& p, const std::string& role) {
  if (!is_right(p.c.peek()))
    return p.c.error("expected read, write or deny", p.c.peek(), {"read", "write", "deny"});
  const std::string kind = lower_case(p.c.next());
  auto permission = add_child(p.node, "acl_permission", unused_id(role + '-' + kind, p.used));
  set_attr(permission, "kind", kind);
  while (!p.c.done() && !is_right(p.c.peek())) {
    const auto part = permission_part(p.c);
    if (!part) return fail(part.error());
    if (permission.attribute(part->name.c_str()))
      return p.c.error("each part of the CIB needs its own read, write or deny");
    set_attr(permission, part->name, part->value);
    p.c.next();
  }
  const int targets = (permission.attribute("xpath") ? 1 : 0) + (permission.attribute("reference") ? 1 : 0) +
                      (permission.attribute("object-type") ? 1 : 0);
  if (targets == 0) return p.c.error("expected xpath:PATH, ref:ID, type:ELEMENT or a shortcut such as cib");
  if (targets == 1) return {};
  if (permission.attribute("xpath")) return p.c.error("an XPath cannot be combined with ref: or type:");
  // The schema allows only one of the two.
  set_attr(permission, "xpath",
           fmt::format("//{}[@id='{}']", attr(permission, "object-type"), attr(permission, "reference")));
  permission.remove_attribute("object-type");
  permission.remove_attribute("reference");
  return {};
}

}  // namespace

Result<void> parse_role(Parsing& p) {
  auto id = parse_id(p, "the role's id");
  if (!id) return fail(id.error());
  accept_description(p.c, p.node);
  while (!p.c.done())
    if (auto permission = parse_permission(p, *id); !permission) return permission;
  return {};
}

Result<void> parse_acl_target(Parsing& p) {
  // A name in the system's user database, which need not be an XML id.
  if (p.c.peek().empty()) return p.c.error("the user's or group's name is missing");
  set_attr(p.node, "id", p.c.next());
  if (p.c.peek().starts_with("name=")) set_attr(p.node, "name", split_assignment(p.c.next()).value);
  while (!p.c.done()) {
    if (p.keyword == "user" && is_right(p.c.peek()))
      return p.c.error("a user has no rules of their own: define a role with them, and name that here");
    const string_view role = p.c.peek().substr(p.c.peek().starts_with("role:") ? 5 : 0);
    if (!valid_id(role)) return p.c.error("a role's id is expected");
    add_child(p.node, "role", role);
    p.c.next();
  }
  return {};
}

}  // namespace systole::crm
