// keepalived.conf as a tree of statements, with includes, variables, conditions, ~SEQ and ~LST resolved. It
// knows no other keywords. Source: keepalived.conf(5).
#pragma once

#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "balancer/config/system.h"

namespace systole::balancer {

struct Statement {
  std::vector<std::string> words;  // At least one, without quotes; the root has none.
  std::vector<Statement> block;
  std::string place;  // "FILE:LINE"
  std::size_t serial = 0;  // From 1. Templates and loops give many statements one place.
};

struct StatementTree {
  Statement root;
  std::vector<std::string> warnings;
  std::vector<std::string> files;
  std::map<std::string, std::string> conditions;  // The ids of @ID and @^ID, each with its first place.
  std::vector<Statement> unclosed;                // With Unclosed::kClose: the heads of those blocks.
};

// What becomes of a block that is open at the end of the file.
enum class Unclosed { kRefuse, kClose };
std::string unclosed_text(const Statement& head);

// `text` is the content of `path`. Fails with kInvalidConfig.
Result<StatementTree> parse_keepalived_tree(const std::string& path, std::string_view text,
                                            const System& system, Unclosed unclosed = Unclosed::kRefuse);

}  // namespace systole::balancer
