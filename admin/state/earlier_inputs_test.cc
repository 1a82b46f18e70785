#include "admin/state/earlier_inputs.h"

#include <gtest/gtest.h>

namespace systole::crm {
namespace {

class EarlierInputs : public testing::Test {
 protected:
  static constexpr const char* kResumed = "the previous transition did not complete";

  void save(const std::string& node, unsigned transition, const std::string& cause,
            const std::string& decision = "") {
    ipc::SavedInput& input = saved_.emplace_back();
    input.set_at_ms(static_cast<std::int64_t>(saved_.size()));
    input.set_name(std::to_string(saved_.size()) + ".bz2");
    input.set_node(node);
    input.set_transition(transition);
    input.set_cause(cause);
    if (!decision.empty()) input.add_decisions(decision);
  }

  std::string lines_of_last() const {
    const auto input_at = [&](std::int64_t at_ms) {
      return at_ms < 1 ? std::nullopt : std::optional(saved_.at(static_cast<std::size_t>(at_ms - 1)));
    };
    return trigger_lines(saved_.back(), earlier_inputs(saved_.back(), input_at));
  }

 private:
  std::vector<ipc::SavedInput> saved_;
};

TEST_F(EarlierInputs, AnInterruptedTransitionIsFollowedBackToItsTrigger) {
  save("n2", 4, "the configuration changed", "Start web");
  save("n2", 0, "the status changed");
  save("n2", 5, "the membership changed", "Fence n1");
  save("n2", 6, kResumed);
  save("n2", 7, kResumed, "Start web");
  EXPECT_EQ(lines_of_last(),
            "  Trigger: the membership changed; this continues the interrupted transition 5\n"
            "  Earlier: transition 5 (the membership changed), in 3.bz2\n"
            "             Fence n1\n");
}

TEST_F(EarlierInputs, AnotherDcsInputsAndGapsEndTheSearch) {
  save("n1", 4, "the membership changed", "Fence n3");
  save("n2", 5, "quorum changed");
  EXPECT_EQ(lines_of_last(), "  Trigger: quorum changed\n");
  save("n2", 5, "the membership changed", "Fence n1");
  save("n2", 7, kResumed);
  EXPECT_EQ(lines_of_last(), std::string("  Trigger: ") + kResumed + "\n");
}

}  // namespace
}  // namespace systole::crm
