#include "pengine/analysis/fencing_paths.h"

#include <gtest/gtest.h>

namespace systole::pengine {
namespace {

TEST(FencingPaths, ALevelThatNamesTheNodeHidesThoseOfAPatternAsInTheFencer) {
  const FencingPaths paths(*cib::Document::parse(R"(<cib><configuration>
      <nodes><node id="1" uname="n1"/><node id="2" uname="n2"/></nodes>
      <resources><primitive id="bmc" class="stonith" type="x"/><primitive id="pdu" class="stonith" type="x"/></resources>
      <fencing-topology><fencing-level id="a" target="n1" index="1" devices="bmc"/>
      <fencing-level id="b" target-pattern="n.*" index="2" devices="pdu"/></fencing-topology></configuration></cib>)"));
  EXPECT_FALSE(paths.possible("n1", {"bmc"}));
  EXPECT_TRUE(paths.possible("n2", {"bmc"}));
}

}  // namespace
}  // namespace systole::pengine
