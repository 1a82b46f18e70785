// Announcements: the changes of role whose post-notification is still owed. The DC lists them in the status
// section before a transition begins, and removes them once the instances have been notified. So a plan that
// follows an abandoned transition can tell what is left (docs/design/controller.md). Pure.
#pragma once

#include <cstdint>
#include <set>
#include <string>
#include <vector>

#include "cib/document.h"
#include "pengine/config/basics.h"

namespace systole::pengine::engine {

// Elements below <status>.
constexpr const char* kAnnouncementList = "owed_notifications";
constexpr const char* kAnnouncementEntry = "owed_notification";

struct Announcement {
  enum class Progress : std::uint8_t { kNotDone, kUnderWay, kDone };

  std::string id;
  Task task = Task::kOther;
  std::string instance;  // As the plan named it. A later plan may number an anonymous clone differently.
  std::string node;
  // The transition key of the instance's last result when the change was planned. That result is no evidence
  // of the change: a restart finds a start in the history before it has begun.
  std::string after;
  std::set<std::string> listeners{};       // The nodes that were to be told.
  bool fenced = false;                     // The node has been fenced since.
  Progress progress = Progress::kNotDone;  // Not stored: what the history says.
};

// Entries that cannot be understood are left out.
std::vector<Announcement> read_announcements(const cib::Document& document);
std::string announcements_xml(const std::vector<Announcement>& announcements);
Announcement::Progress progress_of(const Announcement& change, const cib::Document& document);
// A change that is planned from `document`. It has no id yet.
Announcement announcement_of(const cib::Document& document, Task task, std::string instance,
                             std::string node);

}  // namespace systole::pengine::engine
