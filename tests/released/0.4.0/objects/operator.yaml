apiVersion: apps/v1
kind: Deployment
metadata:
  annotations:
    deployment.kubernetes.io/revision: "1"
  creationTimestamp: '2026-12-29T11:57:41Z'
  generation: 1
  labels:
    app.kubernetes.io/component: controller
    app.kubernetes.io/managed-by: kubectl-mssql
    app.kubernetes.io/name: kubectl-mssql
    app.kubernetes.io/part-of: kubectl-mssql
    kubectl-mssql.io/installation: mssql-system
  name: kubectl-mssql-controller
  namespace: mssql-system
  resourceVersion: "472"
  uid: 6cd37bef-18a3-48ee-a546-d1f360f296e0
spec:
  progressDeadlineSeconds: 600
  replicas: 2
  revisionHistoryLimit: 10
  selector:
    matchLabels:
      app.kubernetes.io/component: controller
      app.kubernetes.io/name: kubectl-mssql
  strategy:
    rollingUpdate:
      maxSurge: 25%
      maxUnavailable: 25%
    type: RollingUpdate
  template:
    metadata:
      labels:
        app.kubernetes.io/component: controller
        app.kubernetes.io/managed-by: kubectl-mssql
        app.kubernetes.io/name: kubectl-mssql
        app.kubernetes.io/part-of: kubectl-mssql
    spec:
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
          - podAffinityTerm:
              labelSelector:
                matchLabels:
                  app.kubernetes.io/component: controller
                  app.kubernetes.io/name: kubectl-mssql
              topologyKey: kubernetes.io/hostname
            weight: 100
      containers:
      - args:
        - controller
        - run
        - --operator-image=ghcr.io/kubectl-mssql/kubectl-mssql:0.4.0
        - --log-level=info
        - --operator-image-pull-policy=IfNotPresent
        env:
        - name: POD_NAMESPACE
          valueFrom:
            fieldRef:
              apiVersion: v1
              fieldPath: metadata.namespace
        image: ghcr.io/kubectl-mssql/kubectl-mssql:0.4.0
        imagePullPolicy: IfNotPresent
        livenessProbe:
          failureThreshold: 3
          httpGet:
            path: /healthz
            port: health
            scheme: HTTP
          periodSeconds: 5
          successThreshold: 1
          timeoutSeconds: 3
        name: controller
        ports:
        - containerPort: 8080
          name: metrics
          protocol: TCP
        - containerPort: 8081
          name: health
          protocol: TCP
        readinessProbe:
          failureThreshold: 3
          httpGet:
            path: /readyz
            port: health
            scheme: HTTP
          periodSeconds: 5
          successThreshold: 1
          timeoutSeconds: 3
        resources:
          limits:
            memory: 512Mi
          requests:
            cpu: 50m
            memory: 64Mi
        securityContext:
          allowPrivilegeEscalation: false
          capabilities:
            drop:
            - ALL
          readOnlyRootFilesystem: true
        terminationMessagePath: /dev/termination-log
        terminationMessagePolicy: File
      dnsPolicy: ClusterFirst
      priorityClassName: system-cluster-critical
      restartPolicy: Always
      schedulerName: default-scheduler
      securityContext:
        runAsNonRoot: true
        seccompProfile:
          type: RuntimeDefault
      serviceAccount: kubectl-mssql-controller
      serviceAccountName: kubectl-mssql-controller
      terminationGracePeriodSeconds: 30
status:
  availableReplicas: 2
  conditions:
  - lastTransitionTime: '2026-12-29T11:57:43Z'
    lastUpdateTime: '2026-12-29T11:57:43Z'
    message: Deployment has minimum availability.
    reason: MinimumReplicasAvailable
    status: 'True'
    type: Available
  - lastTransitionTime: '2026-12-29T11:57:41Z'
    lastUpdateTime: '2026-12-29T11:57:43Z'
    message: ReplicaSet "kubectl-mssql-controller-74dcb589c6" has successfully progressed.
    reason: NewReplicaSetAvailable
    status: 'True'
    type: Progressing
  observedGeneration: 1
  readyReplicas: 2
  replicas: 2
  updatedReplicas: 2
---
apiVersion: v1
data:
  requestAPI: "3"
  settings.yaml: |
    image: ghcr.io/kubectl-mssql/kubectl-mssql:0.4.0
    imagePullPolicy: IfNotPresent
    logLevel: info
    namespace: mssql-system
    replicas: 2
  version: "0.4.0"
kind: ConfigMap
metadata:
  creationTimestamp: '2026-12-29T11:57:41Z'
  labels:
    app.kubernetes.io/component: controller
    app.kubernetes.io/managed-by: kubectl-mssql
    app.kubernetes.io/name: kubectl-mssql
    app.kubernetes.io/part-of: kubectl-mssql
    kubectl-mssql.io/installation: mssql-system
  name: kubectl-mssql-install
  namespace: mssql-system
  resourceVersion: "412"
  uid: 1c24c9a0-a29f-466d-a95d-1be0a63e0253
---
apiVersion: coordination.k8s.io/v1
kind: Lease
metadata:
  creationTimestamp: '2026-12-29T11:57:42Z'
  name: kubectl-mssql-controller
  namespace: mssql-system
  resourceVersion: "5824"
  uid: 4224b860-d6e1-4db0-a0e5-2b0fc8de8a31
spec:
  acquireTime: '2026-12-29T11:57:42.224022Z'
  holderIdentity: kubectl-mssql-controller-74dcb589c6-pj8bq_2ca19f80-77db-418c-9113-9d2f61ad9c5b
  leaseDurationSeconds: 7
  leaseTransitions: 0
  renewTime: '2026-12-29T12:04:36.435514Z'
