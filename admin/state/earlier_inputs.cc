#include "admin/state/earlier_inputs.h"

#include <fmt/format.h>

#include <algorithm>

namespace systole::crm {

std::vector<ipc::SavedInput> earlier_inputs(const ipc::SavedInput& input, const InputAt& input_at) {
  constexpr std::size_t kMostEarlier = 10;
  std::vector<ipc::SavedInput> earlier;
  while (earlier.size() < kMostEarlier) {
    const ipc::SavedInput& later = earlier.empty() ? input : earlier.front();
    if (later.transition() <= 1) break;
    auto before = input_at(later.at_ms() - 1);
    if (!before || before->node() != later.node() || before->transition() + 1 != later.transition()) break;
    earlier.insert(earlier.begin(), std::move(*before));
  }
  return earlier;
}

std::string trigger_lines(const ipc::SavedInput& input, const std::vector<ipc::SavedInput>& earlier) {
  constexpr std::string_view kResumed = "the previous transition did not complete";  // As the DC stores it.
  constexpr int kMostDecisions = 5;
  const ipc::SavedInput* origin = &input;
  for (auto before = earlier.rbegin(); before != earlier.rend() && origin->cause() == kResumed; ++before)
    origin = &*before;
  std::string text = fmt::format("  Trigger: {}", origin->cause());
  if (origin != &input)
    text += fmt::format("; this continues the interrupted transition {}", origin->transition());
  text += '\n';
  for (const ipc::SavedInput& before : earlier) {
    if (before.decisions().empty()) continue;
    text += fmt::format("  Earlier: transition {} ({}), in {}\n", before.transition(), before.cause(),
                        before.name());
    for (int i = 0; i < std::min(before.decisions_size(), kMostDecisions); ++i)
      text += fmt::format("             {}\n", before.decisions(i));
    if (before.decisions_size() > kMostDecisions) text += "             and more\n";
  }
  return text;
}

}  // namespace systole::crm
