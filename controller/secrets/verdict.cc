#include "controller/secrets/verdict.h"

#include <algorithm>
#include <set>

namespace systole::controller::secrets {
namespace {

using lrmd::SecretCopy;
using Copies = std::vector<SecretCopy>;

bool is_intact(const SecretCopy& copy) { return copy.state == SecretCopy::State::kIntact; }
bool is_confirmed_value(const SecretCopy& copy) { return copy.confirmed && is_intact(copy); }

Copies those_that_count(Copies copies) {
  if (std::ranges::any_of(copies, is_confirmed_value))
    std::erase_if(copies, [](const SecretCopy& copy) { return !copy.confirmed; });
  return copies;
}

bool is_outdated(const std::string& mark, const Copies& among) {
  unsigned most = 0, known_to_holders = 0;
  for (const SecretCopy& copy : among) {
    const auto count = copy.replaced.find(mark);
    if (count == copy.replaced.end()) continue;
    most = std::max(most, count->second);
    if (copy.mark == mark) known_to_holders = std::max(known_to_holders, count->second);
  }
  return most > known_to_holders;
}

// With all that its holders know of its history.
std::optional<SecretCopy> right_copy(const Copies& copies) {
  const Copies counting = those_that_count(copies);
  std::set<std::string> current;
  for (const SecretCopy& copy : counting)
    if (is_intact(copy) && !is_outdated(copy.mark, counting)) current.insert(copy.mark);
  // A member that is not confirmed may have replaced the confirmed value while it was cut off.
  if (current.size() != 1 || is_outdated(*current.begin(), copies)) return std::nullopt;
  SecretCopy right{SecretCopy::State::kIntact, *current.begin()};
  for (const SecretCopy& copy : copies) {
    if (copy.mark != right.mark) continue;
    right.confirmed |= copy.confirmed;
    for (const auto& [mark, count] : copy.replaced)
      right.replaced[mark] = std::max(right.replaced[mark], count);
  }
  const auto related = std::ranges::count_if(copies, [&](const SecretCopy& copy) {
    return copy.mark == right.mark || right.replaced.contains(copy.mark);
  });
  if (!right.confirmed && 2 * related < std::ssize(copies)) return std::nullopt;
  return right;
}

}  // namespace

Verdict judge(const Comparison& comparison, std::size_t member) {
  using Action = Verdict::Action;
  const Copies& copies = comparison.copies;
  const SecretCopy& own = copies.at(member);
  if (std::ranges::count(copies, SecretCopy::State::kRotating, &SecretCopy::state) > 0) return {};
  const std::optional<SecretCopy> right = right_copy(copies);
  if (right && own.mark == right->mark) {
    const bool unanimous = comparison.all_present &&
                           std::ranges::count(copies, own.mark, &SecretCopy::mark) == std::ssize(copies);
    return {own.replaced == right->replaced ? Action::kNone : Action::kLearn, *right, member,
            right->confirmed || unanimous};
  }
  if (!comparison.in_use) {
    const bool outdated =
        is_intact(own) && is_outdated(own.mark, copies) && is_outdated(own.mark, those_that_count(copies));
    return {outdated ? Action::kRemove : Action::kNone};
  }
  if (!right) return {};
  const bool loses_nothing =
      own.state == SecretCopy::State::kMissing || (right->confirmed && right->replaced.contains(own.mark));
  const auto source = std::ranges::find(copies, right->mark, &SecretCopy::mark);
  return {loses_nothing ? Action::kReplace : Action::kSetAside, *right,
          static_cast<std::size_t>(source - copies.begin())};
}

}  // namespace systole::controller::secrets
