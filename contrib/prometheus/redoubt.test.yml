# promtool test rules redoubt.test.yml: each rule fires in its incident, and none while all is well.
rule_files: [redoubt.rules.yml]
evaluation_interval: 30s
tests:
  - interval: 30s
    input_series:
      - {series: 'redoubt_health{deployment="d"}', values: '0x40 2x20 _x20'}
      - {series: 'redis_up{deployment="d",instance="n"}', values: '1x40 0x20'}
      - {series: 'redis_up{deployment="d",instance="r"}', values: '1x40 0x20'}
      - {series: 'redis_up{instance="exporter"}', values: '0x60'}
      - {series: 'redoubt_master_writable{deployment="d",master="m"}', values: '1x40 0x20'}
      - {series: 'redoubt_cluster_slots_down{deployment="c"}', values: '0x40 5461x20'}
      - {series: 'redoubt_failover_possible{deployment="d",master="m"}', values: '1x40 0x20'}
      - {series: 'redoubt_sentinels_known{deployment="d",master="m"}', values: '3x60'}
      - {series: 'redoubt_sentinels_reachable{deployment="d",master="m"}', values: '3x40 1x20'}
      - {series: 'redoubt_replica_lag_bytes{deployment="d",instance="r"}', values: '100x40 20000000x20'}
      - {series: 'redis_memory_used_bytes{deployment="d",instance="n"}', values: '500x40 950x20'}
      - {series: 'redis_memory_max_bytes{deployment="d",instance="n"}', values: '1000x60'}
      - {series: 'redoubt_evicts_keys{deployment="d",instance="n"}', values: '0x60'}
      - {series: 'redis_keyspace_hits_total{deployment="d",instance="n"}', values: '0+900x60'}
      - {series: 'redis_keyspace_misses_total{deployment="d",instance="n"}', values: '0+9x60'}
    alert_rule_test:
      - {eval_time: 19m, alertname: RedisWritesRefused}
      - {eval_time: 19m, alertname: RedisAllDown}
      - {eval_time: 29m, alertname: RedoubtAbsent}
      - {eval_time: 19m, alertname: RedisNoFailoverPossible}
      - {eval_time: 19m, alertname: RedisReplicaLags}
      - {eval_time: 19m, alertname: RedisMemoryHigh}
      - {eval_time: 29m, alertname: RedisHitRateLow}
      - eval_time: 29m
        alertname: RedisWritesRefused
        exp_alerts:
          - exp_labels: {severity: critical, deployment: d, master: m}
            exp_annotations:
              summary: "Clients cannot write to m of d"
              description: "It is down, or it refuses writes. `redoubt --once` says which, since when and what to do."
      - eval_time: 29m
        alertname: RedisAllDown
        exp_alerts:
          - exp_labels: {severity: critical, deployment: d}
            exp_annotations: {summary: "No server of d answers"}
      - eval_time: 39m
        alertname: RedoubtAbsent
        exp_alerts:
          - exp_labels: {severity: critical}
            exp_annotations: {summary: "redoubt is not scraped: none of its alerts can fire"}
      - eval_time: 29m
        alertname: RedisSlotsUncovered
        exp_alerts:
          - exp_labels: {severity: critical, deployment: c}
            exp_annotations: {summary: "5461 slots of c have no owner, or their master is down"}
      - eval_time: 29m
        alertname: RedisNoFailoverPossible
        exp_alerts:
          - exp_labels: {severity: warning, deployment: d, master: m}
            exp_annotations: {summary: "If m of d dies now, no replica is promoted"}
      - eval_time: 29m
        alertname: RedisQuorumLost
        exp_alerts:
          - exp_labels: {severity: critical, deployment: d, master: m}
            exp_annotations: {summary: "Only 1 Sentinels of m in d answer: it cannot be replaced"}
      - eval_time: 29m
        alertname: RedisReplicaLags
        exp_alerts:
          - exp_labels: {severity: warning, deployment: d, instance: r}
            exp_annotations: {summary: "r lags its master by 19.07MiB"}
      - eval_time: 29m
        alertname: RedisMemoryHigh
        exp_alerts:
          - exp_labels: {severity: warning, deployment: d, instance: n}
            exp_annotations: {summary: "n uses 95% of maxmemory"}
  - interval: 30s
    input_series:
      - {series: 'redis_memory_used_bytes{deployment="d",instance="cache"}', values: '100x30'}
      - {series: 'redis_memory_max_bytes{deployment="d",instance="cache"}', values: '100x30'}
      - {series: 'redoubt_evicts_keys{deployment="d",instance="cache"}', values: '1x30'}
      - {series: 'redoubt_failover_possible{deployment="d",master="m"}', values: '0x30'}
      - {series: 'redoubt_replicas_wanted{deployment="d",master="m"}', values: '0x30'}
    alert_rule_test:
      - {eval_time: 10m, alertname: RedisMemoryHigh}
      - {eval_time: 10m, alertname: RedisNoFailoverPossible}
  - interval: 30s
    input_series:
      - {series: 'redoubt_service_error{deployment="d",part="log"}', values: '1x20'}
      - {series: 'redoubt_problem{deployment="d",subject="m",id="endpoint",severity="critical"}', values: '1x20'}
      - {series: 'redoubt_problem{deployment="d",subject="m",id="lost-writes",severity="warning"}', values: '1x20'}
      - {series: 'redoubt_problem{deployment="d",subject="acknowledged",id="replica",severity="warning"}', values: '0x20'}
      - {series: 'redoubt_finding{deployment="d",id="certificate-ends",severity="warning"}', values: '2x20'}
      - {series: 'redoubt_finding{deployment="d",id="members-differ",severity="warning"}', values: '1x20'}
    promql_expr_test:
      - expr: count by (alertname, id, severity) (ALERTS{alertstate="firing",deployment="d"})
        eval_time: 9m
        exp_samples:
          - {labels: '{alertname="RedoubtAlert",id="endpoint",severity="critical"}', value: 1}
          - {labels: '{alertname="RedoubtAlert",id="lost-writes",severity="warning"}', value: 1}
          - {labels: '{alertname="RedoubtServiceError",severity="warning"}', value: 1}
          - {labels: '{alertname="RedisCertificateExpires",id="certificate-ends",severity="warning"}', value: 1}
  # Muted problems fire nothing, until another fault refuses writes.
  - interval: 1m
    input_series:
      - {series: 'redoubt_master_writable{deployment="d"}', values: '0x20'}
      - {series: 'redis_up{deployment="d"}', values: '0x20'}
      - {series: 'redoubt_cluster_slots_down{deployment="d"}', values: '5x20'}
      - {series: 'redoubt_failover_possible{deployment="d"}', values: '0x20'}
      - {series: 'redoubt_sentinels_reachable{deployment="d"}', values: '1x20'}
      - {series: 'redoubt_sentinels_known{deployment="d"}', values: '3x20'}
      - {series: 'redoubt_replica_lag_bytes{deployment="d"}', values: '20000000x20'}
      - {series: 'redis_memory_used_bytes{deployment="d"}', values: '99x20'}
      - {series: 'redis_memory_max_bytes{deployment="d"}', values: '100x20'}
      - {series: 'redoubt_evicts_keys{deployment="d"}', values: '0x20'}
      - {series: 'redoubt_health{deployment="d"}', values: '2x20'}
      - {series: 'redoubt_muted{deployment="d",problem="cannot-save"}', values: '1x20'}
      - {series: 'redoubt_muted{deployment="d",problem="no-contact"}', values: '1x20'}
      - {series: 'redoubt_muted{deployment="d",problem="slots-uncovered"}', values: '1x20'}
      - {series: 'redoubt_muted{deployment="d",problem="no-quorum"}', values: '1x20'}
      - {series: 'redoubt_muted{deployment="d",problem="behind"}', values: '1x20'}
      - {series: 'redoubt_muted{deployment="d",problem="memory-short"}', values: '1x20'}
      - {series: 'redoubt_problem{deployment="d",severity="critical"}', values: '_x10 1x10'}
    promql_expr_test:
      - {expr: 'ALERTS{deployment="d"}', eval_time: 8m}
      - {expr: 'count(ALERTS{alertname="RedisWritesRefused",alertstate="firing"})', eval_time: 15m, exp_samples: [{value: 1}]}
  - interval: 1m
    input_series:
      - {series: 'redoubt_cluster_slots_uncovered{deployment="new"}', values: '1x5'}
      - {series: 'redoubt_cluster_slots_down{deployment="new"}', values: '9x5'}
    alert_rule_test:
      - eval_time: 2m
        alertname: RedisSlotsUncovered
        exp_alerts:
          - exp_labels: {severity: critical, deployment: new}
            exp_annotations: {summary: "9 slots of new have no owner, or their master is down"}
  # redis_exporter's series neither fire nor suppress a rule, even with a label `deployment`.
  - interval: 1m
    input_series:
      - {series: 'redoubt_health{job="redoubt",deployment="d"}', values: '2x20'}
      - {series: 'redis_up{job="redoubt",deployment="d"}', values: '0x20'}
      - {series: 'redis_up{job="exporter",deployment="d"}', values: '1x20'}
      - {series: 'redis_up{job="exporter",deployment="other"}', values: '0x20'}
      - {series: 'redis_memory_used_bytes{job="exporter",deployment="d"}', values: '99x20'}
      - {series: 'redis_memory_max_bytes{job="exporter",deployment="d"}', values: '100x20'}
    promql_expr_test:
      - expr: count by (alertname, deployment) (ALERTS)
        eval_time: 10m
        exp_samples: [{labels: '{alertname="RedisAllDown",deployment="d"}', value: 1}]
