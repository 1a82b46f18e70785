// What a start says of a corosync.conf that is wrong or missing.
#include "daemon/startup.h"

#include <gtest/gtest.h>

#include "membership/testing/memory_files.h"

namespace systole::daemon {
namespace {

std::string refusal(const std::string& text, NodeId running = {}) {
  membership::MemoryFiles files;
  Paths paths;
  paths.conf = "/etc/corosync/corosync.conf";
  if (!text.empty()) {
    EXPECT_TRUE(files.write_atomic(paths.conf, as_bytes(text), 0644));
  }
  const auto setup = load_config(files, paths, running);
  return setup ? "" : setup.error().message;
}

TEST(Startup, AnErrorNamesTheFileTheLineAndWhatHelps) {
  const std::string none = refusal("");
  EXPECT_NE(none.find("copy it from another node"), std::string::npos) << none;
  EXPECT_EQ(none.find("cluster init"), std::string::npos) << "there is no such command";
  const std::string bad = refusal("nodelist {\nnode {\nnodeid: 1\nring0_addr: 10.77.0.333\n}\n}\n");
  EXPECT_NE(bad.find("/etc/corosync/corosync.conf: "), std::string::npos) << bad;
  EXPECT_NE(bad.find("line 4"), std::string::npos) << bad;
}

TEST(Startup, ANodeThatRunsIsStoppedBeforeItIsTakenOut) {
  const std::string said = refusal("nodelist {\nnode {\nnodeid: 1\nring0_addr: 10.77.0.1\n}\n}\n", NodeId{3});
  EXPECT_NE(said.find("stop it first"), std::string::npos) << said;
}

TEST(Startup, TheKeyOnTheDiskIsToldByItsFingerprintOrWhatIsWrongWithIt) {
  ProcessResult result;
  result.output = "00c0ffee\n";
  EXPECT_EQ(checked_key(result).value(), 0xC0FFEEU);
  result.code = 102;
  result.errors = "systole-keygen: the cluster key /a: is empty\n";
  EXPECT_EQ(checked_key(result).error().message, "the cluster key /a: is empty");
  result.end = ProcessResult::End::kFailedToStart;
  result.errors.clear();
  EXPECT_FALSE(checked_key(result));
}

}  // namespace
}  // namespace systole::daemon
