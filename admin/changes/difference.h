// How two configurations differ, object by object, in the shell's language. Pure.
#pragma once

#include <string>
#include <vector>

#include "base/secrets.h"
#include "cib/document.h"

namespace systole::crm {

struct ObjectChange {
  std::string object;                 // "primitive:web"
  std::string before, after;          // Its definitions without passwords; empty where it does not exist.
  pugi::xml_node old_node, new_node;  // In the two documents.
  bool password_changes = false;      // The definitions do not show that.
};

// Changed and added objects in the order of `show`, then removed ones. A change of a member is no change of
// its container. `declared` are the parameters that the agents declare secret.
std::vector<ObjectChange> object_changes(const cib::Document& before, const cib::Document& after,
                                         const SecretNames& declared = {});

// Each line of a definition behind "- ", "+ " or, if both sides have it, two blanks.
std::string difference_text(const std::vector<ObjectChange>& changes);

}  // namespace systole::crm
