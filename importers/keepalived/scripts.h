// What keepalived runs or watches: trackers become ocf:systole:vrrp-track, notify scripts vrrp-notify.
#pragma once

#include "importers/keepalived/vrrp.h"

namespace systole::importers {

class Scripts {
 public:
  // `user`: the statement script_user, if there is one.
  Scripts(Translation& translation, const Statement* user);

  // Reads vrrp_script, vrrp_track_process or track_file.
  void define(const Statement& statement);
  // The entries of the blocks track_script, track_process, track_file and track_interface.
  std::vector<Tracker> trackers_of(Block& router);
  static Tracker link_tracker(const std::string& interface, const std::string& place);
  // The notify scripts of an instance or a sync group, as parameters of vrrp-notify.
  Pairs hooks_of(Block& router);
  void report_unused() const;

 private:
  Tracker script_tracker(Block& block);
  Tracker process_tracker(Block& block);
  Tracker file_tracker(Block& block);
  std::string command_of(const Statement& statement);

  Translation& translation_;
  std::string user_;                                // USER or USER:GROUP
  using Key = std::pair<std::string, std::string>;  // The keyword that refers to it, and its name.
  std::map<Key, Tracker> defined_;
  std::set<Key> used_;
};

}  // namespace systole::importers
