#include "admin/session/attribute_parts.h"

#include <gtest/gtest.h>

#include "admin/session/document_session.h"
#include "cib/ops/attribute_queries.h"

namespace systole::cli {
namespace {

constexpr const char* kWithAttributes = R"(<cib admin_epoch="0" epoch="3" num_updates="0">
  <configuration><crm_config/><nodes><node id="1" uname="n1"/></nodes>
    <resources><primitive id="r" class="lsb" type="r"/></resources></configuration>
  <status>
    <node_state id="1" uname="n1"><lrm id="1"/><transient_attributes id="1">
      <instance_attributes id="status-1"><nvpair id="a" name="a" value="two&#10;  lines"/></instance_attributes>
      <instance_attributes id="private-1"><nvpair id="b" name="b" value="2"/></instance_attributes>
    </transient_attributes></node_state>
    <node_state id="2" uname="it's"><transient_attributes id="2">
      <instance_attributes id="status-2"><nvpair id="c" name="a" value="3"/></instance_attributes>
    </transient_attributes></node_state>
    <node_state id="3" uname="bare"/></status></cib>)";

// Passes for a running cluster, and answers from excerpts as a member does for a remote node.
class ExcerptSession : public DocumentSession {
 public:
  explicit ExcerptSession(cib::Document& whole)
      : DocumentSession(Place::kLive, "live", {}, {}, "test", "root"), whole_(whole) {}
  Result<std::string> cib(cib::Op op, bool /*dry_run*/) override {
    cib::Document excerpt = cib::excerpt_for(whole_, op);
    EXPECT_TRUE(excerpt.root().select_nodes("//lrm | //resources").empty());
    const auto answer = [&](cib::Document& from) {
      return cib::apply(from, op).transform([](const cib::Applied& applied) { return applied.answer; });
    };
    EXPECT_EQ(answer(excerpt).value_or("none"), answer(whole_).value_or("none"));
    return answer(excerpt);
  }
  Result<cib::Document> document() override {
    ++wholes;
    return whole_.clone();
  }
  int wholes = 0;

 private:
  cib::Document& whole_;
};

std::string listed_attributes(const cib::Document& document, const std::string& node) {
  std::string text;
  for (const AttributeValue& each : transient_attributes(document, "", node))
    text += fmt::format("{} {}={} {};", each.node, each.name, each.value, each.is_private);
  return text;
}

TEST(AttributeParts, HaveTheValuesOfTheWholeCib) {
  cib::Document whole = cib::Document::parse(kWithAttributes).value();
  ExcerptSession session(whole);
  for (const char* node : {"n1", "it's", "bare", "unknown", "*"})
    EXPECT_EQ(listed_attributes(read_parts(session, {.node = node}).value(), node),
              listed_attributes(whole, node));
  EXPECT_TRUE(read_parts(session, {.node = "bare"})->section("status").child("node_state"));
  EXPECT_TRUE(read_parts(session, {.section = "nodes"})->section("nodes").child("node"));
  EXPECT_FALSE(read_parts(session, {.section = "rsc_defaults"})->section("rsc_defaults"));
  EXPECT_EQ(session.wholes, 0);
}

TEST(AttributeParts, AreNotGivenToAnotherNodeIfTheirIdIsUnusual) {
  cib::Document whole = cib::Document::parse(kWithAttributes).value();
  ExcerptSession session(whole);
  for (const char* id : {"other", "2"}) {
    whole.section("status").first_child().child("transient_attributes").attribute("id") = id;
    EXPECT_EQ(listed_attributes(read_parts(session, {.node = "*"}).value(), "*"),
              listed_attributes(whole, "*"));
  }
}

TEST(AttributeParts, NoOtherQueryPassesForOneOfThem) {
  for (const char* path : {"/cib/status/node_state", "/cib/status/node_state[@uname='n1']", "//nvpair",
                           "/cib/status/node_state[@uname='n1']/lrm",
                           "/cib/status/node_state[@uname='n1' or @id='2']/transient_attributes"})
    EXPECT_FALSE(cib::is_attribute_query({.xpath = path})) << path;
  for (const char* section : {"", "status", "configuration", "resources"})
    EXPECT_FALSE(cib::is_attribute_query({.section = section})) << section;
}

}  // namespace
}  // namespace systole::cli
