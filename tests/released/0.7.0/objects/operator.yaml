apiVersion: apps/v1
kind: Deployment
metadata:
  annotations:
    deployment.kubernetes.io/revision: "1"
  creationTimestamp: "2027-01-04T21:27:16Z"
  generation: 1
  labels:
    app.kubernetes.io/component: controller
    app.kubernetes.io/managed-by: kubectl-mssql
    app.kubernetes.io/name: kubectl-mssql
    app.kubernetes.io/part-of: kubectl-mssql
    kubectl-mssql.io/installation: mssql-system
  name: kubectl-mssql-controller
  namespace: mssql-system
  resourceVersion: "452"
  uid: "2a64857e-df22-41d0-8aaa-ee9ed55f01c5"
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
      maxSurge: "25%"
      maxUnavailable: "25%"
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
        - "--operator-image=ghcr.io/kubectl-mssql/kubectl-mssql:0.7.0"
        - "--log-level=info"
        - "--operator-image-pull-policy=IfNotPresent"
        env:
        - name: POD_NAMESPACE
          valueFrom:
            fieldRef:
              apiVersion: v1
              fieldPath: metadata.namespace
        image: ghcr.io/kubectl-mssql/kubectl-mssql:0.7.0
        imagePullPolicy: IfNotPresent
        livenessProbe:
          failureThreshold: 3
          httpGet:
            path: /healthz
            port: health
            scheme: HTTP
          periodSeconds: 20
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
            memory: "512Mi"
          requests:
            cpu: "50m"
            memory: "64Mi"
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
  - lastTransitionTime: "2027-01-04T21:27:18Z"
    lastUpdateTime: "2027-01-04T21:27:18Z"
    message: Deployment has minimum availability.
    reason: MinimumReplicasAvailable
    status: 'True'
    type: Available
  - lastTransitionTime: "2027-01-04T21:27:16Z"
    lastUpdateTime: "2027-01-04T21:27:18Z"
    message: ReplicaSet "kubectl-mssql-controller-589b4465fc" has successfully progressed.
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
  settings.yaml: 'image: ghcr.io/kubectl-mssql/kubectl-mssql:0.7.0

    imagePullPolicy: IfNotPresent

    logLevel: info

    namespace: mssql-system

    replicas: 2

    '
  version: "0.7.0"
kind: ConfigMap
metadata:
  creationTimestamp: "2027-01-04T21:27:16Z"
  labels:
    app.kubernetes.io/component: controller
    app.kubernetes.io/managed-by: kubectl-mssql
    app.kubernetes.io/name: kubectl-mssql
    app.kubernetes.io/part-of: kubectl-mssql
    kubectl-mssql.io/installation: mssql-system
  name: kubectl-mssql-install
  namespace: mssql-system
  resourceVersion: "390"
  uid: "8fa04316-f53f-481f-ad5b-56f44fd4707c"
---
apiVersion: coordination.k8s.io/v1
kind: Lease
metadata:
  annotations:
    kubectl-mssql.io/leadership: '{}'
  creationTimestamp: "2027-01-04T21:27:16Z"
  name: kubectl-mssql-controller
  namespace: mssql-system
  resourceVersion: "13796"
  uid: ea9e51fb-56f4-4c63-a0c4-2967286d21c5
spec:
  acquireTime: "2027-01-04T21:27:16.895544Z"
  holderIdentity: kubectl-mssql-controller-589b4465fc-thrcm_88a4adf4-d6d0-4464-ac43-292b15bdfa04
  leaseDurationSeconds: 7
  leaseTransitions: 0
  renewTime: "2027-01-04T21:45:43.971669Z"
