rule_files: [rules.yaml]
evaluation_interval: 1m
tests:
- name: queues that grow
  interval: 1m
  input_series:
  - series: 'mssql_database_send_queue_bytes{namespace="prod",pod="shop-0",database="orders",target="shop-1"}'
    values: '2147483648+1073741824x31 0x2'
  - series: 'mssql_database_redo_queue_bytes{namespace="prod",pod="shop-0",database="orders",target="shop-2"}'
    values: '2147483648+1073741824x31 0x2'
  # Large but shrinking, and growing but small.
  - series: 'mssql_database_redo_queue_bytes{namespace="prod",pod="crm-0",database="orders",target="crm-1"}'
    values: '53687091200-1073741824x34'
  - series: 'mssql_database_send_queue_bytes{namespace="prod",pod="crm-0",database="orders",target="crm-1"}'
    values: '0+1000x34'
  alert_rule_test:
  - {alertname: MSSQLQueueGrows, eval_time: 30m}
  - alertname: MSSQLQueueGrows
    eval_time: 31m
    exp_alerts:
    - exp_labels: {severity: warning, namespace: prod, database: orders, target: shop-1}
      exp_annotations:
        summary: "orders on prod/shop-1 falls behind: 33GiB of log are not sent or not redone"
        command: kubectl mssql status -n prod shop
        runbook_url: https://github.com/kubectl-mssql/kubectl-mssql/blob/main/docs/runbooks/MSSQLQueueGrows.md
    - exp_labels: {severity: warning, namespace: prod, database: orders, target: shop-2}
      exp_annotations:
        summary: "orders on prod/shop-2 falls behind: 33GiB of log are not sent or not redone"
        command: kubectl mssql status -n prod shop
        runbook_url: https://github.com/kubectl-mssql/kubectl-mssql/blob/main/docs/runbooks/MSSQLQueueGrows.md
  - {alertname: MSSQLQueueGrows, eval_time: 33m}
- name: a group with a long name
  interval: 1m
  input_series:
  - series: 'mssql_database_send_queue_bytes{namespace="prod",pod="cluste-mvhbqh-0",database="orders",target="cluste-mvhbqh-1"}'
    values: '2147483648+1073741824x31'
  - series: 'mssql_instance_info{namespace="prod",pod="cluste-mvhbqh-1",name="cluster-sample"}'
    values: '1x31'
  alert_rule_test:
  - alertname: MSSQLQueueGrows
    eval_time: 31m
    exp_alerts:
    - exp_labels: {severity: warning, namespace: prod, name: cluster-sample, database: orders, target: cluste-mvhbqh-1}
      exp_annotations:
        summary: "orders on prod/cluste-mvhbqh-1 falls behind: 33GiB of log are not sent or not redone"
        command: kubectl mssql status -n prod cluster-sample
        runbook_url: https://github.com/kubectl-mssql/kubectl-mssql/blob/main/docs/runbooks/MSSQLQueueGrows.md
