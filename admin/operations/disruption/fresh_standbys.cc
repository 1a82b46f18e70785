#include "admin/operations/disruption/fresh_standbys.h"

#include <ranges>

#include "cib/reading/resources.h"
#include "report/format/output.h"

namespace systole::crm {
namespace {

std::string parameters_and_agent(const cib::Document& document, const std::string& id) {
  const pugi::xml_node primitive = cib::find_resource(document, id);
  std::string text = cib::agent_name(document, primitive);
  for (const pugi::xml_node set : primitive.children("instance_attributes")) text += cli::xml_text(set);
  return text;
}

std::set<std::pair<std::string, std::string>> unfit_places(const pengine::Memory& memory) {
  std::set<std::pair<std::string, std::string>> places;
  for (const pengine::Drift& drift : memory.drifts)
    if (drift.kind == pengine::Drift::Kind::kNotReady) places.emplace(drift.resource, drift.node);
  for (const pengine::ServerCopy& copy : memory.copies)
    if (copy.lacks_changes()) places.emplace(copy.resource, copy.node);
  return places;
}

}  // namespace

void forget_redefined(pengine::Memory& memory, const cib::Document& before, const cib::Document& after) {
  std::erase_if(memory.drifts, [&](const pengine::Drift& drift) {
    return drift.kind == pengine::Drift::Kind::kUnexamined ||
           parameters_and_agent(before, drift.resource) != parameters_and_agent(after, drift.resource);
  });
}

std::vector<cli::Examination::Failure> examine_for(cli::Session& session, const pengine::Arrivals& arrivals,
                                                   pengine::Memory& memory) {
  const auto resources =
      arrivals | std::views::transform(&pengine::Arrival::resource) | std::ranges::to<std::vector>();
  auto examination = cli::examine(session, resources, Seconds(3));
  if (!examination &&
      (examination.error().code == Errc::kDenied || examination.error().code == Errc::kUnsupported))
    return {};
  if (!examination) return {{"the other nodes", examination.error().message}};
  memory.drifts = std::move(examination->memory.drifts);
  memory.copies = std::move(examination->memory.copies);
  // A member with release 0.4.0 has never been examined.
  std::erase_if(examination->failures, [&](const cli::Examination::Failure& failure) {
    return (!failure.timed_out && !examination->memory.examined.contains(failure.node)) ||
           !std::ranges::contains(arrivals, failure.node, &pengine::Arrival::node);
  });
  return std::move(examination->failures);
}

bool predicts_otherwise(const pengine::Memory& one, const pengine::Memory& other) {
  return unfit_places(one) != unfit_places(other);
}

}  // namespace systole::crm
