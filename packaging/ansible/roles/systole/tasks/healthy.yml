- name: Wait until all nodes are members, and the cluster is idle and healthy
  ansible.builtin.shell: |
    deadline=$(($(date +%s) + {{ systole_wait_seconds | int }}))
    healthy() {
      members=$(systole crm_node --partition) || return
      [ "$(echo "$members" | wc -w)" = {{ groups[systole_group] | length }} ] || { echo "The members are only: $members"; return 1; }
      systole crm_resource --wait --timeout=30s || return
      # An old import can be converted only after the upgrade.
      systole crm cluster health --ignore={{ (['outdated-import'] + systole_also_ignored | default([])) | join(',') }}
    }
    until said=$(healthy 2>&1); do
      [ "$(date +%s)" -lt "$deadline" ] || { echo "$said" >&2; exit 1; }
      sleep 1
    done
  changed_when: false
