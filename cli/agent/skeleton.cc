#include "cli/agent/skeleton.h"

#include <string_view>

namespace systole::cli::agent {
namespace {

// Lines that begin with "@P" are written for a promotable agent only.
constexpr std::string_view kSkeleton = R"sh(#!/bin/sh
# OCF resource agent @NAME@: runs a foreground program and its workers. Adapt the parts marked ADAPT, then check the result with
#   systole agent test ./@NAME@

OCF_SUCCESS=0 OCF_ERR_GENERIC=1 OCF_ERR_UNIMPLEMENTED=3
@POCF_RUNNING_PROMOTED=8

# ADAPT: one line for each parameter, with the default that the metadata states.
program=${OCF_RESKEY_program:-/bin/sleep}
arguments=${OCF_RESKEY_arguments-infinity}

instance=${OCF_RESOURCE_INSTANCE:-default}
@Ppromoted=${HA_RSCTMP:-/run/resource-agents}/@NAME@-$instance.promoted

metadata() {
  cat <<'XML'
<?xml version="1.0"?>
<resource-agent name="@NAME@" version="0.1">
  <version>1.1</version>
  <longdesc lang="en">Runs a program that stays in the foreground.</longdesc>
  <shortdesc lang="en">Manages @NAME@</shortdesc>
  <parameters>
    <parameter name="program">
      <longdesc lang="en">The whole path of the program, or its name in the standard directories.</longdesc>
      <shortdesc lang="en">Program</shortdesc>
      <content type="string" default="/bin/sleep"/>
    </parameter>
    <parameter name="arguments">
      <longdesc lang="en">Its arguments. Quotes work as in a shell, but nothing is expanded.</longdesc>
      <shortdesc lang="en">Arguments</shortdesc>
      <content type="string" default="infinity"/>
    </parameter>
    <parameter name="user">
      <longdesc lang="en">The program runs as this user, by default as root.</longdesc>
      <shortdesc lang="en">User</shortdesc>
      <content type="string"/>
    </parameter>
  </parameters>
  <actions>
    <action name="start" timeout="20s"/>
    <action name="stop" timeout="20s"/>
    <action name="monitor" timeout="20s" interval="10s"/>
@P    <action name="monitor" timeout="20s" interval="9s" role="Promoted"/>
@P    <action name="promote" timeout="20s"/>
@P    <action name="demote" timeout="20s"/>
    <action name="validate-all" timeout="20s"/>
    <action name="meta-data" timeout="5s"/>
  </actions>
</resource-agent>
XML
}

# fail CODE REASON: crm_mon and crm explain show the reason.
fail() {
  printf '%s%s\n' "${OCF_EXIT_REASON_PREFIX:-ocf-exit-reason:}" "$2" >&3
  exit "$1"
}

# For `crm resource trace`: logs each command to a file. An action never fails because the file cannot be written.
trace() {
  case ${OCF_RESKEY_trace_ra:-} in 1 | true | yes | on) ;; *) return ;; esac
  log=${OCF_RESKEY_trace_dir:-/var/lib/heartbeat/trace_ra}/@NAME@/$instance.$1.$(date +%F.%T)
  log=${OCF_RESKEY_trace_file:-$log}
  (umask 077 && mkdir -p "$(dirname "$log")" && true >>"$log") || return
  exec 2>>"$log"
  set -x
}

# process ACTION: ocf:systole:Process runs the program, logs its output, and finds all its descendants for a stop.
# It also reads every parameter of this agent that has the name of one of its own, such as user. So to offer
# another one from `crm ra info ocf:systole:Process`, add it to the metadata.
process() {
  OCF_RESKEY_command=$program OCF_RESKEY_arguments=$arguments OCF_RESKEY_start_wait=${OCF_RESKEY_start_wait:-200ms} \
    "${SYSTOLE_AGENTS_DIR:-@AGENTS@}/systole/Process" "$1" 2>&3
}

# ADAPT: ask the service itself, for example with a request to its port.
is_healthy() { true; }

# ADAPT: check your own parameters. Monitor and stop do not, because they must also work on a node that lacks the program.
validate() { process validate-all; }

monitor() {
  process monitor || return
  is_healthy || fail $OCF_ERR_GENERIC "$program runs but does not answer"
@P  # ADAPT: the instance with the highest score is promoted, so prefer the one with the newest data.
@P  crm_attribute --promotion --update 10
@P  [ ! -f "$promoted" ] || return $OCF_RUNNING_PROMOTED
  return $OCF_SUCCESS
}

# Returns only when the service is ready. The cluster ends it when the operation's timeout has passed.
start() {
  validate || return
@P  process monitor 3>/dev/null || rm -f "$promoted"
  process start || return
  until is_healthy; do
    sleep 0.2
    process monitor || return $OCF_ERR_GENERIC
  done
@P  crm_attribute --promotion --update 10
  return $OCF_SUCCESS
}

# Returns only when the service is down.
stop() {
  process stop || return
@P  crm_attribute --promotion --delete
@P  rm -f "$promoted"
  return $OCF_SUCCESS
}
@P
@P# ADAPT: make the service primary.
@Ppromote() {
@P  process monitor || return
@P  true >"$promoted" || fail $OCF_ERR_GENERIC "cannot write $promoted"
@P}
@P
@P# ADAPT: make the service a replica.
@Pdemote() {
@P  process monitor || return
@P  rm -f "$promoted"
@P}

exec 3>&2 # The cluster reads the exit reason here, also while standard error goes to a trace.
trace "${1:-}"
case ${1:-} in
meta-data) metadata ;;
start) start ;;
stop) stop ;;
monitor) monitor ;;
@Ppromote) promote ;;
@Pdemote) demote ;;
validate-all) validate ;;
*) fail $OCF_ERR_UNIMPLEMENTED "unknown action: ${1:-}" ;;
esac
)sh";

}  // namespace

std::string skeleton(const std::string& name, bool promotable, const std::string& own_agents) {
  constexpr std::string_view kRoles = "@P";
  std::string script;
  for (std::string_view rest = kSkeleton; !rest.empty();) {
    std::string_view line = rest.substr(0, rest.find('\n') + 1);
    rest.remove_prefix(line.size());
    if (line.starts_with(kRoles)) {
      if (!promotable) continue;
      line.remove_prefix(kRoles.size());
    }
    script += line;
  }
  const auto fill_in = [&](std::string_view gap, const std::string& text) {
    for (auto at = script.find(gap); at != std::string::npos; at = script.find(gap, at + text.size()))
      script.replace(at, gap.size(), text);
  };
  fill_in("@NAME@", name);
  fill_in("@AGENTS@", own_agents);
  return script;
}

}  // namespace systole::cli::agent
