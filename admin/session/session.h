// Session: where a tool acts. The running cluster (over the local API), a file (CIB_file) or a shadow
// configuration (CIB_shadow): the same questions and commands everywhere, so that a tool or the shell does
// not know the difference. What only a running cluster can do fails with kUnavailable on the others, saying
// so.
//
// Blocking, single-threaded. A live session connects at its first use, so opening one never fails and asking
// for installed agents works while the cluster is down.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "base/paths.h"
#include "base/result.h"
#include "base/time.h"
#include "cib/document.h"
#include "cib/ops/ops.h"
#include "report/status/cluster_info.h"

namespace systole::ipc {
class Request;  // ipc/systole.pb.h
class Response;
}  // namespace systole::ipc

namespace systole::cli {

// What the next start of this node would find on its disk.
struct FilesOnDisk {
  std::string conf_problem, key_problem;           // Why it would fail; empty: it would not.
  bool conf_differs = false, key_differs = false;  // From what the ring runs with.
};

struct JournalVersion {
  std::string version, author, note, patch;
  std::int64_t when = 0;   // Unix seconds; 0: not recorded.
  std::int64_t entry = 0;  // Its number in the journal of `node`.
  std::int64_t when_ms = 0;
  bool lost = false;      // It is of the side that lost a merge.
  std::string node = {};  // The member that has it; empty: this node.
};

// A configuration change that was lost when partitions merged.
struct DroppedChange {
  std::string id, version, author, summary;
  std::string before, after;  // Each a <cib> with the objects that it changed.
  std::int64_t when = 0;      // Unix seconds.
};

struct Cleanup {
  std::string resource = {}, node = {};       // Empty: all.
  std::string operation = {}, interval = {};  // Only the history of this one; empty: all.
  bool refresh = false;                       // Also what did not fail.
};

// A cluster property as it applies now, by this host's clock.
std::string property(const cib::Document& document, std::string_view name, std::string_view otherwise = "");

class Session {
 public:
  enum class Place { kLive, kFile, kShadow };
  virtual ~Session() = default;
  virtual Place place() const = 0;
  virtual std::string name() const = 0;  // "live", the shadow's name, or the file's path.

  // -- The CIB. Op::when, user, client and origin are filled in by the session.
  // The answer of a query; nothing for a change. With dry_run a change is judged and not made, and the answer
  // has a line for each part that the daemon would keep as it is.
  virtual Result<std::string> cib(cib::Op op, bool dry_run = false) = 0;
  virtual Result<cib::Document> document() = 0;  // The whole, with status.

  // For requests that have no timeout of their own. Nothing: the default of 30 s. Returns the former value.
  virtual std::optional<Duration> set_timeout(std::optional<Duration> /*timeout*/) { return std::nullopt; }

  // -- The cluster.
  virtual Result<ClusterInfo> info(bool ring = false) = 0;
  // Name of this node: the daemon's, or else this host's.
  virtual Result<std::string> local_node() = 0;
  virtual Result<void> wait_idle(Duration timeout) = 0;  // kTimeout
  virtual Result<void> shutdown(const std::string& node) = 0;
  virtual Result<void> recheck() = 0;
  virtual Result<void> reprobe(const std::string& node) = 0;
  virtual Result<void> set_expected_votes(unsigned votes) = 0;
  virtual Result<void> cancel_wait_for_all() = 0;
  // corosync.conf, on all members; the warnings of this node's.
  virtual Result<std::vector<std::string>> reload_ring() = 0;
  virtual Result<void> rotate_key() = 0;  // The cluster's key, on all members.
  virtual Result<FilesOnDisk> check_files() = 0;
  virtual Result<std::vector<JournalVersion>> history(unsigned most) = 0;  // This node's, newest first.
  // Removes the ids in `close` from the list on all nodes, and returns the rest, oldest first.
  virtual Result<std::vector<DroppedChange>> dropped_changes(const std::vector<std::string>& close);

  // -- Transient node attributes (status section). Values like "+=2" and "++" count.
  // Empty node: this one. For queries "*" means all; no match is an empty list.
  virtual Result<std::vector<AttributeValue>> attributes(const std::string& name,
                                                         const std::string& node) = 0;
  virtual Result<void> set_attribute(const std::string& node, const std::string& name,
                                     const std::string& value, Milliseconds dampen = Milliseconds(0),
                                     bool is_private = false) = 0;
  virtual Result<void> delete_attribute(const std::string& node, const std::string& name) = 0;
  // Dampening. Only a live cluster has any: elsewhere changes take effect at once.
  virtual Result<void> set_dampening(const std::string& /*name*/, Milliseconds /*delay*/) { return {}; }
  virtual Result<void> delete_attribute_later(const std::string& node, const std::string& name,
                                              Milliseconds /*delay*/) {
    return delete_attribute(node, name);
  }
  virtual Result<void> cleanup(const Cleanup& what) = 0;

  // -- Fencing.
  // Timeout 0: the cluster's own.
  virtual Result<std::vector<FenceEvent>> fence(const std::string& target, const std::string& action,
                                                Milliseconds timeout) = 0;
  virtual Result<void> confirm_off(const std::string& target) = 0;
  virtual Result<std::vector<FenceEvent>> fence_history() = 0;  // Pending requests first.
  // Of the cluster, or only those that can fence `target`.
  virtual Result<std::vector<std::string>> fence_devices(const std::string& target) = 0;

  // For cli/fencing/: a request that only a running cluster answers.
  virtual Result<ipc::Response> ask_daemon(const ipc::Request& request, Duration timeout);

  // -- Installed agents: asked of the daemon, or else looked up on this host. Sorted.
  virtual Result<std::vector<std::string>> agent_classes() = 0;  // "ocf", "lsb", "stonith"…
  virtual Result<std::vector<std::string>> agent_providers(const std::string& agent_class) = 0;
  virtual Result<std::vector<std::string>> agent_types(const std::string& agent_class,
                                                       const std::string& provider) = 0;
  // The agent's XML. kNotFound names where it was looked for.
  virtual Result<std::string> agent_metadata(const std::string& agent_class, const std::string& provider,
                                             const std::string& type) = 0;

  // -- Changes. True: the document or the view has changed since the last call; false: `wait` is over.
  // On a file: always false, after `wait`.
  virtual Result<bool> wait_change(Duration wait) = 0;
  // The patch of the change that wait_change() last reported; empty if it was no change of the CIB.
  virtual std::string last_patch() const { return {}; }
};

// CIB_file, CIB_shadow, CIB_shadow_dir, CIB_user. A file wins over a shadow.
struct SessionChoice {
  std::string file = {};        // May be a pipe: read once, never sought in.
  std::string shadow = {};      // A name, not a path.
  std::string shadow_dir = {};  // Empty: Paths::cib.
  std::string user = {};        // Empty: who runs the program.
};
SessionChoice choice_from_environment();
// A resource agent, an alert agent or a handler of DRBD runs this tool. It may do so on both sides of a
// split, so its fencing requests must not skip the waits that a person's requests skip.
bool run_by_agent();

// `client` names the program for the journal: "cibadmin", "crm".
// Error: kInvalidArgument for a shadow name that is not a plain name.
Result<std::unique_ptr<Session>> open_session(const SessionChoice& choice, const Paths& paths,
                                              const std::string& client);

// A session on a document in memory: for tests, and for trying a change out. `document` is changed in place
// and outlives the session.
std::unique_ptr<Session> memory_session(cib::Document& document, const Paths& paths,
                                        const std::string& client);

// Where a shadow lives: DIR/shadow.NAME. kInvalidArgument for names with '/' or a leading dot.
Result<std::string> shadow_path(const SessionChoice& choice, const Paths& paths, const std::string& name);
// Beside it: the cluster's configuration that it was copied from, so that a commit can tell what was changed.
std::string shadow_base_path(std::string shadow_path);

}  // namespace systole::cli
