# The login of an application on the availability group demo. Pods mount the Secret web-connection at
# /bindings/web-connection: it has all that they need to connect.
apiVersion: kubectl-mssql.io/v1alpha1
kind: SQLServerLogin
metadata:
  name: web
spec:
  serverRef:
    name: demo
  databases:
  - name: orders
    roles: [db_datareader, db_datawriter]
    grants:
    - permissions: [EXECUTE]
