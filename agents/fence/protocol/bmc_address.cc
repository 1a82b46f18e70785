#include "agents/fence/protocol/bmc_address.h"

#include <cstdio>

#include "agents/fence/protocol/plugin.h"
#include "base/net/address.h"

namespace systole::fence {

std::string bmc_host(const Options& options) {
  return options.text(options.flag("port_as_ip") && options.given("plug") ? "plug" : "ip");
}

std::string bmc_name(const Options& options) { return "BMC " + bmc_host(options); }

Result<void> check_host_options(const Options& options) {
  if (options.flag("port_as_ip")) {
    if (acts_on_node(options) && bmc_host(options).empty())
      return fail(Errc::kInvalidConfig, "With port_as_ip, plug is required: the address of the node's BMC");
    return {};
  }
  if (!options.given("ip")) return fail(Errc::kInvalidConfig, "Parameter ip is required");
  // The fencer passes the node's name as the plug. An address there means that another BMC was intended.
  const std::string plug = options.text("plug");
  if (parse_ip(plug) && plug != options.text("ip") && plug != options.text("nodename")) {
    return fail(Errc::kInvalidConfig, "plug is {} but ip is {}. Set port_as_ip=1 if plug names the BMC", plug,
                options.text("ip"));
  }
  return {};
}

Result<void> monitor_without_bmc() {
  std::puts("No BMC was contacted: with port_as_ip its address comes with each node");
  return {};
}

}  // namespace systole::fence
