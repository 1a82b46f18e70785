#include "controller/attributes/known_attributes.h"

#include <fmt/format.h>
#include <gmock/gmock.h>

namespace systole::controller {
namespace {

std::string status_with(const std::string& node, const std::string& name) {
  return fmt::format(
      R"(<status><node_state id="1" uname="{}"><transient_attributes id="1"><instance_attributes id="s">
      <nvpair id="p" name="{}" value="1"/></instance_attributes></transient_attributes></node_state></status>)",
      node, name);
}

TEST(KnownAttributes, OnlyNamesThatTheCibHasLostAreForgottenWhenThereAreTooMany) {
  const cib::Document document =
      cib::Document::parse(
          fmt::format(R"(<cib admin_epoch="0" epoch="1" num_updates="0"><configuration><crm_config/>
          <nodes/><resources/><constraints/></configuration>{}</cib>)",
                      status_with("n1", "present")))
          .value();
  KnownAttributes known(document);
  const auto set = [&](std::size_t number) {
    const cib::Op op{.kind = cib::Op::Kind::kModify, .xml = status_with("n2", std::to_string(number))};
    known.on_change({.op = &op, .status = true}, document);
  };
  for (std::size_t number = 1; number < KnownAttributes::kMostNewNames; ++number) set(number);
  EXPECT_THAT(known.nodes_of("1"), testing::ElementsAre("n2"));
  set(0);
  EXPECT_THAT(known.nodes_of("1"), testing::IsEmpty());
  EXPECT_THAT(known.nodes_of("present"), testing::ElementsAre("n1"));
}

}  // namespace
}  // namespace systole::controller
