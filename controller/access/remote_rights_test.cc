#include "controller/access/remote_rights.h"

#include <gmock/gmock.h>

#include "ipc/systole.pb.h"

namespace systole::controller::remote_rights {
namespace {

using Body = ipc::AttributeRequest;

// What the member makes of the remote node's request, if the configuration has this pair.
Result<Body::Kind> confined(const char* name, const char* configured, const char* value) {
  const auto document = cib::Document::parse(fmt::format(
      R"(<cib><configuration><nodes><node id="r" uname="r" type="remote"><instance_attributes id="s">)"
      R"(<nvpair id="p" name="{}" value="{}"/></instance_attributes></node></nodes></configuration><status/></cib>)",
      name, configured));
  ipc::Request request;
  request.mutable_attribute()->set_kind(Body::SET);
  request.mutable_attribute()->set_name(name);
  request.mutable_attribute()->set_value(value);
  return confine_to_remote(document.value(), {.node = "r"}, request).map([&] {
    return request.attribute().kind();
  });
}

TEST(RemoteRights, ANodeCannotEndTheStandbyOrMaintenanceOfTheConfiguration) {
  for (const char* name : {"standby", "maintenance"}) {
    for (const char* value : {"off", "0", "nonsense", "+=2"}) {
      const auto refused = confined(name, "on", value);
      ASSERT_FALSE(refused) << name << "=" << value;
      EXPECT_THAT(refused.error().message, testing::HasSubstr("may not end"));
      EXPECT_EQ(confined(name, "off", value), Body::DELETE) << "it must not override a later standby either";
    }
    EXPECT_EQ(confined(name, "on", "true"), Body::SET);
    EXPECT_EQ(confined(name, "off", "on"), Body::SET);
  }
  EXPECT_EQ(confined("rack", "on", "off"), Body::SET);
}

}  // namespace
}  // namespace systole::controller::remote_rights
