#include "membership/quorum/quorum_memory.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "base/text.h"

namespace systole::membership {
namespace {

constexpr std::string_view kHead = "systole-quorum 1";

// SEQUENCE REPRESENTATIVE ROUND TIE-BREAKER ELECTOR...
std::string line_of(std::string_view what, const Electorate& one) {
  std::string line = fmt::format("{} {} {} {} {}", what, one.view.sequence, raw(one.view.representative),
                                 one.round, raw(one.tie_breaker));
  for (const NodeId node : one.electors) line += fmt::format(" {}", raw(node));
  return line + '\n';
}

// The numbers of a line after its first words. Nothing when there is anything else.
std::optional<std::vector<std::uint64_t>> numbers(std::string_view text) {
  std::vector<std::uint64_t> found;
  while (!text.empty()) {
    if (text.front() != ' ') return {};
    text.remove_prefix(1);
    const auto value = take_number<std::uint64_t>(text);
    if (!value) return {};
    found.push_back(*value);
  }
  return found;
}

std::optional<Electorate> electorate_of(std::string_view text) {
  const auto all = numbers(text);
  if (!all || all->size() < 4) return {};
  const auto node = [&](std::size_t i) { return NodeId{static_cast<std::uint32_t>((*all)[i])}; };
  Electorate one{{(*all)[0], node(1)}, static_cast<std::uint32_t>((*all)[2]), node(3), {}};
  for (std::size_t i = 4; i < all->size(); ++i) one.electors.push_back(node(i));
  return one;
}

}  // namespace

std::string to_text(const QuorumMemory& memory) {
  std::string text = fmt::format("{} {} {}\n", kHead, memory.expected_votes, memory.listed_votes);
  if (memory.electorates.seated.view.sequence != 0) text += line_of("seated", memory.electorates.seated);
  for (const Electorate& one : memory.electorates.proposed) text += line_of("proposed", one);
  return text;
}

std::optional<QuorumMemory> parse_quorum_memory(std::string_view text) {
  if (!text.starts_with(kHead) || !text.ends_with('\n')) return {};
  QuorumMemory memory;
  bool first = true;
  while (!text.empty()) {
    const std::string_view line = text.substr(0, text.find('\n'));
    text.remove_prefix(line.size() + 1);
    if (std::exchange(first, false)) {
      const auto votes = numbers(line.substr(kHead.size()));
      if (!votes || votes->empty() || votes->size() > 2) return {};
      memory.expected_votes = static_cast<unsigned>(votes->front());
      if (votes->size() > 1) memory.listed_votes = static_cast<unsigned>(votes->back());
      continue;
    }
    const std::size_t word = std::min(line.find(' '), line.size());
    const auto one = electorate_of(line.substr(word));
    if (!one) return {};
    if (line.substr(0, word) == "seated") {
      memory.electorates.seated = *one;
    } else if (line.substr(0, word) == "proposed") {
      memory.electorates.proposed.push_back(*one);
    } else {
      return {};
    }
  }
  return memory;
}

}  // namespace systole::membership
