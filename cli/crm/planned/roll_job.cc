#include "cli/crm/planned/roll_job.h"

#include <array>

#include "admin/operations/disruption/disruption.h"
#include "admin/session/host.h"
#include "cib/reading/named_words.h"
#include "cli/crm/bootstrap/local_host.h"

namespace systole::crm::roll {

// These are static, because named_words.h would not find them in an unnamed namespace.
static const auto& names_of(Job::Stage /*tag*/) {
  static constexpr std::array kNames{"waiting", "running", "ran", "rebooting", "done"};
  return kNames;
}

static void each_field(cib::named_words::Is<Job> auto& v, const auto& visit) {
  visit("id", v.id);
  visit("command", v.command);
  visit("reboots", v.reboots);
  visit("may-stop", v.may_stop);
  visit("ignored", v.ignored);
  visit("stage", v.stage);
  visit("has-left", v.has_left);
  visit("failure", v.failure);
  visit("last", v.last);
  visit("loses-quorum", v.loses_quorum);
  visit("has-proof-wait", v.has_proof_wait);
  visit("proof-seconds", v.proof_seconds);
  visit("repairs", v.repairs);
  visit("damage", v.damage);
  visit("knows-failures", v.knows_failures);
  visit("known-failures", v.known_failures);
  visit("trouble", v.trouble);
  visit("told-strays", v.told_strays);
  visit("ran-before", v.ran_before);
  visit("promoted-before", v.promoted_before);
}

cli::Tolerance Job::tolerance() const {
  cli::Tolerance accepted{may_stop};
  for (const std::string& name : ignored)
    if (const auto kind = cli::Finding::kind_named(name)) accepted.ignored.push_back(*kind);
  return accepted;
}

std::optional<Seconds> Job::proof_wait() const {
  return has_proof_wait ? std::optional(Seconds(proof_seconds)) : std::nullopt;
}

std::string Job::text() const { return cib::named_words::words_of(*this); }
std::optional<Job> Job::from(std::string_view text) { return cib::named_words::from_words<Job>(text); }

std::optional<Job> job_while_away(const Paths& paths) {
  auto job = Job::from(cli::read_file(bootstrap::roll_job_path(paths)).value_or(""));
  return job && job->has_left && job->last && job->last->phase == cib::roll::Phase::kAway &&
                 job->last->halted.empty()
             ? job
             : std::nullopt;
}

cli::Findings objections_to_leaving(Workspace& workspace, const cli::Readiness& seen, const std::string& node,
                                    const Job& job) {
  Assessment found = assess(workspace, seen.document, {.leaving = {node}, .unattended = true});
  std::optional<cli::Finding> quorum;
  if (const cli::Finding* lost = found.first(cli::Finding::Kind::kNoQuorum)) quorum = *lost;
  // The loss of quorum stands for the outages that follow from it, and only its own option accepts it.
  std::erase_if(found.findings, [&](const cli::Finding& each) {
    return each.grade != cli::Finding::Grade::kWrong ||
           (quorum && (each.identity() == quorum->identity() || each.follows == quorum->identity()));
  });
  job.tolerance().drop_accepted(seen.document, found.findings);
  if (quorum && !job.loses_quorum) {
    quorum->remedy = "bring back the missing votes, or accept that with --lose-quorum";
    found.findings.insert(found.findings.begin(), std::move(*quorum));
  }
  return std::move(found.findings);
}

}  // namespace systole::crm::roll
