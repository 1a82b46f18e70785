// Clones that are typed without promotable or interleave get a warning, and keep their meaning.
#include <gmock/gmock.h>

#include <fstream>
#include <string>
#include <utility>

#include "cli/crm/testing/shell_test_support.h"

namespace systole::crm {
namespace {

using testing::HasSubstr;
using testing::Not;

constexpr const char* kNoPromotion = "WARNING: dbs is not promotable";
constexpr const char* kNoInterleave = "WARNING: mounts depends on the clone locks without interleave";

class CloneWarnings : public ShellTest {
 protected:
  void SetUp() override {
    ShellTest::SetUp();
    const std::string agent = path("ocf/resource.d/heartbeat/Stateful");
    std::ofstream(agent) << R"(#!/bin/sh
echo '<resource-agent name="Stateful"><parameters/><actions><action name="promote" timeout="1s"/></actions></resource-agent>'
)";
    ::chmod(agent.c_str(), 0755);
    for (const std::string primitive : {"db Stateful", "lock Dummy", "mount Dummy"})
      run_ok("configure primitive " + primitive);
  }

  // What a batch prints for these lines of the configure level. The configuration is then as before.
  std::string said(const std::string& lines) {
    cib::Document before = document_->clone();
    EXPECT_EQ(batch("configure\n" + lines + "\n"), 0) << lines << console_.all;
    *document_ = std::move(before);
    return console_.all;
  }
  void make_clones() {
    EXPECT_EQ(run_ok("configure clone locks lock"), "");
    EXPECT_EQ(run_ok("configure clone mounts mount"), "");
  }
};

TEST_F(CloneWarnings, AnAgentThatCanPromote) {
  for (const char* lines : {"clone dbs db", "group g lock db\nclone dbs g", "clone dbs db\ncommit --dry-run",
                            "rsc_template t Stateful\nprimitive other @t\nclone dbs other"})
    EXPECT_THAT(said(lines), HasSubstr(kNoPromotion)) << lines;
  for (const char* lines : {"clone dbs db meta promotable=true", "clone dbs db meta promotable=false",
                            "ms dbs db", "promotable dbs db", "clone dbs lock"})
    EXPECT_THAT(said(lines), Not(HasSubstr("not promotable"))) << lines;
  EXPECT_THAT(run_ok("configure clone dbs db"), HasSubstr(kNoPromotion));
  EXPECT_EQ(run_ok("configure show dbs"), "clone dbs db\n");
  EXPECT_EQ(run_ok("configure primitive unrelated Dummy"), "");
}

TEST_F(CloneWarnings, EveryFormOfADependencyWithoutInterleave) {
  make_clones();
  for (const char* lines : {"order o Mandatory: locks mounts", "colocation c inf: mounts locks",
                            "order o Mandatory: db locks mounts", "colocation c inf: ( mounts db ) locks",
                            "tag t: mounts\norder o Mandatory: locks t"})
    EXPECT_THAT(said(lines), HasSubstr(kNoInterleave)) << lines;
  for (const char* lines : {"colocation c -inf: mounts locks", "order o Mandatory: locks db",
                            "order o Mandatory: locks mounts\nrsc_defaults interleave=true"})
    EXPECT_EQ(said(lines), "") << lines;
}

TEST_F(CloneWarnings, TheCommandThatCompletesTheDependencyWarns) {
  run_ok("configure order o Mandatory: lock mount");
  EXPECT_THAT(run_ok("configure clone locks lock"), Not(HasSubstr("interleave")));
  for (const std::string value : {"true", "false"})
    EXPECT_THAT(said("clone mounts mount meta interleave=" + value), Not(HasSubstr("WARNING")));
  EXPECT_THAT(said("clone mounts mount"), HasSubstr(kNoInterleave));
  run_ok("configure clone mounts mount meta interleave=true");
  EXPECT_EQ(edit({"mounts"}, [](std::string& text) { text = "clone mounts mount\n"; }), 0);
  EXPECT_THAT(console_.all, HasSubstr(kNoInterleave));
  EXPECT_EQ(run_ok("configure colocation c inf: mounts locks"), "");
}

TEST_F(CloneWarnings, ALoadedFileGetsNone) {
  std::ofstream(path("file")) << "clone locks lock\nclone mounts mount\norder o Mandatory: locks mounts\n";
  const std::string load = "load update " + path("file");
  for (const std::string& lines : {load + "\nclone dbs db", "clone dbs db\n" + load})
    EXPECT_THAT(said(lines), testing::AllOf(HasSubstr(kNoPromotion), Not(HasSubstr("interleave")))) << lines;
  EXPECT_EQ(run_ok("configure " + load), "");
}

TEST_F(CloneWarnings, APersonIsToldOnceBeforeTheCommitAndNotAsked) {
  cli::Context c = context({});
  Shell shell(c);
  shell.interactive = true;
  shell.ask_line = [](const std::string& question) {
    ADD_FAILURE() << question;
    return "n";
  };
  EXPECT_TRUE(shell.run_line("configure\nclone dbs db"));
  EXPECT_THAT(std::exchange(console_.all, ""), HasSubstr(kNoPromotion));
  EXPECT_TRUE(shell.run_line("clone locks lock\ncommit"));
  EXPECT_EQ(console_.all, "");
}

}  // namespace
}  // namespace systole::crm
