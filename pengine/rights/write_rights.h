// WriteRights: which node attributes and cluster properties a remote node, a guest or a bundle's replica may
// change. docs/guide/remote-nodes.md states the rule. Valid while the configuration is unchanged. Pure.
#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

#include "base/local_time.h"
#include "base/result.h"
#include "pengine/rights/name_owners.h"

namespace systole::pengine {

inline constexpr const char* kRemoteRights = "remote-rights";  // The meta attribute that narrows a node.

// Whether the cluster itself reads or writes the node attribute. Promotion scores are the agents'.
bool is_cluster_attribute(std::string_view name);
// Whether agents of this type are known to need more than the transient attributes of their own node.
bool shares_state(std::string_view type);
// Whether the node's history has the primitive as active, or with an operation under way.
bool may_be_active(const cib::Document& document, const std::string& node, std::string_view primitive);

class WriteRights {
 public:
  struct Writer {
    std::string node;
    std::string host{};  // Of a replica: the node that runs its container.
  };
  // A write that an agent needs, and that would be refused.
  struct Shortfall {
    std::string resource, node;
    NamedValue value;  // Without a node if it is a peer's.
    bool narrowed = false;
  };

  WriteRights(const cib::Document& document, LocalTime now);

  // `document` has the same configuration. Error: kDenied, with a message that continues a sentence which
  // begins with the node: "may not change ...".
  Result<void> check(const cib::Document& document, const Writer& writer, const NamedValue& value,
                     bool deletes = false) const;
  bool may_run(std::string_view primitive, const std::string& node) const;
  bool is_promotable(std::string_view primitive) const {
    const auto found = primitives_.find(primitive);
    return found != primitives_.end() && found->second.promotable;
  }
  bool is_remote(const std::string& node) const { return remotes_.contains(node); }
  const NameOwners& names() const { return names_; }
  // Of the agents that are known to share their state; one for each resource and node.
  std::vector<Shortfall> shortfalls(const cib::Document& document) const;

 private:
  using Nodes = std::vector<bool>;  // By Remote::index.
  struct Remote {
    std::size_t index = 0;
    bool narrowed = false;
    bool uses_host = false;     // container-attribute-target=host
    std::string narrowed_host;  // A narrowed node that may run this replica's container.
  };
  struct Primitive {
    Nodes nodes;  // Where it may run.
    std::string type;
    bool promotable = false;
  };

  Remote remote(const std::string& node) const;
  bool has(const Nodes& nodes, const std::string& node) const;
  bool is_administrators(const std::string& name) const;
  bool steers_others(const std::string& name, const std::string& node) const;
  Result<void> check_owners(const cib::Document& document, const Writer& writer,
                            const NamedValue& value) const;
  Result<void> check_own(const cib::Document& document, const Writer& writer, const NamedValue& value,
                         bool deletes) const;
  Result<void> check_shared(const cib::Document& document, const Writer& writer,
                            const NamedValue& value) const;
  Result<void> check_author(const cib::Document& document, const Writer& writer,
                            const NamedValue& value) const;

  NameOwners names_;
  std::map<std::string, Remote> remotes_;
  std::map<std::string, Primitive, std::less<>> primitives_;
  std::set<std::string> set_by_people_;  // The names of permanent attributes that no agent has written.
  // Pairs of a node and an attribute that a resource there is configured to set, such as ping.
  std::set<std::pair<std::string, std::string>> reported_;
  // The attributes that the configuration tests, each with the nodes on which all may run that depends on it.
  std::map<std::string, Nodes> tested_;
};

}  // namespace systole::pengine
