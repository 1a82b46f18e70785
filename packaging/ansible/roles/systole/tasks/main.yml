- name: Manage the cluster, and stop on all hosts if one fails
  any_errors_fatal: true
  block:
    - name: Look at the inventory and the hosts
      ansible.builtin.import_tasks: inspect.yml

    - name: Install the packages where the cluster is not running
      ansible.builtin.include_tasks: packages.yml
      when: systole_pending and not systole_running

    - name: Install the agents and the services
      ansible.builtin.import_tasks: extra_packages.yml
      when: systole_extra_pending

    - name: Keep the cluster's services from starting at boot
      ansible.builtin.systemd:
        name: "{{ item }}"
        enabled: false
      loop: "{{ systole_disabled_units }}"
      when: not (ansible_check_mode and systole_extra_pending)  # The units may not be there yet.

    - name: Distribute the key
      ansible.builtin.import_tasks: key.yml

    - name: Configure the membership, and start the nodes
      ansible.builtin.import_tasks: membership.yml

    - name: Upgrade the running nodes, one after the other
      ansible.builtin.include_tasks: upgrade.yml
      loop: "{{ ansible_play_batch }}"
      loop_control: {loop_var: systole_turn}
      when: hostvars[systole_turn].systole_outdated

    - name: Apply the configuration
      ansible.builtin.import_tasks: configuration.yml
      when: systole_configuration | length > 0

    - name: Check what this run has done to the cluster
      ansible.builtin.import_tasks: outcome.yml
      when: not ansible_check_mode and systole_configuration | length > 0 and inventory_hostname == ansible_play_batch[0]

    # A command is skipped in check mode, whatever it would do.
    - name: Say what would be installed or restarted
      ansible.builtin.debug:
        msg: >-
          {{ (['install Systole'] if systole_pending else []) + (['install extra packages'] if systole_extra_pending else [])
             + (['reload corosync.conf'] if systole_to_reload else []) + (['restart the node'] if systole_outdated else [])
             + ([] if systole_running else ['start the node']) }}
      changed_when: true
      when:
        - ansible_check_mode
        - systole_pending or systole_extra_pending or systole_to_reload or systole_outdated or not systole_running
