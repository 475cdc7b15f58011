# Verbs of kubectl mssql in k9s. Copy it to $XDG_CONFIG_HOME/k9s/plugins.yaml, or add its entries to
# yours. They are there while availability groups or instances are listed (:sqlag, :sqli).
plugins:
  mssql-status:
    shortCut: Shift-S
    description: Status
    scopes: [sqlserveravailabilitygroups, sqlserverinstances]
    command: sh
    background: false
    args: [-c, "kubectl mssql status $NAME -n $NAMESPACE --context $CONTEXT -v --color always | less -R"]
  mssql-watch:
    shortCut: Shift-W
    description: Watch
    scopes: [sqlserveravailabilitygroups, sqlserverinstances]
    command: kubectl
    background: false
    args: [mssql, status, $NAME, -n, $NAMESPACE, --context, $CONTEXT, -w]
  mssql-logs:
    shortCut: Shift-L
    description: Logs
    scopes: [sqlserveravailabilitygroups, sqlserverinstances]
    command: kubectl
    background: false
    args: [mssql, logs, $NAME, -n, $NAMESPACE, --context, $CONTEXT, -f]
  mssql-events:
    shortCut: Shift-E
    description: Events
    scopes: [sqlserveravailabilitygroups, sqlserverinstances]
    command: kubectl
    background: false
    args: [mssql, events, $NAME, -n, $NAMESPACE, --context, $CONTEXT, -w]
  mssql-history:
    shortCut: Shift-H
    description: History
    scopes: [sqlserveravailabilitygroups, sqlserverinstances]
    command: sh
    background: false
    args: [-c, "kubectl mssql history $NAME -n $NAMESPACE --context $CONTEXT -v | less"]
  mssql-sql:
    shortCut: Shift-Q
    description: SQL
    scopes: [sqlserveravailabilitygroups, sqlserverinstances]
    command: kubectl
    background: false
    args: [mssql, sql, $NAME, -n, $NAMESPACE, --context, $CONTEXT]
  mssql-switchover:
    shortCut: Shift-O
    description: Switch over
    scopes: [sqlserveravailabilitygroups]
    command: kubectl
    background: false
    args: [mssql, switchover, $NAME, -n, $NAMESPACE, --context, $CONTEXT]
