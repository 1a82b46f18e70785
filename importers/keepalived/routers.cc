#include "importers/keepalived/routers.h"

#include "cib/reading/vrrp_track.h"

namespace systole::importers {
namespace {

constexpr int kNoPreemptStickiness = 10000;  // Above any priority with its weights.
constexpr int kPreemptScore = 10 * kNoPreemptStickiness;

// One router as each file has it. Null: that file lacks it.
using Views = std::vector<const Router*>;

// In the order of the nodes. Nothing: the node does not take part.
using Priorities = std::vector<std::optional<std::int64_t>>;

const Router& first_view(const Views& views) {
  return **std::ranges::find_if(views, [](const Router* view) { return view != nullptr; });
}

// Nodes may give the same instance different names, and different instances the same name.
bool is_same_router(const Router& one, const Router& other) {
  if (one.members.empty() || other.members.empty()) return one.name == other.name;
  return std::ranges::any_of(one.members, [&](const NamedPrimitive& member) {
    return member.name.starts_with("ip-") &&
           std::ranges::count(other.members, member.name, &NamedPrimitive::name) > 0;
  });
}

std::vector<Views> join_views(const std::vector<VrrpConfig>& configs) {
  std::vector<Views> all;
  for (std::size_t file = 0; file < configs.size(); ++file) {
    for (const Router& router : configs[file].routers) {
      auto known = std::ranges::find_if(all, [&](const Views& views) {
        return views[file] == nullptr && is_same_router(first_view(views), router);
      });
      if (known == all.end()) known = all.emplace(all.end(), configs.size());
      (*known)[file] = &router;
    }
  }
  return all;
}

// What has to be equal on all nodes, because the cluster has one configuration.
std::map<std::string, Pairs> parts_of(const Router& router) {
  std::map<std::string, Pairs> parts;
  for (const NamedPrimitive& member : router.members) parts[member.name] = member.primitive.params;
  for (const Tracker& tracker : router.trackers) {
    Pairs& part = parts[tracker.resource.name] = tracker.resource.primitive.params;
    part.set("weight", std::to_string(tracker.weight));
  }
  for (const NamedPrimitive& notifier : router.notifiers) {
    Pairs& part = parts[notifier.name] = notifier.primitive.params;
    part.set("priority", "any");
  }
  return parts;
}

class RouterWriter {
 public:
  RouterWriter(Translation& translation, bool each_node, std::string director)
      : translation_(translation),
        crm_(translation.crm()),
        each_node_(each_node),
        director_(std::move(director)) {}

  void write(const Views& views) {
    const Router& router = first_view(views);
    report_differences(views);
    const std::string group = crm_.reserve_id(router.name, "vrrp");
    const bool delays = preempts(views) && longest_delay(views).count() > 0;
    std::vector<NamedPrimitive> parts = router.members;
    if (parts.empty()) parts.push_back({group + "-holder", router.place, {"ocf:pacemaker:Dummy", {}}});
    // Only the first is sticky, so that the group's size does not count.
    if (delays) parts[0].primitive.meta.set("resource-stickiness", std::to_string(kNoPreemptStickiness));
    std::vector<std::string> members;
    members.reserve(parts.size());
    for (const NamedPrimitive& member : parts) members.push_back(add(member));
    crm_.add_group(group, members,
                   {{"resource-stickiness", std::to_string(preempts(views) ? 0 : kNoPreemptStickiness)}});
    const Priorities priorities =
        each_node_ ? priorities_by_files(views) : priorities_by_first_file(group, views);
    place(group, priorities, 1);
    if (!director_.empty()) {
      crm_.colocate("inf", group, director_);
      crm_.order("Optional", director_, group);
    }
    const std::set<std::string> faults = add_trackers(group, router.trackers, 1);
    if (delays) add_preempt_timer(group, views, priorities);
    for (NamedPrimitive notifier : router.notifiers) {
      notifier.primitive.params.set("fault_attributes", fmt::format("{}", fmt::join(faults, " ")));
      const std::string clone = crm_.add_clone(add(notifier), {{"promotable", "true"}});
      crm_.colocate("inf", clone + ":Promoted", group);
      crm_.order("Mandatory", group + ":start", clone + ":promote");
    }
  }

 private:
  std::string add(const NamedPrimitive& resource) {
    return at(resource.place, [&] { return crm_.add_primitive(resource.name, resource.primitive); });
  }

  // Only the node with the highest priority could take the addresses back.
  static bool preempts(const Views& views) {
    return std::ranges::max(views, {},
                            [](const Router* view) { return view == nullptr ? -1 : view->priority; })
        ->preempts;
  }

  static Seconds longest_delay(const Views& views) {
    Seconds longest{};
    for (const Router* view : views) {
      if (view != nullptr) longest = std::max(longest, view->preempt_delay);
    }
    return longest;
  }

  // The timer goes at once where the group would go without a delay, and calls the group when its time is up.
  // Its scores are doubled, so that the colocation decides only between equal nodes.
  void add_preempt_timer(const std::string& group, const Views& views, const Priorities& priorities) {
    const Router& router = first_view(views);
    const Seconds delay = longest_delay(views);
    const Seconds interval = std::clamp(delay / 20, Seconds(1), Seconds(5));
    std::vector<std::string> others;
    for (std::size_t i = 0; each_node_ && i < views.size(); ++i) {
      if (views[i] != nullptr && views[i]->preempt_delay != delay)
        others.push_back(fmt::format("{}={}", translation_.nodes()[i].name, views[i]->preempt_delay.count()));
    }
    const std::string attribute = crm_.reserve_id("preempts-" + group, "preempts");
    Primitive primitive("ocf:systole:vrrp-preempt",
                        {{"name", attribute},
                         {"delay", std::to_string(delay.count())},
                         {"node_delays", fmt::format("{}", fmt::join(others, " "))}});
    primitive.meta = {{"resource-stickiness", "0"}, {"failure-timeout", "60s"}};
    primitive.monitor.set("interval", fmt::format("{}s", interval.count()));
    const std::string timer = crm_.add_primitive(group + "-delay", primitive);
    place(timer, priorities, 2);
    add_trackers(timer, router.trackers, 2);
    crm_.colocate("1", timer, group);
    if (!director_.empty()) crm_.colocate("inf", timer, director_);
    crm_.add_rule(group, "after-delay", fmt::format("{}: {} eq 1", kPreemptScore, attribute));
    translation_.note(router.place,
                      "preempt_delay becomes the resource {}, which has the preferences of {} doubled; "
                      "change both together. The wait may be {} s longer than with keepalived, and does not "
                      "begin again when a ban or a failure of an address is cleared",
                      timer, group, interval.count());
  }

  void report_differences(const Views& views) {
    const Router& first = first_view(views);
    const auto expected = parts_of(first);
    for (const Router* view : views) {
      if (view == nullptr) continue;
      std::set<std::string> names;
      auto found = parts_of(*view);
      for (const auto& [name, parameters] : expected) {
        if (const auto part = found.extract(name); !part || part.mapped() != parameters) names.insert(name);
      }
      for (const auto& part : found) names.insert(part.first);
      for (const std::string& name : names)
        translation_.warn(view->place, "{} differs from {}, which is used for all nodes", shown(name),
                          first.place);
    }
  }

  void place(const std::string& resource, const Priorities& priorities, int factor) {
    for (std::size_t i = 0; i < priorities.size(); ++i) {
      const std::string& node = translation_.nodes()[i].name;
      if (const auto priority = priorities[i]) {
        crm_.prefer(resource, node, *priority * factor);
      } else {
        crm_.add_rule(resource, "not-on-" + node, "-inf: #uname eq " + node);
      }
    }
  }

  static Priorities priorities_by_files(const Views& views) {
    Priorities priorities;
    for (const Router* view : views)
      priorities.push_back(view != nullptr ? std::optional(view->priority) : std::nullopt);
    return priorities;
  }

  // The other nodes' priorities are a guess. One apart, any weighted tracker moves the addresses.
  Priorities priorities_by_first_file(const std::string& group, const Views& views) {
    const Router& router = first_view(views);
    const std::vector<Node>& nodes = translation_.nodes();
    if (nodes.empty()) {
      translation_.warn(router.place, "{} prefers no node, because the file names none; use --nodes", group);
      return {};
    }
    const bool preferred = router.master || router.priority > (router.preempts ? 100 : 99);
    const std::int64_t others = router.priority + (preferred ? -1 : 1);
    Priorities priorities(nodes.size(), others);
    priorities[0] = router.priority;
    if (nodes.size() == 1) return priorities;
    translation_.warn(router.place,
                      "this file is taken as that of {}, and the other nodes get priority {}; name one file "
                      "for each node to use their own",
                      nodes[0].name, others);
    return priorities;
  }

  // Returns the attributes that are 0 while the node is out.
  std::set<std::string> add_trackers(const std::string& group, const std::vector<Tracker>& trackers,
                                     int factor) {
    std::set<std::string> faults, rules;
    for (const Tracker& tracker : trackers) {
      const std::string attribute = add_tracker(tracker);
      const auto add_rule = [&](std::string_view verb, const std::string& rule, int times = 1) {
        if (!rules.insert(rule).second) return;
        for (int i = 0; i < times; ++i)
          crm_.add_rule(group, fmt::format("{}-{}", verb, tracker.resource.name), rule);
      };
      const bool scales = tracker.weight != 0 && !tracker.resource.primitive.params.get("file").empty();
      if (scales) {
        add_rule("follows", fmt::format("{0}: defined {0}", attribute), factor);
      } else if (tracker.weight != 0) {
        add_rule("follows", fmt::format("{}: {} eq 1", std::abs(tracker.weight) * factor, attribute));
      }
      if (tracker.weight != 0 && !scales) continue;
      faults.insert(attribute);
      translation_.set_healthy_value(attribute, cib::healthy_track_value(scales));
      add_rule("needs", tracker.passes_at_first
                            ? fmt::format("-inf: {} eq 0", attribute)
                            : fmt::format("-inf: not_defined {0} or {0} eq 0", attribute));
    }
    return faults;
  }

  // Routers share a tracker that has the same parameters. Returns its attribute.
  std::string add_tracker(const Tracker& tracker) {
    NamedPrimitive resource = tracker.resource;
    Pairs& parameters = resource.primitive.params;
    if (tracker.weight != 0 && !parameters.get("file").empty())
      parameters.set("weight", std::to_string(tracker.weight));
    if (tracker.reverse) parameters.set("reverse", "true");
    const auto [known, added] = attributes_.try_emplace({resource.name, parameters});
    if (!added) return known->second;
    known->second = crm_.reserve_id("track-" + resource.name, "track");
    parameters.set("name", known->second);
    // So it is probed first. A daemon that was given up has lost the attribute, and would stop an address
    // that it found before the tracker.
    crm_.add_clone(add(resource), {{"priority", "1"}});
    return known->second;
  }

  Translation& translation_;
  CrmText& crm_;
  bool each_node_;
  std::string director_;
  std::map<std::pair<std::string, Pairs>, std::string> attributes_;
};

}  // namespace

void add_routers(Translation& translation, const std::vector<VrrpConfig>& configs, bool each_node,
                 const std::string& director) {
  RouterWriter writer(translation, each_node, director);
  for (const Views& views : join_views(configs)) at(first_view(views).place, [&] { writer.write(views); });
}

}  // namespace systole::importers
