# A healthy cluster may still depend on this node: the others may be in standby, or their replicas may be catching up.
- name: List the fencing devices
  ansible.builtin.command: systole stonith_admin --list-registered --quiet
  register: systole_devices
  changed_when: false

- name: Predict what happens without this node
  ansible.builtin.command:
    argv: [systole, crm, whatif, "{{ systole_node_name | default(inventory_hostname) }} standby", --output-as=json]
  register: systole_whatif
  until: systole_whatif.rc == 0 and systole_lost_services | length == 0
  retries: "{{ systole_wait_seconds | int // 5 }}"
  delay: 5
  changed_when: false
  ignore_errors: true  # The next task says why.

- name: Check that no service stops, and that none loses its primary
  ansible.builtin.assert:
    that: systole_whatif.rc == 0 and systole_lost_services | length == 0
    fail_msg: >-
      This node was not restarted: {{ systole_whatif.stderr if systole_whatif.rc != 0 else
      'no other node can take over ' ~ systole_lost_services | join(', ') ~ '. If that is intended, add them to systole_may_stop.' }}
    quiet: true

- name: Look for maintenance
  ansible.builtin.command: systole crm cluster health --output-as=json
  register: systole_health
  changed_when: false

- name: Check that the cluster manages its resources
  vars:
    systole_unmanaged: >-
      {{ (systole_health.stdout | from_json).findings | selectattr('kind', 'eq', 'unmanaged')
         | rejectattr('object', 'in', systole_may_stop) | map(attribute='text') | list }}
  ansible.builtin.assert:
    that: systole_unmanaged | length == 0
    fail_msg: "This node was not restarted: {{ systole_unmanaged | join('; ') }}"
    quiet: true
