# One standalone server.
# Before it: kubectl create secret generic mssql-secret -n default --from-literal=SA_PASSWORD="Sa1-$(head -c 18 /dev/urandom | base64)"
apiVersion: kubectl-mssql.io/v1alpha1
kind: SQLServerInstance
metadata:
  name: mssql-standalone
  namespace: default
spec:
  image: mcr.microsoft.com/mssql/server:2025-CU11-ubuntu-24.04    # a fixed cumulative update: a new pod runs the same build
  edition: Developer
  acceptEula: "Y"    # keep the quotes: without them, YAML reads Y as true
  saPasswordSecretRef:
    name: mssql-secret
    key: SA_PASSWORD
  port: 1433
  storage:
    dataVolumeSize: "10Gi"
  mssqlConf:
    "memory.memorylimitmb": "2048"
    "sqlagent.enabled": "false"
  resources:
    requests:
      memory: "2Gi"
      cpu: "500m"
    limits:
      memory: "4Gi"
      cpu: "2"
