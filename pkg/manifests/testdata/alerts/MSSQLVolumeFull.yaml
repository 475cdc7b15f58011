rule_files: [rules.yaml]
evaluation_interval: 1m
tests:
- name: a full log volume, while the pod gets another address
  interval: 1m
  input_series:
  - series: 'mssql_volume_size_bytes{namespace="prod",pod="shop-0",volume="log",instance="old:8080"}'
    values: '1000x1 stale'
  - series: 'mssql_volume_available_bytes{namespace="prod",pod="shop-0",volume="log",instance="old:8080"}'
    values: '40x1 stale'
  - series: 'mssql_volume_size_bytes{namespace="prod",pod="shop-0",volume="log",instance="new:8080"}'
    values: '_ 1000x2 2000x2'
  - series: 'mssql_volume_available_bytes{namespace="prod",pod="shop-0",volume="log",instance="new:8080"}'
    values: '_ 40x2 1040x2'
  - series: 'mssql_volume_size_bytes{namespace="prod",pod="shop-0",volume="data"}'
    values: '1000x6'
  - series: 'mssql_volume_available_bytes{namespace="prod",pod="shop-0",volume="data"}'
    values: '60x6'
  alert_rule_test:
  - {alertname: MSSQLVolumeFull, eval_time: 1m}
  - alertname: MSSQLVolumeFull
    eval_time: 2m
    exp_alerts:
    - exp_labels: {severity: critical, namespace: prod, name: shop, pod: shop-0, volume: log, persistentvolumeclaim: log-shop-0}
      exp_annotations:
        summary: "the volume prod/log-shop-0 is 96% full: writes may fail"
        command: kubectl mssql status -n prod shop
        runbook_url: https://github.com/kubectl-mssql/kubectl-mssql/blob/main/docs/runbooks/MSSQLVolumeFull.md
  - {alertname: MSSQLVolumeFull, eval_time: 5m}
- name: a group with a long name
  interval: 1m
  input_series:
  - series: 'mssql_volume_size_bytes{namespace="prod",pod="paymen-soebon-0",volume="data"}'
    values: '100x5'
  - series: 'mssql_volume_available_bytes{namespace="prod",pod="paymen-soebon-0",volume="data"}'
    values: '2x5'
  - series: 'mssql_instance_info{namespace="prod",pod="paymen-soebon-0",name="payments-db-48482"}'
    values: '1x5'
  alert_rule_test:
  - alertname: MSSQLVolumeFull
    eval_time: 5m
    exp_alerts:
    - exp_labels: {severity: critical, namespace: prod, name: payments-db-48482, pod: paymen-soebon-0, volume: data, persistentvolumeclaim: data-paymen-soebon-0}
      exp_annotations:
        summary: "the volume prod/data-paymen-soebon-0 is 98% full: writes may fail"
        command: kubectl mssql status -n prod payments-db-48482
        runbook_url: https://github.com/kubectl-mssql/kubectl-mssql/blob/main/docs/runbooks/MSSQLVolumeFull.md
