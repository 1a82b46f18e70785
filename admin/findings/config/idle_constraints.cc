#include "admin/findings/config/idle_constraints.h"

#include <fmt/format.h>
#include <map>
#include <set>

#include "admin/edit/configuration.h"
#include "admin/language/xml.h"
#include "base/shell_quoted.h"
#include "cib/document/configuration_index.h"
#include "cib/document/fail_counts.h"
#include "cib/document/values.h"
#include "report/format/output.h"
#include "report/status/resource_tree.h"

namespace systole::cli {
namespace {

using crm::attr;
using crm::name_of;

// A resource as a constraint names it.
struct NamedResource {
  pugi::xml_node resource;  // Null if the name is not a resource's.
  std::string_view manner;  // Its role, or its action in an order.
};
struct NamedPair {
  NamedResource first, second;
};

// Null unless both are members of one group.
pugi::xml_node shared_group(const NamedPair& pair) {
  const pugi::xml_node group = pair.first.resource.parent();
  return name_of(group) == "group" && group == pair.second.resource.parent() ? group : pugi::xml_node();
}

bool is_listed_before(pugi::xml_node earlier, pugi::xml_node later) {
  while (earlier && earlier != later) earlier = earlier.next_sibling();
  return !earlier.empty();
}

class IdleConstraints {
 public:
  IdleConstraints(const cib::Document& document, LocalTime now)
      : resolver_(document.root(), now),
        ids_(document.section("configuration")),
        index_(document.section("configuration")) {}

  // The first objection; empty if there is none.
  std::string objection(pugi::xml_node constraint) {
    if (name_of(constraint) == "rsc_ticket") return {};  // It holds for the whole resource then.
    if (std::string text = against_monitors(constraint); !text.empty()) return text;
    read(constraint);
    for (const NamedResource& each : named_)
      if (lacks_promotion(each))
        return fmt::format(
            "it applies \"{}\" to {}, which is not a promotable clone{}", each.manner,
            attr(each.resource, "id"),
            attr(constraint, "then") == attr(each.resource, "id") && !constraint.attribute("then-action")
                ? " (without an action of its own, it takes that of the first resource)"
                : "");
    for (const NamedPair& pair : pairs_) {
      if (!pair.first.resource || !pair.second.resource) continue;
      std::string text = name_of(constraint) == "rsc_order" ? against_order(constraint, pair)
                                                            : against_colocation(constraint, pair);
      if (!text.empty()) return text;
    }
    return {};
  }

 private:
  bool has_monitor(pugi::xml_node primitive, std::string_view operation) {
    for (const pugi::xml_node owner : {primitive, index_.template_of(primitive)}) {
      for (const pugi::xml_node op : index_.operations(owner)) {
        const auto interval = cib::parse_duration(attr(op, "interval"));
        if (interval && operation == fmt::format("{}_{}", attr(op, "name"), interval->count())) return true;
      }
    }
    return false;
  }

  // The name of a fail count holds the monitor's interval, so a change of the interval disarms the rule.
  std::string against_monitors(pugi::xml_node constraint) {
    for (const pugi::xpath_node& name : constraint.select_nodes(".//expression/@attribute")) {
      const auto failure = cib::failure_attribute(name.attribute().value());
      if (!failure || !failure->operation.starts_with("monitor_") || failure->operation == "monitor_0")
        continue;
      const pugi::xml_node resource = ids_.resource(std::string(failure->resource));
      if (name_of(resource) == "primitive" && !has_monitor(resource, failure->operation))
        return fmt::format("it reads {}, but {} has no monitor with that interval in milliseconds",
                           name.attribute().value(), failure->resource);
    }
    return {};
  }

  NamedResource name(std::string_view id, std::string_view manner) {
    return named_.emplace_back(NamedResource{ids_.resource(std::string(id)), manner});
  }

  void read(pugi::xml_node constraint) {
    named_.clear();
    pairs_.clear();
    if (name_of(constraint) == "rsc_order") {
      const char* action = constraint.attribute("first-action").as_string("start");
      pairs_.push_back(
          {name(attr(constraint, "first"), action),
           name(attr(constraint, "then"), constraint.attribute("then-action").as_string(action))});
    } else {
      pairs_.push_back(
          {name(attr(constraint, "rsc"),
                constraint.attribute("rsc-role").as_string(constraint.attribute("role").value())),
           name(attr(constraint, "with-rsc"), attr(constraint, "with-rsc-role"))});
    }
    for (const pugi::xml_node rule : constraint.children("rule"))
      name(attr(constraint, "rsc"), attr(rule, "role"));
    for (const pugi::xml_node set : constraint.children("resource_set")) read_set(constraint, set);
  }

  void read_set(pugi::xml_node constraint, pugi::xml_node set) {
    const bool orders = name_of(constraint) == "rsc_order";
    const bool chain =
        (orders || name_of(constraint) == "rsc_colocation") && !cib::is_false(attr(set, "sequential"));
    NamedResource previous;
    for (const pugi::xml_node member : set.children("resource_ref")) {
      const NamedResource next =
          name(attr(member, "id"), orders ? set.attribute("action").as_string("start") : attr(set, "role"));
      if (chain) pairs_.push_back({std::exchange(previous, next), next});
    }
  }

  bool lacks_promotion(const NamedResource& each) {
    constexpr std::string_view kOfPromotables[] = {"Promoted", "Master", "promote", "demote"};
    return each.resource && std::ranges::count(kOfPromotables, each.manner) > 0 &&
           !may_be_promoted(resolver_, each.resource);
  }

  bool is_set_off(pugi::xml_node group, std::string_view option) {
    return cib::is_false(resolver_.meta(group).get(option));
  }

  // A resource that is ordered before itself is reported by the scheduler.
  std::string against_order(pugi::xml_node constraint, const NamedPair& pair) {
    const auto& [first, then] = pair;
    if (attr(constraint, "kind") == "Serialize" || first.manner != then.manner ||
        first.resource == then.resource)
      return {};
    const bool starts = first.manner == "start";
    const pugi::xml_node group = shared_group(pair);
    if (!group || (!starts && first.manner != "stop") || is_set_off(group, "ordered") ||
        is_listed_before(first.resource, then.resource) == starts)
      return {};
    return fmt::format("it {0}s {1} before {2}, but their group {3} {0}s {2} first", first.manner,
                       attr(first.resource, "id"), attr(then.resource, "id"), attr(group, "id"));
  }

  std::string against_earlier_colocation(pugi::xml_node constraint, const NamedPair& pair) {
    const int score = cib::parse_score(attr(constraint, "score"), 0);
    if (std::abs(score) < cib::kInfiniteScore) return {};
    const auto side = [&](const NamedResource& each) {
      return fmt::format("{} {} {}", attr(each.resource, "id"), each.manner == "Started" ? "" : each.manner,
                         constraint.attribute("node-attribute").as_string("#uname"));
    };
    const pugi::xml_node earlier =
        mandatory_.try_emplace({side(pair.first), side(pair.second)}, constraint).first->second;
    if (cib::parse_score(attr(earlier, "score"), 0) == score) return {};
    return fmt::format("it keeps {} {} {}, but {} demands the opposite, so one of them may not run",
                       attr(pair.first.resource, "id"), score > 0 ? "with" : "away from",
                       attr(pair.second.resource, "id"), attr(earlier, "id"));
  }

  std::string against_colocation(pugi::xml_node constraint, const NamedPair& pair) {
    const std::string_view id = attr(pair.first.resource, "id");
    if (pair.first.resource == pair.second.resource)
      return fmt::format("it colocates {} with itself, which has no effect", id);
    if (std::string text = against_earlier_colocation(constraint, pair); !text.empty()) return text;
    const pugi::xml_node group = shared_group(pair);
    if (!group || cib::parse_score(attr(constraint, "score"), 0) >= 0 || is_set_off(group, "collocated"))
      return {};
    return fmt::format(
        "it keeps {} away from {}, but their group {} can run only on one node, so one of them may not start",
        id, attr(pair.second.resource, "id"), attr(group, "id"));
  }

  cib::rules::Resolver resolver_;
  crm::IdIndex ids_;
  cib::ConfigurationIndex index_;
  std::vector<NamedResource> named_;  // Of the constraint that is being judged.
  std::vector<NamedPair> pairs_;
  std::map<std::set<std::string>, pugi::xml_node> mandatory_;  // The first such colocation of two resources.
};

}  // namespace

bool may_be_promoted(cib::rules::Resolver& resolver, pugi::xml_node resource) {
  const pugi::xml_node top = top_resource(resource);
  if (name_of(top) != "clone") return name_of(top) == "master" || name_of(top) == "bundle";
  return cib::is_true(resolver.meta(top).get("promotable"));
}

Findings idle_constraint_findings(const cib::Document& document, LocalTime now) {
  const pugi::xml_node constraints = document.section("constraints");
  if (!constraints.first_child()) return {};
  IdleConstraints idle(document, now);
  Findings findings;
  for (const pugi::xml_node constraint : crm::elements(constraints)) {
    const std::string text = idle.objection(constraint), id(attr(constraint, "id"));
    if (text.empty()) continue;
    findings.push_back({Finding::Grade::kNote, "config",
                        printable(fmt::format("constraint {} does not work as it is written: {}", id, text)),
                        printable("correct it, or: crm configure delete " + shell_quoted(id)),
                        Finding::Kind::kIdleConstraint, id});
  }
  return findings;
}

}  // namespace systole::cli
