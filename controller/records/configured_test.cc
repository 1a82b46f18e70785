#include "controller/records/configured.h"

#include <gtest/gtest.h>

namespace systole::controller {
namespace {

class ConfiguredTest : public testing::Test {
 protected:
  ConfiguredTest() {
    EXPECT_TRUE(document_.load_string(
        R"(<resources><primitive id="r"/><clone id="c"><group id="g"><primitive id="a"/></group></clone>)"
        R"(<bundle id="web"><podman image="i"/><primitive id="inner"/></bundle></resources>)"));
  }
  pugi::xml_node by_id(const char* id) const {
    return document_.find_node(
        [id](pugi::xml_node n) { return std::string_view(n.attribute("id").value()) == id; });
  }
  pugi::xml_document document_;
};

TEST_F(ConfiguredTest, HasWhatHistoriesName) {
  const ConfiguredResources all(document_.document_element());
  for (const char* id : {"r", "a", "a:3", "inner", "inner:0", "web-podman-0", "web-docker-12",
                         "web-ip-10.0.0.1", "web-ip-fd00::1", "web-1"})
    EXPECT_TRUE(all.has(id)) << id;
  for (const char* id :
       {"", "c", "g", "web", "other", "web-", "web-podman-", "web-podman-x", "web-server", "webby-1"})
    EXPECT_FALSE(all.has(id)) << id;
}

TEST_F(ConfiguredTest, HasOnlyWhatIsInTheElement) {
  EXPECT_TRUE(ConfiguredResources(by_id("g")).has("a:1"));
  EXPECT_FALSE(ConfiguredResources(by_id("g")).has("r"));
  EXPECT_TRUE(ConfiguredResources(by_id("r")).has("r"));
  EXPECT_TRUE(ConfiguredResources(by_id("web")).has("web-podman-0"));
  EXPECT_FALSE(ConfiguredResources(by_id("nobody")).has("r"));
}

}  // namespace
}  // namespace systole::controller
