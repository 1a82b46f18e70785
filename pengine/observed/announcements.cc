#include "pengine/observed/announcements.h"

#include <fmt/format.h>

#include <sstream>

#include "cib/reading/nodes.h"

namespace systole::pengine::engine {
namespace {

bool has_value(pugi::xml_node element, const char* name, std::string_view value) {
  return element.attribute(name).value() == value;
}

// The entry of the last operation that is not recurring. An anonymous instance's history has no number.
pugi::xml_node last_one_time_entry(pugi::xml_node state, const std::string& instance) {
  const pugi::xml_node histories = state.child("lrm").child("lrm_resources");
  for (const std::string& id : {instance, std::string(without_instance(instance))})
    if (const pugi::xml_node history = histories.find_child_by_attribute("lrm_resource", "id", id.c_str()))
      return history.find_child_by_attribute("lrm_rsc_op", "id", (id + "_last_0").c_str());
  return {};
}

}  // namespace

Announcement::Progress progress_of(const Announcement& change, const cib::Document& document) {
  const pugi::xml_node state = cib::node_state(document, change.node);
  // Fencing leaves a node down and without a history.
  const bool fenced = change.fenced || (has_value(state, "expected", "down") && !state.child("lrm"));
  if (fenced && (change.task == Task::kStop || change.task == Task::kDemote))
    return Announcement::Progress::kDone;
  const pugi::xml_node last = last_one_time_entry(state, change.instance);
  // A promotion takes the place of the start before it.
  if (change.task == Task::kStart && has_value(last, "operation", "promote") &&
      !has_value(last, "transition-key", change.after))
    return Announcement::Progress::kDone;
  if (!has_value(last, "operation", task_name(change.task))) return Announcement::Progress::kNotDone;
  if (has_value(last, "op-status", "-1")) return Announcement::Progress::kUnderWay;
  const bool done = has_value(last, "op-status", "0") && has_value(last, "rc-code", "0") &&
                    !has_value(last, "transition-key", change.after);
  return done ? Announcement::Progress::kDone : Announcement::Progress::kNotDone;
}

std::vector<Announcement> read_announcements(const cib::Document& document) {
  std::vector<Announcement> all;
  for (const pugi::xml_node entry :
       document.section("status").child(kAnnouncementList).children(kAnnouncementEntry)) {
    Announcement change{.id = entry.attribute("id").value(),
                        .task = task_from(entry.attribute("task").value()),
                        .instance = entry.attribute("instance").value(),
                        .node = entry.attribute("node").value(),
                        .after = entry.attribute("after").value(),
                        .fenced = entry.attribute("fenced").as_bool()};
    if (opposite(change.task) == change.task) continue;  // No change of role.
    std::istringstream listeners(entry.attribute("listeners").value());
    for (std::string node; listeners >> node;) change.listeners.insert(node);
    change.progress = progress_of(change, document);
    all.push_back(std::move(change));
  }
  return all;
}

std::string announcements_xml(const std::vector<Announcement>& announcements) {
  pugi::xml_document xml;
  pugi::xml_node list = xml.append_child(kAnnouncementList);
  for (const Announcement& change : announcements) {
    pugi::xml_node entry = list.append_child(kAnnouncementEntry);
    entry.append_attribute("id") = change.id.c_str();
    entry.append_attribute("task") = task_name(change.task);
    entry.append_attribute("instance") = change.instance.c_str();
    entry.append_attribute("node") = change.node.c_str();
    if (!change.after.empty()) entry.append_attribute("after") = change.after.c_str();
    entry.append_attribute("listeners") = fmt::format("{}", fmt::join(change.listeners, " ")).c_str();
    if (change.fenced) entry.append_attribute("fenced") = true;
  }
  return cib::to_xml(list);
}

Announcement announcement_of(const cib::Document& document, Task task, std::string instance,
                             std::string node) {
  const pugi::xml_node last = last_one_time_entry(cib::node_state(document, node), instance);
  return {.task = task,
          .instance = std::move(instance),
          .node = std::move(node),
          .after = has_value(last, "op-status", "-1") ? "" : last.attribute("transition-key").value()};
}

}  // namespace systole::pengine::engine
