# Of the whole group, because a run that is limited to a new host must not make a new key.
- name: Read the keys that the nodes have
  ansible.builtin.shell: "[ ! -e {{ systole_key }} ] || base64 --wrap=0 {{ systole_key }}"
  delegate_to: "{{ item }}"
  loop: "{{ groups[systole_group] }}"
  run_once: true
  register: systole_read
  changed_when: false
  check_mode: false
  no_log: true

- name: Count the different keys
  ansible.builtin.set_fact:
    systole_key_count: "{{ systole_read.results | map(attribute='stdout') | select | unique | length }}"
  no_log: true

- name: Check that all nodes have the same key
  ansible.builtin.assert:
    that: systole_key_count | int <= 1
    fail_msg: The nodes have different files {{ systole_key }}. Delete those that are not the cluster's key.
    quiet: true

- name: Make the cluster's key
  ansible.builtin.shell: >-
    mkdir -p {{ systole_key | dirname }} && systole-keygen --key-file {{ systole_key }} >&2 && base64 --wrap=0 {{ systole_key }}
  run_once: true
  when: systole_key_count | int == 0
  register: systole_made
  changed_when: true
  no_log: true

- name: Write the key where it is missing
  ansible.builtin.shell:
    cmd: >-
      mkdir -p {{ systole_key | dirname }} && umask 377 && base64 --decode >{{ systole_key }}.new
      && sync {{ systole_key }}.new && mv {{ systole_key }}.new {{ systole_key }}
    stdin: "{{ (systole_read.results | map(attribute='stdout') | select | list + [systole_made.stdout | default('')]) | first }}"
    creates: "{{ systole_key }}"
  no_log: true
