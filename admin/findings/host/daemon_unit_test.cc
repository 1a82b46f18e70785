#include "admin/findings/host/daemon_unit.h"

#include <gmock/gmock.h>

namespace systole::cli {
namespace {

TEST(DaemonUnit, OnlyReplacedCodeCounts) {
  EXPECT_THAT(replaced_files_in("5600-5700 r-xp 00001000 08:01 11    /usr/lib/systole/bin/systoled\n"
                                "7f00-7f10 r--p 00000000 08:01 12    /usr/lib/libssl.so.3 (deleted)\n"
                                "7f10-7f20 r-xp 00001000 08:01 12    /usr/lib/libssl.so.3 (deleted)\n"
                                "7f20-7f30 rw-s 00000000 00:19 13    /run/ring (deleted)\n"
                                "7f30-7f40 rwxs 00000000 00:01 14    /dev/zero (deleted)\n"
                                "7f40-7f50 r-xs 00000000 00:01 15    /memfd:jit (deleted)\n"
                                "7f50-7f60 r-xp 00000000 00:00 0 \n"),
              testing::ElementsAre("/usr/lib/libssl.so.3"));
}

TEST(DaemonUnit, AnOlderReleaseIsNotNotedTwice) {
  const DaemonUnit unit{.replaced_files = {"/usr/lib/systole/bin/systoled"}};
  const Findings found = daemon_unit_findings(unit, {});
  ASSERT_EQ(found.size(), 1U);
  EXPECT_EQ(found[0].identity(), "daemon/outdated-daemon/files");
  EXPECT_EQ(found[0].scope(), Finding::Scope::kHost);
  EXPECT_TRUE(daemon_unit_findings(unit, {{.kind = Finding::Kind::kOutdatedDaemon}}).empty());
  EXPECT_TRUE(daemon_unit_findings({}, {}).empty());
}

}  // namespace
}  // namespace systole::cli
