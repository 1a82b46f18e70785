systole_managers:
  apt:
    refresh: [apt-get, update]
    install: [apt-get, install, --yes, --no-remove, --no-install-recommends, -o, "Dpkg::Options::=--force-confold"]
    format: deb
  dnf:
    refresh: [dnf, --assumeyes, --refresh, makecache]
    install: [dnf, --assumeyes, --setopt=install_weak_deps=False, install]
    format: rpm
  zypper:
    refresh: [zypper, --non-interactive, refresh]
    # Like apt and dnf, it is to ask no signature of a file that is named to it. It still checks a repository's packages.
    install: [zypper, --non-interactive, --no-refresh, install, --no-recommends, --no-force-resolution, --allow-unsigned-rpm]
    format: rpm
systole_formats:
  deb:
    patterns: ["systole_*.deb", "systole-compat_*.deb"]
    file_name: '^([^_]+)_[^_]+_[^_]+[.]deb$'
    example: NAME_VERSION_ARCHITECTURE.deb
  rpm:
    patterns: ["systole-[0-9]*.rpm", "systole-compat-[0-9]*.rpm"]
    file_name: '^(.+)-[^-]+-[^-]+[.][^.-]+[.]rpm$'
    example: NAME-VERSION-RELEASE.ARCHITECTURE.rpm
systole_manager_name: "{{ systole_package_manager or systole_found_manager.stdout }}"
systole_manager: "{{ systole_managers[systole_manager_name] }}"
systole_format: "{{ systole_formats[systole_manager.format] }}"
systole_files: >-
  {{ systole_package_files + (
       query('fileglob', systole_package_directory ~ '/' ~ systole_format.patterns[0],
             systole_package_directory ~ '/' ~ systole_format.patterns[1]) | reject('search', '[.]src[.]rpm$') | list
       if systole_package_directory else []) }}
systole_file_names: "{{ systole_files | map('basename') | list }}"
systole_package_cache: /var/cache/systole-packages

systole_key: /etc/corosync/authkey
systole_conf: /etc/corosync/corosync.conf
systole_node_ids: "{{ groups[systole_group] | map('extract', hostvars) | map(attribute='systole_node_id', default=0) | list }}"
# A message about a refused line may repeat the line.
systole_secret: '(?i)((?:pass|secret|token|key|community)[\w-]*=)(?:"[^"]*"|\S+)'
systole_masked: '\1******'

# Whether this run has done something on any host that can affect the cluster's health.
systole_has_changed: >-
  {{ systole_applied | default({}) is changed
     or ansible_play_batch | map('extract', hostvars, 'systole_running') | list is not all
     or ansible_play_batch | map('extract', hostvars, 'systole_outdated') | list is any
     or ansible_play_batch | map('extract', hostvars, 'systole_to_reload') | list is any
     or ansible_play_batch | map('extract', hostvars, 'systole_extra_pending') | list is any }}
systole_wrong_before: >-
  {{ ansible_play_batch | map('extract', hostvars, 'systole_health') | map(attribute='stdout', default='') | select
     | map('from_json') | map(attribute='findings') | flatten | selectattr('grade', 'eq', 'wrong') | list }}
# The findings that a service causes when somebody stops it by hand.
systole_outage_kinds: [not-running, no-primary, no-takeover, replication, writes-wait]
