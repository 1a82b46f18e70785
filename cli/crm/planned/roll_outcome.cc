#include "cli/crm/planned/roll_outcome.h"

#include "admin/session/host.h"

namespace systole::crm::roll {
namespace {

std::string outcome_path(const Paths& paths) { return paths.state + "/roll-outcome"; }

}  // namespace

Result<void> keep_outcome(const Paths& paths, cli::Session& session, const cib::roll::Outcome& outcome) {
  (void)cli::write_file(outcome_path(paths), outcome.text(),
                        0644);  // A full disk must not hold up the roll's end.
  return session.set_attribute("", cib::roll::kOutcomeAttribute, outcome.text(), {}, true);
}

std::optional<cib::roll::Outcome> last_outcome(const Paths& paths, const cib::Document& document) {
  const auto shared = cib::roll::newest_outcome(document),
             own = cib::roll::Outcome::from(cli::read_file(outcome_path(paths)).value_or(""));
  return !shared || (own && own->ended > shared->ended) ? own : shared;
}

bool is_complete(const cib::Document& document, const cib::roll::Record& record) {
  const auto report = cib::roll::read_report(document, record.nodes.back());
  return report && report->id == record.id && report->finished;
}

}  // namespace systole::crm::roll
