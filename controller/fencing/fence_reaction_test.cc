#include "controller/fencing/fence_reaction.h"

#include <gtest/gtest.h>

namespace systole::controller {
namespace {

struct RecordedPrograms : Processes {
  Id start(ProcessSpec spec, std::function<void(ProcessResult)>) override {
    started.push_back(spec.argv.at(0));
    return started.size();
  }
  void kill(Id, int) override {}
  std::vector<std::string> started;
};

TEST(FenceReaction, OnlyPanicReboots) {
  for (const std::string value : {"stop", "", "panic"}) {
    const auto document = cib::Document::parse(
        R"(<cib><configuration><crm_config><cluster_property_set id="p"><nvpair id="r" name="fence-reaction" value=")" +
        value + R"("/></cluster_property_set></crm_config></configuration><status/></cib>)");
    RecordedPrograms programs;
    panic_if_configured(document.value(), {}, programs, Logger());
    EXPECT_EQ(programs.started, std::vector<std::string>(value == "panic" ? 1 : 0, "/sbin/reboot")) << value;
  }
}

}  // namespace
}  // namespace systole::controller
