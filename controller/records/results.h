// What an operation leaves in the status section: lrm_rsc_op entries, fail counts, and the keys that tie them
// to the transition that asked for them. Pure encoding and rules.
// Source: "Pacemaker Explained", Status; formats as its tools and Hawk read them.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <pugixml.hpp>
#include <string>
#include <string_view>
#include <vector>

#include "lrmd/executor.h"

namespace systole::controller {

constexpr const char* kFeatureSet = "3.16.1";  // crm_feature_set of history entries: their form
constexpr int kRcPending = 193;                // rc-code of an operation under way
// The operation under which history keeps a failure that was declared, not found.
constexpr const char* kDeclaredFailure = "asyncmon";

// "ACTION:TRANSITION:EXPECTED_RC:UUID"
struct TransitionKey {
  int action = 0;
  int transition = 0;
  int expected_rc = 0;
  std::string uuid;
  bool operator==(const TransitionKey&) const = default;
};
std::string to_string(const TransitionKey& key);
std::optional<TransitionKey> parse_transition_key(std::string_view text);

std::string operation_key(std::string_view resource, std::string_view task, std::int64_t interval_ms);

struct ResourceKind {
  std::string agent_class, provider, type;
  AdvisedTimeouts advice = {};  // If it is empty, what an earlier result has recorded stays.
};

// op-force-restart and op-restart-digest: the parameters whose change needs a restart, not a reload.
struct RestartRecord {
  std::string parameters;  // " name name "
  std::string digest;
};

// One operation, as history keeps it.
struct Recorded {
  std::string resource;
  ResourceKind kind;
  std::string task;
  std::int64_t interval_ms = 0;
  std::string node;  // Name
  std::string transition_key;
  std::string digest;
  // Of a promotion or demotion, whose entry replaces that of the start: the digest that the start had.
  std::string started_digest;
  std::optional<RestartRecord> restart;
  std::string migrate_source, migrate_target;  // Nodes, of migrate_to and migrate_from.
  int call_id = -1;
  int rc = kRcPending;
  int status = static_cast<int>(lrmd::OpStatus::kPending);
  std::string exit_reason;
  std::int64_t changed = 0;  // Unix seconds: last-rc-change
  std::int64_t exec_ms = 0, queue_ms = 0;
  std::int64_t shutdown_lock = 0;  // Unix seconds, of a stop: since when the resource waits for its node.
  // Of a monitor that could not tell: see pengine::is_idle_since_boot().
  bool idle_since_boot = false;
  bool stays_promoted = false;   // It is a successful reload of a promoted resource.
  std::string interrupted = {};  // The action that a crash has interrupted, if this failure stands for it.
  bool degraded = false;         // `rc` is the healthy counterpart of what the agent returned.
  std::string obstacle = {};     // The cause of this failure, if that can pass: see lrmd/watch/.
  bool clears_itself = false;    // There is such a cause. Unlike `obstacle`, this leaves the node.
  bool by_check = false;         // It is a start whose health check has not passed.
  int failed_checks = 0;         // These three are as in OpResult.
  std::int64_t failing_ms = 0;
  CheckState check = {};

  bool pending() const { return status == static_cast<int>(lrmd::OpStatus::kPending); }
};

// Whether history keeps operations of this kind: not cancel, delete, notify, meta-data.
bool is_recorded(std::string_view task);
// A degraded result counts as its healthy counterpart.
int effective_rc(int rc);
// Done, and not with the expected code; or not done. Pending and cancelled ones have not failed.
bool has_failed(const Recorded& op);

using Entry = std::vector<std::pair<std::string, std::string>>;  // Attributes of an lrm_rsc_op, `id` first.
// The entries that the operation leaves: R_last_0, R_monitor_10000, R_migrate_to_0, or R_last_failure_0 (with
// R_last_0 when not recurring). None for a pending recurring one: a DC that does not know of it asks again.
std::vector<Entry> history_entries(const Recorded& op);

struct Failure {
  std::string suffix;  // "RESOURCE#OPERATION_INTERVAL", of fail-count-… and last-failure-…
  bool fatal = false;  // Counts as INFINITY
};
// What the result makes of lrm_resource/@shutdown-lock, which is `now`: since when the resource waits for
// this node. As in Pacemaker only a good stop begins it, and it ends (0) with whatever finds or leaves the
// resource otherwise than stopped.
std::int64_t lock_after(const Recorded& op, std::int64_t now);

// How a failure is counted; nothing when it is not: it has not failed, or is a probe, a notify, a migration.
std::optional<Failure> counts_as(const Recorded& op, bool start_fatal, bool stop_fatal);
// The value after one more failure. "INFINITY" stays so.
std::string count_up(std::string_view value, bool fatal);

// What an operation changes in the status of its node.
struct HistoryUpdate {
  Recorded op;
  std::vector<Entry> entries;  // Those of history_entries() that nothing later hides.
  std::optional<Failure> failure = {};
};

// What ran on this node, in this life, as the document should have it: lrm_resources of the node's own
// node_state. Kept so that a node that comes out of another partition can say the truth.
class LocalHistory {
 public:
  void record(const Recorded& op) { restore({op, entries(op)}); }
  void restore(const HistoryUpdate& update);
  std::vector<HistoryUpdate> all() const;  // What restores it.
  // What the operation leaves, as history_entries() has it; but its result hides no later one of the
  // resource: neither one under way, which waited for it, nor a result that was recorded before.
  std::vector<Entry> entries(const Recorded& op) const;
  void erase(const std::string& resource);  // Empty: all.
  // The recurring operation's entry.
  void erase_operation(const std::string& resource, const std::string& task, std::int64_t interval_ms);
  void erase_failure(const std::string& resource);  // The last one.
  // Unix seconds: the latest last-rc-change of the operation's call; 0: none is known. Results of one call
  // are told apart by it alone.
  std::int64_t last_change(const std::string& resource, int call_id) const;
  AdvisedTimeouts advice(const std::string& resource) const;
  bool knows(const std::string& resource) const { return resources_.contains(resource); }
  bool empty() const { return resources_.empty(); }
  // <lrm id="NODE_ID">…</lrm>. What waits for this node by `known`, its <lrm> so far, still does.
  std::string to_lrm(const std::string& node_id, pugi::xml_node known = {}) const;

 private:
  struct Resource {
    ResourceKind kind;
    std::map<std::string, Recorded> entries;  // By id.
  };
  std::map<std::string, Resource> resources_;
};

// The child with this name and id. It is appended if there is none.
pugi::xml_node child_with_id(pugi::xml_node parent, const char* name, const std::string& id);
// Puts <lrm><lrm_resources><lrm_resource><lrm_rsc_op>… below `node_state`, making what is not there. Returns
// the <lrm_resource>.
pugi::xml_node append_history(pugi::xml_node node_state, const std::string& node_id,
                              const std::string& resource, const ResourceKind& kind,
                              const std::vector<Entry>& entries);
// Updates are merged into the CIB, so an entry of `update` that lacks an optional digest or unused-since-boot
// must blank the one that `present`, the same <lrm_resource> in the CIB, has.
void blank_stale_attributes(pugi::xml_node update, pugi::xml_node present);
void set_lock(pugi::xml_node lrm_resource, std::int64_t since);
std::int64_t lock_of(pugi::xml_node lrm_resource);
// Likewise <transient_attributes id><instance_attributes id="status-ID"><nvpair …>, or cib::kPrivateSet.
void append_attribute(pugi::xml_node node_state, const std::string& node_id, const std::string& name,
                      const std::string& value, bool is_private = false, pugi::xml_node present = {});
// The id for the attribute `name` in `set`, which will be merged into `present`, a <node> or
// <transient_attributes> of the CIB: the one that it has, or else one that no other attribute has.
std::string pair_id(pugi::xml_node present, pugi::xml_node set, const std::string& name);
// A name as part of an XML id: what may not stand there becomes ".".
std::string id_part(std::string_view name);

}  // namespace systole::controller
