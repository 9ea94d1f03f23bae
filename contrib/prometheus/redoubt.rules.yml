# Alerting rules on the metrics of `redoubt --once --format prometheus`. They are a start: adapt the limits to your load.
# redis_exporter also has metrics named redis_*, so each rule on them requires one of redoubt's own from the same job.
groups:
  - name: redoubt
    rules:
      # Every alert of redoubt, with its own severity: critical, warning or unknown. The rules below overlap with it, so group
      # notifications by deployment. To silence one kind of problem, name it in `mute` in redoubt's configuration.
      - alert: RedoubtAlert
        expr: redoubt_problem == 1
        for: 1m
        annotations:
          summary: "{{ $labels.deployment }}{{ if ne $labels.subject $labels.deployment }}, {{ $labels.subject }}{{ end }}: {{ $labels.problem }}{{ with $labels.server }} at {{ . }}{{ end }}"
          description: "`redoubt --once` shows the cause and the next step. For lost-writes, see docs/monitoring.md#the-services-kept-writes."
      - alert: RedisCertificateExpires
        expr: redoubt_finding{id=~"(own-)?certificate-ends"} > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "A certificate used in {{ $labels.deployment }} expires within 14 days"
      - alert: RedisWritesRefused
        expr: >-
          redoubt_master_writable == 0
          unless on (deployment) (
            redoubt_muted{problem=~"master|cluster-down|out-of-memory|cannot-save|replicas-few|paused|blocked|full"}
            unless on (deployment) redoubt_problem{severity="critical"})
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: "Clients cannot write to {{ $labels.master }} of {{ $labels.deployment }}"
          description: "It is down, or it refuses writes. `redoubt --once` says which, since when and what to do."
      # Nobody is left who could say what clients can do.
      - alert: RedisAllDown
        expr: >-
          max by (deployment) (redis_up and on (job, deployment) redoubt_health) == 0
          unless on (deployment) redoubt_muted{problem="no-contact"}
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "No server of {{ $labels.deployment }} answers"
      # No redoubt is scraped, or one of several. A failed target is a redoubt if it has had redoubt's metrics, or has this alert.
      - alert: RedoubtAbsent
        expr: >-
          absent(redoubt_health)
          or up == 0 and on () redoubt_health
          and on (job, instance) (last_over_time(redoubt_health[1d]) or ALERTS{alertname="RedoubtAbsent"})
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "redoubt{{ with $labels.instance }} at {{ . }}{{ end }} is not scraped: none of its alerts can fire"
      - alert: RedoubtServiceError
        expr: redoubt_service_error == 1
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "redoubt itself has a failure: {{ $labels.part }}"
          description: "`journalctl -u redoubt` shows the cause. After the repair, run `systemctl reload redoubt`."
      - alert: RedisSlotsUncovered
        expr: >-
          redoubt_cluster_slots_down > 0
          unless on (deployment) (
            redoubt_muted{problem=~"slots-(uncovered|lost)|cluster-down|master"}
            unless on (deployment) redoubt_problem{severity="critical"})
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: "{{ $value }} slots of {{ $labels.deployment }} have no owner, or their master is down"
      - alert: RedisNoFailoverPossible
        expr: >-
          redoubt_failover_possible == 0 unless redoubt_replicas_wanted == 0
          unless on (deployment) (
            redoubt_muted{problem=~"no-(replica|healthy-replica|candidate|election|quorum)|not-promotable|promotion-.*"}
            unless on (deployment) redoubt_problem{id="no-failover"})
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "If {{ $labels.master }} of {{ $labels.deployment }} dies now, no replica is promoted"
      - alert: RedisQuorumLost
        expr: >-
          redoubt_sentinels_reachable <= redoubt_sentinels_known / 2
          unless on (deployment) redoubt_muted{problem="no-quorum"}
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "Only {{ $value }} Sentinels of {{ $labels.master }} in {{ $labels.deployment }} answer: it cannot be replaced"
      - alert: RedisReplicaLags
        expr: >-
          redoubt_replica_lag_bytes > 10e6
          unless on (deployment) redoubt_muted{problem=~"replication|behind"}
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} lags its master by {{ $value | humanize1024 }}B"
      # A cache that evicts keys is meant to be full.
      - alert: RedisMemoryHigh
        expr: >-
          redis_memory_used_bytes / (redis_memory_max_bytes > 0) > 0.9 and redoubt_evicts_keys == 0
          unless on (deployment) redoubt_muted{problem="memory-short"}
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} uses {{ $value | humanizePercentage }} of maxmemory"
      # A low hit rate may be normal. It must be 20 points below the server's last day, with twice the misses of that day's
      # average (not a quiet night) and of the same time yesterday (not a daily job).
      - alert: RedisHitRateLow
        expr: >-
          rate(redis_keyspace_hits_total[10m])
          / (rate(redis_keyspace_hits_total[10m]) + rate(redis_keyspace_misses_total[10m]) > 1)
          < rate(redis_keyspace_hits_total[1d])
          / (rate(redis_keyspace_hits_total[1d]) + rate(redis_keyspace_misses_total[1d])) - 0.2
          and on (job, deployment) redoubt_health
          unless rate(redis_keyspace_misses_total[10m]) < 2 * rate(redis_keyspace_misses_total[1d])
          unless rate(redis_keyspace_misses_total[10m]) < 2 * rate(redis_keyspace_misses_total[10m] offset 1d)
        for: 15m
        labels: {severity: info}
        annotations:
          summary: "{{ $value | humanizePercentage }} of the reads of {{ $labels.instance }} find their key"
