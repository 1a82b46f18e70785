#include "admin/findings/standby/verdicts.h"

#include <algorithm>

#include "cib/document/values.h"
#include "cib/reading/resources.h"
#include "cib/rules/resolver.h"
#include "pengine/analysis/standby/takeovers.h"

namespace systole::cli {
namespace {

const char* drift_word(pengine::Drift::Kind kind) {
  using enum pengine::Drift::Kind;
  return kind == kNotReady ? "not ready" : kind == kDiffers ? "differs" : "not examined";
}

// Why nothing is known of a standby. Empty if something is.
std::string why_unexamined(const pengine::Takeover& takeover, const pengine::Takeover::Standby& standby,
                           const Examination& examination) {
  if (takeover.left_alone || standby.left_alone)
    return "the resource or the node is unmanaged or in maintenance";
  const auto failure = std::ranges::find(examination.failures, standby.node, &Examination::Failure::node);
  if (failure != examination.failures.end()) return failure->why;
  if (!examination.memory.examined.contains(standby.node)) return "it is offline, or a remote or guest node";
  return "";
}

}  // namespace

const char* StandbyVerdict::word() const {
  if (!examined) return "not examined";
  if (drifts.empty()) return "ready";
  return is(pengine::Drift::Kind::kUnexamined) ? "partly examined" : drift_word(drifts.front().kind);
}

std::vector<StandbyVerdict> standby_verdicts(const cib::Document& document, LocalTime now,
                                             const std::set<std::string>& chosen,
                                             const Examination& examination) {
  std::map<std::pair<std::string, std::string>, std::vector<pengine::Drift>> drifts;
  for (const pengine::Drift& drift : examination.memory.drifts)
    drifts[{drift.resource, drift.node}].push_back(drift);
  cib::rules::Resolver resolver(document.root(), now);
  std::vector<StandbyVerdict> rows;
  for (const pengine::Takeover& takeover : pengine::takeovers(document, now)) {
    if (!chosen.contains(takeover.id) || takeover.standbys.empty()) continue;
    const bool is_off = !cib::is_true(
        resolver.meta(cib::find_resource(document, takeover.id)).get("examine-standbys", "true"));
    for (const pengine::Takeover::Standby& standby : takeover.standbys) {
      const std::string why =
          is_off ? "examine-standbys is false" : why_unexamined(takeover, standby, examination);
      StandbyVerdict& row =
          rows.emplace_back(takeover.id, standby.node, drifts[{takeover.id, standby.node}], why.empty());
      if (!row.examined) row.drifts = {{.problem = why}};
      std::ranges::stable_sort(row.drifts, std::greater(), &pengine::Drift::kind);
    }
  }
  return rows;
}

OrderedJson standbys_json(const std::vector<StandbyVerdict>& verdicts) {
  const auto problem_json = [](const pengine::Drift& drift) {
    return OrderedJson{{"kind", drift_word(drift.kind)},
                       {"object", drift.object},
                       {"text", drift.problem},
                       {"remedy", drift.remedy}};
  };
  return json_array(verdicts, [&](const StandbyVerdict& each) {
    return OrderedJson{{"resource", each.resource},
                       {"node", each.node},
                       {"verdict", each.word()},
                       {"problems", json_array(each.drifts, problem_json)}};
  });
}

}  // namespace systole::cli
