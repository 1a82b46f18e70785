// Roster: who is a member, whether they have quorum, and whether that still speaks for a fencing that was
// asked for earlier.
#pragma once

#include <map>
#include <set>

#include "stonith/requests/context.h"

namespace systole::stonith {

// What spoke for a fencing when it was asked for. Where that is no longer so, it is called off.
struct Grounds {
  bool majority = false;  // Of the configured nodes.
  bool absent = false;    // The target was no member.
  bool quorate = false;   // This view has quorum; a quorum device may take it away.
  bool own_wish = false;  // The target asked for it itself, as a DC that cannot stop a resource.
  std::size_t members = 0;
};

class Roster {
 public:
  Roster(const Context& context, const Registry& registry) : context_(context), registry_(registry) {}

  void set_nodes(std::set<NodeId> configured) { configured_ = std::move(configured); }
  void set_quorum(bool quorate, bool sole);
  void set_stalled(bool stalled) { stalled_ = stalled; }
  void set_view(const membership::View& view, const std::vector<std::string>& names, bool slept);
  void name_member(const NodeLife& member, const std::string& name);

  const membership::View& view() const { return view_; }
  std::size_t nodes() const { return configured_.empty() ? registry_.nodes.size() : configured_.size(); }
  bool quorate() const { return quorate_; }
  bool stalled() const { return stalled_; }
  // No other partition can fence while this one has quorum.
  bool fences_alone() const { return sole_quorum_ && !registry_.ignores_quorum; }
  bool slept() const { return slept_; }  // This node, shortly before the view came about.
  const NodeLife* member(NodeId node) const;
  bool is_member(const std::string& node) const;
  std::string name_of(NodeId node) const;
  NodeId id_of(const std::string& node) const;
  std::optional<NodeLife> last_life(const std::string& node) const;
  NodeLife completed(const std::string& target, NodeLife life) const;
  bool is_configured(const std::string& node) const;  // In corosync.conf.
  bool faces(const std::string& target) const;  // This node is alone, and `target` is the other of two.

  Grounds grounds(const Request& request) const;
  // Why the target must not be fenced any more; empty if nothing speaks against it.
  std::string objection(const Request& request, const Grounds& had) const;
  std::string rejoined(const Request& request, const Grounds& had) const;  // The same, for that cause alone.
  bool outvoted(const Request& request, const Grounds& had) const;
  // The target, the other of two nodes, has left since the request, and this node still has quorum.
  bool left_alone(const Request& request, const Grounds& had) const;

 private:
  bool majority() const { return 2 * view_.members.size() > nodes(); }
  bool lost_majority(const Request& request, const Grounds& had) const;

  const Context& context_;
  const Registry& registry_;
  std::set<NodeId> configured_;
  membership::View view_;
  bool quorate_ = true, sole_quorum_ = false, slept_ = false, stalled_ = false;
  std::map<NodeId, std::string> names_;
  std::map<std::string, NodeLife> last_lives_;
};

}  // namespace systole::stonith
