// Trial: one action, tried on a copy of the cluster's CIB.
#pragma once

#include "admin/changes/forecast.h"
#include "admin/operations/disruption/disruption.h"
#include "admin/operations/disruption/expectation.h"
#include "admin/operations/standstill.h"
#include "cib/fencing/levels.h"
#include "web/api/actions.h"
#include "web/api/mask.h"
#include "web/api/sight.h"

namespace systole::web {

// On whose behalf an action is tried or carried out.
struct Actor {
  const cli::Context& context;
  cli::Session& cluster;  // Acts as `identity`.
  const ipc::Identity& identity;
  const Connect& connect;
};

class Trial {
 public:
  // An error if the action is malformed, or if a check or the user's ACLs refuse it. A refusal for its harm
  // is in assessment().
  static Result<Trial> run(const Actor& actor, const Json& request);

  crm::Change& change() { return change_; }
  const Json& difference() const { return difference_; }
  const std::string& command() const { return command_; }
  const crm::Assessment& assessment() const { return assessment_; }  // As the user may see it.
  // Without a DC, the status section does not say who is here.
  bool predictable() const { return sight_.sees_states() && !sight_.info().dc.empty(); }
  bool has_quorum() const { return sight_.info().quorate; }

  // Those on hidden resources are merged, and have Sight::kHidden as their resource.
  std::vector<crm::ForecastStep> steps() const;
  // What `steps` rest on, because only agents and nodes can tell.
  std::vector<std::string> assumptions(const std::vector<crm::ForecastStep>& steps) const;
  std::vector<std::string> warnings(const Actor& actor);  // The harms come first.
  // Why what the action is about gets no step. An obstacle is among the warnings instead.
  std::vector<std::string> unaffected() { return standstills(false); }
  std::vector<std::string> notes() { return lines(change_.notes, crm::Note::Severity::kInfo); }
  std::set<std::string> failed_resources()
      const;                          // Those with a failure on record, without instance numbers.
  Error refusal(const Error& error);  // For what the cluster has objected to.

  // Digests: of the request, the objects that it changes and the nodes that it is about, and of the
  // configuration's version and the membership.
  std::string subject() const;
  std::string circumstances() const;

 private:
  Trial(Sight sight, crm::Change change, WallTime now);

  Result<void> check(crm::Workspace& workspace, const Action& action);
  void foresee(crm::Workspace& workspace, const Action& action, cib::Document whole);
  std::vector<std::string> standstills(bool hindering);
  Result<crm::Notes> check_access(cli::Session& cluster, const cib::Document& changed) const;
  Result<cib::Document> whole_with(const cib::Document& changed) const;
  std::vector<crm::ForecastStep> all_steps() const;
  std::optional<cib::fencing::Obstacles> fencing_obstacles() const;  // To the fencing that it orders.
  crm::Notes consequences(const cib::Document& last) const;  // Of a change of the whole CIB to `last`.
  std::vector<std::string> lines(const crm::Notes& notes, crm::Note::Severity severity);

  Sight sight_;
  crm::Change change_;  // Of the readable part.
  WallTime now_;
  Mask mask_;
  cib::Document after_ = cib::Document::empty();  // The whole CIB with the change and its orders.
  crm::Assessment assessment_;
  crm::Concern concern_;
  std::optional<std::vector<crm::Standstill>> standstills_;  // Only a preview needs them.
  std::vector<std::string> assumptions_;
  Json difference_ = Json::array();
  std::string request_, command_;
};

}  // namespace systole::web
