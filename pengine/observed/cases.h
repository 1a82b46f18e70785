// For tests of the first two stages: a small cluster that is put together piece by piece.
#pragma once

#include <fmt/format.h>
#include <gmock/gmock.h>

#include <map>
#include <string>
#include <vector>

#include "pengine/observed/observed.h"

namespace systole::pengine::engine {

// Nodes n1 to n3, online, at time 1000, with fencing.
class ClusterCase : public testing::Test {
 protected:
  using Pairs = std::vector<std::pair<std::string, std::string>>;
  struct Result {
    int rc = 0, status = 0, interval = 0, expected = 0, time = 900, transition = 1;
    std::string more;  // Further attributes.
  };
  static constexpr const char* kUp = R"(in_ccm="true" crmd="online" join="member" expected="member")";
  static constexpr const char* kLost = R"(in_ccm="false" crmd="offline" join="down" expected="member")";
  static constexpr const char* kGone = R"(in_ccm="false" crmd="offline" join="down" expected="down")";
  static constexpr const char* kDummy = R"(class="ocf" provider="pacemaker" type="Dummy")";
  static constexpr const char* kRemote = R"(class="ocf" provider="pacemaker" type="remote")";

  static std::string set(const char* tag, const Pairs& pairs) {
    std::string xml;
    for (const auto& [name, value] : pairs)
      xml += fmt::format(R"(<nvpair name="{}" value="{}"/>)", name, value);
    return fmt::format("<{0}>{1}</{0}>", tag, xml);
  }
  static std::string meta(const Pairs& pairs) { return set("meta_attributes", pairs); }
  static std::string op(const std::string& attributes) {
    return "<operations><op id=\"o\" " + attributes + "/></operations>";
  }
  static std::string primitive(const std::string& id, const std::string& inside = "",
                               const char* agent = kDummy) {
    return fmt::format(R"(<primitive id="{}" {}>{}</primitive>)", id, agent, inside);
  }
  static std::string clone(const std::string& child, const Pairs& options = {}) {
    return "<clone id=\"c\">" + meta(options) + child + "</clone>";
  }

  // Appends to the history of a resource on a node.
  void ran(const std::string& id, const std::string& node, const char* task, const Result& r) {
    const char* digest =
        r.interval == 0 ? "f2317cad3d54cec5d7d7aa7d0bf35cf8" : "4811cef7f7f94e3a35a70be7916cb2fd";
    ++calls_;
    history_[node][id] += fmt::format(
        R"(<lrm_rsc_op id="e{}" operation="{}" call-id="{}" rc-code="{}" op-status="{}" interval="{}" last-rc-change="{}" )"
        R"(transition-key="1:{}:{}:dc" op-digest="{}" {}/>)",
        calls_, task, r.status == -1 ? -1 : calls_, r.rc, r.status, r.interval, r.time, r.transition,
        r.expected, digest, r.more);
  }
  void ran(const std::string& id, const std::string& node, const char* task) {
    ran(id, node, task, Result());
  }

  std::string document() {
    std::string nodes, status;
    for (const auto& [name, membership] : membership_) {
      if (name.starts_with('n')) nodes += fmt::format(R"(<node id="{0}" uname="{0}"/>)", name);
      if (membership.empty()) continue;
      std::string histories;
      for (const auto& [id, entries] : history_[name])
        histories += fmt::format(R"(<lrm_resource id="{}" {}>{}</lrm_resource>)", id,
                                 id == "far" ? kRemote : kDummy, entries);
      status += fmt::format(
          R"(<node_state id="{0}" uname="{0}" {1}><transient_attributes>{2}</transient_attributes>)"
          "<lrm><lrm_resources>{3}</lrm_resources></lrm></node_state>",
          name, membership, set("instance_attributes", attributes_[name]), histories);
    }
    return fmt::format(
        R"(<cib have-quorum="1"><configuration><crm_config>{}</crm_config><nodes>{}</nodes><resources>{})"
        R"(<primitive id="fence" class="stonith" type="x"/></resources><constraints>{}</constraints>{})"
        "</configuration><status>{}</status></cib>",
        set("cluster_property_set", properties_), nodes, resources_, constraints_, sections_, status);
  }

  // Reads the cluster as it is described now.
  const Configuration& read() {
    cluster_ = read_cluster(cib::Document::parse(document()).value(), WallTime(Seconds(1000)));
    return cluster_.config;
  }
  ResourceId id(std::string_view name) const { return cluster_.config.find_resource(name); }
  NodeId node(std::string_view name) const { return cluster_.config.find_node(name); }
  const ResourceState& state(std::string_view name) const {
    return cluster_.observed.resources.at(id(name).index());
  }
  const NodeState& node_state(std::string_view name) const {
    return cluster_.observed.nodes.at(node(name).index());
  }
  // "n1 n2"
  std::string active(std::string_view name) const {
    std::string names;
    for (const Activity& at : state(name).active)
      names += (names.empty() ? "" : " ") + cluster_.config[at.node].name;
    return names;
  }
  std::string problems() const {
    std::string text;
    for (const Problem& problem : cluster_.config.problems) text += problem.message + "\n";
    return text;
  }

  Pairs properties_;
  std::string resources_, constraints_, sections_;
  std::map<std::string, std::string> membership_{
      {"n1", kUp}, {"n2", kUp}, {"n3", kUp}};  // Empty: never seen.
  std::map<std::string, Pairs> attributes_;
  std::map<std::string, std::map<std::string, std::string>> history_;
  Cluster cluster_;

 private:
  int calls_ = 0;
};

}  // namespace systole::pengine::engine
