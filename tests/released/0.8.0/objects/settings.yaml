image: registry.example.com/mirror/kubectl-mssql:0.8.0
imagePullPolicy: Always
imagePullSecrets:
- mirror
logLevel: debug
monitoring: true
namespace: mssql-system
networkPolicy: true
nodeSelector:
  disk: fast
patches:
- |
  apiVersion: apps/v1
  kind: Deployment
  metadata:
    name: kubectl-mssql-controller
  spec:
    minReadySeconds: 3
replicas: 3
tolerations:
- effect: NoSchedule
  key: dedicated
  operator: Exists
watchNamespaces:
- prod
- test
