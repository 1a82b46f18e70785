# shellcheck shell=bash
# What all programs on a node of a chaos round share. They start few processes, because many labs run at once.
here=/run/lab/chaos
[ ! -e /run/chaos/twin ] || HOSTNAME=twin  # The judge must tell a twin from the node whose name it has.

# note WHAT [SUBJECT [DETAIL]]: a line for the judge, in a file that all nodes share. records.py reads it.
note() { echo "$EPOCHREALTIME $HOSTNAME $*" >>$here/records; }

# has_update KIND RESOURCE: whether the last update of this node does that to the service.
has_update() {
  local kind victim
  [ -s /srv/update ] && read -r kind victim </srv/update && [ "$kind $victim" = "$1 $2" ]
}

# pause SECONDS: waits on a pipe that nobody writes to.
pause() { read -r -t "$1" <>$here/silent || true; }

# living_copies NODE: the copies of the program `app` of which any process is left. An empty NODE stands for all.
living_copies() {
  local file
  for file in "$here/copies/${1:+$1.}"*; do
    [ ! -e "$file" ] || flock --shared --nonblock "$file" true || echo "${file##*/}"
  done
}
