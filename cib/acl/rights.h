// Rights: what a user's permissions allow on each element of one document. Valid while that is unchanged.
//
// A permission covers the subtree of each element that it selects. A deeper one overrides an outer one,
// except that read takes no write access away (as observed in Pacemaker 2.1.5). On one element deny beats
// write, and write beats read.
#pragma once

#include <unordered_map>

#include "cib/acl/permission.h"

namespace systole::cib::acl {

class Rights {
 public:
  struct Access {
    bool read = false, write = false;
  };

  Rights(const Permissions& permissions, const Document& document);

  Access of(pugi::xml_node node) const;  // A null node: no access.
  // The same, given the access to its parent.
  Access of(pugi::xml_node node, Access parent) const;
  bool may_write_all(pugi::xml_node node) const;  // The element and everything in it.
  bool may_read_all(pugi::xml_node node) const;
  bool may_read_something() const;
  // Whether the user may read the element and whatever it ever contained: no denial applies to this user.
  bool may_always_read(pugi::xml_node node) const { return !has_denial_ && of(node).read; }

 private:
  void mark(pugi::xml_node element, const Permission& permission);
  void mark_named(pugi::xml_node element, const Permission& permission);

  std::unordered_map<const void*, Permission::Kind> marks_;
  bool has_denial_ = false;
};

// The document as the user may see it. An unreadable element that contains readable ones keeps only its id;
// <cib> always keeps its version and schema, which tools need to submit a change.
Document readable_part(const Permissions& permissions, const Document& document);

bool is_read_only(const Permissions& permissions);
// Whether the scheduler reads something that the user may not, so that a plan made from readable_part() may
// be wrong.
bool has_partial_view(const Permissions& permissions, const Document& document);

}  // namespace systole::cib::acl
