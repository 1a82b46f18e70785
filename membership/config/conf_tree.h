// ConfTree: the syntax of corosync.conf, as a tree of sections and options with their line numbers. The
// daemon and all tools read and edit the file through it. What the options mean is in config_parser.h. Pure.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"

namespace systole::membership {

// A section, or an option.
struct ConfEntry {
  std::string name;
  std::string value{};               // Of an option, without its comment.
  std::vector<ConfEntry> entries{};  // Of a section, in the order of the file.
  unsigned line = 0;                 // From 1.
  unsigned closing_line = 0;         // Of a section; 0 for an option.

  bool is_section() const { return closing_line != 0; }
};

class ConfTree {
 public:
  // Takes any text. Lines that cannot be understood are left out of the tree, and syntax() names the first.
  explicit ConfTree(std::string_view text);

  // Error: kInvalidConfig, with the line and the remedy.
  const Result<void>& syntax() const { return syntax_; }
  const ConfEntry& root() const { return root_; }  // Its closing line is the last of the file.
  // The text in UTF-8 without a byte order mark, and with LF for the line ends of a file that has only CR.
  std::string text() const;

  // A path is the names of the enclosing sections and of the entry, such as nodelist.node.name. The results
  // are in the order of the file, and the pointers are valid until the next edit.
  std::vector<const ConfEntry*> sections(std::string_view path) const;
  std::vector<const ConfEntry*> options(std::string_view path) const;
  std::vector<std::string> values(std::string_view path) const;

  // Edits need a sound syntax. They keep all other lines, and new lines are indented and ended like their
  // neighbours.

  // Changes each option with this path and keeps its comment, or adds the option to the last such section.
  void set(std::string_view path, std::string_view value);
  // Adds an option, or a section if `entry` has entries, to the last section with this path. A missing
  // section must be one of the top level, and is added.
  void append(std::string_view section, const ConfEntry& entry);
  void erase(const ConfEntry& entry);

 private:
  void parse();
  void refuse(unsigned line, std::string_view what);
  std::vector<const ConfEntry*> find(std::string_view path, bool section) const;
  std::string indentation(unsigned line) const;

  std::vector<std::string> lines_;  // With their line ends.
  ConfEntry root_;
  Result<void> syntax_;
};

}  // namespace systole::membership
