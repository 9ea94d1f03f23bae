# promtool test rules absent.test.yml: one of two redoubts stops. Its alert lasts for more than a day, and ends with its return.
rule_files: [redoubt.rules.yml]
evaluation_interval: 4m
tests:
  - interval: 1m
    input_series:
      - {series: 'up{job="j",instance="a"}', values: '1x1520'}
      - {series: 'up{job="j",instance="b"}', values: '1x9 0x1499 1x10'}
      - {series: 'up{job="j",instance="exporter"}', values: '0x1520'}
      - {series: 'redoubt_health{job="j",instance="a",deployment="d"}', values: '0x1520'}
      - {series: 'redoubt_health{job="j",instance="b",deployment="d"}', values: '0x9 stale _x1499 0x10'}
    alert_rule_test:
      - {eval_time: 9m, alertname: RedoubtAbsent}
      - eval_time: 1500m
        alertname: RedoubtAbsent
        exp_alerts:
          - exp_labels: {severity: critical, job: j, instance: b}
            exp_annotations: {summary: "redoubt at b is not scraped: none of its alerts can fire"}
      - {eval_time: 1516m, alertname: RedoubtAbsent}
