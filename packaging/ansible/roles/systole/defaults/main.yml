# docs/guide/ansible.md explains these. Each host also needs systole_node_id.
systole_group: cluster
systole_cluster_name: hacluster

systole_package_manager: ""
systole_package_directory: ""
systole_package_files: []
systole_packages: "{{ [] if systole_package_directory or systole_package_files else ['systole', 'systole-compat'] }}"
systole_extra_packages: []
systole_disabled_units: []
systole_update_package_lists: true

# In a cloud, set a longer token: {token: 30000} on Azure and Amazon EC2, {token: 20000} on Google Compute Engine.
systole_totem: {}
systole_quorum: {}
systole_conf_extra: ""

systole_configuration: ""
systole_apply_options: []
systole_end_marked: false

systole_may_stop: []
systole_wait_seconds: 600
