apiVersion: apps/v1
kind: Deployment
metadata:
  annotations:
    deployment.kubernetes.io/revision: "1"
  creationTimestamp: '2027-01-01T14:25:14Z'
  generation: 1
  labels:
    app.kubernetes.io/component: controller
    app.kubernetes.io/managed-by: kubectl-mssql
    app.kubernetes.io/name: kubectl-mssql
    app.kubernetes.io/part-of: kubectl-mssql
    kubectl-mssql.io/installation: mssql-system
  name: kubectl-mssql-controller
  namespace: mssql-system
  resourceVersion: "492"
  uid: fd23e14f-3003-448b-bfb9-abbae176f6f1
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
        - --operator-image=ghcr.io/kubectl-mssql/kubectl-mssql:0.5.0
        - --log-level=info
        - --operator-image-pull-policy=IfNotPresent
        env:
        - name: POD_NAMESPACE
          valueFrom:
            fieldRef:
              apiVersion: v1
              fieldPath: metadata.namespace
        image: ghcr.io/kubectl-mssql/kubectl-mssql:0.5.0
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
  - lastTransitionTime: '2027-01-01T14:25:18Z'
    lastUpdateTime: '2027-01-01T14:25:18Z'
    message: Deployment has minimum availability.
    reason: MinimumReplicasAvailable
    status: 'True'
    type: Available
  - lastTransitionTime: '2027-01-01T14:25:14Z'
    lastUpdateTime: '2027-01-01T14:25:18Z'
    message: ReplicaSet "kubectl-mssql-controller-967cbc456" has successfully progressed.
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
  requestAPI: "4"
  settings.yaml: |
    image: ghcr.io/kubectl-mssql/kubectl-mssql:0.5.0
    imagePullPolicy: IfNotPresent
    logLevel: info
    namespace: mssql-system
    replicas: 2
  version: "0.5.0"
kind: ConfigMap
metadata:
  creationTimestamp: '2027-01-01T14:25:14Z'
  labels:
    app.kubernetes.io/component: controller
    app.kubernetes.io/managed-by: kubectl-mssql
    app.kubernetes.io/name: kubectl-mssql
    app.kubernetes.io/part-of: kubectl-mssql
    kubectl-mssql.io/installation: mssql-system
  name: kubectl-mssql-install
  namespace: mssql-system
  resourceVersion: "428"
  uid: "8103ecc5-8275-456c-85ad-2a64822d67b2"
---
apiVersion: coordination.k8s.io/v1
kind: Lease
metadata:
  creationTimestamp: '2027-01-01T14:25:16Z'
  name: kubectl-mssql-controller
  namespace: mssql-system
  resourceVersion: "10820"
  uid: "2c19d9ab-3f79-47ef-947d-ffd386c68f5c"
spec:
  acquireTime: '2027-01-01T14:25:16.079103Z'
  holderIdentity: kubectl-mssql-controller-967cbc456-p8rtk_0d3c053b-e906-4c46-9244-43fa7fc581ac
  leaseDurationSeconds: 7
  leaseTransitions: 0
  renewTime: '2027-01-01T14:43:43.742525Z'
