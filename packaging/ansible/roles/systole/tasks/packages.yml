- name: Copy the package files
  ansible.builtin.copy:
    src: "{{ item }}"
    dest: "{{ systole_package_directory }}/"
    mode: "0644"
  loop: "{{ systole_package_files }}"

- name: Install Systole
  ansible.builtin.command:
    argv: >-
      {{ systole_apt + systole_packages
         + systole_package_files | map('basename') | map('regex_replace', '^', systole_package_directory ~ '/') | list }}
  environment: {DEBIAN_FRONTEND: noninteractive}
  changed_when: true
