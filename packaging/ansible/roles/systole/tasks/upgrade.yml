# The other hosts skip these tasks, and so wait for the one whose turn it is.
- name: Upgrade {{ systole_turn }}
  when: inventory_hostname == systole_turn and not ansible_check_mode
  block:
    - name: Wait until the cluster is healthy
      ansible.builtin.import_tasks: healthy.yml

    # The running daemon is left alone, so a package that cannot be installed costs no service its node.
    - name: Install the packages
      ansible.builtin.import_tasks: packages.yml
      when: systole_pending

    - name: Wait until the other nodes can take over
      ansible.builtin.import_tasks: dispensable.yml

    - name: Move the resources away, and restart the node
      ansible.builtin.systemd:
        name: systole
        state: restarted

    - name: Wait until the cluster is healthy again
      ansible.builtin.import_tasks: healthy.yml
