#include "cli/crm/support/command_options.h"

#include <gtest/gtest.h>

namespace systole::crm {
namespace {

Result<cli::Parsed> options_of_status(Words args) {
  const Command command{.name = "status", .usage = "[<resource>]"};
  return command_options({command, std::move(args), ""}, {kOutputAs, {"json"}});
}

TEST(CommandOptions, JsonIsAskedForInThreeWays) {
  for (const Words& args : {Words{"--json"}, Words{"--output-as=json"}, Words{"a", "--output-as", "json"}})
    EXPECT_TRUE(wants_json(options_of_status(args).value()));
  EXPECT_FALSE(wants_json(options_of_status({"--output-as=text"}).value()));
}

TEST(CommandOptions, AMistakeIsFollowedByTheUsage) {
  EXPECT_EQ(options_of_status({"-Q"}).error().message, "unknown option -Q\nusage: status [<resource>]");
  for (const char* word : {"--output-as=xml", "--output-as=", "--output-as", "--help", "-h", "--version"})
    EXPECT_FALSE(options_of_status({word})) << word;
}

}  // namespace
}  // namespace systole::crm
