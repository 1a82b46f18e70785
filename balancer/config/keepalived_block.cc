#include "balancer/config/keepalived_block.h"

#include <algorithm>
#include <charconv>
#include <cmath>
#include "base/text.h"

namespace systole::balancer {

std::vector<const Statement*> Block::all(std::string_view keywords) {
  const std::vector<std::string> names = split(keywords);
  known_.insert(names.begin(), names.end());
  std::vector<const Statement*> found;
  for (const Statement& child : statement_.block) {
    if (std::find(names.begin(), names.end(), child.words[0]) != names.end()) found.push_back(&child);
  }
  return found;
}

const Statement* Block::last(std::string_view keywords) {
  const auto found = all(keywords);
  return found.empty() ? nullptr : found.back();
}

const Statement* Block::inherited(std::string_view keywords) {
  const Statement* outer = outer_ != nullptr ? outer_->inherited(keywords) : nullptr;
  const Statement* own = last(keywords);
  return own != nullptr ? own : outer;
}

std::vector<Mistake> Block::warn_of_rest(std::vector<std::string>& warnings) const {
  const std::vector<std::string_view> known(known_.begin(), known_.end());
  std::vector<Mistake> mistakes;
  for (const Statement& child : statement_.block) {
    if (known_.contains(child.words[0])) continue;
    const std::string advice = suggestion(child.words[0], known);
    warnings.push_back(fmt::format("{}: the keyword {} is not known here and is ignored{}{}", child.place,
                                   shown(child.words[0]), child.block.empty() ? "" : " with its block",
                                   advice));
    if (!advice.empty())
      mistakes.push_back(
          {child.place, fmt::format("the keyword {} is not known here{}", shown(child.words[0]), advice)});
  }
  return mistakes;
}

void Block::warn_of_rest(Loaded& loaded) const {
  for (Mistake& mistake : warn_of_rest(loaded.warnings)) loaded.mistakes.push_back(std::move(mistake));
}

const std::string& argument(const Statement& statement, std::size_t index) {
  if (index >= statement.words.size())
    refuse("a value is missing after {}; add it", shown(statement.words.back()));
  return statement.words[index];
}

std::string text_in(const Statement* statement, const std::string& otherwise) {
  return read_statement(statement, otherwise, [](const Statement& found) { return argument(found); });
}

bool flag_in(const Statement* statement, bool otherwise) {
  return read_statement(statement, otherwise, [](const Statement& found) {
    return found.words.size() == 1 || read_boolean(found.words[1]);
  });
}

Milliseconds timer_in(const Statement* statement, Milliseconds otherwise) {
  return read_statement(statement, otherwise, [](const Statement& found) {
    const std::string& text = argument(found);
    double seconds = -1;
    const char* end =
        std::from_chars(text.data(), text.data() + text.size(), seconds, std::chars_format::fixed).ptr;
    if (end != text.data() + text.size() || !(seconds >= 0 && seconds <= kLongestSeconds)) {
      refuse("invalid time {}; use seconds, such as 3 or 0.5", shown(text));
    }
    return Milliseconds(std::llround(seconds * 1000));
  });
}

}  // namespace systole::balancer
