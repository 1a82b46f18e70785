// crm_resource --digests: the fingerprints of a resource's parameters, as its history has them.
#include <algorithm>

#include "admin/session/document_session.h"
#include "base/text.h"
#include "cib/document/values.h"
#include "cib/reading/nodes.h"
#include "cib/rules/resolver.h"
#include "cli/pacemaker/crm_resource.h"
#include "cli/tool/exit_codes.h"
#include "pengine/config/digest.h"
#include "report/status/cluster_view_parts.h"

namespace systole::cli {
namespace {

using DigestInput = std::map<std::string, std::string, std::less<>>;

void print_digest(Answer& answer, pugi::xml_node parent, const char* type, const char* meaning,
                  const DigestInput& parameters) {
  const std::string hash = pengine::op_digest(parameters);
  answer.text(fmt::format("{} ({} parameters)\n", hash, meaning));
  const pugi::xml_node digest = add(parent, "digest"), listed = add(digest, "parameters");
  set(digest, "type", type);
  set(digest, "hash", hash);
  for (const auto& [name, value] : parameters) set(listed, xml_id(name).c_str(), value);
}

// `listed` is an attribute of the history that names parameters.
DigestInput selected(DigestInput parameters, std::string_view listed, bool keep) {
  const auto names = split(listed);
  std::erase_if(parameters,
                [&](const auto& each) { return (std::ranges::count(names, each.first) > 0) != keep; });
  return parameters;
}

}  // namespace

int resource_digests(const ResourceCall& call, const std::string& /*command*/) {
  if (call.node.empty()) return call.answer.usage("--digests needs --node");
  const auto overrides = call.overrides();
  const auto document = call.session.document();
  if (!overrides || !document) return call.answer.fail(overrides ? document.error() : overrides.error());
  const pugi::xml_node primitive = find_resource(*document, call.resource);
  if (!primitive) return call.not_found();
  if (std::string_view(primitive.name()) != "primitive")
    return call.answer.fail(exit_status::kUnimplemented, "only a primitive has digests");
  const pugi::xml_node state = cib::node_state(*document, call.node);
  if (!state) return call.answer.fail(exit_status::kNoSuch, fmt::format("node '{}' not found", call.node));

  cib::rules::Resolver resolver(document->root(), local_time(call.context.now()));
  const cib::rules::AttributeMap configured = resolver.parameters(primitive, call.node);
  DigestInput all(configured.begin(), configured.end());
  for (const auto& [name, value] : *overrides) all[name] = value;
  // With an interval they are those of a monitor, whose timeout counts too.
  const auto given = overrides->find("CRM_meta_interval");
  const std::int64_t interval = given == overrides->end() ? 0 : cib::parse_int(given->second).value_or(0);
  if (interval > 0 && !all.contains("CRM_meta_timeout"))
    return call.answer.usage("CRM_meta_interval needs CRM_meta_timeout, in milliseconds");
  std::erase_if(all, [&](const auto& each) {
    return each.first.starts_with("CRM_meta_") && (interval == 0 || each.first != "CRM_meta_timeout");
  });

  const pugi::xml_node digests = add(call.answer.root(), "digests");
  set(digests, "resource", call.resource);
  set(digests, "node", call.node);
  set(digests, "task", interval > 0 ? "monitor" : "start");
  set(digests, "interval", fmt::format("{}ms", interval));
  print_digest(call.answer, digests, "all", "all", all);
  const pugi::xml_node last = state.child("lrm")
                                  .child("lrm_resources")
                                  .find_child_by_attribute("id", call.resource.c_str())
                                  .find_child_by_attribute("id", (call.resource + "_last_0").c_str());
  DigestInput open = selected(all, last.attribute("op-secure-params").value(), false);
  const bool device = agent_part(*document, primitive, "class") == "stonith";
  std::erase_if(open, [&](const auto& each) {
    return each.first == "CRM_meta_timeout" || (device && each.first.starts_with("pcmk_"));
  });
  print_digest(call.answer, digests, "nonprivate", "non-private", open);
  if (const pugi::xml_attribute restart = last.attribute("op-force-restart"))
    print_digest(call.answer, digests, "nonreloadable", "non-reloadable",
                 selected(all, restart.value(), true));
  return call.answer.finish();
}

}  // namespace systole::cli
