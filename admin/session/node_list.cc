#include "admin/session/node_list.h"

#include <algorithm>
#include <map>
#include <set>

#include "admin/session/node_names.h"
#include "report/format/output.h"

namespace systole::cli {
namespace {

bool is_cluster_node(pugi::xml_node entry) {
  const std::string_view type = entry.attribute("type").value();
  return type != "remote" && type != "ping";
}

// Tools name a node's attribute sets "nodes-ID". Left as they are, they would collide with the sets of the
// node that has that id now.
void renumber_sets(pugi::xml_node element, const std::string& from, const std::string& to,
                   std::map<std::string, std::string>& renamed) {
  for (pugi::xml_node child : element.children()) {
    const std::string id = child.attribute("id").value();
    if (id == from || id.starts_with(from + "-")) {
      renamed[id] = to + id.substr(from.size());
      child.attribute("id") = renamed[id].c_str();
    }
    renumber_sets(child, from, to, renamed);
  }
}

void follow_renamed(pugi::xml_node element, const std::map<std::string, std::string>& renamed) {
  for (pugi::xml_node child : element.children()) {
    if (const auto found = renamed.find(child.attribute("id-ref").value()); found != renamed.end())
      child.attribute("id-ref") = found->second.c_str();
    follow_renamed(child, renamed);
  }
}

// The cluster's entries, with corosync.conf's nodes that it has not recorded yet.
pugi::xml_document todays_nodes(pugi::xml_node current, const std::vector<ClusterInfo::Node>& configured) {
  pugi::xml_document today;
  for (const pugi::xml_node entry : current.children("node"))
    if (is_cluster_node(entry)) today.append_copy(entry);
  for (const ClusterInfo::Node& node : configured) {
    if (find_node_entry(today, node.name)) continue;
    const pugi::xml_node entry = add(today, "node");
    set(entry, "id", std::to_string(node.id));
    set(entry, "uname", node.name);
  }
  return today;
}

}  // namespace

std::vector<NodeListChange> fit_node_list(pugi::xml_node saved, pugi::xml_node current,
                                          const std::vector<ClusterInfo::Node>& configured) {
  using Kind = NodeListChange::Kind;
  const pugi::xml_document today = todays_nodes(current, configured);
  std::vector<NodeListChange> changes;
  std::map<std::string, std::string> renamed;
  std::set<pugi::xml_node> matched;
  for (pugi::xml_node entry = saved.child("node"), next; entry; entry = next) {
    next = entry.next_sibling("node");
    if (!is_cluster_node(entry)) continue;
    const std::string name = entry.attribute("uname").value(), id = entry.attribute("id").value();
    const pugi::xml_node known = find_node_entry(today, name);
    if (!known || !matched.insert(known).second) {
      changes.push_back({Kind::kRemoved, name,
                         fmt::format("Node {} (id {}) is {}; its entry and attributes are left out", name, id,
                                     known ? "listed twice" : "not in corosync.conf")});
      saved.remove_child(entry);
      continue;
    }
    const std::string new_name = known.attribute("uname").value(), new_id = known.attribute("id").value();
    if (new_name == name && new_id == id) continue;
    changes.push_back({Kind::kRenumbered, name,
                       fmt::format("Node {} (id {}) is {} (id {}) in this cluster; it keeps its attributes",
                                   name, id, new_name, new_id)});
    entry.attribute("id") = new_id.c_str();
    entry.attribute("uname") = new_name.c_str();
    renumber_sets(entry, "nodes-" + id, "nodes-" + new_id, renamed);
  }
  if (!renamed.empty()) follow_renamed(saved.root(), renamed);
  for (const ClusterInfo::Node& node : configured) {
    const pugi::xml_node known = find_node_entry(today, node.name);
    if (matched.contains(known)) continue;
    saved.append_copy(known);
    changes.push_back(
        {Kind::kAdded, node.name,
         fmt::format("Node {} is in corosync.conf but not in the given node list; it stays as it is",
                     node.name)});
  }
  return changes;
}

}  // namespace systole::cli
