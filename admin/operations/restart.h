// A restart is a request that the scheduler reads, so the command only asks for it and watches. It may end at
// any moment without harm.
#pragma once

#include <functional>
#include <map>

#include "admin/operations/change.h"
#include "cib/reading/restarts.h"
#include "pengine/analysis/cluster_status.h"
#include "pengine/observed/announcements.h"

namespace systole::crm {

// Stores the requests in the document, as the daemon would.
Result<void> put_requests(cib::Document& document, const Restart& restart, LocalTime now);
// With `dry_run`, the daemon only says whether it would take the requests.
Result<void> send_requests(cli::Session& session, const Restart& restart, bool dry_run = false);

// Tells from one document after the other how far a restart has got.
class RestartWatch {
 public:
  static Result<RestartWatch> ask(cli::Session& session, const Restart& restart, LocalTime now);

  enum class Stage : std::uint8_t {
    kAsked,
    kLapsed,      // The requests are gone, and an instance still runs as it did.
    kStopped,     // Every instance has been stopped, and not all work again.
    kUnpromoted,  // All work again, but a primary is missing.
    kDone,
  };
  Stage look(const cib::Document& document, LocalTime now);
  bool has_seen_requests() const { return has_seen_requests_; }  // ACLs may hide them.
  Error failure() const;  // Of a restart that stays at the last stage that was seen.

 private:
  Restart restart_;
  std::vector<pengine::engine::Announcement> awaited_;  // The starts that have not been seen yet.
  std::map<std::string, std::pair<int, int>> serving_;  // The working instances and the primaries before.
  bool has_seen_requests_ = false;
  std::string failure_;
};

using Tell = std::function<void(const std::string& awaited)>;  // Is called every second, with a rollout's
                                                               // progress or nothing.

// Succeeds if the resources have been started anew and work. `limit` is for each step of the cluster.
Result<void> restart_and_watch(cli::Session& session, const Restart& restart, Duration limit = Seconds(3600),
                               const Tell& tell = {});

// Waits for the chosen rollouts to end or to pause. It fails if one has halted, or after `limit`.
Result<void> await_rollouts(cli::Session& session,
                            const std::function<bool(const cib::restarts::Rollout&)>& is_chosen,
                            Duration limit, const Tell& tell = {});

}  // namespace systole::crm
