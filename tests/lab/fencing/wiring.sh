#!/bin/sh
# The cables between simulated power devices and nodes: wiring.sh DIRECTORY DEVICE on|off|status NODE
# DEVICE is bmc, or a or b for the PDU of that feed. A node has power while either feed is on.
# In DIRECTORY: power, the node's real switch; off.FEED.NODE, an outlet that is off; lie.DEVICE.NODE, a device that
# accepts commands and does nothing; late.bmc, the seconds that a BMC takes to cut the power.
dir=$1 device=$2 action=$3 node=$4

has_feed() { [ ! -e "$dir/off.a.$node" ] || [ ! -e "$dir/off.b.$node" ]; }

[ "$action" != status ] && [ -e "$dir/lie.$device.$node" ] && exit 0
case "$device $action" in
  "bmc on") ! has_feed || "$dir/power" on "$node" ;;
  "bmc off")
    [ -e "$dir/late.bmc" ] || exec "$dir/power" off "$node"
    { sleep "$(cat "$dir/late.bmc")"; "$dir/power" off "$node"; } >/dev/null 2>&1 & ;;
  bmc*) "$dir/power" "$action" "$node" ;;
  *status) if [ -e "$dir/off.$device.$node" ]; then echo off; else echo on; fi ;;
  *off)
    # The outlet reads as off only once the node has lost what it supplied.
    exec 9>"$dir/lock.$node" && flock 9
    other=a && [ "$device" = a ] && other=b
    [ ! -e "$dir/off.$other.$node" ] || "$dir/power" off "$node"
    : >"$dir/off.$device.$node" ;;
  *on)
    exec 9>"$dir/lock.$node" && flock 9
    has_feed || "$dir/power" on "$node"
    rm -f "$dir/off.$device.$node" ;;
  *) exit 64 ;;
esac
