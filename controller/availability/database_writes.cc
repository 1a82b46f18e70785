#include "controller/availability/database_writes.h"

#include "cib/reading/nodes.h"
#include "pengine/analysis/replication_status.h"

namespace systole::controller::availability {

DatabaseWrites database_writes(pugi::xml_node node_state, const std::string& resource) {
  namespace replication = cib::replication;
  using enum DatabaseWrites::State;
  auto report =
      replication::Report::from(cib::transient_value(node_state, replication::report_attribute(resource)));
  if (!report) return {kTaken};
  pengine::DatabaseCopy copy;
  copy.take(std::move(*report), replication::Pulse::from(cib::transient_value(
                                    node_state, replication::pulse_attribute(resource))));
  if (copy.takes_writes()) return {kTaken};
  if (copy.obstacle() == replication::Obstacle::kOutdated) return {kUnknown};
  // A restored primary lets commits wait until a person has chosen it. One that is being taken over does not.
  const bool is_held =
      copy.obstacle() == replication::Obstacle::kUnrecorded && copy.report && copy.report->gone_back;
  if (!is_held && (copy.is(replication::State::kStopped) || copy.is(replication::State::kWaiting)))
    return {kNoServer};
  return {kRefused,
          copy.obstacle() == replication::Obstacle::kNone ? copy.state_name() : name_of(copy.obstacle())};
}

bool concerns_writes(std::string_view change, const std::string& resource) {
  return change.find(cib::replication::report_attribute(resource)) != change.npos ||
         change.find(cib::replication::pulse_attribute(resource)) != change.npos;
}

}  // namespace systole::controller::availability
