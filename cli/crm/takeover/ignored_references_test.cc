#include "cli/crm/takeover/ignored_references.h"

#include <gmock/gmock.h>

namespace systole::crm::takeover {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;

// The expected results are those of crm_simulate in Pacemaker 2.1.5 and 3.0.0.
constexpr const char* kShared =
    R"(<instance_attributes id="s"><rule id="r"/><nvpair id="p" name="a" value="1"/></instance_attributes>)";
constexpr const char* kReference = R"(<instance_attributes id-ref="s"/>)";
// The import refuses a running bundle for another reason.
constexpr const char* kStopped =
    R"(<podman image="i"/>)"
    R"(<meta_attributes id="m"><nvpair id="m1" name="target-role" value="Stopped"/></meta_attributes>)";

std::string element(const char* tag, const char* id, const std::string& content, const char* more = "") {
  return fmt::format(R"(<{0} id="{1}" {3}>{2}</{0}>)", tag, id, content, more);
}
std::string owner() { return element("primitive", "a", kShared); }
std::string user(const std::string& content = kReference) { return element("primitive", "b", content); }
std::string user_with_template() { return element("primitive", "b", kReference, R"(template="t")"); }
std::string cloned(const std::string& content) { return element("clone", "c", content); }

std::vector<std::string> errors(const std::string& resources, const char* features = "3.20.0",
                                const char* release = "") {
  cib::Document pacemaker = cib::Document::empty();
  const std::string properties =
      element("cluster_property_set", "options",
              fmt::format(R"(<nvpair id="v" name="dc-version" value="{}"/>)", release));
  pacemaker.section("crm_config").append_buffer(properties.data(), properties.size());
  pacemaker.root().attribute("crm_feature_set") = features;
  EXPECT_TRUE(pacemaker.section("resources").append_buffer(resources.data(), resources.size()));
  const auto conversion = convert(std::move(pacemaker), cib::Document::empty(), {});
  return conversion ? conversion->doublings : std::vector{conversion.error().message};
}

TEST(IgnoredReferences, AReferenceOutOfACloneABundleOrATemplateIsAnError) {
  const std::string empty_template = element("template", "t", "");
  for (const std::string& resources :
       {owner() + cloned(user()), owner() + element("bundle", "u", kStopped + user()),
        cloned(kShared + user()), owner() + element("template", "b", kReference),
        owner() + empty_template + user_with_template(),
        empty_template + cloned(element("group", "g", owner() + user_with_template()))}) {
    EXPECT_THAT(errors(resources), ElementsAre(HasSubstr("ignores the reference to s in b."))) << resources;
    EXPECT_THAT(errors(resources, "3.16.2"), IsEmpty()) << resources;
  }
}

TEST(IgnoredReferences, SharedPairsAndRulesAreErrorsToo) {
  const auto with = [](const char* part) {
    return owner() + cloned(user(element("instance_attributes", "own", part)));
  };
  const std::string pair = with(R"(<nvpair id-ref="p"/>)"), rule = with(R"(<rule id-ref="r"/>)");
  EXPECT_THAT(errors(pair), ElementsAre(HasSubstr("3.0.0 ignores the reference to p in own.")));
  EXPECT_THAT(errors(rule), ElementsAre(HasSubstr("3.0.0 ignores the reference to r in own.")));
  EXPECT_THAT(errors(pair, "3.16.2"), IsEmpty());
  EXPECT_THAT(errors(rule, "3.16.2"), ElementsAre(HasSubstr("2.1.5 ignores the reference to r in own.")));
}

// tests/migration/test_ignored_references.py compares the values after the edit with Pacemaker's.
TEST(IgnoredReferences, OnlyAnEditThatIsKnownToBeRightIsMade) {
  const auto errors_of = [](const std::string& resources, const char* release = "3.0.0-abc") {
    return errors(resources, "3.20.0", release).size();
  };
  const auto with = [](const char* part) {
    return owner() + cloned(user(element("instance_attributes", "own", part)));
  };
  EXPECT_EQ(errors_of(owner() + cloned(user())), 0U);
  EXPECT_EQ(errors_of(owner() + cloned(user()), "3.0.1-abc"), 1U);
  EXPECT_EQ(errors_of(with(R"(<rule id-ref="r"/>)")), 0U);
  EXPECT_EQ(errors_of(with(R"(<rule id="outer"><rule id-ref="r"/></rule>)")), 1U);
  EXPECT_EQ(errors_of(with(R"(<nvpair id-ref="p"/>)") +
                      element("primitive", "z", R"(<instance_attributes id-ref="own"/>)")),
            1U);
  EXPECT_EQ(
      errors_of(element("template", "t", kReference) + element("primitive", "a", kShared, R"(template="t")")),
      1U);
}

TEST(IgnoredReferences, AReferenceThatPacemakerFollowsIsNoError) {
  for (const std::string& resources :
       {owner() + user(), cloned(owner()) + user(), owner() + cloned(kReference + user("")),
        cloned(element("group", "g", owner() + user())),
        element("template", "t", kShared) + user_with_template(),
        element("primitive", "a", R"(<operations id="o"/>)") + cloned(user(R"(<operations id-ref="o"/>)"))})
    EXPECT_THAT(errors(resources), IsEmpty()) << resources;
}

}  // namespace
}  // namespace systole::crm::takeover
