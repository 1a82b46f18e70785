#include "web/api/edits/protections.h"

#include <fmt/format.h>

#include "admin/edit/advised_monitors.h"
#include "admin/edit/configuration.h"
#include "admin/language/xml.h"
#include "admin/session/session.h"
#include "base/text.h"
#include "cib/document/values.h"
#include "cib/rules/resolver.h"

namespace systole::web {
namespace {

struct Protection {
  std::string_view property, fallback;
  std::string_view loss;

  bool holds(const cib::Document& document) const {
    const std::string value = cli::property(document, property, fallback);
    return !cib::is_false(value) && !equal_ignoring_case(value, "ignore");
  }
};

constexpr Protection kProtections[] = {
    {"stonith-enabled", "true",
     "This switches fencing off. The services of a node that stops answering are then started elsewhere "
     "while "
     "they may still run there, which can destroy data"},
    {"startup-fencing", "true",
     "This switches off the fencing of nodes that are absent when the cluster starts. Their services can "
     "then "
     "run twice"},
    {"no-quorum-policy", "stop",
     "This lets a partition without quorum run services. After a split, both sides can run them"},
    {"enable-acl", "false",
     "This switches access control off. Every member of haclient may then read and change everything"},
    {"examine-standbys", "true",
     "This switches off the examination of standbys. A node that lacks something then shows only in a "
     "failover"},
};

bool has_monitor(pugi::xml_node primitive) {
  pugi::xml_document copy;
  pugi::xml_node operations = copy.append_child("primitive").append_copy(primitive.child("operations"));
  for (const pugi::xml_node op : crm::elements(operations))
    if (cib::is_false(crm::attr(op, "enabled"))) operations.remove_child(op);
  return crm::names_monitor(copy.first_child());
}

}  // namespace

std::vector<std::string> lost_protections(const cib::Document& before, const cib::Document& after,
                                          LocalTime now) {
  std::vector<std::string> losses;
  for (const Protection& each : kProtections)
    if (each.holds(before) && !each.holds(after)) losses.emplace_back(each.loss);
  const crm::IdIndex earlier(before.section("configuration"));
  cib::rules::Resolver old_rules(before.root(), now), new_rules(after.root(), now);
  for (const pugi::xml_node object : crm::Configuration(after.root()).objects()) {
    // The cluster checks a fencing device by itself.
    if (crm::name_of(object) != "primitive" || crm::attr(object, "class") == "stonith") continue;
    const pugi::xml_node old = earlier.resource(crm::object_id(object));
    if (!old) continue;
    if (has_monitor(old) && !has_monitor(object) && !object.attribute("template"))
      losses.push_back(
          fmt::format("This ends the last monitor of {}. The cluster then does not notice when it fails",
                      crm::object_id(object)));
    if (!old_rules.meta(old).get("health-check").empty() &&
        new_rules.meta(object).get("health-check").empty())
      losses.push_back(
          fmt::format("This removes the health check of {}. The cluster then does not notice when it runs "
                      "and does not answer",
                      crm::object_id(object)));
  }
  return losses;
}

}  // namespace systole::web
