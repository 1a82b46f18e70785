#include "membership/config/conf_text.h"

#include <algorithm>

#include "base/pasted_text.h"

namespace systole::membership {
namespace {

// Corosync 1 and 2 read a number up to the first other character, so comments follow values in old files.
std::string_view without_trailing_comment(std::string_view line) {
  const std::string_view key = trim_conf_blanks(line.substr(0, line.find(':')));
  for (const std::string_view free_text : {"name", "cluster_name", "keyfile", "logfile", "device", "key"}) {
    if (key == free_text) return line;
  }
  if (key.starts_with("exec_")) return line;
  return trim_conf_blanks(line.substr(0, std::min({line.find('#'), line.find(" //"), line.find("\t//")})));
}

}  // namespace

std::string_view trim_conf_blanks(std::string_view text) {
  constexpr std::string_view kBlank = " \t\r\n\f\v";
  const auto first = text.find_first_not_of(kBlank);
  if (first == std::string_view::npos) return {};
  return text.substr(first, text.find_last_not_of(kBlank) - first + 1);
}

std::string normalized_conf(std::string_view text) {
  std::string plain = without_byte_order_mark(text);
  if (plain.find('\n') == std::string::npos) std::replace(plain.begin(), plain.end(), '\r', '\n');
  return plain;
}

std::string conf_statement(std::string_view line) {
  const std::string plain = with_plain_blanks(line);
  return std::string(without_trailing_comment(trim_conf_blanks(plain)));
}

}  // namespace systole::membership
