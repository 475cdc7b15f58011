apiVersion: kubectl-mssql.io/v1alpha1
kind: SQLServerAvailabilityGroup
metadata:
  namespace: default
  name: demo
spec:
  acceptEula: "Y"
  image: mcr.microsoft.com/mssql/server:2025-latest
  replicas:
  - {availabilityMode: SynchronousCommit, failoverMode: Automatic, readableSecondary: true}
  - {availabilityMode: SynchronousCommit, failoverMode: Automatic, readableSecondary: true}
  - {availabilityMode: SynchronousCommit, failoverMode: Automatic, readableSecondary: true}
  storage: {dataVolumeSize: 10Gi}
  databases:
  - {name: orders}
status:
  phase: Healthy
  initializationComplete: true
  primaryReplica: demo-0
  readyReplicas: 3/3
  safeTargets: "2"
  version: 17.0.1000.7
  replicaStatuses:
  - {name: demo-0, role: PRIMARY, state: online, availabilityMode: SynchronousCommit, synchronizationState: SYNCHRONIZED, connected: true, reachable: true, ready: true, node: node-a, sequenceNumber: 4294967300}
  - {name: demo-1, role: SECONDARY, state: synchronized, availabilityMode: SynchronousCommit, synchronizationState: SYNCHRONIZED, connected: true, reachable: true, ready: true, failoverReady: true, node: node-b, sequenceNumber: 4294967300}
  - {name: demo-2, role: SECONDARY, state: synchronized, availabilityMode: SynchronousCommit, synchronizationState: SYNCHRONIZED, connected: true, reachable: true, ready: true, failoverReady: true, node: node-c, sequenceNumber: 4294967300}
  commitRule: {k: 1, number: 1, set: [demo-0, demo-1, demo-2]}
  authority: {holder: demo-0, epoch: 1}
  conditions:
  - {type: Available, status: "True", reason: AllGood, message: writable, lastTransitionTime: "2026-08-10T08:00:00Z"}
---
apiVersion: v1
kind: Secret
metadata: {namespace: default, name: demo-sa}
data: {SA_PASSWORD: UGFzc3cwcmQh}
---
apiVersion: v1
kind: Pod
metadata:
  namespace: default
  name: demo-0
  labels: {app.kubernetes.io/managed-by: kubectl-mssql, app.kubernetes.io/instance: demo, kubectl-mssql.io/ag: demo}
spec: {nodeName: node-a, containers: [{name: mssql}]}
status: {phase: Running}
---
apiVersion: v1
kind: Pod
metadata:
  namespace: default
  name: demo-1
  labels: {app.kubernetes.io/managed-by: kubectl-mssql, app.kubernetes.io/instance: demo, kubectl-mssql.io/ag: demo}
spec: {nodeName: node-b, containers: [{name: mssql}]}
status: {phase: Running}
---
apiVersion: v1
kind: Pod
metadata:
  namespace: default
  name: demo-2
  labels: {app.kubernetes.io/managed-by: kubectl-mssql, app.kubernetes.io/instance: demo, kubectl-mssql.io/ag: demo}
spec: {nodeName: node-c, containers: [{name: mssql}]}
status: {phase: Running}
