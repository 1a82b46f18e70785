// The label that the parameters of ocf:systole:IPaddr2 give to an address. The agent and the commit share it.
#pragma once

#include <string>

#include "base/interface_name.h"
#include "base/result.h"

namespace systole {

struct LabelParameters {
  std::string_view nic, iflabel, label;
  bool ipv6 = false;
};

// Empty if the address gets none. Without nic, `link` is the interface that the host's routes have chosen. If
// that is not known either, only a label that fits on no interface is refused. Error: kInvalidArgument.
inline Result<std::string> address_label(const LabelParameters& given, std::string_view link = "?") {
  // "eth0:1" is the old way to write iflabel.
  const std::size_t colon = given.nic.find(':');
  const std::string_view nic = given.nic.substr(0, colon);
  const std::string_view ending =
      !given.iflabel.empty() || colon == std::string_view::npos ? given.iflabel : given.nic.substr(colon + 1);
  if (!given.label.empty()) {
    if (given.ipv6) return fail(Errc::kInvalidArgument, "an IPv6 address cannot have the parameter label");
    if (!ending.empty())
      return fail(Errc::kInvalidArgument,
                  "the parameter label cannot be used with iflabel, or with ':' in nic");
    if (given.label.size() <= kLongestInterfaceName) return std::string(given.label);
    return fail(Errc::kInvalidArgument, "the label {} is longer than {} characters: shorten it", given.label,
                kLongestInterfaceName);
  }
  if (ending.empty() || given.ipv6) return std::string();
  std::string whole = fmt::format("{}:{}", nic.empty() ? link : nic, ending);
  if (whole.size() <= kLongestInterfaceName) return whole;
  return fail(Errc::kInvalidArgument,
              "the label {} is longer than {} characters: shorten iflabel, or use the parameter label, which "
              "leaves out the interface's name",
              whole, kLongestInterfaceName);
}

}  // namespace systole
