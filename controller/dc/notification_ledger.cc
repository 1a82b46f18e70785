#include "controller/dc/notification_ledger.h"

#include <fmt/format.h>

#include <algorithm>
#include <sstream>

#include "base/check.h"
#include "controller/actions.h"
#include "controller/records/notes.h"
#include "pengine/analysis/cluster_status.h"
#include "pengine/observed/announcements.h"
#include "pengine/rights/write_rights.h"

namespace systole::controller {
namespace {

using pengine::engine::Announcement;
using pengine::engine::kAnnouncementEntry;
using pengine::engine::kAnnouncementList;

// What a post-notification says has happened. All calls of one round say the same.
struct Claim {
  std::string task, instances, nodes;
  bool late = false;
  auto operator<=>(const Claim&) const = default;
};

std::optional<Claim> claim_of(const pengine::Action& action, const char* type) {
  if (!is_notification(action, type)) return {};
  const std::string task = action_attribute(action, "CRM_meta_notify_operation");
  return Claim{task, action_attribute(action, fmt::format("CRM_meta_notify_{}_resource", task)),
               action_attribute(action, fmt::format("CRM_meta_notify_{}_uname", task)),
               action_attribute(action, "CRM_meta_notify_late") == "true"};
}

// Each plan numbers the instances of an anonymous clone anew.
bool is_same_primitive(std::string_view instance, std::string_view other) {
  return pengine::engine::without_instance(instance) == pengine::engine::without_instance(other);
}

// A plan that stops all instances has nobody to tell afterwards, but the next one may keep some. So these
// stops are owed until all of them have ended, and stand in for the calls of their round.
void add_unheard_stops(const pengine::Graph& graph,
                       std::map<Claim, std::vector<std::size_t>>& calls_by_claim) {
  std::set<Claim> unheard;
  for (const pengine::Action& action : graph.actions)
    if (const auto claim = claim_of(action, "pre");
        claim && claim->task == "stop" && !calls_by_claim.contains(*claim))
      unheard.insert(*claim);
  for (const Claim& claim : unheard) {
    std::set<std::string> primitives;
    std::istringstream instances(claim.instances);
    for (std::string instance; instances >> instance;)
      primitives.emplace(pengine::engine::without_instance(instance));
    for (std::size_t i = 0; i < graph.actions.size(); ++i) {
      const pengine::Action& action = graph.actions[i];
      if (action.kind == pengine::Action::Kind::kResource && action.task == "stop" &&
          primitives.contains(std::string(pengine::engine::without_instance(action.resource))))
        calls_by_claim[claim].push_back(i);
    }
  }
}

// A late round announces entries that are listed already.
std::vector<Announcement> entries_for(const Claim& claim, const std::vector<Announcement>& listed,
                                      const cib::Document& document) {
  const pengine::engine::Task task = pengine::engine::task_from(claim.task);
  std::vector<Announcement> entries;
  std::istringstream instances(claim.instances), nodes(claim.nodes);
  for (std::string instance, node; instances >> instance && nodes >> node;) {
    if (!claim.late) {
      entries.push_back(pengine::engine::announcement_of(document, task, instance, node));
      continue;
    }
    std::ranges::copy_if(listed, std::back_inserter(entries), [&](const Announcement& entry) {
      return entry.progress == Announcement::Progress::kDone && entry.task == task && entry.node == node &&
             is_same_primitive(entry.instance, instance);
    });
  }
  return entries;
}

// Returns its id.
std::string add_entry(std::vector<Announcement>& list, Announcement entry) {
  entry.id = fmt::format("owed-{}", list.size() + 1);
  return list.emplace_back(std::move(entry)).id;
}

bool has_same_change(const std::vector<Announcement>& list, const Announcement& entry) {
  return std::ranges::any_of(list, [&](const Announcement& other) {
    return other.task == entry.task && other.node == entry.node &&
           is_same_primitive(other.instance, entry.instance);
  });
}

bool has_unmanaged(const std::vector<pengine::ResourceStatus>& resources, const std::string& instance) {
  return std::ranges::any_of(resources, [&](const pengine::ResourceStatus& resource) {
    return (!resource.managed && is_same_primitive(resource.id, instance)) ||
           has_unmanaged(resource.children, instance);
  });
}

// After a refresh, a plan does not know that a listener is active, so its late round would pass that one by.
bool probes_a_listener(const pengine::Graph& graph, const Announcement& entry) {
  return std::ranges::any_of(graph.actions, [&](const pengine::Action& action) {
    return action.task == "monitor" && entry.listeners.contains(action.node) &&
           is_same_primitive(action.resource, entry.instance) &&
           action_number(action, "CRM_meta_interval", 0) == 0;
  });
}

// The remote nodes that the graph connects.
std::vector<std::string> connected_by(const pengine::Graph& graph) {
  std::vector<std::string> nodes;
  for (const pengine::Action& action : graph.actions)
    if (action.task == "start" && action.agent_type == "remote" && action.provider == "pacemaker")
      nodes.push_back(action.resource);
  return nodes;
}

// A plan calls no instance behind a connection that has failed, although the instance may outlast that.
bool passes_by(const pengine::Graph& graph, const cib::Document& document, const Announcement& entry,
               const std::string& remote) {
  const auto calls_or_stops = [&](const pengine::Action& action) {
    return action.node == remote && (action.task == "notify" || action.task == "stop") &&
           (action.kind == pengine::Action::Kind::kPseudo ||
            is_same_primitive(action.resource, entry.instance));
  };
  return pengine::may_be_active(document, remote, pengine::engine::without_instance(entry.instance)) &&
         std::ranges::none_of(graph.actions, calls_or_stops);
}

std::string entry_path(const std::string& id) {
  return fmt::format("/cib/status/{}/{}[@id='{}']", kAnnouncementList, kAnnouncementEntry, id);
}

}  // namespace

std::optional<cib::Op> NotificationLedger::begin(const pengine::Graph& graph, const cib::Document& document,
                                                 LocalTime now) {
  rounds_.clear();
  round_of_.clear();
  const std::vector<Announcement> listed = pengine::engine::read_announcements(document);
  const std::vector<std::string> connected = connected_by(graph);
  const auto misses_a_remote = [&](const Announcement& entry) {
    return std::ranges::any_of(
        connected, [&](const std::string& node) { return passes_by(graph, document, entry, node); });
  };
  const auto stays = [&](const Announcement& entry) {
    return probes_a_listener(graph, entry) || misses_a_remote(entry);
  };
  std::vector<Announcement> owed;
  std::map<Claim, std::vector<std::size_t>> calls_by_claim;
  for (std::size_t i = 0; i < graph.actions.size(); ++i)
    if (const auto claim = claim_of(graph.actions[i], "post")) calls_by_claim[*claim].push_back(i);
  add_unheard_stops(graph, calls_by_claim);
  for (const auto& [claim, calls] : calls_by_claim) {
    std::set<std::string> listeners;
    for (const std::size_t call : calls) {
      listeners.insert(graph.actions[call].node);
      round_of_.emplace(static_cast<int>(call), rounds_.size());
    }
    Round& round = rounds_.emplace_back(Round{.calls = static_cast<unsigned>(calls.size())});
    for (Announcement& entry : entries_for(claim, listed, document)) {
      if (claim.late && stays(entry)) continue;
      entry.listeners = listeners;
      const bool ends_with_round = !misses_a_remote(entry);
      std::string id = add_entry(owed, std::move(entry));
      if (ends_with_round) round.entries.push_back(std::move(id));
    }
  }
  for (const Announcement& entry : listed)
    if (entry.progress == Announcement::Progress::kDone && stays(entry)) add_entry(owed, entry);
  // The plan may not ask for it again, for example while a fencing fails. It ends all the same.
  for (const Announcement& entry : listed)
    if (entry.progress == Announcement::Progress::kUnderWay && !has_same_change(owed, entry))
      add_entry(owed, entry);
  // No plan notifies an unmanaged clone. The first one afterwards judges whether the change still holds.
  std::optional<pengine::ClusterStatus> status;
  for (const Announcement& entry : listed) {
    if (entry.progress != Announcement::Progress::kDone || has_same_change(owed, entry)) continue;
    if (!status) status = pengine::cluster_status(document, now);
    if (has_unmanaged(status->resources, entry.instance)) add_entry(owed, entry);
  }

  const pugi::xml_node stored = document.section("status").child(kAnnouncementList);
  if (owed.empty())
    return stored ? std::optional(erase_notes(fmt::format("/cib/status/{}", kAnnouncementList)))
                  : std::nullopt;
  return write_note(pengine::engine::announcements_xml(owed));
}

std::optional<cib::Op> NotificationLedger::ended(int action) {
  const auto call = round_of_.extract(action);
  if (call.empty()) return {};
  Round& round = rounds_[call.mapped()];
  check(round.calls > 0, "a round has no more ends than calls");
  if (--round.calls > 0 || round.entries.empty()) return {};
  std::string paths;
  for (const std::string& id : round.entries) paths += (paths.empty() ? "" : " | ") + entry_path(id);
  return erase_notes(std::move(paths));
}

std::vector<cib::Op> NotificationLedger::fenced(const std::string& node, const cib::Document& document) {
  std::vector<cib::Op> marks;
  // The list may be replaced before a mark is applied, and the id may then be another node's.
  for (const Announcement& entry : pengine::engine::read_announcements(document))
    if (entry.node == node && !entry.fenced)
      marks.push_back(amend_note(fmt::format("{}[@node='{}']", entry_path(entry.id), node),
                                 fmt::format(R"(<{} fenced="true"/>)", kAnnouncementEntry)));
  return marks;
}

}  // namespace systole::controller
