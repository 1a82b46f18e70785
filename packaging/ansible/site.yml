# ansible-playbook -i inventory.yml site.yml
- name: Set up the cluster, or bring it up to date
  hosts: cluster
  become: true
  gather_facts: false
  any_errors_fatal: true
  roles:
    - systole
