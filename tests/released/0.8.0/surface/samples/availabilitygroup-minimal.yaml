# Three synchronous replicas with everything else as it comes: the password of sa is
# made and kept in the Secret sales-sa, the commit rule asks one secondary, any one
# replica may be lost. Without the limit each server could take 80 % of its node's memory.
apiVersion: kubectl-mssql.io/v1alpha1
kind: SQLServerAvailabilityGroup
metadata:
  name: sales
spec:
  acceptEula: "Y"    # keep the quotes: without them, YAML reads Y as true
  image: mcr.microsoft.com/mssql/server:2025-CU11-ubuntu-24.04
  replicas: [{}, {}, {readableSecondary: true}]
  resources: {limits: {memory: 4Gi}}
  databases:
    - name: orders
