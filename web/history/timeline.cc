#include "web/history/timeline.h"

#include <algorithm>

#include "admin/changes/change_summary.h"
#include "admin/changes/history.h"
#include "admin/state/figures.h"
#include "base/text.h"
#include "cib/document/author.h"
#include "report/status/fencing_words.h"
#include "web/history/subject.h"

namespace systole::web {
namespace {

constexpr unsigned kJournalEntries = 10'000;  // As many as the daemon lists.
constexpr std::size_t kListedObjects = 50;

// Without the status; empty if the user may read none of it.
Result<cib::Document> readable_configuration(cli::Session& cluster) {
  const auto xml = cluster.cib({.section = "configuration"});
  if (xml) return cib::Document::parse("<cib>" + *xml + "</cib>");
  if (xml.error().code == Errc::kDenied || xml.error().code == Errc::kNotFound) return cib::Document::empty();
  return fail(xml.error());
}

const char* fencing_state(const cli::FenceEvent& event) {
  return event.succeeded ? "succeeded" : event.called_off ? "cancelled" : "failed";
}

std::string fencing_text(const cli::FenceEvent& event) {
  if (!event.instead_of.empty()) return cli::event_headline(event);
  if (event.confirmed())
    return fmt::format("{} confirmed that {} is off", event.requester.user, event.target);
  if (event.succeeded && event.action != "on" && event.cause.known())
    return fmt::format("{} was fenced ({}){}", event.target, event.action, because(event.cause));
  return fmt::format("Fencing ({}) of {} {}", event.action, event.target,
                     event.called_off ? "was cancelled" : fencing_state(event));
}

std::string failure_text(const ipc::Availability::Event& event) {
  if (event.cause() == "drill")
    return fmt::format("{} was killed on {} by a drill", event.resource(), event.node());
  return fmt::format("{} {} on {}{}", event.resource(),
                     event.cause() == "ran-twice" ? "was found running a second time" : "failed",
                     event.node(), event.detail().empty() ? "" : " (" + event.detail() + ")");
}

class Timeline {
 public:
  Timeline(cli::Session& cluster, const TimelineQuery& query, const cib::Document& configuration)
      : cluster_(cluster), query_(query), mask_(configuration), nodes_(configuration.section("nodes")) {
    if (!query.resource.empty()) subject_.emplace(configuration, query.resource);
  }

  Result<TimelinePage> read() {
    // In this order, so that of events at one time the cause comes below its effects.
    auto complete = tolerate("Failures and moves", add_record())
                        .and_then([this] { return tolerate("Fencing events", add_fencing()); })
                        .and_then([this] { return tolerate("Configuration changes", add_changes()); });
    if (!complete) return fail(std::move(complete.error()));
    std::ranges::stable_sort(events_, std::greater(), &TimelineEvent::at_ms);
    const bool more = events_.size() > query_.limit;
    if (more) events_.resize(query_.limit);
    return TimelinePage{std::move(events_), more, std::move(notes_)};
  }

 private:
  using enum TimelineEvent::What;

  bool wants(std::string_view kind) const {
    return query_.kind.empty() ? std::ranges::count(std::span(kEventKinds).first(4), kind) > 0
                               : query_.kind == kind || query_.kind == "all";
  }
  bool in_period(std::int64_t ms) const {
    return ms >= query_.since_ms && (query_.until_ms == 0 || ms <= query_.until_ms);
  }

  bool add(TimelineEvent event) {
    if (!wants(event.kind()) || (!query_.search.empty() && !matches_search(event.json(), query_.search)))
      return false;
    if (!query_.node.empty() && !concerns_node(event.json(), query_.node)) return false;
    events_.push_back(std::move(event));
    return true;
  }

  Result<void> tolerate(std::string_view what, Result<void> outcome) {
    if (outcome || (outcome.error().code != Errc::kDenied && outcome.error().code != Errc::kUnsupported))
      return outcome;
    notes_.push_back(fmt::format("{} are not shown. {}", what, outcome.error().message));
    return {};
  }

  // The record has the moves of a member only under its outermost container, which ACLs may hide.
  Result<ipc::Availability> read_record(ipc::AvailabilityRequest request) {
    if (!subject_) return crm::read_availability(cluster_, request);
    request.add_resources(subject_->outermost());
    auto record = crm::read_availability(cluster_, request);
    if (record || record.error().code != Errc::kDenied) return record;
    request.set_resources(0, query_.resource);
    return crm::read_availability(cluster_, request);
  }

  Result<void> add_record() {
    if ((query_.kind == "change" || query_.kind == "fencing") && query_.resource.empty()) return {};
    ipc::AvailabilityRequest request;
    request.set_since_ms(query_.since_ms);
    request.set_until_ms(query_.until_ms);
    request.set_most_events(wants("failure") && wants("move") && query_.search.empty() &&
                                    query_.node.empty() && !subject_
                                ? static_cast<std::uint32_t>(query_.limit) + 1
                                : UINT32_MAX);
    const auto record = read_record(request);
    if (!record) return fail(record.error());
    for (const auto& event : record->events()) {
      const bool move = event.kind() == ipc::Availability::Event::MOVE;
      if (events_.size() > query_.limit || !wants(move ? "move" : "failure")) continue;
      if (subject_ && !subject_->includes(event.resource())) continue;
      if (move) {
        add_move(event);
      } else {
        add_failure(event);
      }
    }
    for (const auto& event : record->cluster_events()) add_cluster_event(event);
    return {};
  }

  void add_cluster_event(const ipc::Availability::ClusterEvent& event) {
    using Recorded = ipc::Availability::ClusterEvent;
    const std::string &node = event.node(), &by = event.by(), &resource = event.resource();
    const bool of_resources = event.kind() == Recorded::CLEANUP || event.kind() >= Recorded::RESTART_ASKED;
    if (subject_ && (!of_resources || (!resource.empty() && !subject_->includes(resource)))) return;
    const auto membership = [&](TimelineEvent::What what, const char* state, std::string text,
                                std::string headline = {}) {
      add({what,
           event.at_ms(),
           std::move(text),
           {{"node", node}, {"state", state}, {"partition", by}, {"fenced", event.has_fencing()}},
           node,
           "",
           std::move(headline)});
    };
    switch (event.kind()) {
      case Recorded::NODE_LOST:
        if (!event.drill().empty())
          return membership(
              kNodeLost, "lost",
              fmt::format("{} was {} by a drill", node, event.drill() == "cut" ? "cut off" : "fenced"));
        if (!event.has_fencing()) return membership(kNodeLost, "lost", node + " was lost");
        return membership(kNodeLost, "lost",
                          node + (event.fencing().finished() ? " left the cluster after it was fenced"
                                                             : " went down while it was being fenced"),
                          crm::fenced_text(node, event.fencing()));
      case Recorded::NODE_LEFT:
        return membership(kNodeLeft, "left", node + " shut down");
      case Recorded::NODE_JOINED:
        return membership(kNodeJoined, "joined", node + " joined the cluster");
      case Recorded::QUORUM_LOST:
        return membership(kQuorumLost, "lost", fmt::format("The partition of {} lost quorum", by));
      case Recorded::QUORUM_REGAINED:
        return membership(kQuorumRegained, "regained",
                          fmt::format("The partition of {} regained quorum", by));
      case Recorded::CLEANUP:
        add({kCleanup,
             event.at_ms(),
             fmt::format("{} cleaned up {} on {}", by.empty() ? "Someone" : cib::Author::parse(by).user,
                         resource.empty() ? "all resources" : resource, node.empty() ? "all nodes" : node),
             {{"resource", resource}, {"node", node}, {"author", by}},
             node,
             resource});
        break;
      case Recorded::ROLL_TURN:
      case Recorded::ROLL_HALTED:
      case Recorded::ROLL_ENDED:
        return add_roll(event);
      case Recorded::DRILL_BEGAN:
      case Recorded::DRILL_PASSED:
      case Recorded::DRILL_FAILED:
        return add_drill(event);
      case Recorded::RESTART_ASKED:
        return add_restart(
            event, "asked",
            fmt::format("{} asked to restart {}{}", by.empty() ? "Someone" : cib::Author::parse(by).user,
                        resource, node.empty() ? "" : " on " + node));
      case Recorded::ROLLOUT_BEGAN:
        return add_rollout(event, "began");
      case Recorded::ROLLOUT_PAUSED:
        return add_rollout(event, "paused");
      case Recorded::ROLLOUT_HALTED:
        return add_rollout(event, "halted");
      case Recorded::ROLLOUT_RESUMED:
        return add_rollout(event, "resumed");
      case Recorded::ROLLOUT_ENDED:
        return add_rollout(event, "ended");
      default:
        break;
    }
  }

  void add_restart(const ipc::Availability::ClusterEvent& event, const char* state, std::string text) {
    add({kRestart,
         event.at_ms(),
         std::move(text),
         {{"resource", event.resource()},
          {"node", event.node()},
          {"state", state},
          {"author", event.by()},
          {"detail", mask_.text(event.detail())}},
         event.node(),
         event.resource()});
  }

  void add_rollout(const ipc::Availability::ClusterEvent& event, const char* state) {
    add_restart(event, state, fmt::format("The rollout of {} {}", event.resource(), state));
  }

  void add_roll(const ipc::Availability::ClusterEvent& event) {
    const bool ended = event.kind() == ipc::Availability::ClusterEvent::ROLL_ENDED,
               halted = event.kind() == ipc::Availability::ClusterEvent::ROLL_HALTED;
    add({ended ? kRollEnded : kRoll,
         event.at_ms(),
         ended ? "The roll ended"
               : fmt::format("The roll {} {}", halted ? "halted at" : "came to", event.node()),
         {{"node", event.node()},
          {"state", ended    ? "ended"
                    : halted ? "halted"
                             : "turn"},
          {"detail", mask_.text(event.detail())}},
         event.node()});
  }

  void add_drill(const ipc::Availability::ClusterEvent& event) {
    const bool ended = crm::is_drill_result(event);
    add({ended ? kDrillEnded : kDrillBegan,
         event.at_ms(),
         fmt::format("The drill \"{}\" {}{}", crm::drill_text(event), ended ? "ended " : "began",
                     ended ? crm::drill_verdict(event) : ""),
         {{"node", event.node()},
          {"resource", event.resource()},
          {"failure", event.drill()},
          {"state", ended ? crm::drill_verdict(event) : "began"},
          {"detail", mask_.text(event.detail())}},
         event.node(),
         event.resource()});
  }

  void add_move(const ipc::Availability::Event& event) {
    add({kMove,
         event.at_ms(),
         fmt::format("{} moved from {} to {}", event.resource(), event.from(), event.node()),
         {{"resource", event.resource()},
          {"from", event.from()},
          {"to", event.node()},
          {"cause", event.cause()},
          {"why", crm::cause_text(event)}},
         event.from(),
         event.resource()});
  }

  void add_failure(const ipc::Availability::Event& event) {
    add({kFailure,
         event.at_ms(),
         failure_text(event),
         {{"resource", event.resource()},
          {"node", event.node()},
          {"cause", event.cause()},
          {"detail", event.detail()},
          {"reason", mask_.text(event.exit_reason())}},
         event.node(),
         event.resource()});
  }

  Result<void> add_fencing() {
    if (!wants("fencing") || !query_.resource.empty()) return {};
    const auto history = cluster_.fence_history();
    if (!history) return fail(history.error());
    for (const cli::FenceEvent& event : *history) {
      if (event.pending() || !in_period(event.completed_ms)) continue;
      add({kFencing,
           event.completed_ms,
           fencing_text(event),
           {{"target", event.target},
            {"action", event.action},
            {"state", fencing_state(event)},
            {"device", event.device},
            {"executed_by", event.executed_by},
            {"origin", event.origin},
            {"remark", mask_.text(cli::event_remark(event))},
            {"cause", fence_cause_name(event.cause.kind)},
            {"why", fence_cause_text(event.cause)}},
           event.target});
    }
    return {};
  }

  Result<void> add_changes() {
    if (!wants("change")) return {};
    const bool filtered =
        query_.until_ms != 0 || !query_.resource.empty() || !query_.search.empty() || !query_.node.empty();
    const auto history =
        crm::read_history(cluster_, filtered ? kJournalEntries : static_cast<unsigned>(query_.limit) + 1);
    if (!history) return fail(history.error());
    if (!history->warning.empty()) notes_.push_back(history->warning + ".");
    const std::vector<cli::JournalVersion>& entries = history->entries;
    const std::vector<bool> wanted =
        subject_ ? subject_->concerning(cluster_, entries) : std::vector<bool>(entries.size(), true);
    std::size_t added = 0;
    for (std::size_t i = 0; i < entries.size() && added <= query_.limit; ++i)
      if (wanted[i] && in_period(time_of(entries[i])) && add_change(entries[i])) ++added;
    return {};
  }

  static std::int64_t time_of(const cli::JournalVersion& version) {
    return std::max(version.when_ms, version.when * 1000);
  }

  bool add_change(const cli::JournalVersion& version) {
    const std::vector<crm::PatchedObject> patched = crm::patched_objects(version.patch, nodes_);
    std::vector<std::string> objects;
    for (const crm::PatchedObject& object : patched)
      if (objects.size() < kListedObjects) objects.push_back(object.name);
    const cib::Author author = cib::Author::parse(version.author);
    const std::string who = author.agent.empty()
                                ? cib::with_login(author.user, author.login)
                                : fmt::format("On {}, {}", author.node, cib::agent_text(author.agent));
    const std::string note = crm::entry_note(version);
    const std::string text = !patched.empty()       ? who + " " + crm::objects_text(patched)
                             : version.note.empty() ? who + " changed the configuration"
                                                    : "Configuration: " + note;
    return add({kChange,
                time_of(version),
                text + crm::switches_text(version.patch),
                {{"version", version.version},
                 {"entry", version.node.empty() ? version.entry : 0},
                 {"journal", version.node},
                 {"journal_entry", version.entry},
                 {"lost", version.lost},
                 {"user", author.user},
                 {"login", author.login},
                 {"author", version.author},
                 {"note", note},
                 {"objects", objects}}});
  }

  cli::Session& cluster_;
  const TimelineQuery& query_;
  Mask mask_;
  pugi::xml_node nodes_;
  std::optional<Subject> subject_;  // The resource asked for.
  std::vector<TimelineEvent> events_;
  std::vector<std::string> notes_;
};

}  // namespace

std::string_view TimelineEvent::kind() const {
  constexpr std::string_view kKinds[] = {"change", "failure", "fencing", "move",   "node",
                                         "node",   "node",    "quorum",  "quorum", "cleanup",
                                         "roll",   "roll",    "drill",   "drill",  "restart"};
  return kKinds[static_cast<std::size_t>(what)];
}

Json TimelineEvent::json() const {
  Json event = members;
  event.update({{"kind", kind()}, {"time", crm::in_seconds(at_ms)}, {"text", text}});
  return event;
}

bool matches_search(const Json& value, const std::string& search) {
  std::string text;
  for (const Json& leaf : value.flatten())
    if (leaf.is_string()) text += lower_case(leaf.get<std::string>()) + '\n';
  return std::ranges::all_of(split(lower_case(search)),
                             [&](const std::string& word) { return text.find(word) != std::string::npos; });
}

bool concerns_node(const Json& event, const std::string& node) {
  for (const char* member : {"node", "from", "to", "target"})
    if (event.value(member, "") == node) return true;
  const auto objects = event.value("objects", std::vector<std::string>());
  return std::ranges::count(objects, crm::object_name("node", node)) > 0;
}

Result<Mask> read_mask(cli::Session& cluster) {
  return readable_configuration(cluster).transform([](const cib::Document& cib) { return Mask(cib); });
}

Result<TimelinePage> timeline(cli::Session& cluster, const TimelineQuery& query) {
  return readable_configuration(cluster).and_then(
      [&](const cib::Document& configuration) { return Timeline(cluster, query, configuration).read(); });
}

}  // namespace systole::web
