// Builds the text that `crm configure load` reads. It hands out valid, unique ids and quotes every value.
#pragma once

#include <map>
#include <set>
#include <string>
#include <string_view>
#include <vector>

namespace systole::importers {

// Name and value pairs, in the order in which they were first set.
class Pairs {
 public:
  using Pair = std::pair<std::string, std::string>;
  Pairs() = default;
  Pairs(std::initializer_list<Pair> pairs);

  void set(const std::string& name, const std::string& value);  // An empty value sets nothing.
  std::string get(std::string_view name) const;
  const std::vector<Pair>& all() const { return pairs_; }
  auto operator<=>(const Pairs&) const = default;

 private:
  std::vector<Pair> pairs_;
};

struct Primitive {
  // Gets start, stop and monitor operations with the timeouts that the agent advises.
  Primitive(std::string_view agent_name, Pairs parameters);

  std::string agent;  // "ocf:heartbeat:Filesystem"
  Pairs params, meta, utilization;
  std::map<std::string, Pairs> node_params;      // By node. There they hold before `params`.
  Pairs start, stop, monitor, promoted_monitor;  // Operations' attributes. Empty: no such operation.
  Pairs migration;                               // Of migrate_to and migrate_from.

  bool operator==(const Primitive&) const = default;
};

// `name` is a wish: each function returns the id that the object got. A value with a control character
// throws balancer::Refusal.
class CrmText {
 public:
  CrmText();

  void add_node(const std::string& name);
  void set_node_capacity(const std::string& name, const std::string& value) { capacity_.set(name, value); }
  std::string add_primitive(std::string_view name, const Primitive& primitive);
  // So that a group keeps the name that its administrator knows, whatever its members are called.
  std::string reserve_id(std::string_view name, std::string_view prefix);
  void add_group(const std::string& reserved_id, const std::vector<std::string>& members, const Pairs& meta);
  std::string add_clone(const std::string& primitive, const Pairs& meta = {});

  void prefer(const std::string& resource, const std::string& node, std::int64_t score);
  // `rule` is made of ids and node names: "-inf: not_defined pingd".
  void add_rule(const std::string& resource, std::string_view name, std::string_view rule);
  void restrict_to(const std::string& resource, const std::set<std::string>& nodes);
  // It is neither started nor looked for on other nodes.
  void probe_only_on(const std::string& resource, const std::set<std::string>& nodes);
  // The operands may have a role or an action: "db:Promoted".
  void colocate(std::string_view score, const std::string& dependent, const std::string& with);
  void order(std::string_view kind, const std::string& first, const std::string& then,
             std::string_view options = "");

  void add_fencing_levels(const std::string& node, const std::vector<std::vector<std::string>>& levels);
  void add_alert(std::string_view name, const std::string& path, const Pairs& attributes,
                 const std::vector<std::string>& recipients);
  void set_property(const std::string& name, const std::string& value) { properties_.set(name, value); }

  std::string text() const;

 private:
  std::string new_id(std::string_view name) { return reserve_id(name, "r"); }

  std::set<std::string> ids_;
  std::map<std::string, unsigned> last_suffixes_;
  std::vector<std::string> nodes_;
  std::string resources_, constraints_, topology_, alerts_;
  Pairs capacity_, properties_;
};

// One word for a shell, and for crm, which splits words in the same way.
std::string shell_word(std::string_view text);

}  // namespace systole::importers
