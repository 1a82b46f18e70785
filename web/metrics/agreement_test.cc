// On drawn CIBs with shared sets, templates, scores and rules, the status, the findings, the metrics and the
// resolver must give the values that the scheduler acts on.
#include <gmock/gmock.h>

#include <cstdlib>
#include <random>

#include "admin/findings/config/configuration.h"
#include "cib/rules/resolver.h"
#include "pengine/config/configuration.h"
#include "report/status/status.h"
#include "web/metrics/collectors.h"

namespace systole::web {
namespace {

constexpr WallTime kDrawnAt{Seconds(1'700'000'000)};  // In 2023.
constexpr const char* kDrawnPrimitives[] = {"plain", "modelled", "first", "second", "cloned"};

class DrawnCib {
 public:
  explicit DrawnCib(unsigned seed) : random_(seed) {}

  // Everything runs on n1 and has failed there once. Nothing has been probed on n2.
  std::string xml() {
    std::string text = R"(<cib have-quorum="1" dc-uuid="1"><configuration><crm_config>
      <cluster_property_set id="o"><nvpair id="o1" name="stonith-enabled" value="false"/></cluster_property_set>
      </crm_config><nodes>)";
    for (const int node : {1, 2})
      text += fmt::format(R"(<node id="{0}" uname="n{0}">{1}</node>)", node, sets("instance_attributes"));
    text += "</nodes><resources>" + resource("template", "model", kAgent);
    text += resource("primitive", "plain", kAgent);
    text += resource("primitive", "modelled", R"(template="model")");
    std::string members = resource("primitive", "first", kAgent);
    members += resource("primitive", "second", R"(template="model")");
    text += resource("group", "group", "", members);
    text += resource("clone", "clone", "", resource("primitive", "cloned", kAgent));
    text += R"(</resources><constraints>
      <rsc_colocation id="with" rsc="plain" with-rsc="clone" with-rsc-role="Promoted" score="5"/></constraints>)";
    text += "<rsc_defaults>" + sets("meta_attributes", true) + "</rsc_defaults></configuration><status>";
    std::string counts, histories;
    for (const char* id : kDrawnPrimitives) {
      counts += fmt::format(R"(<nvpair id="f-{0}" name="fail-count-{0}#monitor_5000" value="1"/>)", id);
      histories += fmt::format(R"(<lrm_resource id="{0}" {1}><lrm_rsc_op id="{0}_last_0" operation="start"
        transition-key="1:1:0:u" call-id="1" rc-code="0" op-status="0" interval="0"/></lrm_resource>)",
                               id, kAgent);
    }
    return text + fmt::format(R"(<node_state id="1" uname="n1" {0}><transient_attributes id="1">
      <instance_attributes id="private-1"><nvpair id="secret" name="b" value="private"/></instance_attributes>
      <instance_attributes id="status-1">{1}<nvpair id="t" name="{3}" value="transient"/></instance_attributes>
      </transient_attributes><lrm id="1"><lrm_resources>{2}</lrm_resources></lrm></node_state>
      <node_state id="2" uname="n2" {0}/></status></cib>)",
                              R"(in_ccm="true" crmd="online" join="member" expected="member")", counts,
                              histories, one_of({"a", "c"}));
  }

 private:
  static constexpr const char* kAgent = R"(class="ocf" provider="pacemaker" type="Dummy")";

  std::size_t below(std::size_t limit) { return random_() % limit; }
  std::string one_of(const std::vector<std::string>& choices) { return choices[below(choices.size())]; }
  std::string new_id() { return fmt::format("id{}", ++ids_); }

  std::string resource(const char* tag, const char* id, const char* agent, const std::string& members = "") {
    std::string inside;
    for (const char* set : {"meta_attributes", "instance_attributes", "utilization"}) inside += sets(set);
    return fmt::format(R"(<{0} id="{1}" {2}>{3}{4}</{0}>)", tag, id, agent, inside, members);
  }

  std::string rule(bool in_defaults) {
    std::vector<std::string> conditions{R"(date_expression operation="gt" start="2020-01-01")",
                                        R"(date_expression operation="gt" start="2030-01-01")",
                                        R"(expression attribute="#uname" operation="eq" value="n2")",
                                        R"(expression attribute="#uname" operation="ne" value="n2")",
                                        R"(expression attribute="b" operation="eq" value="private")",
                                        R"(expression attribute="a" operation="eq" value="transient")"};
    if (in_defaults) conditions.insert(conditions.end(), 3, R"(rsc_expression type="Dummy")");
    const std::string id = new_id();
    return fmt::format(R"(<rule id="{0}" score="1"><{1} id="{0}-1"/></rule>)", id, one_of(conditions));
  }

  std::string pair(const std::string& tag, const std::string& name) {
    std::vector<std::string>& earlier = earlier_[tag + name];
    if (!earlier.empty() && below(4) == 0) return fmt::format(R"(<nvpair id-ref="{}"/>)", one_of(earlier));
    const std::string value = name == "promotable"    ? one_of({"true", "no"})
                              : name == "target-role" ? one_of({"Started", "Stopped"})
                              : tag == "meta_attributes"
                                  ? one_of({"2", "3", "+7", "-1", "INFINITY", "+INFINITY", "#default"})
                                  : std::to_string(1 + below(99));
    return fmt::format(R"(<nvpair id="{}" name="{}" value="{}"/>)", earlier.emplace_back(new_id()), name,
                       value);
  }

  std::string sets(const std::string& tag, bool in_defaults = false) {
    const auto names = tag == "meta_attributes"
                           ? std::vector<std::string>{"migration-threshold", "target-role", "promotable"}
                           : std::vector<std::string>{"a", "b"};
    std::vector<std::string>& earlier = earlier_[tag];
    std::string text;
    for (std::size_t left = below(4); left > 0; --left) {
      if (!earlier.empty() && below(3) == 0) {
        text += fmt::format(R"(<{} id-ref="{}"/>)", tag, one_of(earlier));
        continue;
      }
      std::string inside = below(3) == 0 ? rule(in_defaults) : "";
      for (const std::string& name : names)
        if (below(2) == 0) inside += pair(tag, name);
      const std::string score = one_of({"", "", R"(score="5")", R"(score="-5")", R"(score="INFINITY")"});
      text +=
          fmt::format(R"(<{0} id="{1}" {2}>{3}</{0}>)", tag, earlier.emplace_back(new_id()), score, inside);
    }
    return text;
  }

  std::mt19937 random_;
  int ids_ = 0;
  std::map<std::string, std::vector<std::string>> earlier_;  // What an id-ref may name, by kind.
};

class Agreement {
 public:
  explicit Agreement(const cib::Document& document)
      : document_(document),
        scheduler_(pengine::engine::read_configuration(document, kDrawnAt)),
        resolver_(document.root(), kDrawnAt),
        status_(cib::parse_xml(cli::render_status({.document = &document, .now = kDrawnAt},
                                                  {.format = cli::StatusFormat::kXml}))
                    .value()) {
    Exposition out;
    collect_cib(out, document, pengine::cluster_status(document, kDrawnAt));
    metrics_ = out.text();
  }

  void check_resource(const char* id) {
    SCOPED_TRACE(id);
    const auto& definition = scheduler_.definition(scheduler_.find_resource(id));
    const pugi::xml_node element = cib::find_resource(document_, id);
    EXPECT_EQ(resolver_.meta(element), definition.meta);
    std::multiset<std::int64_t> amounts, needed;
    for (const auto& [name, value] : resolver_.utilization(element)) amounts.insert(std::stoi(value));
    for (const auto& [name, amount] : definition.utilization) needed.insert(amount);
    EXPECT_EQ(amounts, needed);
    const int threshold = definition.settings.migration_threshold;
    EXPECT_EQ(shown(fmt::format("//resource_history[@id='{}']/@migration-threshold", id)),
              std::to_string(threshold));
    EXPECT_EQ(shown(fmt::format("//resource[@id='{}']/@target_role", id)),
              definition.meta.get("target-role"));
    EXPECT_EQ(std::stod(sample(fmt::format(R"(migration_threshold{{node="n1",resource="{}"}})", id))),
              threshold);
  }

  void check_node(const pengine::engine::Node& node) const {
    for (const char* name : {"a", "b", "c"}) {
      const std::string_view value = node.attributes.get(name);
      const std::string path = fmt::format("//node[@name='{}']/attribute[@name='{}']", node.name, name);
      EXPECT_EQ(shown(path + "/@value"), value);
      EXPECT_EQ(shown("count(" + path + ")"), value.empty() ? "0" : "1");
      const std::string labels =
          fmt::format(R"(node_attributes{{name="{}",node="{}",value=")", name, node.name);
      EXPECT_EQ(sample(value.empty() ? labels : fmt::format("{}{}\"}}", labels, value)),
                value.empty() ? "" : "1");
    }
  }

  void check_parameters() {
    int actions = 0;
    for (const pengine::Action& action : pengine::schedule(document_, {.now = kDrawnAt}).graph.actions) {
      if (action.kind != pengine::Action::Kind::kResource) continue;
      ++actions;
      cib::rules::AttributeMap given;
      for (const auto& [name, value] : action.attributes)
        if (name == "a" || name == "b") given.emplace(name, value);
      EXPECT_EQ(resolver_.parameters(cib::find_resource(document_, action.resource), action.node), given)
          << action.key << " on " << action.node;
    }
    EXPECT_GT(actions, 0);
  }

  // Returns whether the clone is promotable.
  bool check_promotion() const {
    const bool promotable = scheduler_.arrangement(scheduler_.find_resource("clone")).promotable;
    EXPECT_EQ(shown("//clone/@multi_state"), promotable ? "true" : "false");
    EXPECT_EQ(cli::configuration_findings(document_, kDrawnAt).size(), promotable ? 0U : 1U);
    return promotable;
  }

  const pengine::engine::Configuration& scheduler() const { return scheduler_; }

 private:
  std::string shown(const std::string& xpath) const {
    return pugi::xpath_query(xpath.c_str()).evaluate_string(status_);
  }
  // The last word of the line that has this text; empty if none has.
  std::string sample(const std::string& series) const {
    const std::size_t at = metrics_.find(series);
    if (at == std::string::npos) return "";
    const std::size_t end = metrics_.find('\n', at), begin = metrics_.rfind(' ', end) + 1;
    return metrics_.substr(begin, end - begin);
  }

  const cib::Document& document_;
  pengine::engine::Configuration scheduler_;
  cib::rules::Resolver resolver_;
  pugi::xml_document status_;
  std::string metrics_;
};

// SYSTOLE_SEED=N begins with that seed.
TEST(Readers, AgreeWithTheSchedulerOnDrawnCibs) {
  constexpr unsigned kSeeds = 400;
  const char* given = std::getenv("SYSTOLE_SEED");
  const unsigned first = given != nullptr ? static_cast<unsigned>(std::stoul(given)) : 1;
  unsigned promotable = 0;
  for (unsigned seed = first; seed < first + kSeeds; ++seed) {
    const std::string xml = DrawnCib(seed).xml();
    const cib::Document document = cib::Document::parse(xml).value();
    Agreement agreement(document);
    for (const char* id : kDrawnPrimitives) agreement.check_resource(id);
    for (const auto& node : agreement.scheduler().nodes) agreement.check_node(node);
    agreement.check_parameters();
    promotable += agreement.check_promotion() ? 1 : 0;
    ASSERT_FALSE(HasFailure()) << "SYSTOLE_SEED=" << seed << "\n" << xml;
  }
  EXPECT_GT(promotable, kSeeds / 10);
  EXPECT_LT(promotable, kSeeds * 9 / 10);
}

}  // namespace
}  // namespace systole::web
