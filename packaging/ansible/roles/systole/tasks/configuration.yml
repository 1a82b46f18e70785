- name: Apply the configuration on one node
  when: inventory_hostname == ansible_play_batch[0]
  block:
    - name: Say that the configuration cannot be compared yet
      ansible.builtin.debug:
        msg: The configuration can be compared only once this version of Systole runs here.
      changed_when: not systole_running
      when: ansible_check_mode and (systole_pending or not systole_running)

    # Its input and its output may hold passwords.
    - name: Make the configuration equal to systole_configuration
      ansible.builtin.command:
        argv: >-
          {{ ['systole', 'crm', 'configure', 'apply', '--output-as=json'] + systole_apply_options
             + (['--end-marked'] if systole_end_marked | bool else [])
             + (['--dry-run'] if ansible_check_mode else []) + ['-'] }}
        stdin: "{{ systole_configuration }}"
      register: systole_applied
      check_mode: false
      changed_when: systole_applied.rc == 0 and (systole_applied.stdout | from_json).changed
      failed_when: false
      no_log: true
      when: not (ansible_check_mode and (systole_pending or not systole_running))

    - name: Check that the cluster has taken it
      ansible.builtin.fail:
        msg: >-
          {{ systole_applied.stderr_lines | default([systole_applied.msg]) | map('regex_replace', systole_secret, systole_masked) | list }}
      when: systole_applied is not skipped and systole_applied.rc | default(1) != 0

    - name: Show what changes
      ansible.builtin.debug:
        msg:
          objects: "{{ (systole_applied.stdout | from_json).changes | map(attribute='object') | list }}"
          transition: "{{ (systole_applied.stdout | from_json).transition | default([], true) | map(attribute='text') | list }}"
          warnings: "{{ systole_applied.stderr_lines | map('regex_replace', systole_secret, systole_masked) | list }}"
      when: >-
        systole_applied is changed
        or (systole_applied is not skipped and (systole_applied.stdout | from_json).not_applied | default([]) | length > 0)

    - name: Show the maintenance, stops and moves that are kept
      ansible.builtin.debug:
        msg: "{{ (systole_applied.stdout | from_json).marked }}"
      when: systole_applied is not skipped and (systole_applied.stdout | from_json).marked | default([]) | length > 0
