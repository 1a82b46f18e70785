#include "membership/config/conf_text.h"

#include <algorithm>

#include "base/pasted_text.h"
#include "base/text.h"

namespace systole::membership {
namespace {

// Corosync 1 and 2 read a number up to the first other character, so comments follow values in old files.
std::string_view without_trailing_comment(std::string_view line) {
  const std::string_view key = trimmed(line.substr(0, line.find(':')));
  for (const std::string_view free_text : {"name", "cluster_name", "keyfile", "logfile", "device", "key"}) {
    if (key == free_text) return line;
  }
  if (key.starts_with("exec_")) return line;
  return trimmed(line.substr(0, std::min({line.find('#'), line.find(" //"), line.find("\t//")})));
}

}  // namespace

std::string normalized_conf(std::string_view text) {
  std::string plain = without_byte_order_mark(text);
  if (plain.find('\n') == std::string::npos) std::replace(plain.begin(), plain.end(), '\r', '\n');
  return plain;
}

std::string conf_statement(std::string_view line) {
  const std::string plain = with_plain_blanks(line);
  return std::string(without_trailing_comment(trimmed(plain)));
}

}  // namespace systole::membership
