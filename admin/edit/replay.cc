#include "admin/edit/replay.h"

#include <algorithm>

#include "admin/edit/fit.h"
#include "admin/language/xml.h"
#include "cib/document/values.h"
#include "cib/rules/resolver.h"
#include "pengine/config/digest.h"
#include "report/status/resource_tree.h"

namespace systole::crm {
namespace {

using DigestParameters = std::map<std::string, std::string, std::less<>>;

DigestParameters as_map(const cib::rules::AttributeMap& parameters) {
  return {parameters.begin(), parameters.end()};
}

// Such as a monitor's OCF_CHECK_LEVEL.
void add_operation_parameters(pugi::xml_node primitive, pugi::xml_node entry, DigestParameters& parameters) {
  for (const pugi::xml_node op : primitive.child("operations").children("op")) {
    if (attr(op, "name") != attr(entry, "operation") ||
        cib::parse_operation_interval_ms(attr(op, "interval")) != entry.attribute("interval").as_llong())
      continue;
    for (const pugi::xml_node pair : op.child("instance_attributes").children("nvpair"))
      parameters[std::string(attr(pair, "name"))] = attr(pair, "value");
  }
}

// Whether the resource was started with other parameters than `configured`.
bool was_outdated(pugi::xml_node history, pugi::xml_node primitive, DigestParameters configured) {
  const pugi::xml_node last =
      history.find_child([](pugi::xml_node entry) { return attr(entry, "id").ends_with("_last_0"); });
  add_operation_parameters(primitive, last, configured);
  const std::string_view started = attr(last, "op-started-digest");
  return (started.empty() ? attr(last, "op-digest") : started) != pengine::op_digest(configured);
}

void restore_digests(pugi::xml_node original, pugi::xml_node history) {
  for (pugi::xml_node entry : history.children("lrm_rsc_op")) {
    const pugi::xml_node old = original.find_child_by_attribute("id", entry.attribute("id").value());
    for (const char* name : {"op-digest", "op-restart-digest", "op-started-digest"})
      if (old.attribute(name)) entry.append_copy(old.attribute(name));
  }
}

void add_secure_digests(pugi::xml_node history, pugi::xml_node primitive, const DigestParameters& before,
                        const DigestParameters& after, bool device) {
  std::string hidden = " ";
  DigestParameters open;
  for (const auto& [name, value] : after) {
    if (!before.contains(name) || before.at(name) != value)
      hidden += name + ' ';
    else if (!device || !name.starts_with("pcmk_"))
      open.emplace(name, value);
  }
  for (const pugi::xml_node entry : history.children("lrm_rsc_op")) {
    DigestParameters parameters = open;
    add_operation_parameters(primitive, entry, parameters);
    set_attr(entry, "op-secure-params", hidden);
    set_attr(entry, "op-secure-digest", pengine::op_digest(parameters));
  }
}

}  // namespace

void redact_for_replay(Redactor& redactor, cib::Document& input, LocalTime now) {
  const cib::Document original = input.clone();
  redactor.redact_tree(input.root());
  redactor.redact_repetitions(input.root());
  // The scheduler takes only a value that is masked whole for unchanged.
  walk(input.section("resources"), [](pugi::xml_node element) {
    if (name_of(element) == "nvpair" && attr(element, "value").find(kObscured) != std::string_view::npos)
      set_attr(element, "value", kObscured);
  });
  cib::rules::Resolver with_secrets(original.root(), now), without(input.root(), now);
  constexpr const char* kHistories = "status/node_state/lrm/lrm_resources/lrm_resource";
  const pugi::xpath_node_set before = original.root().select_nodes(kHistories),
                             after = input.root().select_nodes(kHistories);
  for (std::size_t i = 0; i < after.size(); ++i) {
    const pugi::xml_node history = after[i].node();
    const std::string node(attr(history.parent().parent().parent(), "uname"));
    const pugi::xml_node old = cli::find_resource(original, attr(history, "id")),
                         primitive = cli::find_resource(input, attr(history, "id"));
    if (!primitive) continue;
    const DigestParameters secret = as_map(with_secrets.parameters(old, node)),
                           masked = as_map(without.parameters(primitive, node));
    const bool operations_equal = same_tree(old.child("operations"), primitive.child("operations"));
    if (secret == masked && operations_equal)
      restore_digests(before[i].node(), history);
    else if (!was_outdated(before[i].node(), old, secret))
      add_secure_digests(history, primitive, secret, masked, attr(history, "class") == "stonith");
  }
}

}  // namespace systole::crm
