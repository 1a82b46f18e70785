// CorosyncMap: the configuration map of the Corosync that runs on this host (cmap_overview(3)): what it uses,
// what it counts, and when it has read corosync.conf again. It waits as long as Corosync does.
#pragma once

#include <corosync/cmap.h>

#include <optional>
#include <set>
#include <string>

#include "base/ids.h"
#include "membership/membership.h"

namespace systole::membership {

class CorosyncMap {
 public:
  CorosyncMap() = default;
  CorosyncMap(const CorosyncMap&) = delete;
  CorosyncMap& operator=(const CorosyncMap&) = delete;
  ~CorosyncMap() { close(); }

  // False: Corosync does not let us.
  bool open();
  void close();
  int descriptor() const;  // Readable: call take_reload().
  // Whether Corosync has read corosync.conf again, or was given other nodes, since the last call. None: it is
  // gone.
  std::optional<bool> take_reload();

  std::set<NodeId> nodes() const;    // Of the nodelist that it uses; empty: not known.
  bool waiting_for_all() const;      // votequorum's wait_for_all_status
  bool cancel_wait_for_all() const;  // In the whole cluster.
  // The timeouts in use of the token and of the consensus after its loss, together.
  Duration patience() const;
  EngineKeys read() const;

 private:
  static void on_change(cmap_handle_t handle, cmap_track_handle_t track, int32_t event, const char* key,
                        cmap_notify_value now, cmap_notify_value before, void* self);

  cmap_handle_t settings_ = 0, statistics_ = 0;
  bool reloading_ = false, reloaded_ = false;
};

}  // namespace systole::membership
