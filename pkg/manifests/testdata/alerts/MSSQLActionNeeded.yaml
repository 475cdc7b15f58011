rule_files: [rules.yaml]
evaluation_interval: 1m
tests:
- name: conditions of groups and instances
  interval: 1m
  input_series:
  - series: 'kubectl_mssql_controller_group_condition{namespace="prod",group="shop",condition="DatabasesJoined",reason="Stranded",pod="controller-a",instance="a:8080"}'
    values: '0x16 stale'
  - series: 'kubectl_mssql_controller_instance_condition{namespace="prod",name="crm",condition="StoragePressure",reason="VolumeFilling",pod="controller-a",instance="a:8080"}'
    values: '1x16 stale'
  - series: 'kubectl_mssql_controller_group_condition{namespace="prod",group="shop",condition="BackupsHealthy",reason="BackupConflict",pod="controller-a",instance="a:8080"}'
    values: '0x16 stale'
  - series: 'kubectl_mssql_controller_group_condition{namespace="prod",group="hr",condition="Restored",reason="SeveralArchives",pod="controller-a",instance="a:8080"}'
    values: '0x16 stale'
  # These end by themselves, have an alert of their own, or are good.
  - series: 'kubectl_mssql_controller_group_condition{namespace="prod",group="web",condition="Restored",reason="RestoringServer",pod="controller-a",instance="a:8080"}'
    values: '0x19'
  - series: 'kubectl_mssql_controller_group_condition{namespace="prod",group="web",condition="DatabasesJoined",reason="Joining",pod="controller-a",instance="a:8080"}'
    values: '0x19'
  - series: 'kubectl_mssql_controller_group_condition{namespace="prod",group="web",condition="BackupsHealthy",reason="BackupsFailing",pod="controller-a",instance="a:8080"}'
    values: '0x19'
  - series: 'kubectl_mssql_controller_group_condition{namespace="prod",group="web",condition="StoragePressure",reason="AsExpected",pod="controller-a",instance="a:8080"}'
    values: '0x19'
  - series: 'kubectl_mssql_controller_group_condition{namespace="prod",group="web",condition="Configured",reason="AsExpected",pod="controller-a",instance="a:8080"}'
    values: '1x19'
  alert_rule_test:
  - {alertname: MSSQLActionNeeded, eval_time: 14m}
  - alertname: MSSQLActionNeeded
    eval_time: 15m
    exp_alerts:
    - exp_labels: {severity: warning, namespace: prod, group: shop, condition: DatabasesJoined, reason: Stranded}
      exp_annotations:
        summary: "prod/shop needs action: DatabasesJoined, Stranded"
        command: kubectl mssql explain Stranded
        runbook_url: https://github.com/kubectl-mssql/kubectl-mssql/blob/main/docs/runbooks/MSSQLActionNeeded.md
    - exp_labels: {severity: warning, namespace: prod, group: hr, condition: Restored, reason: SeveralArchives}
      exp_annotations:
        summary: "prod/hr needs action: Restored, SeveralArchives"
        command: kubectl mssql explain SeveralArchives
        runbook_url: https://github.com/kubectl-mssql/kubectl-mssql/blob/main/docs/runbooks/MSSQLActionNeeded.md
    - exp_labels: {severity: warning, namespace: prod, name: crm, condition: StoragePressure, reason: VolumeFilling}
      exp_annotations:
        summary: "prod/crm needs action: StoragePressure, VolumeFilling"
        command: kubectl mssql explain VolumeFilling
        runbook_url: https://github.com/kubectl-mssql/kubectl-mssql/blob/main/docs/runbooks/MSSQLActionNeeded.md
    - exp_labels: {severity: warning, namespace: prod, group: shop, condition: BackupsHealthy, reason: BackupConflict}
      exp_annotations:
        summary: "prod/shop needs action: BackupsHealthy, BackupConflict"
        command: kubectl mssql explain BackupConflict
        runbook_url: https://github.com/kubectl-mssql/kubectl-mssql/blob/main/docs/runbooks/MSSQLActionNeeded.md
  - {alertname: MSSQLActionNeeded, eval_time: 18m}
