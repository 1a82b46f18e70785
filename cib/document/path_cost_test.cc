// Which XPaths are evaluated where others wait.
#include "cib/document/path_cost.h"

#include <gtest/gtest.h>

#include <string>

namespace systole::cib {
namespace {

TEST(PathCost, WhatToolsAndPeopleAskForIsCheap) {
  for (const char* path :
       {"/cib/status/node_state[@id='1']/lrm", "//nvpair[@name=\"x\"]", "//primitive/@id[.='b']",
        "//node_state[@uname='n1']//lrm_rsc_op[@id='r_last_0']/@operation", "//nvpair[@name='x']/..",
        "//node[@name='n1' and @online=\"true\"]", "//*[@id='a'] | //*[@id='b']", "//primitive[2]",
        "/cib/configuration/resources//*[@id=concat('a',\"'\",'b')]",
        "/cib/status/*/lrm/lrm_resources/lrm_resource[@id='r' or starts-with(@id,concat('r',':'))]",
        "//primitive[not(@class='ocf') and (position() < 3 or last())]", "//primitive[@id!='a']",
        "//primitive[meta_attributes/nvpair[@name='a']/@value='b']", "//group[count(primitive) >= 2]",
        "/cib/configuration/nodes/node[ @uname = 'a b' ]/instance_attributes"})
    EXPECT_TRUE(is_cheap_path(path)) << path;
  std::string deep;
  for (int i = 0; i < 100; ++i) deep += "/rule[@id='a" + std::to_string(i) + "']";
  EXPECT_TRUE(is_cheap_path(deep));
}

TEST(PathCost, WhatLooksAtEverythingForEachElementIsNot) {
  for (const char* path : {"//*[count(//*[count(//*)<0])<0]",
                           "//*[//*]",
                           "//*[/cib/*/*]",
                           "//*[1 or/cib/*/*]",
                           "//*[../*]",
                           "//*[.//a]",
                           "//*[preceding::*]",
                           "//*/following::*",
                           "//*[*=*]",
                           "//*[*/@id=*/@id]",
                           "//*[@*=@*]",
                           "//*[a|//b]",
                           "//*[id(//*)]",
                           "//*[2 * /cib/*]",
                           "//*[sum(//@a)]",
                           "(//*)[1]",
                           "//*//*//*//*//*//*",
                           "//[",
                           "//a[",
                           "//a[@b='c]",
                           "//a[]",
                           "",
                           "/",
                           "a b"})
    EXPECT_FALSE(is_cheap_path(path)) << path;
  std::string many = "//*";
  for (int i = 0; i < 100; ++i) many += "[.]";
  EXPECT_FALSE(is_cheap_path(many));
}

}  // namespace
}  // namespace systole::cib
