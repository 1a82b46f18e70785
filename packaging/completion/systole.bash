# shellcheck shell=bash
# bash completion of the cluster's tools. Each tool lists its own options; names of nodes and resources come
# from the running cluster, and from CIB_file or CIB_shadow when they are set.

_systole_nodes() { systole crmadmin -N 2>/dev/null | awk '{print $3}'; }
_systole_resources() {
  systole crm_resource --list --output-as=xml 2>/dev/null | sed -En 's/.*<(resource|group|clone|bundle) id="([^":]*).*/\2/p' | sort -u
}

# The levels and commands that can follow the given words of the shell. "ls" is run at a level only: after a command
# it would be an argument.
_systole_crm_words() {
  local top
  top=$(systole crm ls 2>/dev/null)
  if [ $# -eq 0 ]; then
    echo "${top//\//}"
  elif [ $# -eq 1 ] && grep -qxF -- "$1/" <<<"$top"; then
    systole crm "$1" ls 2>/dev/null | tr -d /
  elif [ "$1" = node ]; then
    _systole_nodes
  elif [ "$1" = resource ] || [ "$1" = explain ]; then
    _systole_resources
  elif [ "$1" = status ]; then
    _systole_resources
    _systole_nodes
  fi
}

_systole() {
  local current=${COMP_WORDS[COMP_CWORD]} previous=${COMP_WORDS[COMP_CWORD - 1]} tool=${COMP_WORDS[0]##*/} words
  local command=("${COMP_WORDS[0]}")
  if [ "$tool" = systole ] && [ "$COMP_CWORD" -gt 1 ]; then
    tool=${COMP_WORDS[1]}
    command+=("$tool")
  fi
  if [ "$tool" = systole ] || [ "$tool" = crm ]; then
    if [ "$tool" = crm ]; then
      words=$(_systole_crm_words "${COMP_WORDS[@]:${#command[@]}:COMP_CWORD-${#command[@]}}")
    else
      words=$(systole --help | awk '/^  [a-z]/ {print $1}')
    fi
    mapfile -t COMPREPLY < <(compgen -W "$words" -- "$current")
    return
  fi
  # "--node=x" comes as three words: --node, =, x.
  if [ "$previous" = = ]; then previous=${COMP_WORDS[COMP_CWORD - 2]}; fi
  if [ "$current" = = ]; then current=; previous=${COMP_WORDS[COMP_CWORD - 1]}; fi
  case $previous in
    -N | --node | --uname | --reboot | --fence | --confirm) words=$(_systole_nodes) ;;
    -r | --resource) words=$(_systole_resources) ;;
    --output-as)
      words='text xml'
      case $tool in
        crm_mon) words='text xml json html' ;;
        systole-ring) words='text xml json' ;;
      esac ;;
    -o | --scope)
      words='configuration nodes resources constraints crm_config rsc_defaults op_defaults acls
        fencing-topology tags alerts status' ;;
    -x | --xml-file | --output-to)
      compopt -o default
      COMPREPLY=()
      return ;;
    *)
      if [[ $current == -* ]]; then words=$("${command[@]}" --list-options 2>/dev/null); fi ;;
  esac
  mapfile -t COMPREPLY < <(compgen -W "$words" -- "$current")
  if [[ ${COMPREPLY[0]} == *= ]]; then compopt -o nospace; fi
}

complete -F _systole systole systoled systole-keygen systole-mkqdisk systole-qnetd systole-qnetd-tool systole-ring
# Beside Pacemaker and crmsh these names are theirs, and so is their completion.
if [ "$(type -P crm)" -ef "$(type -P systole)" ]; then
  complete -F _systole attrd_updater cibadmin cibsecret corosync-cfgtool corosync-cmapctl corosync-keygen corosync-quorumtool crm \
    crm_attribute crm_diff crm_error crm_failcount crm_master crm_mon crm_node crm_report crm_resource crm_shadow crm_simulate \
    crm_standby crm_ticket crm_verify crmadmin iso8601 mkqdisk pacemakerd stonith_admin
fi
