# A database that gets its schema and first rows once, when it is created. See docs/tasks/scripts.md#init-scripts.
apiVersion: v1
kind: ConfigMap
metadata:
  name: catalog-scripts
data:
  schema.sql: |
    CREATE TABLE dbo.product (id int PRIMARY KEY, name nvarchar(100) NOT NULL);
  data.sql: |
    INSERT dbo.product VALUES (1, N'Tea'), (2, N'Coffee');
---
apiVersion: kubectl-mssql.io/v1alpha1
kind: SQLServerDatabase
metadata:
  name: catalog
spec:
  serverRef:
    name: demo
  initScripts:
    - configMapKeyRef: {name: catalog-scripts, key: schema.sql}
    - configMapKeyRef: {name: catalog-scripts, key: data.sql}
