// Flattens the resource trees of services into the order in which rgmanager starts them.
#pragma once

#include "importers/cman/resources.h"

namespace systole::importers {

struct TreeMember {
  Element element, definition;  // They differ if the element has a `ref`.
  std::string name;
  Primitive primitive;
};

struct FlatTree {
  std::vector<TreeMember> members;
  bool complete = true;  // False: a resource could not be imported.
};

class ResourceTrees {
 public:
  ResourceTrees(ClusterFile& file, Element manager);

  // `root` is a <service> or a <vm>.
  FlatTree flatten(Element root);
  void report_unused();

 private:
  void add_children(Element parent, const Inherited& inherited, FlatTree& tree);
  void add(Element element, Inherited inherited, FlatTree& tree);
  Element definition_of(Element element);
  std::string name_of(Element definition);
  void read_actions(Element element, Primitive& primitive);

  ClusterFile& file_;
  std::vector<Element> definitions_;
  std::set<Element> used_;
};

}  // namespace systole::importers
