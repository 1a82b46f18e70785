// The rarer forms of crmsh's grammar, and text as it is pasted or saved elsewhere.
#include <gmock/gmock.h>

#include <random>

#include "admin/language/format.h"
#include "admin/language/parse.h"
#include "admin/language/text.h"
#include "admin/language/xml.h"
#include "cib/document.h"

namespace systole::crm {
namespace {

using testing::HasSubstr;

Result<Object> first_object(std::string_view bytes) {
  return decode_text(bytes).and_then(
      [](const std::string& text) { return parse_line(logical_lines(text).at(0)); });
}

// On one line, as `show` prints it.
std::string shown_again(std::string_view bytes) {
  const auto object = first_object(bytes);
  if (!object) return "ERROR " + object.error().message;
  pugi::xml_document document;
  const auto node = add_child(document, object->kind->section.empty() ? "x" : object->kind->section)
                        .append_copy(object->node());
  return format_object(node, {object->given_ids, true});
}

std::string stored(std::string_view bytes) {
  const auto object = first_object(bytes);
  return object ? cib::to_xml(object->node()) : "ERROR " + object.error().message;
}

std::string warnings_of(std::string_view bytes) { return join(first_object(bytes).value().warnings, "\n"); }

TEST(Grammar, IsShownAsItWasWritten) {
  for (
      const char* text :
      {R"(alert a "/x y" description=d attributes k=v meta timeout=5s select nodes fencing attributes { standby #health } to r1 attributes b=1 to "a@b")",
       R"(alert a "/x" to { r meta timeout=3 } meta timeout=5)",
       R"(bundle b podman image="r/i:1" replicas=3 network control-port=1 port-mapping port=80 port-mapping range=1-2 storage storage-mapping source-dir="/a" target-dir="/b" meta priority=1 primitive p)",
       "role r description=all read description=why xpath:/cib deny type:nvpair attr:value",
       "acl_target john.doe@corp r1 r2", "acl_group 1000 name=ops r",
       "primitive p Dummy params $vip:ip=1 @other @other:name", "primitive p systemd:a@b:c",
       "primitive p Dummy op start $id=s interval=0", "location l a rule 1: x eq param{y} and z ne meta{q}",
       "location l /!health-.*/ rule #health-azure: defined #uname", "location l { ( a b ) c } 5: n1",
       "colocation c inf: a:0 b:1", "order o a b ( sequential=true c d )",
       "order o ( ordering=listed a b ) c", "tag t: description=d a",
       "property s: rule date spec weekdays=6-7 $night:batch-limit=1", "# one\n#-- two --\ngroup g a b"})
    EXPECT_EQ(shown_again(text), text);
}

TEST(Grammar, AMetaAttributeInAnotherPlaceIsAWarning) {
  for (const char* text : {"primitive a Dummy op monitor interval=10s target-role=Stopped",
                           "primitive a Dummy op start op_meta is-managed=false",
                           "primitive a @t op start priority=1", "primitive a Dummy migration-threshold=2",
                           "rsc_template a Dummy params resource-stickiness=1", "group g a b priority=1"})
    EXPECT_THAT(warnings_of(text), HasSubstr("write `meta` before it")) << text;
  for (const char* text :
       {"primitive a Dummy op monitor interval=10s OCF_CHECK_LEVEL=10 meta target-role=Stopped",
        "primitive f stonith:fence_scsi params priority=1 provides=unfencing",
        "primitive c lxc params container=web"})
    EXPECT_EQ(warnings_of(text), "") << text;
}

TEST(Grammar, OlderAndShorterFormsMeanTheSame) {
  const std::pair<const char*, const char*> forms[] = {
      {"location l a rule \\#uname eq n1", "location l a rule inf: #uname eq n1"},
      {"location l a mandatory: n1", "location l a inf: n1"},
      {"location l a rule $role=master advisory: date lt end=2030-01-01",
       "location l a rule $role=Master 0: date lt 2030-01-01"},
      {"location l a rule 1: date in start=2030-01-01 duration hours=4",
       "location l a rule 1: date in start=2030-01-01 hours=4"},
      {"location l a rule 1: date date_spec yearsdays=1-3", "location l a rule 1: date spec yeardays=1-3"},
      {"colocation c Mandatory: a b", "colocation c inf: a b"},
      {"order o advisory: a b symmetrical=No", "order o Optional: a b symmetrical=false"},
      {"order o : a b", "order o a b"},
      {"order o (a b) require-all=false", "order o [ a b ]"},
      {"PRIMITIVE p ocf::heartbeat:Dummy OP monitor role=slave interval=1",
       "primitive p Dummy op monitor role=Slave interval=1"},
      {"primitive p Dummy op start requires=nothing",
       "primitive p Dummy op start interval=0s meta requires=nothing"},
      {"primitive p Dummy op stop rule #uname eq n x=1",
       "primitive p Dummy op stop interval=0s op_params rule #uname eq n x=1"},
      {"primitive p Dummy params a=b\\ c d=\\\"", "primitive p Dummy params a=\"b c\" d='\"'"},
      {"op_defaults op-options timeout=120", "op_defaults op-options: timeout=120"},
      {"node $id=\"7\" n:normal", "node 7: n"},
      {"user bob role:a role:b", "acl_target bob a b"},
      {"role r read cib write status", "role r read xpath:/cib write xpath:/cib/status"},
      {"role r write meta:a:target-role",
       R"(role r write "xpath://primitive[@id='a']/meta_attributes/nvpair[@name='target-role']")"},
      {"role r read xpath://node[@uname='n1']", R"(role r read "xpath://node[@uname='n1']")"},
      {"role r read tag:group ref:g", R"(role r read "xpath://group[@id='g']")"}};
  for (const auto& [form, meaning] : forms) EXPECT_EQ(shown_again(form), meaning) << form;
}

TEST(Grammar, WhatMayBeASlipIsWarnedOf) {
  const std::pair<const char*, const char*> cases[] = {
      {"primitive p Dummy params list=a b", "p: b has no value"},
      {"primitive p Dummy params a=1 a=2", "a is given twice"},
      {"primitive p Dummy op monitor timeout=5", "no interval"},
      {"clone c p clone-max=2", "write `meta` before it"},
      {"location l a rule 1: uname eq n1", "the node's name is #uname"},
      {"op_defaults op-options timeout=1", "write it with a colon"},
      {"primitive p Dummy params a=\"x\u00a0y\"", "no-break"},
      {"primitive p Dummy params a=\"\u2013p 1\"", "typographic dash"}};
  for (const auto& [text, says] : cases) EXPECT_THAT(warnings_of(text), HasSubstr(says)) << text;
  EXPECT_THAT(stored("primitive p Dummy params a=1 a=2"), HasSubstr("value=\"1\""));
}

TEST(Grammar, SlipsAreRefusedAtTheirLineAndWord) {
  const std::pair<const char*, const char*> cases[] = {
      {"primitive p Dummy \\\n params a=1 \\\n mtea b=1 \\\n op start",
       "line 3: syntax in primitive: not understood near <mtea>; did you mean meta?"},
      {"\n\norder o Mandatroy: a b",
       "line 3: syntax in order: expected Mandatory:, Optional:, Serialize: or a score near <Mandatroy:>; "
       "did you mean Mandatory?"},
      {"colocation c inf: a \\\n b:Mastr c", "line 2: syntax in colocation: Invalid role 'Mastr'"},
      {"location l a rule -imf: defined x", "did you mean -inf?"},
      {"locaton l a 1: n", "did you mean location?"},
      {"property maintenance-mode true", "not understood"},
      {"property maintenance-mode batch-limit=1", "expected maintenance-mode=VALUE"},
      {"property rule date in start=2030-01-01 hour=4 batch-limit=1", "did you mean hours?"},
      {"property rule date in start=2030-01-01 edn=2031-01-01 batch-limit=1", "did you mean end?"},
      {"property rule date spec hours=1 weekday=2 batch-limit=1", "did you mean weekdays?"},
      {"primitive p Dummy meta target-role Stopped", "expected target-role=VALUE"},
      {"primitive p Dummy params a = 1", "without blanks"},
      {"primitive p Dummy params a=1 \\\ngroup g p", "backslash by mistake"},
      {"primitive p Dummy op start timeout=1 timeout=2", "given twice"},
      {"op monitor interval=1", "lack its backslash"},
      {"group g a b op monitor interval=1", "syntax in group"},
      {"bundle b docker imge=x", "did you mean image?"},
      {"primitive p Dummy @", "near <@>"},
      {"bundle b docker image=x primitive p Description=x", "near <Description=x>"},
      {"bundle b network", "docker, podman or rkt"},
      {"alert a /x to { r", "'}'"},
      {"role r read xpath:/a xpath:/b", "its own read"},
      {"role r read staus", "did you mean status?"},
      {"user bob read cib", "define a role"},
      {"primitive p Dummy params $id=x a=1 meta $id=x b=1", "used twice"}};
  for (const auto& [text, says] : cases)
    EXPECT_THAT(stored(text), testing::AllOf(testing::StartsWith("ERROR"), HasSubstr(says))) << text;
}

TEST(PastedText, MeansWhatItsPlainFormMeans) {
  const std::string plain = stored("primitive p Dummy params a=\"x y\" b=-1 meta target-role=Stopped");
  for (const char* text :
       {"\ufeffprimitive p Dummy \\\r\n\tparams a=\"x y\" b=-1 \\\r\n\tmeta target-role=Stopped\r\n",
        "primitive p Dummy \\\r params a=\"x y\" b=-1 \\\r meta target-role=Stopped\r",
        ("primitive\u00a0p\u00a0Dummy\u00a0\\\u00a0\n\u00a0\u00a0params\u00a0a=\"x\u00a0y\"\u00a0b=-1 meta "
         "target-role=Stopped"),
        "primitive p Dummy params a=\u201dx y\u2033 b=\u20131 meta target\u2011role=\u2018Stopped\u2019",
        "primitive p Dum\u200bmy params a=\u201cx y\" b=\u22121 meta target-role=Stopped\u200b",
        "primitive p Dummy \\ \n\n  params a=\"x y\" b=-1 \\\n\n  meta target-role=Stopped\n",
        "primitive p Dummy \\ params a=\"x y\" b=-1 \\ meta target-role=Stopped",
        "primitive p Dummy params a=\"x \\\ny\" b=-1\\\nmeta target-role=Stop\\\nped"})
    EXPECT_EQ(stored(text), plain) << text;
  std::string utf16 = "\xff\xfe";
  for (const char c : std::string("primitive p Dummy params a=\"x y\" b=-1 meta target-role=Stopped\r\n"))
    utf16 += {c, '\0'};
  EXPECT_EQ(stored(utf16), plain);
}

TEST(PastedText, ACommentedOutLineWithinAStatementIsAComment) {
  EXPECT_EQ(shown_again("primitive p Dummy \\\n#  op start \\\n  params a=1"),
            "#  op start \\\nprimitive p Dummy params a=1");
  EXPECT_EQ(shown_again("location l a rule 1: \\\n#uname eq n1"), "location l a rule 1: #uname eq n1");
}

TEST(PastedText, OtherEncodingsAreRefusedWithTheirPlace) {
  EXPECT_THAT(stored("# ok\nprimitive p Dummy description=caf\xe9\n"),
              HasSubstr("line 2, column 34: byte 0xe9 is not UTF-8"));
  EXPECT_THAT(stored(std::string("p\0r\0", 4)), HasSubstr("line 1, column 2: NUL"));
  EXPECT_THAT(stored("primitive \x1b[0m"), HasSubstr("control character 0x1b"));
}

TEST(PastedText, AnyValueIsShownSoThatItIsReadBack) {
  const Words signs = {"a",      " ",      "\\",     "\"", "'",  "#",      "=", "\u00a0", "\u2013",
                       "\u201c", "\u2019", "\u200b", "\t", "\n", "\u00e9", "$", "-"};
  std::mt19937 dice(1);
  for (int i = 0; i < 400; ++i) {
    std::string value;
    for (auto length = dice() % 6; length > 0; --length) value += signs[dice() % signs.size()];
    const auto object =
        parse_object({"primitive", "p", "Dummy", "description=" + value, "params", "v=" + value, "w=1"});
    ASSERT_TRUE(object);
    ASSERT_EQ(stored(format_object(object->node())), cib::to_xml(object->node()))
        << format_object(object->node());
  }
}

TEST(Limits, AreRefusedByName) {
  std::string words = "tag t:", nested = "xml <rule>";
  for (std::size_t i = 0; i < kMaxWords; ++i) words += " a";
  for (int i = 0; i < cib::kMaxDepth; ++i) nested += "<rule>";
  EXPECT_THAT(stored(words), HasSubstr("limit of 10000 words"));
  EXPECT_THAT(stored("primitive p Dummy a=" + std::string(kMaxStatement, 'x')), HasSubstr("limit of 4 MiB"));
  EXPECT_THAT(stored(nested), HasSubstr("200"));
}

}  // namespace
}  // namespace systole::crm
