// Tracker: follows the changes of the CIB and of the membership, and reports when a primitive goes up or
// down, and why. Every member runs one, so that any of them can take over the recording. Pure: times are
// milliseconds of a monotonic clock.
//
// A status change costs what parsing it costs; one that concerns a replicated database also parses its
// primary's report. A configuration change only marks the catalog as outdated; update_catalog() then reads
// the configuration once for all such changes.
#pragma once

#include <functional>
#include <optional>

#include "base/local_time.h"
#include "cib/replica/replica.h"
#include "controller/availability/cluster_events.h"
#include "controller/availability/episode.h"
#include "controller/availability/fenced_nodes.h"
#include "controller/availability/instance.h"
#include "controller/availability/open_gaps.h"

namespace systole::controller::availability {

class Tracker {
 public:
  struct Inputs {
    std::function<const cib::Document&()> document;
    std::function<LocalTime()> local_time;           // For rules.
    std::function<std::int64_t(NodeId)> last_alive;  // Of a member that has gone.
    std::function<void(const Entry&)> observed;
    std::function<std::optional<Fencing>(const std::string& node)> fencing;  // FencedNodes::of()
  };

  // Reads the whole CIB, and reports the state of every primitive.
  Tracker(Inputs inputs, const membership::View& view, std::int64_t now);

  void on_change(const cib::Change& change, std::int64_t now);  // Not for a whole document.
  void on_view(const membership::View& view, std::int64_t now);
  // Rules may have changed the cluster's properties, or the resources' meta attributes.
  void follow_rules(std::int64_t now);
  // A planned outage that the cluster cannot end becomes an unplanned one, from its beginning. Call this
  // about once a second while there are gaps; it runs the scheduler only when one is due.
  void review_gaps(std::int64_t now);
  bool has_gaps() const { return !gaps_.empty(); }

  bool catalog_outdated() const { return outdated_since_.has_value(); }
  void update_catalog();
  const Catalog& catalog() const { return catalog_; }
  bool accepts_split() const { return catalog_.replaces_vrrp() && !settings_.fencing; }
  std::vector<Entry> present() const;  // The last report on each primitive, and on the roll.

 private:
  using Place = std::pair<NodeId, std::string>;  // With the id of the <lrm_resource>.
  struct Primitive {
    std::map<Place, Instance> instances;  // All but the stopped ones.
    std::vector<NodeId> probed;           // Ascending.
    std::optional<Entry> reason;          // Why it is down.
    std::optional<Entry> migration;  // Why it last began to migrate, and from where. Only while it is up.
    std::optional<Entry> reported;
    std::int64_t changed = 0, served_until = 0;
    bool stopped_without_quorum = false;
  };
  struct Settings {
    bool fencing = true, maintenance = false, stop_all = false, needs_quorum = true;
    std::set<NodeId> nodes_in_maintenance;
    bool operator==(const Settings&) const = default;
  };
  using Explain = std::function<Entry()>;

  void on_configuration(const cib::Change& change, std::int64_t now);
  void check_settings(std::int64_t now);
  void on_roll(std::int64_t now);
  void on_drill(std::int64_t now);
  void on_restart_notes(const cib::Op& op, std::int64_t now);
  void on_operations(pugi::xml_node node_state, std::int64_t now);
  void on_operation(const Place& place, pugi::xml_node lrm_rsc_op, std::int64_t now);
  void on_attributes(pugi::xml_node change, std::int64_t now);
  void on_reports(const cib::Op& op, std::int64_t now);
  void read_node(NodeId node, std::int64_t now);
  void on_departure(NodeId node, std::int64_t now, std::int64_t last_alive);
  void on_fenced(NodeId node, std::int64_t now);
  void replace_instances(NodeId node, std::int64_t at, const Entry& reason,
                         const std::function<Instance(Instance)>& next);

  std::string key_of(const std::string& history_id) const;
  std::string name_of(NodeId node) const;
  void mark_probed(const Place& place);
  void set(const Place& place, Instance next, std::int64_t at, const Explain& explain);
  void note_second_copy(const Place& place, bool promoted, std::int64_t now);
  bool lacks_quorum() const;
  void make_unplanned(const std::string& key, std::int64_t since, Entry reason);
  Entry loss_of(NodeId node) const;
  Entry explain_stop(const Place& place, std::int64_t now);
  Settings read_settings() const;
  Entry judge(const Item& item, const Primitive& primitive) const;
  Entry judge_running(const Item& item, const Primitive& primitive, NodeId node) const;
  Entry judge_down(const Item& item, const Primitive& primitive) const;
  void report(const Item& item, std::int64_t at);
  void report_all(std::int64_t at);

  Inputs inputs_;
  std::vector<NodeLife> members_;
  Catalog catalog_;
  Settings settings_;
  std::optional<std::int64_t> outdated_since_;
  std::map<std::string, Primitive> primitives_;
  Episode episode_;
  std::set<Place> busy_;
  OpenGaps gaps_;
  std::map<std::string, std::int64_t> doubled_;  // What was found running twice, and when, until it restarts.
  std::optional<cib::roll::Record> roll_;
  Entry roll_reported_;
  std::optional<cib::drill::Report> drill_;
  cib::restarts::Notes restarts_;
};

}  // namespace systole::controller::availability
