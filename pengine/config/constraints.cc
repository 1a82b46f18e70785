// Constraints: tags, templates and resource sets are expanded to pairs, and rules to scores.
#include <fmt/format.h>

#include "base/mutation.h"
#include "base/pattern.h"
#include "base/text.h"
#include "cib/document/values.h"
#include "pengine/config/operations.h"
#include "pengine/config/reader.h"

namespace systole::pengine::engine {
namespace {

using Members = std::vector<ResourceId>;

struct ResourceSet {
  pugi::xml_node xml;
  Members members;
  bool sequential = true;

  // Who takes part in a relation with another set: of a chain only one end.
  Members head() const { return sequential ? Members{members.front()} : members; }
  Members tail() const { return sequential ? Members{members.back()} : members; }
};

Role constraint_role(std::string_view text) {
  const Role role = role_from(text);
  return role == Role::kStarted ? Role::kUnknown : role;
}

class ConstraintReader {
 public:
  explicit ConstraintReader(Reading& reading) : reading_(reading), config_(reading.config) {}

  void read(pugi::xml_node xml) {
    xml_ = xml;
    id_ = xml.attribute("id").value();
    const std::string_view tag = xml.name();
    if (tag == "rsc_location") read_location();
    if (tag == "rsc_colocation") read_colocation();
    if (tag == "rsc_order") read_order();
    if (tag == "rsc_ticket") read_ticket();
  }

 private:
  std::string_view text(const char* name) const { return xml_.attribute(name).value(); }
  void reject(std::string_view why) {
    reading_.error(fmt::format("Constraint '{}' is ignored: {}", id_, why));
  }

  // A location that names nothing usable does no harm, and leaves the configuration valid.
  void report_unknown(std::string_view outcome, std::string_view name) {
    const std::string message = fmt::format("Constraint '{}' is {}: {}", id_, outcome, unknown(name));
    std::string_view(xml_.name()) == "rsc_location" ? reading_.warning(message) : reading_.error(message);
  }

  // Adds what the name stands for. False if it is no resource, tag or template.
  bool expand(std::string_view name, Members& out) {
    if (const auto found = config_.resource_ids.find(name); found != config_.resource_ids.end()) {
      out.push_back(found->second);
      return true;
    }
    const auto alias = reading_.aliases.find(name);
    if (alias == reading_.aliases.end()) return reading_.leaves_out(name) || expand_cloned(name, out);
    for (const std::string& each : alias->second)
      if (const auto found = config_.resource_ids.find(each); found != config_.resource_ids.end())
        out.push_back(found->second);
    return true;
  }

  // Once an anonymous clone has run, the history knows its instances by the name of what is cloned.
  bool expand_cloned(std::string_view name, Members& out) {
    const ResourceId instance = config_.find_resource(name);
    if (!instance || !config_.anonymous(instance)) return false;
    config_.reads_history = true;
    const std::string id(name);
    const auto has_history = [&](pugi::xml_node state) {
      return state.child("lrm").child("lrm_resources").find_child_by_attribute("id", id.c_str());
    };
    if (!reading_.cib.child("status").find_child(has_history)) return false;
    out.push_back(config_[instance].clone);
    return true;
  }

  std::string unknown(std::string_view name) const {
    const ResourceId instance = config_.find_resource(name);
    if (!instance) return fmt::format("there is no resource '{}'", name);
    return fmt::format("'{}' is inside {}; name that instead", name, config_[config_[instance].top].id);
  }

  Members named(const char* attribute) {
    Members members;
    if (text(attribute).empty())
      reject(fmt::format("it has no {}", attribute));
    else if (!expand(text(attribute), members))
      report_unknown("ignored", text(attribute));
    return members;
  }

  std::vector<ResourceSet> sets() {
    std::vector<ResourceSet> all;
    for (const pugi::xml_node child : xml_.children("resource_set")) {
      ResourceSet set{.xml = reading_.references.resolve(child)};
      set.sequential = !cib::is_false(set.xml.attribute("sequential").value());
      for (const pugi::xml_node ref : set.xml.children("resource_ref")) {
        const std::string_view name = ref.attribute("id").value();
        if (expand(name, set.members)) continue;
        report_unknown("cut short", name);
        if (!set.members.empty()) all.push_back(std::move(set));
        return all;
      }
      if (!set.members.empty()) all.push_back(std::move(set));
    }
    return all;
  }

  // Sets multiply.
  bool affordable(std::size_t pairs) {
    constexpr std::size_t kMostPairs = 500'000;
    if (config_.orders.size() + config_.colocations.size() + pairs <= kMostPairs) return true;
    reject(fmt::format("the constraints would relate more than {} pairs of resources", kMostPairs));
    return false;
  }

  template <class Add>
  void each_pair(const Members& left, const Members& right, Add add) {
    if (!affordable(left.size() * right.size())) return;
    for (const ResourceId a : left)
      for (const ResourceId b : right) add(a, b);
  }

  // Each member with the next one, or with all later ones.
  template <class Add>
  void each_step(const Members& members, bool all_later, Add add) {
    if (!affordable(all_later ? members.size() * members.size() / 2 : members.size())) return;
    for (std::size_t later = 1; later < members.size(); ++later)
      for (std::size_t earlier = all_later ? 0 : later - 1; earlier < later; ++earlier)
        add(members[earlier], members[later]);
  }

  void read_location() {
    rules_.clear();
    for (const pugi::xml_node rule : xml_.children("rule"))
      rules_.push_back(parse_rule(rule, &reading_.references));
    if (xml_.child("resource_set")) {
      for (const ResourceSet& set : sets())
        for (const ResourceId id : set.members) locate(id, set.xml.attribute("role").value(), nullptr);
    } else if (const std::string_view pattern = text("rsc-pattern"); !pattern.empty()) {
      locate_matching(pattern);
    } else {
      for (const ResourceId id : named("rsc")) locate(id, "", nullptr);
    }
  }

  void locate_matching(std::string_view source) {
    const bool inverted = source.starts_with('!');
    const Pattern pattern(source.substr(inverted ? 1 : 0));
    if (!pattern.valid())
      return reject(fmt::format("rsc-pattern '{}' is not a usable regular expression", source));
    for (const ResourceId id : config_.roots) {
      const std::vector<std::string> matches = pattern.match(config_[id].id);
      if (matches.empty() == inverted) locate(id, "", inverted ? nullptr : &matches);
    }
  }

  void locate(ResourceId resource, std::string_view role, const std::vector<std::string>* matches) {
    if (role.empty()) role = text("role");
    Location location{.id = id_, .resource = resource};
    if (text("resource-discovery") == "never" && !mutation("discovery-ignored"))
      location.discovery = Discovery::kNever;
    if (text("resource-discovery") == "exclusive") location.discovery = Discovery::kExclusive;
    const auto add = [&](Location added, std::string_view role_text) {
      if (!role_text.empty() && role_from(role_text) == Role::kUnknown)
        return reject(fmt::format("'{}' is no role", role_text));
      if (role_from(role_text) == Role::kPromoted) added.role = Role::kPromoted;
      config_.locations.push_back(std::move(added));
    };
    if (!text("node").empty() && !text("score").empty()) {
      const NodeId node = config_.find_node(text("node"));
      if (!node)
        return reading_.warning(
            fmt::format("Constraint '{}' is ignored: there is no node '{}'", id_, text("node")));
      location.scores.push_back({node, parse_score(text("score"))});
      return add(std::move(location), role);
    }
    if (rules_.empty()) return reject("it needs a node and a score, or a rule");
    for (const Rule& rule : rules_) {
      location.rule = rule.id;
      location.scores = rule_scores(rule, resource, matches);
      add(location, rule.role.empty() ? role : std::string_view(rule.role));
    }
  }

  std::vector<NodeScore> rule_scores(const Rule& rule, ResourceId resource,
                                     const std::vector<std::string>* matches) {
    const std::string attribute =
        matches ? with_matches(rule.score_attribute, *matches) : rule.score_attribute;
    const bool reads_parameters = mentions_parameters(rule);
    const int fixed = parse_score(rule.score);
    RuleInput input = reading_.rule_input();
    AttributeMap own;
    input.matches = matches;
    input.rsc_meta = &config_.definition(resource).meta;
    input.rsc_parameters = &own;
    std::vector<NodeScore> scores;
    for (const NodeId node : config_.nodes.ids()) {
      input.node_attributes = &config_[node].attributes;
      if (reads_parameters) own = parameters(config_, resource, node);
      if (!evaluate(rule, input)) continue;
      const bool by_attribute = rule.score.empty() && !attribute.empty();
      const bool defined = by_attribute && input.node_attributes->contains(attribute);
      scores.push_back({node, defined        ? parse_score(input.node_attributes->get(attribute))
                              : by_attribute ? -kInfinity
                                             : fixed});
    }
    return scores;
  }

  static bool mentions_parameters(const Rule& rule) {
    return rule.value_source == "param" || std::ranges::any_of(rule.children, mentions_parameters);
  }

  void colocate(ResourceId dependent, std::string_view dependent_role, ResourceId primary,
                std::string_view primary_role, int score) {
    if (score == 0 || dependent == primary || (score == -kInfinity && mutation("apart-dropped"))) return;
    const std::string_view attribute = text("node-attribute");
    config_.colocations.push_back(
        {id_, dependent, primary, constraint_role(dependent_role), constraint_role(primary_role), score,
         std::string(attribute == "#uname" ? "" : attribute),
         cib::parse_boolean(text("influence")).value_or(config_.settings(dependent).critical)});
  }

  void colocate_within(const ResourceSet& set, int score) {
    if (!set.sequential) return;
    score = parse_score(set.xml.attribute("score").value(), score);
    const std::string_view role = set.xml.attribute("role").value();
    const bool listed = std::string_view(set.xml.attribute("ordering").value()) == "listed";
    // Being together carries along a chain; being apart does not.
    each_step(set.members, score < 0, [&](ResourceId earlier, ResourceId later) {
      colocate(listed ? earlier : later, role, listed ? later : earlier, role, score);
    });
  }

  void read_colocation() {
    const int score = parse_score(text("score"));
    if (!xml_.child("resource_set")) {
      const Members dependents = named("rsc"), primaries = named("with-rsc");
      if (dependents.size() > 1 && primaries.size() > 1)
        return reject("only one side may be a tag or a template");
      return each_pair(dependents, primaries, [&](ResourceId a, ResourceId b) {
        colocate(a, text("rsc-role"), b, text("with-rsc-role"), score);
      });
    }
    const std::vector<ResourceSet> all = sets();
    for (std::size_t i = 0; i < all.size(); ++i) {
      colocate_within(all[i], score);
      if (i == 0) continue;
      each_pair(all[i - 1].head(), all[i].tail(), [&](ResourceId a, ResourceId b) {
        colocate(a, all[i - 1].xml.attribute("role").value(), b, all[i].xml.attribute("role").value(), score);
      });
    }
  }

  OrderKind order_kind(pugi::xml_node xml, OrderKind fallback) {
    const std::string_view kind = xml.attribute("kind").value(), score = xml.attribute("score").value();
    if (equal_ignoring_case(kind, "optional")) return OrderKind::kOptional;
    if (equal_ignoring_case(kind, "serialize")) return OrderKind::kSerialize;
    if (kind.empty() && score.empty()) return fallback;
    if (kind.empty()) return parse_score(score) == 0 ? OrderKind::kOptional : OrderKind::kMandatory;
    if (!equal_ignoring_case(kind, "mandatory"))
      reading_.error(
          fmt::format("Constraint '{}' is taken as Mandatory: '{}' is no kind of order", id_, kind));
    return OrderKind::kMandatory;
  }

  static Task action_of(pugi::xml_node xml, const char* attribute, Task fallback) {
    const std::string_view name = xml.attribute(attribute).value();
    return name.empty() ? fallback : task_from(name);
  }

  void order(Order model, ResourceId first, ResourceId then) {
    if (model.first_task > Task::kDemote || model.then_task > Task::kDemote)
      return reject("its actions must be start, stop, promote or demote");
    model.first = first;
    model.then = then;
    model.symmetrical &= model.kind != OrderKind::kSerialize && !mutation("stops-unordered");
    if (model.kind == OrderKind::kMandatory && mutation("order-dropped")) model.kind = OrderKind::kOptional;
    config_.orders.push_back(std::move(model));
  }

  void read_order() {
    Order model{.id = id_,
                .kind = order_kind(xml_, OrderKind::kMandatory),
                .symmetrical = !cib::is_false(text("symmetrical"))};
    if (xml_.child("resource_set")) return order_sets(model);
    model.first_task = action_of(xml_, "first-action", Task::kStart);
    model.then_task = action_of(xml_, "then-action", model.first_task);
    const Members firsts = named("first"), thens = named("then");
    each_pair(firsts, thens, [&](ResourceId first, ResourceId then) {
      const bool clone = config_[first].kind == Resource::Kind::kClone;
      const int least = clone ? config_.arrangement(first).min : 0;
      model.instances_needed = least == 0 && clone && cib::is_false(text("require-all")) ? 1 : least;
      order(model, first, then);
    });
  }

  void order_sets(Order model) {
    const std::vector<ResourceSet> all = sets();
    for (std::size_t i = 0; i < all.size(); ++i) {
      Order within = model;
      within.first_task = within.then_task = action_of(all[i].xml, "action", Task::kStart);
      within.kind = order_kind(all[i].xml, model.kind);
      const bool serialized = within.kind == OrderKind::kSerialize;
      if (all[i].sequential || serialized)
        each_step(all[i].members, serialized, [&](ResourceId a, ResourceId b) { order(within, a, b); });
      model.first_task = std::exchange(model.then_task, within.then_task);
      if (i == 0) continue;
      const ResourceSet& before = all[i - 1];
      if (!cib::is_false(before.xml.attribute("require-all").value()))
        each_pair(before.tail(), all[i].head(), [&](ResourceId a, ResourceId b) { order(model, a, b); });
      else if (model.first_task <= Task::kDemote && model.then_task <= Task::kDemote)
        config_.any_orders.push_back({id_, before.members, all[i].members, model.first_task, model.then_task,
                                      model.kind, model.symmetrical});
    }
  }

  LossPolicy loss_policy() {
    const std::string_view policy = text("loss-policy");
    if (policy == "demote") return LossPolicy::kDemote;
    if (policy == "freeze") return LossPolicy::kFreeze;
    if (policy != "fence") return LossPolicy::kStop;
    if (config_.policy.fencing.enabled) return LossPolicy::kFence;
    reading_.error(
        fmt::format("Constraint '{}': loss-policy=fence needs stonith-enabled=true; it acts as stop", id_));
    return LossPolicy::kStop;
  }

  void read_ticket() {
    TicketDependency model{.id = id_, .ticket = std::string(text("ticket")), .loss_policy = loss_policy()};
    if (model.ticket.empty()) return reject("it names no ticket");
    const pugi::xml_node state =
        reading_.cib.child("status").child("tickets").find_child_by_attribute("id", model.ticket.c_str());
    model.granted = cib::is_true(state.attribute("granted").value());
    model.standby = cib::is_true(state.attribute("standby").value());
    model.ever_granted =
        model.granted || parse_int(state.attribute("last-granted").value()).value_or(-1) >= 0;
    const auto add = [&](const Members& members, std::string_view role) {
      model.role = constraint_role(role);
      for (const ResourceId id : members) {
        model.resource = id;
        config_.tickets.push_back(model);
      }
    };
    if (!xml_.child("resource_set")) return add(named("rsc"), text("rsc-role"));
    for (const ResourceSet& set : sets()) add(set.members, set.xml.attribute("role").value());
  }

  Reading& reading_;
  Configuration& config_;
  pugi::xml_node xml_;  // The constraint that is being read, its id and its rules.
  std::string id_;
  std::vector<Rule> rules_;
};

}  // namespace

void read_constraints(Reading& reading) {
  for (const pugi::xml_node tag : reading.configuration.child("tags").children("tag")) {
    std::vector<std::string>& ids = reading.aliases[tag.attribute("id").value()];
    for (const pugi::xml_node ref : tag.children("obj_ref")) ids.emplace_back(ref.attribute("id").value());
  }
  ConstraintReader reader(reading);
  const auto is_left_out = [&](pugi::xml_node xml) {
    return reading.left_out &&
           reading.leaves_out(xml.attribute("rsc").as_string(xml.attribute("first").value()));
  };
  for (const pugi::xml_node xml :
       sorted_children(reading.configuration.child("constraints"), "id", is_left_out)) {
    reading.subject = xml.attribute("id").value();
    reader.read(xml);
  }
  reading.subject.clear();
}

}  // namespace systole::pengine::engine
