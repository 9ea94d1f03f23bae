# Separate from redoubt.test.yml, because a whole day needs a longer evaluation interval.
rule_files: [redoubt.rules.yml]
evaluation_interval: 20m
tests:
  # After 25 hours, only n has an unusual drop of its hit rate.
  - interval: 5m
    input_series:
      - {series: 'redoubt_health{deployment="d"}', values: '0x312'}
      - {series: 'redis_keyspace_hits_total{job="exporter",deployment="d"}', values: '0+9000x299 2700000+5000x12'}
      - {series: 'redis_keyspace_misses_total{job="exporter",deployment="d"}', values: '0+1000x299 300000+5000x12'}
      - {series: 'redis_keyspace_hits_total{deployment="d",instance="n"}', values: '0+9000x299 2700000+5000x12'}
      - {series: 'redis_keyspace_misses_total{deployment="d",instance="n"}', values: '0+1000x299 300000+5000x12'}
      - {series: 'redis_keyspace_hits_total{deployment="d",instance="always-low"}', values: '0+3000x312'}
      - {series: 'redis_keyspace_misses_total{deployment="d",instance="always-low"}', values: '0+7000x312'}
      - {series: 'redis_keyspace_hits_total{deployment="d",instance="busier"}', values: '0+3000x299 900000+30000x12'}
      - {series: 'redis_keyspace_misses_total{deployment="d",instance="busier"}', values: '0+7000x299 2100000+70000x12'}
      - {series: 'redis_keyspace_hits_total{deployment="d",instance="quiet-night"}', values: '0+9000x299 2700000+100x12'}
      - {series: 'redis_keyspace_misses_total{deployment="d",instance="quiet-night"}', values: '0+1000x312'}
      - {series: 'redis_keyspace_hits_total{deployment="d",instance="daily-job"}', values: '0+9000x312'}
      - {series: 'redis_keyspace_misses_total{deployment="d",instance="daily-job"}', values: '0x11 0+20000x11 240000x275 240000+20000x12'}
    alert_rule_test:
      - {eval_time: 25h, alertname: RedisHitRateLow}
      - eval_time: 25h40m
        alertname: RedisHitRateLow
        exp_alerts:
          - exp_labels: {severity: info, deployment: d, instance: n}
            exp_annotations: {summary: "50% of the reads of n find their key"}
