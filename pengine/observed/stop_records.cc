#include "pengine/observed/stop_records.h"

#include <algorithm>
#include <array>

#include "base/mutation.h"
#include "cib/reading/nodes.h"
#include "cib/reading/resources.h"

namespace systole::pengine {
namespace {

constexpr std::string_view kRecordPrefix = "stop-failure-";
constexpr std::array<std::string_view, 6> kStageNames{"blocked",   "ordered",  "fenced",
                                                      "recovered", "excluded", "off"};
using Stage = StopFailureRecord::Stage;

std::optional<StopFailureRecord> parse_record(pugi::xml_node node, pugi::xml_node pair) {
  const std::string_view name = pair.attribute("name").value();
  const std::string_view value = pair.attribute("value").value();
  const std::size_t colon = value.find(':');
  if (!name.starts_with(kRecordPrefix) || colon == std::string_view::npos) return {};
  const auto* const stage = std::ranges::find(kStageNames, value.substr(0, colon));
  if (stage == kStageNames.end()) return {};
  return StopFailureRecord{{node.attribute("uname").value(), std::string(name.substr(kRecordPrefix.size())),
                            std::string(value.substr(colon + 1))},
                           static_cast<Stage>(stage - kStageNames.begin())};
}

bool is_failed_stop(pugi::xml_node op) {
  if (std::string_view(op.attribute("operation").value()) != "stop") return false;
  const int status = op.attribute("op-status").as_int();
  const bool pending_or_cancelled = status == -1 || status == 1;
  return !pending_or_cancelled && (status != 0 || op.attribute("rc-code").as_int() != 0);
}

}  // namespace

std::string StopFailureRecord::attribute_name() const {
  return std::string(kRecordPrefix) + failure.resource;
}

std::string StopFailureRecord::attribute_value() const {
  return std::string(kStageNames.at(static_cast<std::size_t>(stage))) + ":" + failure.incarnation;
}

std::vector<StopFailureRecord> stop_failure_records(const cib::Document& document) {
  std::vector<StopFailureRecord> records;
  for (const pugi::xml_node node : document.section("nodes").children("node")) {
    for (const pugi::xml_node set : node.children("instance_attributes")) {
      for (const pugi::xml_node pair : set.children("nvpair"))
        if (auto record = parse_record(node, pair)) records.push_back(std::move(*record));
    }
  }
  return records;
}

std::vector<FailedStop> failed_stops(pugi::xml_node node_state) {
  std::vector<FailedStop> failures;
  for (const pugi::xml_node history :
       node_state.child("lrm").child("lrm_resources").children("lrm_resource")) {
    if (history.find_child(is_failed_stop).empty()) continue;
    failures.push_back({node_state.attribute("uname").value(), history.attribute("id").value(),
                        node_state.attribute("incarnation").value()});
  }
  return failures;
}

const StopFailureRecord* own_record(const std::vector<StopFailureRecord>& records, std::string_view node,
                                    std::string_view resource) {
  const auto found = std::ranges::find_if(records, [&](const StopFailureRecord& record) {
    return record.failure.node == node && record.failure.resource == resource;
  });
  return found == records.end() ? nullptr : &*found;
}

std::optional<StopFailureRecord> forbidding_record(const std::vector<StopFailureRecord>& records,
                                                   const FailedStop& failure) {
  if (mutation("no-stop-failure-limit")) return {};
  if (const StopFailureRecord* own = own_record(records, failure.node, failure.resource)) {
    // The fencing that it records is still to be done.
    if (own->failure == failure && own->stage != Stage::kBlocked) return {};
    if (own->stage == Stage::kFenced || (!own->awaits_fencing() && mutation("broken-node-blocks")))
      return *own;
  }
  for (const StopFailureRecord& record : records) {
    const FailedStop& earlier = record.failure;
    const bool same_fencing = earlier.node == failure.node &&
                              (earlier.incarnation == failure.incarnation || record.awaits_fencing());
    if ((record.stage == Stage::kFenced || record.stage == Stage::kOrdered) && !same_fencing &&
        cib::without_instance(earlier.resource) == cib::without_instance(failure.resource))
      return record;
  }
  return {};
}

bool is_idle_since_boot(pugi::xml_node entry) {
  if (mutation("broken-node-blocks")) return false;
  // Updates are merged into the CIB, so what the DC writes over the entry inherits the attribute.
  return entry.attribute(kIdleSinceBoot).as_bool() &&
         std::string_view(entry.attribute("operation").value()) == "monitor";
}

bool stop_failure_blocks(const cib::Document& document, std::string_view node, std::string_view resource) {
  FailedStop failure{std::string(node), std::string(resource), {}};
  const pugi::xml_node state = cib::node_state(document, failure.node);
  failure.incarnation = state.attribute("incarnation").value();
  return forbidding_record(stop_failure_records(document), failure).has_value();
}

}  // namespace systole::pengine
