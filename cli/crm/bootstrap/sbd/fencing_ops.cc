#include "cli/crm/bootstrap/sbd/fencing_ops.h"

#include "cib/fencing/registry.h"
#include "cib/fencing/sbd_report.h"
#include "cib/fencing/watchdog_timeout.h"

namespace systole::crm::bootstrap {

std::optional<cib::Op> sbd_device_op(const cib::Document& document, Seconds timeout) {
  const cib::fencing::Registry registry = cib::fencing::parse_registry(document.root());
  for (const auto* devices : {&registry.devices, &registry.stopped})
    for (const auto& [id, device] : *devices)
      if (device.type == cib::fencing::kSbdAgent) return {};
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
