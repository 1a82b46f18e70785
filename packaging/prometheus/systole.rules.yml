# Prometheus alert rules for the metrics of systole-web. Add this file to rule_files, and scrape every node in a job
# whose name starts with "systole". See "Metrics" in the manual.
groups:
  - name: systole
    rules:
      # What the nodes with quorum find wrong, once for each cluster. The others cannot know where the services run.
      - record: cluster:systole_finding:wrong
        expr: >
          max by (cluster, area, kind, object, node) (
            systole_finding{grade="wrong"} * on (job, instance) group_left (cluster) systole_info
            and on (job, instance) ha_cluster_corosync_quorate == 1
          )

      - alert: SystoleServiceDown
        expr: max by (cluster, object) (cluster:systole_finding:wrong{kind=~"not-running|no-primary|blocked|writes-wait"})
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.object }} in cluster {{ $labels.cluster }} is down or blocked. Run: crm cluster health"

      - alert: SystoleNoQuorum
        expr: max by (cluster) (ha_cluster_corosync_quorate * on (job, instance) group_left (cluster) systole_info) == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "No node of cluster {{ $labels.cluster }} has quorum. Run: crm cluster health"

      - alert: SystoleNodeNotFenced
        expr: max by (cluster, object) (cluster:systole_finding:wrong{kind="unclean"})
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.object }} in cluster {{ $labels.cluster }} is lost and not fenced. Run: crm cluster health"

      - alert: SystoleProblem
        expr: cluster:systole_finding:wrong{kind!~"not-running|no-primary|blocked|writes-wait|unclean"}
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Cluster {{ $labels.cluster }} has a problem: {{ $labels.kind }} {{ $labels.object }}. Run: crm cluster health"

      - alert: SystoleNodeFenced
        expr: >
          time() - max by (cluster, target) (
            systole_fencing_last_timestamp_seconds{result="succeeded"} * on (job, instance) group_left (cluster) systole_info
          ) < 15 * 60
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.target }} in cluster {{ $labels.cluster }} was fenced. Run: crm fencing history"

      - alert: SystoleLongMaintenance
        expr: max by (cluster) (systole_maintenance_mode * on (job, instance) group_left (cluster) systole_info) == 1
        for: 8h
        labels: {severity: warning}
        annotations:
          summary: "Cluster {{ $labels.cluster }} has been in maintenance mode for 8 hours, and recovers nothing"

      # The rules above are silent without metrics, so these three watch the metrics themselves.
      - alert: SystoleDaemonDown
        expr: systole_up == 0
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "systoled does not answer on {{ $labels.instance }}"

      - alert: SystoleNotScraped
        expr: up{job=~"systole.*"} == 0
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "systole-web on {{ $labels.instance }} cannot be scraped"

      - alert: SystoleHealthUnknown
        expr: systole_up == 1 unless on (job, instance) systole_healthy
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The metrics of {{ $labels.instance }} lack health: its check fails, or ACLs hide part of the cluster"
