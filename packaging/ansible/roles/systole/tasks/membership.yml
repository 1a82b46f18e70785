- name: Make the directory of corosync.conf
  ansible.builtin.file:
    path: "{{ systole_conf | dirname }}"
    state: directory

- name: Write corosync.conf
  ansible.builtin.template:
    src: corosync.conf.j2
    dest: "{{ systole_conf }}"
    mode: "0644"
    backup: true
  register: systole_written

- name: Have the running nodes load it
  vars:
    systole_changed_running: >-
      {{ ansible_play_batch | map('extract', hostvars) | selectattr('systole_running') | selectattr('systole_written.changed')
         | map(attribute='inventory_hostname') | list }}
  when: systole_changed_running and not ansible_check_mode
  block:
    - name: Reload corosync.conf
      ansible.builtin.command: systole crm cluster reload
      delegate_to: "{{ systole_changed_running[0] }}"
      run_once: true
      register: systole_reload
      changed_when: systole_reload.rc == 0
      failed_when: false

    # Or the next start of a node would fail, and the next run would find nothing to do.
    - name: Put the previous corosync.conf back
      ansible.builtin.command:
        argv: [mv, "{{ systole_written.backup_file }}", "{{ systole_conf }}"]
      when: systole_reload.rc != 0 and systole_written.backup_file is defined
      changed_when: true

    - name: Check that the cluster has taken it
      ansible.builtin.assert:
        that: systole_reload.rc == 0
        fail_msg: "The previous file is back in place. {{ systole_reload.stderr }}"
        quiet: true

- name: Start the node, now and at boot
  ansible.builtin.systemd:
    name: systole
    state: started
    enabled: true
  when: not (ansible_check_mode and systole_pending)  # The unit may not be there yet.

- name: Wait until all nodes are members
  ansible.builtin.command: systole crm_node --partition
  register: systole_members
  until: systole_members.rc == 0 and systole_members.stdout.split() | length == groups[systole_group] | length
  retries: "{{ systole_wait_seconds | int // 2 }}"
  delay: 2
  changed_when: false
  when: not ansible_check_mode and not systole_running
