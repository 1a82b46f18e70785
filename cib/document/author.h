// Who made a change. The journal and the local API hold it as "root@n1 via crm undo 0.12.0", and only this
// file knows that form. Pure.
#pragma once

#include <string>
#include <string_view>

namespace systole::cib {

struct Author {
  std::string user, node, client;
  std::string undoes;  // The version that the change takes back.

  static Author parse(std::string_view text);
  std::string text() const;
  bool is_cluster() const { return user == "hacluster" && client.starts_with("crmd"); }
};

// What a client appends to its name for a change that takes `version` back.
std::string undo_remark(std::string_view version);

}  // namespace systole::cib
