// Files, directories and links of this host, as `crm cluster copy` and `diff` carry and compare them.
#pragma once

#include <string>
#include <tuple>
#include <vector>

#include "base/result.h"

namespace systole::crm {

struct TreeEntry {
  enum class Kind { kFile, kDirectory, kLink, kSpecial };
  enum class Role {
    kInside,  // It is in the directory that the user has named.
    kNamed,   // If the path is a link, the entry describes what that leads to.
    kParent,  // A directory above the named path. It is only created if it is missing.
  };
  std::string path;
  Role role = Role::kInside;
  Kind kind = Kind::kFile;
  std::string owner{}, group{};  // Names, or numbers where this host has no name.
  unsigned mode = 0;             // 0 for a link.
  std::string content{};         // The target of a link. list_tree() leaves that of a file empty.

  const char* kind_name() const;  // "a file"
  auto fields() { return std::tie(path, role, kind, owner, group, mode, content); }
};

inline constexpr std::size_t kMostTreeEntries = 10'000;

// `path` and all that is in it, each directory before its contents. Links inside a directory are not
// followed. Empty if `path` does not exist.
Result<std::vector<TreeEntry>> list_tree(const std::string& path);
Result<std::vector<TreeEntry>> list_parents(const std::string& path);  // The outermost first, without "/".
// A listed file with its content, of at most 1 MiB. Owner and mode are those of the file that was read.
Result<TreeEntry> read_entry(const TreeEntry& listed);

// Creates the entry, or replaces one of the same kind. A file has its old or its new content, owner and mode
// at any moment. It is an error if something of another kind is there, or if the owner or group is unknown.
Result<void> place_entry(const TreeEntry& entry);

}  // namespace systole::crm
