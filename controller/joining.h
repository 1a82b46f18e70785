// Joining: a node's report of its own state whenever the DC has entered it as joining, and its transient
// attributes, which must outlast that.
//
// The CIB of another partition does not know these attributes. Until the report has been applied they are
// in a small document of their own: as they were before the last view, and all changes since.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "base/lifetime.h"
#include "base/log.h"
#include "base/paths.h"
#include "base/ports.h"
#include "cib/replica/replica.h"
#include "controller/left_attributes.h"
#include "controller/local/crash_record.h"
#include "controller/local/runner.h"
#include "controller/start_state.h"
#include "membership/membership.h"

namespace systole::controller {

class Joining {
 public:
  struct Parts {
    Ports ports;
    Logger log;
    const Paths& paths;
    NodeLife self;
    std::string name;
    const membership::Membership& membership;
    cib::Replica& replica;
    const Runner& runner;
    const CrashRecord& crashes;
    StartState& start_state;
    int action_limit;  // This node's own; 0: none.
  };
  explicit Joining(Parts parts);
  ~Joining() { alive_.end(); }
  Joining(const Joining&) = delete;
  Joining& operator=(const Joining&) = delete;

  void on_view();  // Before the replica hears of it.
  void note_quorum(bool quorate) {
    had_quorum_ |= quorate;
    was_in_cluster_ |= quorate && !view_is_new_;
  }
  // Without `kept_place`, a daemon inherits nothing from one that crashed: its scores could depose a newer
  // primary.
  void on_synced(const std::vector<NodeId>& joined, bool kept_place, LocalTime now);
  void on_leaving(LocalTime now);  // If services keep running, the next daemon gets the attributes.
  void on_change(const cib::Change& change);
  void report_if_asked();  // When the CIB is synced, and after each change of its status.
  // The node is about to act without the DC. Makes the next DC wait for a new report before it plans, even
  // if the members stay the same: it must not start anything on top of a stop that it has not ordered.
  void report_again();

  // Whether the node was fenced after an earlier daemon had joined, and has not booted since. When synced.
  bool has_outlived_fencing() const;
  bool has_reported() const { return phase_ == Phase::kReported && parts_.replica.synced(); }
  void never_report() { withheld_ = true; }
  void hold_report(std::function<bool()> holds) { holds_report_ = std::move(holds); }

  pugi::xml_node attributes() const;  // This node's <transient_attributes>.
  Result<void> check_invariants() const;

 private:
  enum class Phase : std::uint8_t {
    kUnreported,  // The attributes are in `saved_`.
    kReporting,   // Likewise, and the report is on its way.
    kReported,    // They are in the CIB.
  };
  void save_attributes();
  void inherit_attributes(pugi::xml_node from);
  void review_left_attributes(LocalTime now);
  void add_standby();
  void note_joined();
  void restore_attributes(const std::vector<std::string>& told);
  std::optional<cib::Op> copy_attributes(pugi::xml_node from, const cib::Document& to,
                                         const std::function<bool(pugi::xml_node pair)>& wanted) const;
  std::string deleted_meanwhile(const std::vector<std::string>& told) const;
  void submit_attributes(cib::Op op);
  pugi::xml_node own_state_in(const cib::Document& document) const;

  Parts parts_;
  Phase phase_ = Phase::kUnreported;
  bool view_is_new_ = false;  // Its CIB is not synced yet.
  bool had_quorum_ = false;   // In this incarnation.
  bool withheld_ = false;
  bool has_joined_ = false;   // Likewise.
  std::string predecessor_;   // The record of the last incarnation that joined since this host booted.
  // Before this view and since the boot, an earlier daemon has joined or this one has had quorum.
  bool was_in_cluster_ = false;
  // From a predecessor that left in order, until this daemon has joined a partition with quorum.
  std::optional<LeftAttributes> left_;
  std::function<bool()> holds_report_;  // May be empty.
  cib::Document saved_ = cib::Document::empty();
  Lifetime alive_;
};

}  // namespace systole::controller
