rule_files: [rules.yaml]
evaluation_interval: 1m
tests:
- name: only a group that is meant to fail over
  interval: 1m
  input_series:
  - series: 'kubectl_mssql_controller_group_safe_targets{namespace="prod",group="shop",pod="controller-a",instance="a:8080"}'
    values: '0x11 1x2'
  - series: 'kubectl_mssql_controller_group_ready_replicas{namespace="prod",group="shop",pod="controller-a",instance="a:8080"}'
    values: '3x14'
  - series: 'kubectl_mssql_controller_group_phase{namespace="prod",group="shop",phase="Degraded",pod="controller-a",instance="a:8080"}'
    values: '1x14'
  - series: 'kubectl_mssql_controller_group_safe_targets{namespace="prod",group="manual",pod="controller-a",instance="a:8080"}'
    values: '0x14'
  - series: 'kubectl_mssql_controller_group_ready_replicas{namespace="prod",group="manual",pod="controller-a",instance="a:8080"}'
    values: '3x14'
  - series: 'kubectl_mssql_controller_group_phase{namespace="prod",group="manual",phase="Healthy",pod="controller-a",instance="a:8080"}'
    values: '1x14'
  - series: 'kubectl_mssql_controller_group_safe_targets{namespace="prod",group="single",pod="controller-a",instance="a:8080"}'
    values: '0x14'
  - series: 'kubectl_mssql_controller_group_ready_replicas{namespace="prod",group="single",pod="controller-a",instance="a:8080"}'
    values: '1x14'
  - series: 'kubectl_mssql_controller_group_phase{namespace="prod",group="single",phase="Degraded",pod="controller-a",instance="a:8080"}'
    values: '1x14'
  - series: 'kubectl_mssql_controller_group_safe_targets{namespace="prod",group="back",pod="controller-a",instance="a:8080"}'
    values: '0x14'
  - series: 'kubectl_mssql_controller_group_ready_replicas{namespace="prod",group="back",pod="controller-a",instance="a:8080"}'
    values: '3x14'
  - series: 'kubectl_mssql_controller_group_phase{namespace="prod",group="back",phase="Restoring",pod="controller-a",instance="a:8080"}'
    values: '1x14'
  alert_rule_test:
  - {alertname: MSSQLNoSafeTarget, eval_time: 9m}
  - alertname: MSSQLNoSafeTarget
    eval_time: 10m
    exp_alerts:
    - exp_labels: {severity: warning, namespace: prod, group: shop}
      exp_annotations:
        summary: no replica of prod/shop can take over without data loss
        command: kubectl mssql status -n prod shop
        runbook_url: https://github.com/kubectl-mssql/kubectl-mssql/blob/main/docs/runbooks/MSSQLNoSafeTarget.md
  - {alertname: MSSQLNoSafeTarget, eval_time: 13m}
- name: planned work, until a step is overdue
  interval: 1m
  input_series:
  - series: 'kubectl_mssql_controller_group_safe_targets{namespace="prod",group="shop",pod="controller-a",instance="a:8080"}'
    values: '0x30'
  - series: 'kubectl_mssql_controller_group_ready_replicas{namespace="prod",group="shop",pod="controller-a",instance="a:8080"}'
    values: '2x30'
  - series: 'kubectl_mssql_controller_group_phase{namespace="prod",group="shop",phase="Progressing",pod="controller-a",instance="a:8080"}'
    values: '1x14 stale'
  - series: 'kubectl_mssql_controller_group_phase{namespace="prod",group="shop",phase="Degraded",pod="controller-a",instance="a:8080"}'
    values: '_x15 1x15'
  alert_rule_test:
  - {alertname: MSSQLNoSafeTarget, eval_time: 14m}
  - alertname: MSSQLNoSafeTarget
    eval_time: 25m
    exp_alerts:
    - exp_labels: {severity: warning, namespace: prod, group: shop}
      exp_annotations:
        summary: no replica of prod/shop can take over without data loss
        command: kubectl mssql status -n prod shop
        runbook_url: https://github.com/kubectl-mssql/kubectl-mssql/blob/main/docs/runbooks/MSSQLNoSafeTarget.md
