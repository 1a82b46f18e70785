#include "report/explain_text.h"

#include <fmt/chrono.h>
#include <algorithm>
#include <array>
#include <map>
#include <ranges>
#include <utility>

#include "pengine/analysis/verdict/slow_actions.h"
#include "report/cause_text.h"

namespace systole::report {

using namespace pengine;

namespace {

using State = NodeVerdict::State;
using Choice = InstancePlacement::Choice;

std::string choice_text(const InstancePlacement& p) {
  switch (p.choice) {
    case Choice::kOnly:
      return "it is the only node that can run it";
    case Choice::kScore:
      return "it has the highest score";
    case Choice::kCurrent:
      return "it runs there already, and no other node has a higher score";
    case Choice::kBalance:
      return "of the nodes with the same score it had the fewest resources";
    case Choice::kCapacity:
      return "of the nodes with the same score it had the most capacity left";
    case Choice::kName:
      return "of the nodes with the same score it is the first by name";
    case Choice::kPreferred:
      return std::find(p.from.begin(), p.from.end(), p.to) != p.from.end()
                 ? "it runs there already, and is left there"
                 : "its clone or bundle, a colocated resource or a migration in progress requires this node";
    case Choice::kNone:
      break;
  }
  return p.managed ? "" : why_left_alone(p) + ", so it is left where it is";
}

std::string effect(int score) {
  if (score <= -kInfinity) return "forbids it there";
  if (score >= kInfinity) return "requires it there (INFINITY)";
  return fmt::format("counts {}{}", score > 0 ? "+" : "", score);
}

std::string changes_text(const std::vector<Change>& changes) {
  std::vector<std::string> parts;
  parts.reserve(changes.size());
  for (const Change& change : changes) parts.push_back(change_text(change));
  return fmt::format("{}", fmt::join(parts, ", and "));
}

std::string commands_text(const std::vector<Change>& changes) {
  std::vector<std::string> parts;
  for (const Change& change : changes)
    if (const std::string command = change_command(change); !command.empty()) parts.push_back(command);
  return fmt::format("{}", fmt::join(parts, "; "));
}

const Reason* delayed_move(const InstanceExplanation& i) {
  for (const NodeExplanation& n : i.nodes)
    if (const auto found = std::ranges::find_if(n.reasons, &Reason::delayed); found != n.reasons.end())
      return &*found;
  return nullptr;
}

class ExplanationPrinter {
 public:
  explicit ExplanationPrinter(const Explanation& e)
      : e_(e), cluster_{e.quorum, e.maintenance_mode, e.stop_all, e.fencing_without_device} {}

  std::string print() {
    text_ = conditions_text(cluster_);
    for (const RootCause& cause : e_.root_causes) text_ += root_cause_text(cause, cluster_);
    for (const std::string& fault : lasting_faults(e_)) text_ += fault + "\n";
    failures();
    instances();
    text_ += blocked_text(e_.blocked);
    decisive();
    ways();
    if (e_.actions.empty())
      text_ += fmt::format("\nNo action is planned for {}.\n", e_.resource);
    else
      text_ += fmt::format("\nWhat the cluster does with {}:\n{}", e_.resource, actions_text(e_.actions));
    if (!e_.complete)
      text_ += fmt::format("\n({} changes were simulated; others may help too.)\n", e_.trials);
    return std::move(text_);
  }

  std::vector<std::string> lines(const InstancePlacement& p, const NodeExplanation& n) const {
    const NodeVerdict& v = n.verdict;
    std::vector<std::string> out;
    if (v.state != State::kUsable) out.emplace_back(node_state_text(v.state));
    if (!v.allowed && std::ranges::count(n.reasons, Cause::kNodeKind, &Reason::cause) == 0)
      out.emplace_back(
          e_.symmetric
              ? "the node belongs to a bundle, and no constraint allows it there"
              : "the cluster is asymmetric (symmetric-cluster=false), and no constraint allows it here");
    bool speaks_against = !out.empty();
    for (const Reason& reason : n.reasons) {
      // On an unusable node these only repeat that other resources cannot run there either.
      const bool derived = reason.cause == Cause::kInstances || is_colocation(reason.cause);
      if (reason.promotion || (derived && !n.here && v.state != State::kUsable)) continue;
      if (reason.cause == Cause::kUnmanaged && n.here) continue;  // The choice says so.
      out.push_back(reason_text(reason));
      speaks_against = speaks_against || reason.score <= -kInfinity;
    }
    if (n.here) {
      if (const Reason* leader = p.choice == Choice::kOnly ? leader_of(p) : nullptr)
        out.push_back(fmt::format("it follows {}, and moves when that does", leader->other));
      else if (const std::string choice = choice_text(p); !choice.empty())
        out.push_back(choice);
    } else if (!speaks_against) {
      out.push_back(p.to.empty() ? why_not_started(p, cluster_) : rival(p, v));
    }
    return out;
  }

  // The colocation of a group or a bundle, if nothing else keeps the instance from some node. Otherwise null.
  const Reason* leader_of(const InstancePlacement& p) const {
    const auto is_implied = [](const Reason& r) {
      return r.cause == Cause::kColocation && r.id.starts_with('#');
    };
    const auto forbids = [&](const Reason& r) {
      return !r.promotion && r.score <= -kInfinity && !is_implied(r);
    };
    for (const InstanceExplanation& i : e_.instances) {
      if (&i.placement != &p) continue;
      for (const NodeExplanation& n : i.nodes) {
        if (n.here || !n.verdict.allowed || n.verdict.state != State::kUsable ||
            std::ranges::any_of(n.reasons, forbids))
          continue;
        if (const auto tie = std::ranges::find_if(n.reasons, is_implied); tie != n.reasons.end())
          return &*tie;
      }
    }
    return nullptr;
  }

  std::vector<std::string> promotion_lines(const InstanceExplanation& i) const {
    const InstancePlacement& p = i.placement;
    std::vector<std::string> out;
    for (const NodeExplanation& n : i.nodes)
      for (const Reason& r : n.reasons)
        if (n.here && r.promotion) out.push_back(reason_text(r));
    if (p.next_role != "Promoted" && p.promotion_score >= 0) out.push_back(ahead_of(p));
    return out;
  }

 private:
  void failures() {
    for (const FailedOperation& failure : e_.failures) {
      text_ += fmt::format("The {}.\n", failure_text(failure));
      if (const std::string meaning = failure_remedy(failure); !meaning.empty())
        text_ += fmt::format("  {}\n", meaning);
    }
  }

  void instances() {
    for (const InstanceExplanation& i : e_.instances) {
      if (spare(i)) continue;
      text_ += headline(i.placement, delayed_move(i)) + "\n";
      for (const NodeExplanation& n : i.nodes)
        if (n.here) say("Why", {n.verdict.node}, score_of(n), lines(i.placement, n));
      if (i.placement.promotable && !i.placement.to.empty()) promotion(i);
      if (!many() || !is_instance(i)) elsewhere({&i});
    }
    if (many()) collective();
  }

  // Of a clone it is told once why no instance is on a node, not instance by instance.
  bool many() const { return e_.instances.size() > 1 && is_instance(e_.instances.front()); }
  static bool is_instance(const InstanceExplanation& i) {
    return i.placement.resource != i.placement.configured;
  }

  // Instances that are nowhere and are to stay so.
  bool spare(const InstanceExplanation& i) const {
    return many() && i.placement.to.empty() && i.placement.from.empty() && any_placed(i.placement.configured);
  }
  bool any_placed(const std::string& configured) const {
    return std::any_of(e_.instances.begin(), e_.instances.end(), [&](const InstanceExplanation& i) {
      return i.placement.configured == configured && !i.placement.to.empty();
    });
  }

  void collective() {
    std::vector<std::string> done;
    for (const InstanceExplanation& i : e_.instances) {
      const std::string& id = i.placement.configured;
      if (!is_instance(i) || std::find(done.begin(), done.end(), id) != done.end()) continue;
      done.push_back(id);
      std::vector<const InstanceExplanation*> all;
      for (const InstanceExplanation& other : e_.instances)
        if (other.placement.configured == id) all.push_back(&other);
      text_ += fmt::format("No instance of {}:\n", id);
      const std::size_t before = text_.size();
      elsewhere(all);
      if (text_.size() == before) text_.resize(text_.rfind("No instance of"));
    }
  }

  // Why none of these is on a node; nodes of which the same is to be said are taken together.
  void elsewhere(const std::vector<const InstanceExplanation*>& all) {
    struct Block {
      std::vector<std::string> nodes;
      std::string score;
      std::vector<std::string> lines;
    };
    std::vector<Block> blocks;
    for (std::size_t n = 0; n < all.front()->nodes.size(); ++n) {
      const bool taken = std::any_of(all.begin(), all.end(), [&](const auto* i) { return i->nodes[n].here; });
      if (taken) continue;
      const InstanceExplanation& i = *telling(all, n);
      const NodeExplanation& node = i.nodes[n];
      Block block{{node.verdict.node}, score_of(node), lines(i.placement, node)};
      const auto same = std::find_if(blocks.begin(), blocks.end(), [&](const Block& b) {
        return b.score == block.score && b.lines == block.lines;
      });
      if (same == blocks.end())
        blocks.push_back(std::move(block));
      else
        same->nodes.push_back(node.verdict.node);
    }
    for (const Block& b : blocks) say("Why not", b.nodes, b.score, b.lines);
  }

  // The instance of which there is most to say: of its own, not of the others being elsewhere.
  static const InstanceExplanation* telling(const std::vector<const InstanceExplanation*>& all,
                                            std::size_t n) {
    for (const auto* i : all)
      if (std::any_of(i->nodes[n].reasons.begin(), i->nodes[n].reasons.end(), [](const Reason& r) {
            return r.cause != Cause::kInstances && r.score <= -kInfinity && !r.promotion;
          }))
        return i;
    for (const auto* i : all)
      if (i->placement.to.empty()) return i;
    return all.front();
  }

  void say(const char* question, const std::vector<std::string>& nodes, const std::string& score,
           const std::vector<std::string>& lines) {
    text_ += fmt::format("  {} {}{}:\n", question, fmt::join(nodes, ", "),
                         score.empty() ? "" : fmt::format(" (score {})", score));
    for (const std::string& line : lines) text_ += fmt::format("    * {}\n", line);
  }

  void promotion(const InstanceExplanation& i) {
    const InstancePlacement& p = i.placement;
    say(p.next_role == "Promoted" ? "Why promoted on" : "Why not promoted on", {p.to},
        score_text(p.promotion_score), promotion_lines(i));
  }

  std::string ahead_of(const InstancePlacement& p) const {
    for (const InstanceExplanation& i : e_.instances) {
      const InstancePlacement& other = i.placement;
      if (other.next_role == "Promoted" && other.configured == p.configured &&
          other.promotion_score >= p.promotion_score)
        return fmt::format("{} on {} comes first, with {} (promoted-max is {})", other.resource, other.to,
                           score_text(other.promotion_score), p.promoted_max);
    }
    return fmt::format(
        "promoted-max is {}, and an order, a colocation or the target-role prevents its promotion",
        p.promoted_max);
  }

  // "runs on n1, n2", "has failed on n1 and is starting on n2", "is stopped"
  static std::string present_state(const InstancePlacement& p) {
    constexpr std::array kWords{"was last seen on", "was last seen on the lost node",
                                "has failed on",    "may be running on",
                                "is stopping on",   "is starting on",
                                "has ended on",     "runs on"};
    std::map<Condition, std::vector<std::string_view>> nodes;
    for (const auto& [node, verdict] : std::views::zip(p.from, p.verdicts))
      nodes[verdict.condition].push_back(node);
    std::vector<std::string> parts;
    for (const auto& [condition, names] : nodes)
      parts.push_back(fmt::format("{} {}", kWords.at(std::to_underlying(condition)), fmt::join(names, ", ")));
    return parts.empty() ? "is stopped" : fmt::format("{}", fmt::join(parts, " and "));
  }

  static std::string headline(const InstancePlacement& p, const Reason* delayed) {
    const bool role = p.next_role != "Started" && p.next_role != "Stopped";
    const std::string as = role ? fmt::format(" as {}", p.next_role) : "";
    const bool stays = p.from.size() == 1 && p.from.front() == p.to;
    const bool is_down = std::ranges::contains(p.verdicts, Condition::kFailed, &InstanceVerdict::condition);
    std::string text = fmt::format("{} {}", p.resource, present_state(p));
    if (p.to.empty())
      text += p.from.empty() ? ", and no node can run it" : ", and is to stop";
    else if (stays && delayed != nullptr)
      text +=
          fmt::format("{}, and is to move to {} after the delay of {}", as, delayed->node, delayed->other);
    else if (stays)
      text +=
          fmt::format(", and is to {} there{}", is_down && p.failed && p.managed ? "restart" : "stay", as);
    else
      text += fmt::format(", and is to run on {}{}", p.to, as);
    if (p.failed && !is_down) text += "; it failed";
    if (std::ranges::any_of(p.verdicts, &InstanceVerdict::fails_check))
      text += "; its health check fails";
    else if (is_down && !p.failed && p.managed)
      text += "; the cluster ignores that failure";
    if (p.blocked) text += "; it is blocked: the cluster leaves it alone until an administrator intervenes";
    if (!p.managed && !p.blocked) text += "; it is not managed";
    text += ".";
    if (std::ranges::any_of(p.verdicts, &InstanceVerdict::unmonitored))
      text += " It has no monitor, so the cluster would not notice its end.";
    return text;
  }

  // Empty where the node's state decides, whatever the score is.
  static std::string score_of(const NodeExplanation& n) {
    if (!n.here && n.verdict.state != State::kUsable) return "";
    return n.verdict.allowed ? score_text(n.verdict.score) : "-INFINITY";
  }

  static std::string rival(const InstancePlacement& p, const NodeVerdict& v) {
    if (!p.managed) return fmt::format("{}, so it stays on {}", why_left_alone(p), p.to);
    for (const NodeVerdict& other : p.nodes) {
      if (other.node != p.to) continue;
      if (other.score > v.score)
        return fmt::format("{} has a higher score ({})", p.to, score_text(other.score));
      // The choice names one tie-break, but against this node another may have decided.
      const bool by_load = p.choice == Choice::kBalance;
      if (by_load && other.resources < v.resources)
        return fmt::format("{} had fewer resources ({} against {})", p.to, other.resources, v.resources);
      if (p.choice == Choice::kCurrent || (by_load && std::ranges::count(p.from, p.to) > 0))
        return fmt::format("it runs on {} already", p.to);
      if (p.choice == Choice::kName) return fmt::format("{} comes first by name", p.to);
    }
    return fmt::format("{} was preferred", p.to);
  }

  void suggest(const Suggestion& s, const std::string& remark) {
    const bool ends_delay = std::ranges::count(s.changes, Change::Kind::kStickiness, &Change::kind) > 0 &&
                            std::ranges::any_of(e_.instances, delayed_move);
    text_ += fmt::format("    * if {}{}{}\n", changes_text(s.changes), remark,
                         ends_delay ? " (this switches the delay off, for later moves too)" : "");
    if (const std::string commands = commands_text(s.changes); !commands.empty())
      text_ += fmt::format("        {}\n", commands);
  }

  void suggestions(const std::vector<Suggestion>& list) {
    for (const Suggestion& s : list) suggest(s, ", it is " + s.outcome);
  }

  // No score outweighs -INFINITY. Where one helps all the same, it takes the cause of the ban away.
  static std::string how_it_lifts_the_ban(const NodeExplanation& n, const Suggestion& s) {
    if (s.changes.size() != 1 || s.changes.front().kind != Change::Kind::kPrefer) return "";
    for (const Reason& r : n.reasons) {
      if (r.score > -kInfinity || r.promotion) continue;
      if (is_colocation(r.cause)) return fmt::format(", which ends the ban by moving {}", r.other);
      if (r.cause == Cause::kUtilization) return ", which ends the ban: it then gets capacity before others";
      if (r.cause == Cause::kInstances)
        return r.id == "clone" ? ", which ends the ban: the clone's score there is no longer negative"
                               : ", which ends the ban: an instance then moves there";
    }
    return "";
  }

  void decisive() {
    if (!e_.decisive.empty()) {
      text_ += "\nWhat decides (each alone):\n";
      suggestions(e_.decisive);
    }
    if (!e_.together.empty()) {
      text_ += "\nWhat decides (only together):\n";
      suggestions(e_.together);
    }
  }

  void ways() {
    if (e_.instances.empty()) return;
    const InstanceExplanation& first = e_.instances.front();
    bool title = false;
    for (const NodeExplanation& n : first.nodes) {
      if (n.ways.empty()) continue;
      if (!title) text_ += "\nWhat would have to change (each was simulated):\n";
      title = true;
      text_ += fmt::format("  For {} on {}:\n", e_.resource, n.verdict.node);
      for (const Suggestion& s : n.ways) suggest(s, how_it_lifts_the_ban(n, s));
    }
  }

  const Explanation& e_;
  ClusterConditions cluster_;
  std::string text_;
};

}  // namespace

std::string reason_text(const Reason& r) {
  const std::string what = effect(r.score);
  switch (r.cause) {
    case Cause::kLocation:
      if (r.delayed)
        return fmt::format("location constraint {} moves it to {} only after the delay of {}", r.id, r.node,
                           r.other);
      return fmt::format("location constraint {} {}{}{}", r.id, what, r.other.empty() ? "" : ": ", r.other);
    case Cause::kStickiness:
      return fmt::format("{} runs there, and its stickiness {}", r.other.empty() ? "it" : r.other, what);
    case Cause::kHealth:
      return fmt::format("the node's health (strategy {}) {}", r.id, what);
    case Cause::kThreshold:
      if (r.limit <= 0) return "it failed there too often: migration-threshold is reached";
      if (r.count >= kInfinity && r.failure)
        return fmt::format("the {}, which sets its fail count there to INFINITY", failure_text(*r.failure));
      if (r.count >= kInfinity) return "its fail count there is INFINITY";
      return fmt::format("it failed there {} time{}, and migration-threshold is {}", r.count,
                         r.count == 1 ? "" : "s", score_text(r.limit));
    case Cause::kFailure:
      if (!r.failure) return "a failure " + what;
      return fmt::format("the {}, which bars it from {}", failure_text(*r.failure),
                         r.failure->bars == FailedOperation::Bars::kAllNodes ? "all nodes" : "this node");
    case Cause::kDependent:
      if (r.id.starts_with("#")) return fmt::format("dependent resource {} {}", r.other, what);
      return fmt::format("dependent resource {} (colocation constraint {}) {}", r.other, r.id, what);
    case Cause::kColocation:
      if (r.id.starts_with("#")) return fmt::format("it must run with {}, which {}", r.other, what);
      return fmt::format("colocation constraint {} with {} {}", r.id, r.other, what);
    case Cause::kUtilization:
      return r.other.empty() ? "the node lacks the capacity for it and the resources colocated with it"
                             : fmt::format("the node does not have enough capacity left ({})", r.other);
    case Cause::kTicket:
      return fmt::format("ticket {} is not granted here (constraint {})", r.other, r.id);
    case Cause::kShutdownLock:
      return "it is locked to the node that was shut down with it (shutdown-lock)";
    case Cause::kStopped:
      if (r.id == "target-role")
        return fmt::format("its target-role forbids it{}",
                           r.other.empty() ? "" : fmt::format(" ({})", r.other));
      return r.id.empty() ? "it is to be stopped" : fmt::format("it is to be stopped: {}", r.id);
    case Cause::kRemoved:
      return "it is not in the configuration any more";
    case Cause::kUnmanaged:
      return r.id == "blocked" ? "it is blocked there" : "it is not managed, and runs there";
    case Cause::kMultiple:
      return "it is active on several nodes, and multiple-active=stop_only";
    case Cause::kExclusive:
      return "a constraint with resource-discovery=exclusive allows it on other nodes only";
    case Cause::kInstances:
      if (r.id == "clone-max")
        return r.limit == 1 ? "clone-max is 1, and that instance is placed"
                            : fmt::format("clone-max is {}, and all instances are placed", r.limit);
      if (r.id == "clone") return "its clone is not allowed there";
      return r.limit == 1 ? "another instance is there"
                          : fmt::format("{} instances are there, which is the limit for one node", r.limit);
    case Cause::kNodeKind:
      if (r.id == "cluster-node")
        return "a remote or guest node's connection and container run on cluster nodes only";
      if (r.id == "bundle" && r.other.empty()) return "it runs only inside the containers of its bundle";
      if (r.id == "bundle")
        return fmt::format("the node belongs to {}: only that bundle's resource runs there", r.other);
      return r.score > 0 ? "it belongs to this guest node" : "it belongs to other guest nodes";
    case Cause::kPromotion:
      if (!r.promotion) return fmt::format("its promotion score there {}", what);
      if (r.id == "none") return "neither the agent nor a constraint has given it a promotion score";
      if (!r.other.empty()) return fmt::format("the score of {} on the node {}", r.other, what);
      return fmt::format("the promotion score that its agent has set {}", what);
    case Cause::kNewcomer:
      return "the node has had no quorum since it started, so a quorate partition may assume that it is down";
    case Cause::kHeld:
      return fmt::format("it cannot be {} there before {}, which the cluster cannot stop",
                         r.promotion ? "demoted" : "stopped", r.other);
    case Cause::kCannotRise:
      return fmt::format("it cannot be {} there, because it has to wait for {}",
                         r.promotion ? "promoted" : "started", r.other);
    case Cause::kFailing:
      if (r.failure && r.failure->by_check)
        return fmt::format(
            "the start of {} has failed there by its health check, and another node can take it",
            r.failure->resource);
      return fmt::format("{} has failed there {} times in a row, and another node can take {}", r.other,
                         r.count, r.promotion ? "the role" : "it");
    case Cause::kLagging:
      if (r.promotion) return "it has yet to work there, and another instance works";
      return fmt::format(
          "it would need {} there, which keeps failing, is being restarted or has yet to pass its health "
          "check",
          r.other);
    case Cause::kRestart:
      return "it is to be restarted there, and another instance can take the role";
    case Cause::kOutdated:
      return "its agent was not allowed to write a value, and may choose the primary by an outdated one; see "
             "crm "
             "cluster health";
    case Cause::kSick:
      return "the node is sick, and a healthy one can take it";
    case Cause::kNoGain:
      if (r.promotion && r.score < 0) return "the failed primary restarts in place, and has the same score";
      return "moving it and the resources colocated with it would meet fewer of their preferences than "
             "staying";
    case Cause::kNotEnabled:
      break;
  }
  return "";
}

std::string task_text(const std::string& task, const std::string& resource, const std::string& node) {
  std::string text = task;
  if (!resource.empty()) text += " of " + resource;
  if (!node.empty()) text += (resource.empty() ? " of " : " on ") + node;
  return text;
}

namespace {

// The same kind of action with the same reason, on several nodes or of several resources, is one line.
std::string waits_text(const std::vector<Wait>& waits) {
  constexpr std::size_t kShown = 4;
  struct Line {
    const Wait* first;
    std::vector<std::string> what;
  };
  std::vector<Line> lines;
  for (const Wait& w : waits) {
    auto line = std::find_if(lines.begin(), lines.end(), [&](const Line& l) {
      return l.first->task == w.task && l.first->why == w.why &&
             l.first->resource.empty() == w.resource.empty();
    });
    if (line == lines.end()) line = lines.insert(lines.end(), {&w, {}});
    line->what.push_back(w.resource.empty() ? w.node : fmt::format("{} on {}", w.resource, w.node));
  }
  std::string text;
  for (Line& l : lines) {
    const std::size_t more = l.what.size() > kShown ? l.what.size() - kShown : 0;
    l.what.resize(l.what.size() - more);
    text += fmt::format("      waits for {} of {}{} ({})\n", l.first->task, fmt::join(l.what, ", "),
                        more > 0 ? fmt::format(" and {} more", more) : "", l.first->why);
  }
  return text;
}

}  // namespace

std::string action_text(const ActionExplanation& a) { return task_text(a.task, a.resource, a.node); }

std::string actions_text(const std::vector<ActionExplanation>& actions) {
  std::string text;
  for (const ActionExplanation& a : actions)
    text += fmt::format("  * {}: {}\n{}", action_text(a), a.why, waits_text(a.waits));
  return text;
}

std::vector<std::string> lasting_faults(const Explanation& e) {
  const auto local = [&](std::int64_t unix_seconds) {
    return fmt::format("{:%F %T}",
                       fmt::gmtime(static_cast<std::time_t>(unix_seconds + e.now.utc_offset.count())));
  };
  std::vector<std::string> sentences;
  for (const CrashLoop& loop : e.crash_loops)
    sentences.push_back(fmt::format("{} fails again and again on {}, since {} or longer.", loop.last.resource,
                                    loop.last.node, local(loop.since)));
  for (const NamedAction& slow : e.slow)
    sentences.push_back(
        fmt::format("The cluster waits for {}, which began at {}.", action_words(slow), local(slow.time)));
  for (const auto& [id, known] : e.down) {
    std::vector<std::string> failures;
    for (const NamedAction& each : known.failures)
      failures.push_back(fmt::format("its {} has failed on {}{}",
                                     each.task == "promote" ? "promotion" : each.task, each.node,
                                     each.exit_reason.empty() ? "" : " (" + each.exit_reason + ")"));
    sentences.push_back(fmt::format("{} has not worked since {}{}{}.", id, local(known.since),
                                    failures.empty() ? "" : ": ", fmt::join(failures, ", ")));
  }
  return sentences;
}

std::string explanation_text(const Explanation& e) { return ExplanationPrinter(e).print(); }

std::vector<std::string> placement_clauses(const Explanation& e, const InstanceExplanation& instance,
                                           const NodeExplanation& node) {
  return ExplanationPrinter(e).lines(instance.placement, node);
}

std::vector<std::string> promotion_clauses(const Explanation& e, const InstanceExplanation& instance) {
  return ExplanationPrinter(e).promotion_lines(instance);
}

}  // namespace systole::report
