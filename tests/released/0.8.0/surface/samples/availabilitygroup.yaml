# Three replicas: two synchronous ones, one asynchronous one to read from.
# Before it: kubectl create secret generic mssql-ag-secret -n default --from-literal=SA_PASSWORD="Sa1-$(head -c 18 /dev/urandom | base64)"
apiVersion: kubectl-mssql.io/v1alpha1
kind: SQLServerAvailabilityGroup
metadata:
  name: mssql-ag
  namespace: default
spec:
  agName: "AG1"
  image: mcr.microsoft.com/mssql/server:2025-CU11-ubuntu-24.04    # a fixed cumulative update: a new pod runs the same build
  edition: Developer
  acceptEula: "Y"    # keep the quotes: without them, YAML reads Y as true
  saPasswordSecretRef:
    name: mssql-ag-secret
    key: SA_PASSWORD
  endpointPort: 5022
  replicas:
    - name: primary
      availabilityMode: SynchronousCommit
      failoverMode: Automatic
    - name: secondary-1
      availabilityMode: SynchronousCommit
      failoverMode: Automatic
      readableSecondary: true
    - name: secondary-2
      availabilityMode: AsynchronousCommit
      failoverMode: Manual
      readableSecondary: true
  storage:
    dataVolumeSize: "20Gi"
  mssqlConf:
    "memory.memorylimitmb": "2048"
  listener:
    name: mssql-ag-listener
    port: 1433
    serviceType: ClusterIP
  readOnlyListener:
    name: mssql-ag-listener-ro
    port: 1433
    serviceType: ClusterIP
  resources:
    requests:
      memory: "2Gi"
      cpu: "500m"
    limits:
      memory: "4Gi"
      cpu: "2"
