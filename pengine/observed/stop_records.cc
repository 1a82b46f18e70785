#include "pengine/observed/stop_records.h"

#include <algorithm>

#include "base/mutation.h"

namespace systole::pengine {
namespace {

constexpr std::string_view kRecordPrefix = "stop-failure-";
constexpr std::string_view kRecordFenced = "fenced:";
constexpr std::string_view kRecordRecovered = "recovered:";

std::string_view configured_name(std::string_view resource) {
  return resource.substr(0, resource.rfind(':'));
}

std::optional<StopFailureRecord> parse_record(pugi::xml_node node, pugi::xml_node pair) {
  const std::string_view name = pair.attribute("name").value();
  const std::string_view value = pair.attribute("value").value();
  const bool recovered = value.starts_with(kRecordRecovered);
  if (!name.starts_with(kRecordPrefix) || (!recovered && !value.starts_with(kRecordFenced))) return {};
  return StopFailureRecord{{node.attribute("uname").value(), std::string(name.substr(kRecordPrefix.size())),
                            std::string(value.substr(value.find(':') + 1))},
                           recovered};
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
  return std::string(recovered ? kRecordRecovered : kRecordFenced) + failure.incarnation;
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

std::optional<StopFailureRecord> forbidding_record(const std::vector<StopFailureRecord>& records,
                                                   const FailedStop& failure) {
  if (mutation("no-stop-failure-limit")) return {};
  std::optional<StopFailureRecord> other;
  for (const StopFailureRecord& record : records) {
    const FailedStop& earlier = record.failure;
    if (earlier == failure) return {};  // The fencing that it records is still to be done.
    if (earlier.node == failure.node && earlier.resource == failure.resource) return record;
    const bool same_fencing = earlier.node == failure.node && earlier.incarnation == failure.incarnation;
    if (!other && !record.recovered && !same_fencing &&
        configured_name(earlier.resource) == configured_name(failure.resource))
      other = record;
  }
  return other;
}

bool stop_failure_blocks(const cib::Document& document, std::string_view node, std::string_view resource) {
  FailedStop failure{std::string(node), std::string(resource), {}};
  const pugi::xml_node state =
      document.section("status").find_child_by_attribute("node_state", "uname", failure.node.c_str());
  failure.incarnation = state.attribute("incarnation").value();
  return forbidding_record(stop_failure_records(document), failure).has_value();
}

}  // namespace systole::pengine
