#!/bin/bash
# What a database server does from its power-on: it mounts its disk, and runs the daemon as the systemd unit would.
stopping='' daemon=''

boot() {
  until [ -e "/run/lab/may-boot.$HOSTNAME" ]; do sleep 0.1; done
  sh -e /run/lab/mounts || exit
  local rules=/run/lab/firewall.$HOSTNAME address
  [ ! -e "$rules" ] || flock /run/lock/firewall nft -f "$rules" || exit
  read -r _ _ _ address _ < <(ip -4 -oneline address show dev eth0)
  arping -q -U -c 1 -I eth0 "${address%/*}" &  # The lab has given it a new hardware address.
  touch /run/booted
}

[ -e /run/booted ] || boot
trap 'stopping=yes interrupted=yes; [ -z "$daemon" ] || kill $daemon' TERM
while [ -z "$stopping" ]; do
  setsid systoled &
  daemon=$! interrupted=yes
  while [ -n "$interrupted" ]; do
    interrupted=''
    wait $daemon
    status=$?
  done
  daemon=''
  echo "unit: the daemon has ended with status $status"
  [[ -z $stopping && ,0,64,65,78,105,108, != *,$status,* ]] || exit "$status"
  sleep 1
done
