# systole_health is what the running nodes have found before this run reloaded, started or configured anything.
- name: Show what is wrong in a cluster that this run has left alone
  ansible.builtin.debug:
    msg: "{{ systole_wrong_before | map(attribute='text') | unique | list }}"
  when: not systole_has_changed and systole_wrong_before | length > 0

- name: Wait for what this run has changed
  when: systole_has_changed
  vars:
    systole_found: "{{ (systole_verdict.stdout | from_json).findings if systole_verdict.stdout | default('') else [] }}"
    systole_wrong: "{{ systole_found | selectattr('grade', 'eq', 'wrong') | list }}"
    # In a node's maintenance, health does not always name that as the cause. So what was down before the run is excused too.
    systole_unexcused: >-
      {% set excused, others = [], [] -%}
      {% if 'unmanaged' in systole_found | map(attribute='kind') -%}
        {% for each in systole_wrong_before + systole_wrong | selectattr('cause', 'search', 'in maintenance') | list
           if each.kind in systole_outage_kinds -%}
          {% set _ = excused.append([each.area, each.kind, each.object] | join('/')) -%}
        {% endfor -%}
      {% endif -%}
      {% for each in systole_wrong
         if [each.area, each.kind, each.object] | join('/') not in excused and each.follows not in excused -%}
        {% set _ = others.append(each.text) -%}
      {% endfor -%}
      {{ others }}
  block:
    - name: Wait until the cluster is healthy, apart from its services
      ansible.builtin.import_tasks: healthy.yml
      vars:
        systole_also_ignored: "{{ systole_outage_kinds }}"

    - name: Wait until the services run, unless a maintenance keeps them down
      ansible.builtin.command: systole crm cluster health --output-as=json --ignore=outdated-import
      register: systole_verdict
      until: systole_found | length > 0 and systole_unexcused | length == 0
      retries: "{{ [systole_wait_seconds | int // 2, 1] | max }}"
      delay: 2
      changed_when: false
      failed_when: false
      ignore_errors: true  # The next task says why.

    - name: Check that they do
      ansible.builtin.assert:
        that: systole_found | length > 0 and systole_unexcused | length == 0
        fail_msg: "The cluster is not healthy: {{ systole_unexcused | join('; ') or systole_verdict.stderr | default('') }}"
        quiet: true

    - name: Show what is down in the maintenance
      ansible.builtin.debug:
        msg: "{{ systole_wrong | map(attribute='text') | list }}"
      when: systole_wrong | length > 0
