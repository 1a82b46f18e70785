- name: Check that each host of the group has a node id of its own
  ansible.builtin.assert:
    that:
      - inventory_hostname in groups[systole_group]
      - systole_node_ids | select('integer') | select('gt', 0) | unique | length == groups[systole_group] | length
    fail_msg: Each host of the group {{ systole_group }} needs a systole_node_id, a positive number that no other has.
    quiet: true

- name: Check that there is something to install
  ansible.builtin.assert:
    that: (systole_package_files + systole_packages) | length > 0
    fail_msg: systole_package_files and systole_packages are both empty. Are the .deb files where the inventory looks for them?
    quiet: true

- name: Check that the package files have their usual names
  ansible.builtin.assert:
    that: systole_package_files | map('basename') | reject('match', '[^_]+_[^_]+_[^_]+[.]deb$') | list | length == 0
    fail_msg: The role reads a package's version from the name of its file, which must be NAME_VERSION_ARCHITECTURE.deb.
    quiet: true

- name: Check that no package is there in two versions
  ansible.builtin.assert:
    that: systole_package_files | map('basename') | map('split', '_') | map('first') | unique | length == systole_package_files | length
    fail_msg: systole_package_files has several versions of one package. Remove those that are not wanted.
    quiet: true

- name: Check that all nodes can be reached, also in a run that is limited to some
  ansible.builtin.ping:
  delegate_to: "{{ item }}"
  loop: "{{ groups[systole_group] | difference(ansible_play_batch) }}"
  run_once: true

- name: Find out whether Pacemaker or Corosync runs
  ansible.builtin.shell: |
    for unit in pacemaker.service corosync.service; do
      if systemctl --quiet is-active $unit && [ "$(systemctl show --value --property=Id $unit)" = $unit ]; then echo $unit; fi
    done
  register: systole_others
  changed_when: false
  check_mode: false

- name: Check that neither does
  ansible.builtin.assert:
    that: systole_others.stdout_lines | length == 0
    fail_msg: >-
      {{ systole_others.stdout_lines | join(' and ') }} is active here. The role does not replace a running cluster:
      use crm import pacemaker.
    quiet: true

- name: Update the lists of packages
  ansible.builtin.command: apt-get update
  changed_when: false
  when: systole_update_package_lists and (systole_packages + systole_extra_packages) | length > 0

# An upgrade replaces the daemon's file, so a daemon whose file is deleted is an old one.
- name: Find out what is installed and what runs
  ansible.builtin.shell: |
    set -eu
    pending=false extra_pending=false running=false stale=false
    would_install() { plan=$(LC_ALL=C apt-get install --simulate --no-install-recommends "$@") || exit; case $plan in *"
    Inst "*) ;; *) return 1 ;; esac; }
    {% for parts in systole_package_files | map('basename') | map('split', '_') %}
    [ "$(dpkg-query -W -f '${db:Status-Status} ${Version}' {{ parts[0] | quote }} 2>/dev/null)" = {{ ('installed ' ~ parts[1]) | quote }} ] ||
      pending=true
    {% endfor %}
    {% if systole_packages %}
    if would_install {{ systole_packages | map('quote') | join(' ') }}; then pending=true; fi
    {% endif %}
    {% if systole_extra_packages %}
    if would_install --no-upgrade {{ systole_extra_packages | map('quote') | join(' ') }}; then extra_pending=true; fi
    {% endif %}
    pid=$(systemctl show --value --property=MainPID systole.service)
    if [ "$pid" != 0 ]; then
      running=true
      case $(readlink "/proc/$pid/exe") in *" (deleted)") stale=true ;; esac
    fi
    echo "{\"pending\": $pending, \"extra_pending\": $extra_pending, \"running\": $running, \"stale\": $stale}"
  register: systole_host
  changed_when: false
  check_mode: false

- name: Remember it
  ansible.builtin.set_fact:
    systole_pending: "{{ systole_state.pending }}"
    systole_extra_pending: "{{ systole_state.extra_pending }}"
    systole_running: "{{ systole_state.running }}"
    systole_outdated: "{{ systole_state.running and (systole_state.pending or systole_state.stale) }}"
  vars:
    systole_state: "{{ systole_host.stdout | from_json }}"
