#include "importers/keepalived/routers.h"

#include "cib/reading/vrrp_track.h"

namespace systole::importers {
namespace {

constexpr int kNoPreemptStickiness = 10000;  // Above any priority with its weights.
// Of all members together. Several scores above it must still add up to less than INFINITY.
constexpr int kMostStickiness = 5 * kNoPreemptStickiness;
constexpr int kPreemptScore = 10 * kNoPreemptStickiness;

// In the order of the nodes. Nothing: the node does not take part.
using Priorities = std::vector<std::optional<std::int64_t>>;

constexpr std::int64_t kHighestPriority = 255;

// For the clones that publish attributes. A daemon that was given up has lost those, and would stop an
// address that it found before their clone.
const Pairs::Pair kProbedFirst{"priority", "INFINITY"};

std::string words_of(const auto& list) { return fmt::format("{}", fmt::join(list, " ")); }

bool scales(const Tracker& tracker) {
  return tracker.weight != 0 && !tracker.resource.primitive.params.get("file").empty();
}

// Trackers of different nodes that agree in this can be one resource with one rule.
std::string tracker_key(const Tracker& tracker) {
  return fmt::format("{} {} {}", tracker.resource.name, tracker.weight, scales(tracker));
}

Primitive tracker_primitive(const Tracker& tracker) {
  Primitive primitive = tracker.resource.primitive;
  if (scales(tracker)) primitive.params.set("weight", std::to_string(tracker.weight));
  if (tracker.reverse) primitive.params.set("reverse", "true");
  return primitive;
}

// For a node whose file lacks the tracker: it always publishes what leaves the priority as it is.
Primitive idle_tracker(const Tracker& tracker) {
  Primitive primitive = tracker.resource.primitive;
  if (primitive.params.get("file").empty()) {
    primitive.params = {{"script", "true"}, {"reverse", tracker.weight > 0 ? "true" : ""}};
  } else {
    primitive.params = {{"file", "/dev/null"},
                        {"weight", scales(tracker) ? std::to_string(tracker.weight) : ""}};
  }
  return primitive;
}

struct AddedTracker {
  std::string attribute, clone;
};

// A tracker of a router, once it is a resource.
struct Followed {
  std::string name, attribute, clone;
  std::int64_t weight = 0;
  bool scales = false;  // The attribute is a score.
};

// What a notifier needs to know of its router on one node. `trackers` are the same on all nodes.
void set_router_parameters(const Router& router, const std::vector<Followed>& trackers, Pairs& parameters) {
  const VrrpTimers& timers = router.timers;
  parameters.set("advert_int", fmt::format("{}", static_cast<double>(timers.interval.count()) / 1000));
  if (timers.missed_adverts != 3) parameters.set("down_timer_adverts", std::to_string(timers.missed_adverts));
  if (timers.version != 2) parameters.set("version", std::to_string(timers.version));
  parameters.set("interfaces", words_of(router.interfaces));
  std::set<std::string> faults, weights;
  for (const Followed& tracker : trackers) {
    if (tracker.weight == 0 || tracker.scales) faults.insert(tracker.attribute);
    if (tracker.weight != 0)
      weights.insert(tracker.scales ? tracker.attribute
                                    : fmt::format("{}={}", tracker.attribute, tracker.weight));
  }
  parameters.set("fault_attributes", words_of(faults));
  parameters.set("weight_attributes", words_of(weights));
}

// `notifier` is null if the node's file lacks it.
Primitive notifier_primitive(const std::string& attribute, const Notifier* notifier) {
  Primitive primitive("ocf:systole:vrrp-notify", {{"name", attribute}});
  primitive.monitor = {{"interval", "10s"}, {"timeout", "60s"}, {"role", "Unpromoted"}};
  primitive.promoted_monitor = {{"interval", "11s"}, {"timeout", "60s"}, {"role", "Promoted"}};
  if (notifier == nullptr) return primitive;
  for (const auto& [name, value] : notifier->scripts.all()) primitive.params.set(name, value);
  if (!notifier->scripts.get("notify").empty()) {
    primitive.params.set("type", notifier->type);
    primitive.params.set("instance", notifier->name);
  }
  return primitive;
}

class RouterWriter {
 public:
  RouterWriter(Translation& translation, bool each_node, std::string director)
      : translation_(translation),
        crm_(translation.crm()),
        each_node_(each_node),
        director_(std::move(director)) {}

  void write(const Views& views) {
    const Router& router = first_of(views);
    const std::string group = crm_.reserve_id(router.name, "vrrp");
    const bool delays = preempts(views) && longest_delay(views).count() > 0;
    std::vector<NamedPrimitive> parts = members_of(views);
    if (parts.empty()) parts.push_back({group + "-holder", router.place, {"ocf:pacemaker:Dummy", {}}});
    // Only the first is sticky, so that the group's size does not count.
    if (delays) parts[0].primitive.meta.set("resource-stickiness", std::to_string(kNoPreemptStickiness));
    std::vector<std::string> members;
    members.reserve(parts.size());
    for (const NamedPrimitive& member : parts) members.push_back(add(member));
    const bool by_holder = !delays && preemption_depends_on_holder(views);
    const int size = static_cast<int>(members.size());
    const int stickiness =
        preempts(views) || by_holder ? 0 : std::clamp(kMostStickiness / size, 1, kNoPreemptStickiness);
    crm_.add_group(group, members, {{"resource-stickiness", std::to_string(stickiness)}});
    const int above_stickiness = std::max(stickiness * size, kNoPreemptStickiness) + kNoPreemptStickiness;
    const Priorities priorities =
        each_node_ ? priorities_by_files(views) : priorities_by_first_file(group, views);
    place(group, priorities, 1);
    if (!director_.empty()) {
      crm_.colocate("inf", group, director_);
      crm_.order("Optional", director_, group);
    }
    const std::vector<Followed> trackers = add_trackers(views);
    const std::string ready = add_notifiers(group, views, priorities, trackers);
    follow(group, ready, trackers, 1, above_stickiness);
    if (by_holder) keep_with_holders(group, views, ready, trackers);
    if (delays) follow(add_preempt_timer(group, views, priorities), ready, trackers, 2, above_stickiness);
  }

 private:
  std::string add(const NamedPrimitive& resource) {
    return at(resource.place, [&] { return crm_.add_primitive(resource.name, resource.primitive); });
  }

  // A group has the same members wherever it runs.
  std::vector<NamedPrimitive> members_of(const Views& views) {
    std::vector<NamedPrimitive> members;
    for (const auto& each : match_parts(views, &Router::members, &NamedPrimitive::name)) {
      const NamedPrimitive& first = first_of(each);
      NodeVersions versions(views.size());
      for (std::size_t i = 0; i < views.size(); ++i) {
        if (each[i] != nullptr) {
          versions[i] = *each[i];
        } else if (views[i] != nullptr) {
          translation_.error(views[i]->place,
                             "{} of {} is missing here, but all nodes get the same addresses and routes; "
                             "list it in every file or in none",
                             shown(first.name), first.place);
        }
      }
      // A director's checks must not come from an address that its real servers have too.
      for (std::optional<NamedPrimitive>& version : versions) {
        if (!version || director_.empty()) continue;
        Pairs& parameters = version->primitive.params;
        if (parameters.get("ip").find(':') != std::string::npos && parameters.get("preferred_lft").empty())
          parameters.set("preferred_lft", "0");
      }
      members.push_back(join_versions(translation_, versions));
    }
    return members;
  }

  static const Router* preferred_of(const Views& views) {
    return std::ranges::max(views, {},
                            [](const Router* view) { return view == nullptr ? -1 : view->priority; });
  }

  // Without weights, only the node with the highest priority could take the addresses back.
  static bool preempts(const Views& views) { return preferred_of(views)->preempts; }

  // With a weight any node may rise above the holder, and only some of them have nopreempt.
  static bool preemption_depends_on_holder(const Views& views) {
    bool differs = false, weighs = false;
    for (const Router* view : views) {
      if (view == nullptr) continue;
      differs |= view->preempts != preempts(views);
      weighs |= std::ranges::any_of(view->trackers, [](const Tracker& each) { return each.weight != 0; });
    }
    return differs && weighs;
  }

  // A stickiness is the same on all nodes, so rules on the state take its place. The preferred node gets one
  // too while its trackers pass, so that it wins a healed split.
  void keep_with_holders(const std::string& group, const Views& views, const std::string& ready,
                         const std::vector<Followed>& trackers) {
    for (std::size_t i = 0; i < views.size(); ++i) {
      const bool has_rival = std::ranges::any_of(views, [&](const Router* other) {
        return other != nullptr && other != views[i] && other->preempts;
      });
      if (views[i] == nullptr || (has_rival && views[i] != preferred_of(views))) continue;
      const std::string& node = translation_.nodes()[i].name;
      std::string rule =
          fmt::format("{}: #uname eq {} and {}-state eq MASTER", kNoPreemptStickiness, node, ready);
      for (const Followed& tracker : trackers) {
        if (!has_rival || tracker.weight == 0) continue;
        rule += fmt::format(" and {} eq {}", tracker.attribute, cib::healthy_track_value(tracker.scales));
      }
      crm_.add_rule(group, "stays-on-" + node, rule);
    }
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
  std::string add_preempt_timer(const std::string& group, const Views& views, const Priorities& priorities) {
    const Router& router = first_of(views);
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
    crm_.colocate("1", timer, group);
    if (!director_.empty()) crm_.colocate("inf", timer, director_);
    crm_.add_rule(group, "after-delay", fmt::format("{}: {} eq 1", kPreemptScore, attribute));
    translation_.note(router.place,
                      "preempt_delay becomes the resource {}, which has the preferences of {} doubled; "
                      "change both together. The wait may be {} s longer than with keepalived, and does not "
                      "begin again when a ban or a failure of an address is cleared",
                      timer, group, interval.count());
    return timer;
  }

  void place(const std::string& resource, const Priorities& priorities, int factor) {
    for (std::size_t i = 0; i < priorities.size(); ++i) {
      const std::string& node = translation_.nodes()[i].name;
      if (const auto priority = priorities[i]) {
        crm_.prefer(resource, node, *priority * factor);
      }
    }
    keep_off_others(resource, priorities);
  }

  void keep_off_others(const std::string& resource, const Priorities& priorities) {
    for (std::size_t i = 0; i < priorities.size(); ++i) {
      const std::string& node = translation_.nodes()[i].name;
      if (!priorities[i]) crm_.add_rule(resource, "not-on-" + node, "-inf: #uname eq " + node);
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
    const Router& router = first_of(views);
    const std::vector<Node>& nodes = translation_.nodes();
    if (nodes.empty()) {
      translation_.warn(router.place, "{} prefers no node, because the file names none; use --nodes", group);
      return {};
    }
    const bool preferred = router.master || router.priority > (router.preempts ? 100 : 99);
    const std::int64_t others =
        std::clamp<std::int64_t>(router.priority + (preferred ? -1 : 1), 1, kHighestPriority);
    Priorities priorities(nodes.size(), others);
    priorities[0] = router.priority;
    if (nodes.size() == 1) return priorities;
    translation_.warn(router.place,
                      "this file is taken as that of {}, and the other nodes get priority {} with its "
                      "interfaces and scripts; name one file for each node to use their own",
                      nodes[0].name, others);
    return priorities;
  }

  std::vector<Followed> add_trackers(const Views& views) {
    std::vector<Followed> trackers;
    for (const auto& each : match_parts(views, &Router::trackers, tracker_key)) {
      const Tracker& first = first_of(each);
      const std::string& name = first.resource.name;
      NodeVersions versions(views.size());
      for (std::size_t i = 0; i < views.size(); ++i) {
        if (each[i] != nullptr) {
          versions[i] = {name, each[i]->resource.place, tracker_primitive(*each[i])};
        } else if (views[i] != nullptr) {
          versions[i] = {name, views[i]->place, idle_tracker(first)};
          translation_.note(views[i]->place,
                            "{} of {} is not tracked in that way here, so on this node it checks nothing",
                            shown(name), first.resource.place);
        }
      }
      const auto& [attribute, clone] = add_tracker(join_versions(translation_, versions));
      trackers.push_back({name, attribute, clone, first.weight, scales(first)});
    }
    return trackers;
  }

  // Routers share a tracker that has the same parameters.
  const AddedTracker& add_tracker(NamedPrimitive resource) {
    Primitive& primitive = resource.primitive;
    const auto [known, added] =
        trackers_.try_emplace({resource.name, primitive.params, primitive.node_params});
    if (!added) return known->second;
    known->second.attribute = crm_.reserve_id("track-" + resource.name, "track");
    primitive.params.set("name", known->second.attribute);
    known->second.clone = crm_.add_clone(add(resource), {kProbedFirst});
    return known->second;
  }

  // There is one for each instance or sync group that has scripts, and at least one. Returns the attribute of
  // the first, which is 1 on the nodes that may hold the addresses.
  std::string add_notifiers(const std::string& group, const Views& views, const Priorities& priorities,
                            const std::vector<Followed>& trackers) {
    const auto has_scripts = [](const Notifier* own) {
      return own != nullptr && !own->scripts.all().empty();
    };
    const auto all = match_parts(views, &Router::notifiers, &Notifier::key);
    std::string ready;
    for (const auto& each : all) {
      if (std::ranges::none_of(each, has_scripts) && (!ready.empty() || &each != &all.back())) continue;
      const Notifier& first = first_of(each);
      const std::string attribute = crm_.reserve_id("vrrp-" + first.name, "vrrp");
      NodeVersions versions(std::max(views.size(), priorities.size()));
      for (std::size_t i = 0; i < versions.size(); ++i) {
        const std::size_t file = i < views.size() ? i : 0;
        if (views[file] == nullptr) continue;
        Primitive primitive = notifier_primitive(attribute, each[file]);
        const std::int64_t priority = priorities.empty() ? first_of(views).priority : *priorities[i];
        primitive.params.set("priority", std::to_string(std::max<std::int64_t>(priority, 1)));
        set_router_parameters(*views[file], trackers, primitive.params);
        versions[i] = {"notify-" + first.name, views[file]->place, primitive};
      }
      const std::string clone =
          crm_.add_clone(add(join_versions(translation_, versions)), {{"promotable", "true"}, kProbedFirst});
      keep_off_others(clone, priorities);
      crm_.colocate("inf", clone + ":Promoted", group);
      // The addresses do not wait for a script when they leave.
      crm_.order("Mandatory", group + ":start", clone + ":promote", "symmetrical=false");
      if (ready.empty()) ready = attribute;
    }
    return ready;
  }

  void follow(const std::string& resource, const std::string& ready, const std::vector<Followed>& trackers,
              int factor, int above_stickiness) {
    translation_.set_healthy_value(ready, "1");
    crm_.add_rule(resource, "needs-vrrp", fmt::format("-inf: not_defined {0} or {0} eq 0", ready));
    std::set<std::pair<std::string, std::int64_t>> seen;
    for (const auto& [name, attribute, clone, weight, scales] : trackers) {
      if (!seen.emplace(attribute, weight).second) continue;
      // The rules take a missing verdict for a good one, so that a tracker that is added, or stopped on all
      // nodes, moves nothing. The colocation tells against a node where no verdict will come.
      const bool bans = weight == 0 || scales;
      crm_.colocate(std::to_string(bans ? above_stickiness : std::abs(weight) * factor), resource, clone);
      if (scales) {
        crm_.add_rule(
            resource, "awaits-" + name,
            fmt::format("{}: not_defined {}", cib::least_good_track_value(true) * factor, attribute));
        for (int i = 0; i < factor; ++i)
          crm_.add_rule(resource, "follows-" + name, fmt::format("{0}: defined {0}", attribute));
      } else if (weight != 0) {
        crm_.add_rule(resource, "follows-" + name,
                      fmt::format("{0}: not_defined {1} or {1} eq 1", std::abs(weight) * factor, attribute));
      }
      if (!bans) continue;
      translation_.set_healthy_value(attribute, cib::healthy_track_value(scales));
      crm_.add_rule(resource, "needs-" + name, fmt::format("-inf: {} eq 0", attribute));
    }
  }

  Translation& translation_;
  CrmText& crm_;
  bool each_node_;
  std::string director_;
  std::map<std::tuple<std::string, Pairs, std::map<std::string, Pairs>>, AddedTracker> trackers_;
};

}  // namespace

void add_routers(Translation& translation, const std::vector<Views>& routers, bool each_node,
                 const std::string& director) {
  RouterWriter writer(translation, each_node, director);
  for (const Views& views : routers) at(first_of(views).place, [&] { writer.write(views); });
}

}  // namespace systole::importers
