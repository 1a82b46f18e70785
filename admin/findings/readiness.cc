#include "admin/findings/readiness.h"

#include "admin/findings/causes/causes.h"
#include "admin/findings/host/drbd.h"
#include "admin/findings/routing/routed_addresses.h"
#include "admin/findings/standby/examination.h"
#include "admin/findings/vrrp/faults.h"
#include "cib/reading/resources.h"
#include "pengine/analysis/replication_status.h"
#include "pengine/analysis/service_review.h"
#include "pengine/analysis/standby/arrivals.h"
#include "report/format/output.h"
#include "report/status/replication_words.h"

namespace systole::cli {

bool Tolerance::lets_stop(const cib::Document& document, const std::string& resource) const {
  if (may_stop.empty()) return false;
  for (pugi::xml_node each = cib::find_resource(document, resource); each; each = each.parent())
    if (std::ranges::count(may_stop, std::string_view(each.attribute("id").value())) > 0) return true;
  return false;
}

void Tolerance::drop_accepted(const cib::Document& document, Findings& findings) const {
  using enum Finding::Kind;
  // These say that a service is or would be down, and nothing about its data or about other services.
  constexpr std::array kOutages{kNotRunning, kNoPrimary, kWritesWait, kNotSurvived,
                                kNoTakeover, kUnmanaged, kNotReady};
  std::erase_if(findings, [&](const Finding& each) {
    return std::ranges::count(ignored, each.kind) > 0 ||
           (std::ranges::count(kOutages, each.kind) > 0 && lets_stop(document, each.object));
  });
}

Findings objections_of(Findings health, const cib::Document& document, LocalTime now) {
  using enum Finding::Kind;
  // Health only notes a service that is still coming up, as it does one that a ticket keeps down.
  std::set<std::string> awaited;
  for (const pengine::Outage& outage : pengine::review_services(document, now).outages)
    if (outage.state != pengine::Outage::State::kOnPurpose) awaited.insert(outage.id);
  // What health excuses by a roll, the roll itself must wait for.
  for (Finding& each : health)
    if (each.follows == kRollIdentity && each.kind != kNotRunning && each.kind != kNoPrimary)
      each.grade = Finding::Grade::kWrong;
  std::erase_if(health, [&](const Finding& each) {
    if (each.kind == kOutdatedImport) return true;  // The manual promises that it holds up no roll.
    if (each.kind == kNotRunning || each.kind == kNoPrimary)
      return each.grade != Finding::Grade::kWrong && !awaited.contains(each.object);
    return each.grade != Finding::Grade::kWrong && each.kind != kUnmanaged && each.kind != kHidden &&
           each.kind != kRoll && each.kind != kDrill && each.kind != kDegraded;
  });
  for (const pengine::ReplicatedDatabase& database : pengine::replicated_databases(document, now))
    for (const pengine::DatabaseCopy& copy : database.copies)
      if (copy.runs && !copy.is(cib::replication::State::kStreaming) &&
          !copy.is(cib::replication::State::kPrimary))
        health.push_back({Finding::Grade::kWrong, "resource",
                          printable(fmt::format("{} on {} {}", database.id, copy.node, activity_text(copy))),
                          "crm status shows its progress", kReplication, database.id});
  append(health, listening_objections(document, now));
  append(health, unknown_session_objections(document, now));
  return health;
}

Result<Readiness> gather_readiness(const Context& context, Session& session, const Tolerance& tolerance) {
  const auto idle = session.wait_idle(Seconds(1));
  refresh_examination(session);
  auto info = session.info(true);
  if (!info) return fail(info.error());
  auto document = session.document();
  if (!document) return fail(document.error());
  Findings objections =
      objections_of(gather_health(context, session, *info, *document, {.shared = false, .most_work = 0}),
                    *document, local_time(context.now()));
  for (const pengine::ServerCopy& copy : info->memory.copies)
    if (copy.lacks_changes() && !has_finding(objections, Finding::Kind::kReplication, copy.resource))
      objections.push_back(
          {Finding::Grade::kWrong, "resource",
           printable(fmt::format("{} on {} {}", copy.resource, copy.node, pengine::lack_text(copy))),
           "crm status shows its state", Finding::Kind::kReplication, copy.resource});
  append(objections, drbd_findings());
  tolerance.drop_accepted(*document, objections);
  if (!idle)
    objections.push_back({Finding::Grade::kNote, "resource", "the cluster has actions to carry out",
                          "crm_resource --wait returns when it is idle", Finding::Kind::kBusy});
  return Readiness{std::move(*info), std::move(*document), std::move(objections)};
}

bool passes_by_itself(const Finding& objection) {
  using enum Finding::Kind;
  return objection.kind == kBusy || objection.kind == kReplication || objection.kind == kArchive ||
         objection.kind == kNoTakeover ||
         (objection.grade == Finding::Grade::kNote &&
          (objection.kind == kNotRunning || objection.kind == kNoPrimary));
}

}  // namespace systole::cli
