#include "controller/access/kept_nodes.h"

#include <fmt/ranges.h>

#include <algorithm>

#include "base/shell_quoted.h"
#include "base/text.h"
#include "cib/document/path.h"
#include "cib/document/path_cost.h"
#include "cib/ops/admission.h"
#include "cib/ops/formats.h"
#include "cib/tree/elements.h"
#include "controller/records/known_nodes.h"
#include "pengine/analysis/cluster_status.h"
#include "pengine/analysis/verdict/left_services.h"

namespace systole::controller {
namespace {

using cib::tree::attr, cib::tree::name_of;

bool is_part_of_node(pugi::xml_node element) {
  const std::string_view name = name_of(element);
  return name == "node" || name == "node_state" || name.starts_with("lrm");
}

// Deleting it hides no resource, and has the monitor run again. Rolls and drills get their proofs that way.
// The entry of a failure is no such entry, because it may be the only sign that the resource is active.
bool is_monitor_entry(pugi::xml_node element) {
  return name_of(element) == "lrm_rsc_op" && element.attribute("interval").as_llong() > 0 &&
         !std::string_view(element.attribute("id").value()).ends_with("_last_failure_0");
}

bool holds_nodes(pugi::xml_node element) {
  const std::string_view name = name_of(element);
  return name == "cib" || name == "configuration" || name == "nodes" || name == "status";
}

// False if the operation cannot reach a node's entry, state or history, to judge by the elements that it
// brings and addresses.
bool may_reach_nodes(const cib::Document& present, const cib::Op& op) {
  using enum cib::Op::Kind;
  if (op.kind == kErase) return true;
  const bool deletes = op.kind == kDelete || op.kind == kDeleteAll;
  cib::Siblings siblings;
  // An expensive path is refused later.
  const auto reaches = [&](const std::string& path, bool removes) {
    if (!cib::is_cheap_path(path)) return false;
    const auto found = cib::find_path(present.root().parent(), path, static_cast<std::size_t>(-1), &siblings);
    return found && std::ranges::any_of(*found, [&](pugi::xml_node element) {
             if (deletes && is_monitor_entry(element)) return false;
             return is_part_of_node(element) || (removes && holds_nodes(element));
           });
  };
  const bool removes = op.kind == kReplace || deletes;
  if (!op.xpath.empty() && reaches(op.xpath, removes)) return true;
  const auto given = cib::parse_xml(op.xml);
  if (!given) return false;
  if (given->find_node(is_part_of_node) || (removes && holds_nodes(given->document_element()))) return true;
  return std::ranges::any_of(given->child("diff").children("change"), [&](pugi::xml_node change) {
    return reaches(change.attribute("path").value(), attr(change, "operation") == "delete");
  });
}

Result<cib::Document> result_of(const cib::Document& present, cib::Op op) {
  if (auto ok = cib::admit(present, op); !ok) return fail(std::move(ok.error()));
  op.keep_status = true;
  cib::Document wanted = present.clone();
  const auto applied = cib::with_formats_resolved(present, std::move(op)).and_then([&](const cib::Op& each) {
    return cib::apply(wanted, each);
  });
  if (!applied) return fail(applied.error());
  return wanted;
}

bool have_same_identity(pugi::xml_node a, pugi::xml_node b) {
  return attr(a, "id") == attr(b, "id") && attr(a, "uname") == attr(b, "uname") &&
         attr(a, "type") == attr(b, "type");
}

// Of two <node_state> elements. Transient attributes do not count.
bool have_same_report(pugi::xml_node a, pugi::xml_node b) {
  const auto same_attribute = [](pugi::xml_attribute x, pugi::xml_attribute y) {
    return std::string_view(x.name()) == y.name() && std::string_view(x.value()) == y.value();
  };
  return std::ranges::equal(a.attributes(), b.attributes(), same_attribute) &&
         cib::tree::same_elements(a.child("lrm"), b.child("lrm"), false);
}

// Puts a copy of `original` into `parent`, after the nearest of its former predecessors that is there.
pugi::xml_node put_back(pugi::xml_node original, pugi::xml_node parent) {
  for (pugi::xml_node before = original.previous_sibling(); before; before = before.previous_sibling())
    if (const pugi::xml_node there = parent.find_child([&](pugi::xml_node each) {
          return name_of(each) == name_of(before) && attr(each, "id") == attr(before, "id");
        }))
      return parent.insert_copy_after(original, there);
  return parent.prepend_copy(original);
}

pugi::xml_node entry_of(const cib::Document& document, const NeededNode& node) {
  return document.section("nodes").find_child_by_attribute("node", "uname", node.name.c_str());
}

// The following functions mend `wanted`, and return whether they had to.

// An entry that has the node's name keeps the attributes that the client has given it.
bool keep_id_and_type(const cib::Document& present, const NeededNode& node, cib::Document& wanted) {
  const pugi::xml_node entry = entry_of(present, node);
  pugi::xml_node given = entry_of(wanted, node);
  if (!entry || !given) return false;
  const std::string_view type = attr(entry, "type"), new_type = attr(given, "type");
  const bool has_other_id =
      attr(given, "id") != attr(entry, "id") && (node.ring_id.empty() || attr(given, "id") != node.ring_id);
  const bool has_other_type =
      new_type != type && (type == "remote" || new_type == "remote" || new_type == "ping");
  if (has_other_id) cib::tree::set_attr(given, "id", attr(entry, "id"));
  if (has_other_type && type.empty()) given.remove_attribute("type");
  if (has_other_type && !type.empty()) cib::tree::set_attr(given, "type", type);
  return has_other_id || has_other_type;
}

// A new entry with the node's id or name could be read in place of its own.
bool remove_rivals(const cib::Document& present, const NeededNode& node, cib::Document& wanted) {
  const pugi::xml_node given = entry_of(wanted, node), own = given ? given : entry_of(present, node);
  bool removed = false;
  for (const pugi::xml_node other : cib::tree::elements(wanted.section("nodes"))) {
    const bool is_rival =
        own && other != own &&
        (attr(other, "id") == attr(own, "id") || equal_ignoring_case(attr(other, "uname"), node.name));
    if (is_rival && !present.section("nodes").find_child(std::bind_front(have_same_identity, other)))
      removed = wanted.section("nodes").remove_child(other);
  }
  return removed;
}

// Whoever erases the CIB means the nodes' attributes too.
bool keep_entry(const cib::Document& present, const NeededNode& node, bool erases, cib::Document& wanted) {
  const pugi::xml_node entry = entry_of(present, node);
  if (!entry || entry_of(wanted, node)) return false;
  pugi::xml_node kept = put_back(entry, wanted.section("nodes"));
  if (erases) kept.remove_children();
  return true;
}

bool keep_state(const cib::Document& present, const NeededNode& node, cib::Document& wanted) {
  const std::vector<pugi::xml_node> states = states_of(present, node.name),
                                    given = states_of(wanted, node.name);
  if (node.reason == NeededNode::Reason::kMember || std::ranges::equal(states, given, have_same_report))
    return false;
  pugi::xml_node status = wanted.section("status");
  if (!status) status = wanted.root().append_child("status");
  for (const pugi::xml_node state : given) status.remove_child(state);
  for (const pugi::xml_node state : states) put_back(state, status);
  return true;
}

std::string kept_sentence(const NeededNode& node, std::string_view part) {
  const auto because = [&](std::string_view reason) {
    return fmt::format("The {} of node {} is kept, because {}", part, node.name, reason);
  };
  const std::string name = shell_quoted(node.name);
  constexpr std::string_view kLost =
      "the node was lost and not fenced, so resources may still run there. Make sure that it is off, then "
      "run: ";
  switch (node.reason) {
    case NeededNode::Reason::kMember:
      return because("the node is a member of the cluster. To remove it, run: crm cluster remove " + name);
    case NeededNode::Reason::kConnectedRemote:
      return because("the node is connected. To remove it, first stop its connection resource or its guest");
    case NeededNode::Reason::kLost:
      return because(fmt::format("{}stonith_admin --confirm {}", kLost, name));
    case NeededNode::Reason::kLeftRunning:
      return because(pengine::left_services_text(node.name));
    case NeededNode::Reason::kLostRemote:
      break;
  }
  return because(fmt::format("{}crm -F node clearstate {}", kLost, name));
}

}  // namespace

std::vector<NeededNode> needed_nodes(const cib::Document& present, const membership::View& view,
                                     const membership::ClusterConfig& config, LocalTime now) {
  using enum NeededNode::Reason;
  std::vector<NeededNode> needed;
  const pengine::ClusterStatus status = pengine::cluster_status(present, now);
  for (const pengine::NodeStatus& node : status.nodes) {
    const membership::ConfiguredNode* configured = config.find(node.name);
    if (node.kind != pengine::NodeStatus::Kind::kMember) {
      if (node.reachable || node.lost || node.resources_running > 0)
        needed.push_back({node.name, node.reachable ? kConnectedRemote : kLostRemote});
    } else if (configured != nullptr &&
               std::ranges::count(view.members, configured->id, &NodeLife::node) > 0) {
      needed.push_back({node.name, kMember, std::to_string(raw(configured->id))});
    } else if (node.reachable || node.expected_up || (node.unclean && (node.lost || configured != nullptr))) {
      // An entry that has no state and is not in corosync.conf may be a typing mistake, and can be deleted.
      needed.push_back({node.name, kLost});
    } else if (pengine::has_left_services(status, node)) {
      needed.push_back({node.name, kLeftRunning});
    }
  }
  return needed;
}

bool changes_nodes(const cib::Document& present, const cib::Op& op) {
  if (!may_reach_nodes(present, op)) return false;
  const auto wanted = result_of(present, op);
  if (!wanted) return false;
  const auto differ = [&](const char* section, const char* element, auto same) {
    return !std::ranges::equal(present.section(section).children(element),
                               wanted->section(section).children(element), same);
  };
  return differ("nodes", "node", have_same_identity) || differ("status", "node_state", have_same_report);
}

Result<KeptNodes> keep_nodes(const cib::Document& present, const std::vector<NeededNode>& needed, cib::Op op,
                             cib::Op::Kind requested) {
  using enum cib::Op::Kind;
  auto wanted = result_of(present, op);
  if (!wanted) return fail(std::move(wanted.error()));
  // First for all nodes, because two of them may have exchanged their ids.
  std::vector<bool> corrected;
  corrected.reserve(needed.size());
  for (const NeededNode& node : needed) corrected.push_back(keep_id_and_type(present, node, *wanted));
  std::vector<std::string> sentences;
  for (std::size_t i = 0; i < needed.size(); ++i) {
    const NeededNode& node = needed[i];
    const bool had_rivals = remove_rivals(present, node, *wanted);
    const bool was_missing = keep_entry(present, node, requested == kErase, *wanted);
    const bool had_other_state = keep_state(present, node, *wanted);
    if (was_missing || had_rivals || corrected[i])
      sentences.push_back(kept_sentence(node, was_missing ? "entry" : "identity (name, id and type)"));
    else if (had_other_state)
      sentences.push_back(kept_sentence(node, "status"));
  }
  if (sentences.empty()) return KeptNodes{std::move(op), {}};

  const auto is_unchanged = [&](const char* section) {
    return cib::tree::same_elements(present.section(section), wanted->section(section), false);
  };
  if (requested != kReplace && requested != kErase && is_unchanged("configuration") && is_unchanged("status"))
    return fail(Errc::kInvalidConfig, "{}", fmt::join(sentences, ". "));
  op.kind = kPatch;
  op.xml = cib::diff(present, *wanted, true);
  op.section.clear();
  op.xpath.clear();
  op.force = false;
  return KeptNodes{std::move(op), std::move(sentences)};
}

}  // namespace systole::controller
