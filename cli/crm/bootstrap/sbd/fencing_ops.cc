#include "cli/crm/bootstrap/sbd/fencing_ops.h"

#include "cib/fencing/registry.h"
#include "cib/fencing/sbd_report.h"
#include "cib/fencing/watchdog_timeout.h"
#include "cib/reading/nodes.h"
#include "cib/reading/resources.h"

namespace systole::crm::bootstrap {
namespace {

// Raises those timeouts of `device` that are shorter than `timeout`. It has `inherited` where it sets none.
std::optional<cib::Op> longer_timeouts_op(const cib::Document& document, const cib::fencing::Device& device,
                                          Milliseconds inherited, Seconds timeout) {
  const pugi::xml_node primitive = cib::find_resource(document, device.id);
  std::map<std::string, std::string> pairs;  // By the id of their set.
  for (const char* action : {"off", "reboot"}) {
    const auto own = device.timeouts.find(action);
    if ((own != device.timeouts.end() ? own->second : inherited) >= timeout) continue;
    const std::string name = fmt::format("pcmk_{}_timeout", action);
    const pugi::xml_node known =
        primitive.select_node(fmt::format("instance_attributes/nvpair[@name='{}']", name).c_str()).node();
    const std::string set =
        known ? known.parent().attribute("id").value() : device.id + "-instance_attributes";
    pairs[set] += fmt::format(R"(<nvpair id="{}" name="{}" value="{}s"/>)",
                              known ? known.attribute("id").value() : fmt::format("{}-{}", set, name), name,
                              timeout.count());
  }
  if (pairs.empty()) return {};
  std::string sets;
  for (const auto& [id, content] : pairs)
    sets += fmt::format(R"(<instance_attributes id="{}">{}</instance_attributes>)", id, content);
  cib::Op op;
  op.kind = cib::Op::Kind::kModify;
  op.section = "resources";
  op.xml = fmt::format(R"(<primitive id="{}">{}</primitive>)", device.id, sets);
  return op;
}

}  // namespace

std::optional<cib::Op> sbd_device_op(const cib::Document& document, Seconds timeout) {
  const cib::fencing::Registry registry = cib::fencing::parse_registry(document.root());
  for (const auto* devices : {&registry.devices, &registry.stopped})
    for (const auto& [id, device] : *devices)
      if (device.type == cib::fencing::kSbdAgent)
        return longer_timeouts_op(document, device, registry.timeout, timeout);
  std::string parameters;
  if (registry.timeout < timeout) {
    parameters = R"(<instance_attributes id="stonith-sbd-instance_attributes">)";
    for (const char* name : {"pcmk_off_timeout", "pcmk_reboot_timeout"})
      parameters +=
          fmt::format(R"(<nvpair id="stonith-sbd-instance_attributes-{0}" name="{0}" value="{1}s"/>)", name,
                      timeout.count());
    parameters += "</instance_attributes>";
  }
  cib::Op op;
  op.kind = cib::Op::Kind::kCreate;
  op.section = "resources";
  op.xml =
      fmt::format(R"(<primitive id="stonith-sbd" class="stonith" type="sbd">{}</primitive>)", parameters);
  return op;
}

std::vector<std::string> sbd_readers_in(const cib::Document& document) {
  std::vector<std::string> nodes;
  for (const pugi::xml_node state : cib::all_node_states(document)) {
    const auto report = cib::fencing::sbd_report_of(state);
    if (report && report->reader == cib::fencing::SbdReport::Reader::kSystole)
      nodes.emplace_back(state.attribute("uname").value());
  }
  return nodes;
}

std::optional<cib::Op> watchdog_timeout_op(const cib::Document& document, Seconds timeout) {
  if (cib::fencing::asks_for_watchdog(document)) return {};
  constexpr const char* kName = "stonith-watchdog-timeout";
  const pugi::xml_node known =
      document.section("crm_config").select_node(fmt::format("*/nvpair[@name='{}']", kName).c_str()).node();
  const std::string set = known ? known.parent().attribute("id").value() : "cib-bootstrap-options";
  cib::Op op;
  op.kind = cib::Op::Kind::kModify;
  op.section = "crm_config";
  op.allow_create = true;
  op.xml = fmt::format(
      R"(<cluster_property_set id="{}"><nvpair id="{}" name="{}" value="{}s"/></cluster_property_set>)", set,
      known ? known.attribute("id").value() : set + "-" + kName, kName, timeout.count());
  return op;
}

}  // namespace systole::crm::bootstrap
