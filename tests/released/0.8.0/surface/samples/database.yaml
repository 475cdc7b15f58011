# A database of the availability group demo, with a copy on every replica.
apiVersion: kubectl-mssql.io/v1alpha1
kind: SQLServerDatabase
metadata:
  name: orders
spec:
  serverRef:
    name: demo
