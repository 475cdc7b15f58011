rule_files: [rules.yaml]
evaluation_interval: 5m
tests:
- name: the group shop and the instance crm hibernate or wake, with all that would otherwise fire
  interval: 5m
  input_series:
  - series: 'kubectl_mssql_controller_hibernated{namespace="prod",name="shop",kind="SQLServerAvailabilityGroup"}'
    values: '1x15'
  - series: 'kubectl_mssql_controller_hibernated{namespace="prod",name="crm",kind="SQLServerInstance"}'
    values: '1x15'
  - series: 'kubectl_mssql_controller_group_phase{namespace="prod",group="shop",phase="Waking"}'
    values: '1x15'
  - series: 'kubectl_mssql_controller_group_failover_blocked{namespace="prod",group="shop"}'
    values: '1x15'
  - series: 'kubectl_mssql_controller_group_safe_targets{namespace="prod",group="shop"}'
    values: '0x15'
  - series: 'kubectl_mssql_controller_group_ready_replicas{namespace="prod",group="shop"}'
    values: '2x15'
  - series: 'kubectl_mssql_controller_group_condition{namespace="prod",group="shop",condition="Available",reason="Waking"}'
    values: '0x15'
  - series: 'kubectl_mssql_controller_group_condition{namespace="prod",group="shop",condition="LogsBackedUp",reason="LogBackupMissing"}'
    values: '0x15'
  - series: 'kubectl_mssql_controller_group_condition{namespace="prod",group="shop",condition="BackupsHealthy",reason="RestoreUnproven"}'
    values: '0x15'
  - series: 'kubectl_mssql_controller_instance_condition{namespace="prod",name="crm",condition="Available",reason="Hibernated"}'
    values: '0x15'
  - series: 'kubectl_mssql_controller_instance_condition{namespace="prod",name="crm",condition="StoragePressure",reason="VolumeFilling"}'
    values: '1x15'
  - series: 'kubectl_mssql_controller_instance_condition{namespace="prod",name="crm",condition="Restored",reason="Standby"}'
    values: '0x15'
  - series: 'kubectl_mssql_controller_backups_failing{namespace="prod",name="crm",kind="SQLServerInstance"}'
    values: '1x15'
  - series: 'kubectl_mssql_controller_certificate_expiry_timestamp_seconds{namespace="prod",server="crm",kind="TDS",name="crm-0"}'
    values: '1x15'
  - series: 'mssql_standby_synced_timestamp_seconds{namespace="prod",pod="crm-0"}'
    values: '1 stale'
  - series: 'up{namespace="prod",job="mssql-system/kubectl-mssql-controller-instances",pod="shop-0"}'
    values: '1x15'
  - series: 'up{namespace="prod",job="mssql-system/kubectl-mssql-controller-instances",pod="shop-1"}'
    values: '0x15'
  - series: 'mssql_up{namespace="prod",pod="shop-0"}'
    values: '0x15'
  - series: 'mssql_databases_unusable{namespace="prod",pod="shop-0"}'
    values: '1x15'
  - series: 'mssql_database_lag_seconds{namespace="prod",pod="shop-0",target="shop-1",database="orders"}'
    values: '9000x15'
  promql_expr_test:
  - expr: 'ALERTS{alertname!="MSSQLOperatorGone"}'
    eval_time: 70m
    exp_samples: []
- name: what needs a person during a hibernation
  interval: 5m
  input_series:
  - series: 'kubectl_mssql_controller_hibernated{namespace="prod",name="shop",kind="SQLServerAvailabilityGroup"}'
    values: '1x15'
  - series: 'kubectl_mssql_controller_hibernated{namespace="prod",name="web",kind="SQLServerAvailabilityGroup"}'
    values: '0x15'
  - series: 'kubectl_mssql_controller_certificate_expiry_timestamp_seconds{namespace="prod",server="shop",kind="Endpoint",name="shop-0",pod="controller-a"}'
    values: '86400x15'
  - series: 'kubectl_mssql_controller_certificate_expiry_timestamp_seconds{namespace="prod",server="web",kind="Endpoint",name="web-0",pod="controller-a"}'
    values: '86400x15'
  - series: 'kubectl_mssql_controller_group_condition{namespace="prod",group="shop",condition="Hibernated",reason="Hibernating"}'
    values: '0x4 stale'
  - series: 'kubectl_mssql_controller_instance_condition{namespace="prod",name="crm",condition="Hibernated",reason="HibernationWaits"}'
    values: '0x15'
  - series: 'kubectl_mssql_controller_group_condition{namespace="prod",group="web",condition="Hibernated",reason="Awake"}'
    values: '0x15'
  alert_rule_test:
  - alertname: MSSQLActionNeeded
    eval_time: 15m
    exp_alerts:
    - exp_labels: {severity: warning, namespace: prod, group: shop, condition: Hibernated, reason: Hibernating}
      exp_annotations:
        summary: "prod/shop needs action: Hibernated, Hibernating"
        command: kubectl mssql explain Hibernating
        runbook_url: https://github.com/kubectl-mssql/kubectl-mssql/blob/main/docs/runbooks/MSSQLActionNeeded.md
  - {alertname: MSSQLActionNeeded, eval_time: 55m}
  - alertname: MSSQLActionNeeded
    eval_time: 1h
    exp_alerts:
    - exp_labels: {severity: warning, namespace: prod, name: crm, condition: Hibernated, reason: HibernationWaits}
      exp_annotations:
        summary: "prod/crm needs action: Hibernated, HibernationWaits"
        command: kubectl mssql explain HibernationWaits
        runbook_url: https://github.com/kubectl-mssql/kubectl-mssql/blob/main/docs/runbooks/MSSQLActionNeeded.md
  - alertname: MSSQLEndpointCertificateExpires
    eval_time: 1h
    exp_alerts:
    - exp_labels: {severity: warning, namespace: prod, pod: shop-0}
      exp_annotations:
        summary: "the endpoint certificate of prod/shop-0 expires within 14 days"
        command: kubectl mssql check -n prod
        runbook_url: https://github.com/kubectl-mssql/kubectl-mssql/blob/main/docs/runbooks/MSSQLEndpointCertificateExpires.md
