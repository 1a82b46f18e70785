// WorkingCopy: a configuration while it is edited.
#pragma once

#include <map>
#include <optional>
#include "admin/edit/id_index.h"
#include "admin/edit/note.h"
#include "admin/language/xml.h"
#include "cib/document.h"

namespace systole::crm {

// What an edit began with and what it has become.
struct WorkingCopy {
  cib::Document base, mine;
  bool changed() const { return !same_tree(base.root(), mine.root()); }
  std::optional<IdIndex> index;  // Of `mine`, for as long as one definition follows another.
  // For messages: where an object or a property was defined, as "line 3" of a file or "3" of a batch.
  std::map<std::string, std::string, std::less<>> origins;
  std::string remark;      // For the journal, behind the program's name.
  bool rehearsed = false;  // By `commit --dry-run`: the end of a batch then commits nothing.

  static WorkingCopy of(cib::Document live) {
    cib::Document mine = live.clone();
    return {std::move(live), std::move(mine)};
  }
  // Empty if it is not known.
  std::string origin_of(const Note& note) const {
    const auto found = origins.find(note.object);
    return found == origins.end() ? "" : found->second;
  }
};

}  // namespace systole::crm
