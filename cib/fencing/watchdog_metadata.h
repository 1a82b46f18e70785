// The description of stonith:fence_watchdog, which has no program.
#pragma once

#include <string_view>

namespace systole::cib::fencing {

constexpr std::string_view kWatchdogMetadata = R"(<?xml version="1.0"?>
<resource-agent name="fence_watchdog" shortdesc="Limits watchdog fencing to some nodes">
  <longdesc>Built in. Only the nodes in its pcmk_host_list arm their watchdogs. Watchdog fencing is switched on
by the property stonith-watchdog-timeout, and needs no such resource.</longdesc>
  <parameters/>
  <actions>
    <action name="monitor"/>
    <action name="metadata"/>
  </actions>
</resource-agent>
)";

}  // namespace systole::cib::fencing
