rule_files: [rules.yaml]
evaluation_interval: 1m
tests:
- name: a group and an instance until a person decides
  interval: 1m
  input_series:
  - series: 'kubectl_mssql_controller_group_condition{namespace="prod",group="shop",condition="StartedEmpty",reason="StartedEmpty",pod="controller-a",instance="a:8080"}'
    values: '1x4 stale'
  - series: 'kubectl_mssql_controller_instance_condition{namespace="prod",name="crm",condition="StartedEmpty",reason="StartedEmpty",pod="controller-a",instance="a:8080"}'
    values: '1x4 stale'
  - series: 'kubectl_mssql_controller_group_condition{namespace="prod",group="web",condition="StartedEmpty",reason="AsExpected",pod="controller-a",instance="a:8080"}'
    values: '0x9'
  alert_rule_test:
  - {alertname: MSSQLStartedEmpty, eval_time: 1m}
  - alertname: MSSQLStartedEmpty
    eval_time: 2m
    exp_alerts:
    - exp_labels: {severity: critical, namespace: prod, name: shop}
      exp_annotations:
        summary: prod/shop runs without databases that an earlier server of its name has backed up
        command: kubectl mssql status -n prod shop
        runbook_url: https://github.com/kubectl-mssql/kubectl-mssql/blob/main/docs/runbooks/MSSQLStartedEmpty.md
    - exp_labels: {severity: critical, namespace: prod, name: crm}
      exp_annotations:
        summary: prod/crm runs without databases that an earlier server of its name has backed up
        command: kubectl mssql status -n prod crm
        runbook_url: https://github.com/kubectl-mssql/kubectl-mssql/blob/main/docs/runbooks/MSSQLStartedEmpty.md
  - {alertname: MSSQLStartedEmpty, eval_time: 6m}
