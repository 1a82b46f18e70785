#include <gmock/gmock.h>

#include "agents/fence/glue/call.h"
#include "agents/fence/glue/metadata.h"

namespace systole::fence::glue {
namespace {

using testing::Contains, testing::ElementsAre, testing::HasSubstr, testing::Not;

Result<Command> command(std::string_view input) {
  return parse_call(input).and_then([](const Call& call) { return command_for(call, "/tools"); });
}

TEST(Glue, AnExternalPluginGetsItsParametersInTheEnvironment) {
  const auto made = command("plugin=external/nut\naction=reboot\npassword=a b=c\nnodename=n2\n");
  ASSERT_TRUE(made);
  EXPECT_THAT(made->argv, ElementsAre("/usr/lib/stonith/plugins/external/nut", "reset", "n2"));
  EXPECT_THAT(made->environment, Contains("password=a b=c"));
}

TEST(Glue, APluginInheritsTheVariablesThatNoParameterReplaces) {
  const auto made = command_for(parse_call("plugin=external/nut\naction=list\nups=a\n").value(), "/tools",
                                {"SBD_DEVICE=/dev/sdb", "ups=b"});
  ASSERT_TRUE(made);
  EXPECT_THAT(made->environment, testing::IsSupersetOf({"SBD_DEVICE=/dev/sdb", "ups=a"}));
  EXPECT_THAT(made->environment, Not(Contains("ups=b")));
}

TEST(Glue, PortBelongsToThePluginAndPlugNamesTheNode) {
  const auto made = command("plugin=apcmastersnmp\naction=off\nport=161\nnodename=n2\nplug=web2\n");
  ASSERT_TRUE(made);
  EXPECT_THAT(made->argv, ElementsAre("/usr/sbin/stonith", "-t", "apcmastersnmp", "-E", "-T", "off", "web2"));
  EXPECT_THAT(made->environment, Contains("port=161"));
}

TEST(Glue, BadInputIsRefusedWithoutRepeatingIt) {
  for (const char* input : {"action=list", "plugin=external/../../x\naction=list", "plugin=-h\naction=list",
                            "plugin=ssh\naction=off", "plugin=ssh\naction=off\nplug=-S",
                            "plugin=ssh\naction=status\nplug=n1", "plugin=ssh\nsecret"}) {
    const auto made = command(input);
    ASSERT_FALSE(made) << input;
    EXPECT_THAT(made.error().message, Not(HasSubstr("secret")));
  }
}

TEST(Glue, MetadataOffersNoPowerStatus) {
  const auto xml =
      agent_metadata(R"(<resource-agent name="x"><parameters><parameter name="hostlist"/></parameters>
                                     <actions><action name="status"/></actions></resource-agent>)");
  ASSERT_TRUE(xml);
  for (const char* name : {"\"hostlist\"", "\"plug\"", "\"reboot\"", "\"list\""})
    EXPECT_THAT(*xml, HasSubstr(name));
  EXPECT_THAT(*xml, Not(HasSubstr("\"status\"")));
  EXPECT_FALSE(agent_metadata("<resource-agent><parameters>"));
}

TEST(Glue, ListsOneHostOnEachLine) { EXPECT_EQ(host_lines("n1 n2\n"), "n1,\nn2,\n"); }

}  // namespace
}  // namespace systole::fence::glue
