// Resources that several services have. A copy in each group would be found active twice, and be restarted.
//
// A mount becomes a clone, and so does a script that services of one node each start first. Other copies are
// probed only on their own service's nodes, if those differ.
#pragma once

#include "importers/cman/service.h"

namespace systole::importers {

class SharedResources {
 public:
  // `services` must stay as they are.
  SharedResources(ClusterFile& file, const std::vector<Service>& services);

  bool is_cloned(const TreeMember& member) const { return of(member).cloned; }
  // Whether the service is one node's part of clones, and nothing else.
  bool replace(const Service& service) const;
  // Writes the clones that the service is the first to use. Returns the ids of all that it uses.
  std::vector<std::string> add_clones(const Service& service);
  // For a member that is not cloned, and has been written as `id`.
  void keep_apart(const Service& service, const TreeMember& member, const std::string& id);

 private:
  using Identity = std::pair<std::string, Pairs>;  // Agent and parameters.
  struct Use {
    const Service* service;
    std::size_t position;
  };
  struct Resource {
    std::vector<Use> uses;
    std::set<std::string> nodes;  // Of all its services.
    bool mount = false, cloned = false;
    std::string clone;  // Its id, once it is written.
  };

  static Identity identity(const TreeMember& member) {
    return {member.primitive.agent, member.primitive.params};
  }
  const Resource& of(const TreeMember& member) const { return resources_.at(identity(member)); }
  static bool never_meet(const std::vector<Use>& uses);
  bool runs_alike_on_each_node(const Resource& resource) const;
  void add_clone(const Service& service, const TreeMember& member, Resource& resource);
  void chain(const Resource& first, const Resource& then);

  ClusterFile& file_;
  Translation& translation_;
  std::map<Identity, Resource> resources_;
  std::set<std::set<std::string>> chained_;
};

}  // namespace systole::importers
