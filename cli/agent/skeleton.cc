#include "cli/agent/skeleton.h"

#include <string_view>

namespace systole::cli::agent {
namespace {

// Lines that begin with "@P" are written for a promotable agent only.
constexpr std::string_view kSkeleton = R"sh(#!/bin/sh
# OCF resource agent @NAME@: runs one foreground process. Adapt the parts marked ADAPT, then check the result with
#   systole agent test ./@NAME@

OCF_SUCCESS=0 OCF_ERR_GENERIC=1 OCF_ERR_UNIMPLEMENTED=3 OCF_ERR_INSTALLED=5 OCF_ERR_CONFIGURED=6 OCF_NOT_RUNNING=7
@POCF_RUNNING_PROMOTED=8

# ADAPT: one line for each parameter, with the default that the metadata states.
program=${OCF_RESKEY_program:-/bin/sleep}
arguments=${OCF_RESKEY_arguments-infinity}
pidfile=${OCF_RESKEY_pidfile:-${HA_RSCTMP:-/run/resource-agents}/@NAME@-${OCF_RESOURCE_INSTANCE:-default}.pid}

metadata() {
  cat <<'XML'
<?xml version="1.0"?>
<resource-agent name="@NAME@" version="0.1">
  <version>1.1</version>
  <longdesc lang="en">Runs a program that stays in the foreground.</longdesc>
  <shortdesc lang="en">Manages @NAME@</shortdesc>
  <parameters>
    <parameter name="program">
      <longdesc lang="en">Absolute path of the program.</longdesc>
      <shortdesc lang="en">Program</shortdesc>
      <content type="string" default="/bin/sleep"/>
    </parameter>
    <parameter name="arguments">
      <longdesc lang="en">Its arguments, separated by spaces. Quotes and wildcards have no meaning.</longdesc>
      <shortdesc lang="en">Arguments</shortdesc>
      <content type="string" default="infinity"/>
    </parameter>
    <parameter name="pidfile" unique-group="pidfile">
      <longdesc lang="en">Where the process is recorded. The default is named after the resource.</longdesc>
      <shortdesc lang="en">PID file</shortdesc>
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
  log=${OCF_RESKEY_trace_dir:-/var/lib/heartbeat/trace_ra}/@NAME@/${OCF_RESOURCE_INSTANCE:-default}.$1.$(date +%F.%T)
  log=${OCF_RESKEY_trace_file:-$log}
  (umask 077 && mkdir -p "$(dirname "$log")" && true >>"$log") || return
  exec 2>>"$log"
  set -x
}

# When the process began, or nothing if it has ended. This tells it from a later process with the same PID.
start_time() { sed 's/.*) //' "/proc/$1/stat" 2>/dev/null | awk '$1 != "Z" { print $20 }'; }

is_running() {
  [ -f "$pidfile" ] && read -r pid began <"$pidfile" && [ -n "$began" ] && [ "$(start_time "$pid")" = "$began" ]
}

# ADAPT: ask the service itself, for example with a request to its port.
is_healthy() { true; }

# Not called by monitor or stop, which must also work on a node that lacks the program.
validate() {
  case $program in /*) ;; *) fail $OCF_ERR_CONFIGURED "program must be an absolute path: $program" ;; esac
  [ -x "$program" ] || fail $OCF_ERR_INSTALLED "$program is not installed"
}

monitor() {
  is_running || return $OCF_NOT_RUNNING
  is_healthy || fail $OCF_ERR_GENERIC "$program runs but does not answer"
@P  # ADAPT: the instance with the highest score is promoted, so prefer the one with the newest data.
@P  crm_attribute --promotion --update 10
@P  [ ! -f "$pidfile.promoted" ] || return $OCF_RUNNING_PROMOTED
  return $OCF_SUCCESS
}

# The program begins only when a stop can find it, because the start may be killed before it has written the PID.
run_when_recorded() {
  read -r self _ </proc/self/stat
  while [ ! -s "$pidfile" ] && kill -0 $$; do sleep 0.01; done
  read -r pid _ <"$pidfile" || exit
  [ "$pid" = "$self" ] || exit
  # shellcheck disable=SC2086
  exec setsid "$program" $arguments
}

# Returns only when the service is ready. The cluster ends it when the operation's timeout has passed.
start() {
  validate
  if ! is_running; then
    { mkdir -p "$(dirname "$pidfile")" && true >"$pidfile"; } || fail $OCF_ERR_GENERIC "cannot write $pidfile"
@P    rm -f "$pidfile.promoted"
    set -f
    run_when_recorded 3>&- </dev/null >/dev/null 2>&1 &
    echo "$! $(start_time $!)" >"$pidfile" || fail $OCF_ERR_GENERIC "cannot write $pidfile"
  fi
  while sleep 0.2 && is_running; do
    is_healthy || continue
@P    crm_attribute --promotion --update 10
    return $OCF_SUCCESS
  done
  fail $OCF_ERR_GENERIC "$program ended while it was starting"
}

# Returns only when the service is down. A failed stop gets the node fenced, so after half of the timeout the
# process is killed.
stop() {
  tenths=$((${OCF_RESKEY_CRM_meta_timeout:-20000} / 200))
  ! is_running || kill -s TERM -- "-$pid"
  while is_running; do
    tenths=$((tenths - 1))
    [ $tenths -gt 0 ] || kill -s KILL -- "-$pid"
    sleep 0.1
  done
@P  crm_attribute --promotion --delete
@P  rm -f "$pidfile.promoted"
  rm -f "$pidfile"
  return $OCF_SUCCESS
}
@P
@P# ADAPT: make the service primary.
@Ppromote() {
@P  is_running || return $OCF_NOT_RUNNING
@P  true >"$pidfile.promoted" || fail $OCF_ERR_GENERIC "cannot write $pidfile.promoted"
@P}
@P
@P# ADAPT: make the service a replica.
@Pdemote() {
@P  is_running || return $OCF_NOT_RUNNING
@P  rm -f "$pidfile.promoted"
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

std::string skeleton(const std::string& name, bool promotable) {
  constexpr std::string_view kName = "@NAME@", kRoles = "@P";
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
  for (auto at = script.find(kName); at != std::string::npos; at = script.find(kName, at + name.size()))
    script.replace(at, kName.size(), name);
  return script;
}

}  // namespace systole::cli::agent
