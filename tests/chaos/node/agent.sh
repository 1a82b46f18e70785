# shellcheck shell=bash
# The frame of the OCF agents. An agent defines do_ACTION for each of its actions, and then calls run_agent.
# shellcheck source=tests/chaos/node/common.sh
. /run/lab/chaos/common.sh
resource=${OCF_RESOURCE_INSTANCE%:*}

meta_data() {
  local name
  echo "<?xml version=\"1.0\"?><resource-agent name=\"${0##*/}\" version=\"1.0\"><version>1.0</version>"
  echo '<longdesc lang="en">An agent of the chaos test.</longdesc><shortdesc lang="en">Chaos test</shortdesc><parameters>'
  for name in "$@"; do
    echo "<parameter name=\"$name\"><longdesc lang=\"en\">$name</longdesc><shortdesc lang=\"en\">$name</shortdesc>"
    echo '<content type="string"/></parameter>'
  done
  echo '</parameters><actions>'
  for name in start stop monitor promote demote notify; do
    ! declare -F "do_$name" >/dev/null || echo "<action name=\"$name\" timeout=\"5s\"/>"
  done
  echo '<action name="meta-data" timeout="5s"/></actions></resource-agent>'
}

# A file NODE.RESOURCE.ACTION makes one such action fail or hang. A bad update makes every start fail.
obey_sabotage() {
  local file how
  if [ "$1" = start ] && has_update unstartable "$resource"; then
    note sabotaged "$resource" start
    exit 1
  fi
  for file in "$here"/sabotage/{"$HOSTNAME",any}."$resource.$1"; do
    if [ -e "$file" ] && read -r how <"$file" && rm "$file"; then
      note sabotaged "$resource" "$1"
      [ "$how" != hang ] || pause 600
      exit 1
    fi
  done
}

# run_agent ACTION PARAMETER_NAME...
run_agent() {
  local action=$1 status
  case $action in
    meta-data) meta_data "${@:2}"; exit ;;
    validate-all) exit ;;
  esac
  declare -F "do_$action" >/dev/null || exit 3
  case $action in monitor | notify) ;; *) note began "$resource" "$action" ;; esac
  obey_sabotage "$action"
  "do_$action"
  status=$?
  case $action:$status in
    monitor:[08]) [ "${OCF_RESKEY_CRM_meta_interval:-0}" = 0 ] || note monitored "$resource" ;;
    notify:*) ;;
    *:0) note succeeded "$resource" "$action" ;;
  esac
  return $status
}
