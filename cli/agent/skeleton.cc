#include "cli/agent/skeleton.h"

#include <string_view>

namespace systole::cli::agent {
namespace {

// Lines that begin with "@P" are written for a promotable agent only.
constexpr std::string_view kSkeleton = R"sh(#!/bin/sh
# OCF resource agent @NAME@: runs a foreground program and its workers. Adapt the parts marked ADAPT, then check the result with
#   systole agent test ./@NAME@

OCF_SUCCESS=0 OCF_ERR_GENERIC=1 OCF_ERR_UNIMPLEMENTED=3 OCF_ERR_INSTALLED=5 OCF_ERR_CONFIGURED=6 OCF_NOT_RUNNING=7
@POCF_RUNNING_PROMOTED=8

# ADAPT: one line for each parameter, with the default that the metadata states.
program=${OCF_RESKEY_program:-/bin/sleep}
arguments=${OCF_RESKEY_arguments-infinity}
pidfile=${OCF_RESKEY_pidfile:-${HA_RSCTMP:-/run/resource-agents}/@NAME@-${OCF_RESOURCE_INSTANCE:-default}.pid}
logfile=${OCF_RESKEY_logfile:-/var/log/@NAME@-${OCF_RESOURCE_INSTANCE:-default}.log}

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
    <parameter name="logfile">
      <longdesc lang="en">The program's output is appended here. The default is in /var/log, and named after the resource.</longdesc>
      <shortdesc lang="en">Log file</shortdesc>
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

this_boot=$(cat /proc/sys/kernel/random/boot_id)

# Sets pid and began, unless the program has not been started since the boot.
recorded() {
  [ -f "$pidfile" ] && read -r pid began boot <"$pidfile" && [ -n "$began" ] && [ "${boot:-$this_boot}" = "$this_boot" ]
}

is_running() { recorded && [ "$(start_time "$pid")" = "$began" ]; }

# The PIDs of the program and its workers. They form a session, which keeps the program's PID also when the program is
# dead. If a later process has that PID, the session is over. A worker that calls setsid() is not found.
processes() {
  recorded || return 0
  cat /proc/[0-9]*/stat 2>/dev/null | awk -v session="$pid" -v began="$began" '
    { id = $1; sub(/.*\) /, "") }
    id == session && $20 != began { over = 1 }
    (id == session || $4 == session) && ($1 != "Z" || $18 > 1) { found = found " " id }
    END { if (!over) print found }'
}

hundredths() { awk '{ printf "%.0f", $1 * 100 }' /proc/uptime; }

# Returns only when all have ended. A failed stop gets the node fenced, so after half of the timeout they are killed.
# shellcheck disable=SC2086
end_processes() {
  signal=TERM
  kill_at=$(($(hundredths) + ${OCF_RESKEY_CRM_meta_timeout:-20000} / 20))
  while left=$(processes) || fail $OCF_ERR_GENERIC "cannot list the processes"; [ -n "$left" ]; do
    [ "$(hundredths)" -lt $kill_at ] || signal=KILL
    [ -z "$signal" ] || kill -s $signal $left 2>/dev/null
    signal=
    sleep 0.1
  done
}

# ADAPT: ask the service itself, for example with a request to its port.
is_healthy() { true; }

# Not called by monitor or stop, which must also work on a node that lacks the program.
validate() {
  case $program in /*) ;; *) fail $OCF_ERR_CONFIGURED "program must be an absolute path: $program" ;; esac
  [ -x "$program" ] || fail $OCF_ERR_INSTALLED "$program is not installed"
}

monitor() {
  is_running || [ -z "$(processes)" ] || fail $OCF_ERR_GENERIC "$program has ended, but its workers still run"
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
  set -f
  # shellcheck disable=SC2086
  exec setsid "$program" $arguments >>"$logfile" 2>&1
}

# A log that cannot be written does not keep the service down.
open_log() {
  (umask 077 && true >>"$logfile") || logfile=$pidfile.log
  (umask 077 && true >>"$logfile") || logfile=/dev/null
}

log_size() { if [ -f "$logfile" ]; then wc -c <"$logfile"; else echo 0; fi; }

# Returns only when the service is ready. The cluster ends it when the operation's timeout has passed.
start() {
  validate
  mkdir -p "$(dirname "$pidfile")"
  open_log
  old_size=$(log_size)
  if ! is_running; then
    end_processes # The workers of a program that has crashed.
    true >"$pidfile" || fail $OCF_ERR_GENERIC "cannot write $pidfile"
@P    rm -f "$pidfile.promoted"
    run_when_recorded 3>&- </dev/null >/dev/null 2>&1 &
    echo "$! $(start_time $!) $this_boot" >"$pidfile" || fail $OCF_ERR_GENERIC "cannot write $pidfile"
  fi
  while sleep 0.2 && is_running; do
    is_healthy || continue
@P    crm_attribute --promotion --update 10
    return $OCF_SUCCESS
  done
  said=$([ ! -f "$logfile" ] || tail -c "+$((old_size + 1))" "$logfile" | tail -n 3 | tr '\n' ' ')
  fail $OCF_ERR_GENERIC "$program ended while it was starting${said:+: $said}"
}

# Returns only when the service is down.
stop() {
  end_processes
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
