apiVersion: apps/v1
kind: Deployment
metadata:
  annotations:
    deployment.kubernetes.io/revision: "1"
  creationTimestamp: '2027-01-09T12:48:25Z'
  generation: 1
  labels:
    app.kubernetes.io/component: controller
    app.kubernetes.io/managed-by: kubectl-mssql
    app.kubernetes.io/name: kubectl-mssql
    app.kubernetes.io/part-of: kubectl-mssql
    kubectl-mssql.io/installation: mssql-system
  name: kubectl-mssql-controller
  namespace: mssql-system
  resourceVersion: "1611"
  uid: 1c02f798-0342-43a2-aa07-71d3d7a20427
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
        - --operator-image=ghcr.io/kubectl-mssql/kubectl-mssql:0.8.0
        - --log-level=info
        - --operator-image-pull-policy=IfNotPresent
        env:
        - name: POD_NAMESPACE
          valueFrom:
            fieldRef:
              apiVersion: v1
              fieldPath: metadata.namespace
        image: ghcr.io/kubectl-mssql/kubectl-mssql:0.8.0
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
  - lastTransitionTime: '2027-01-09T12:48:32Z'
    lastUpdateTime: '2027-01-09T12:48:32Z'
    message: Deployment has minimum availability.
    reason: MinimumReplicasAvailable
    status: 'True'
    type: Available
  - lastTransitionTime: '2027-01-09T12:48:25Z'
    lastUpdateTime: '2027-01-09T12:48:32Z'
    message: ReplicaSet "kubectl-mssql-controller-649774db49" has successfully progressed.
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
  requestAPI: "5"
  settings.yaml: |
    image: ghcr.io/kubectl-mssql/kubectl-mssql:0.8.0
    imagePullPolicy: IfNotPresent
    logLevel: info
    namespace: mssql-system
    replicas: 2
  version: "0.8.0"
kind: ConfigMap
metadata:
  creationTimestamp: '2027-01-09T12:48:25Z'
  labels:
    app.kubernetes.io/component: controller
    app.kubernetes.io/managed-by: kubectl-mssql
    app.kubernetes.io/name: kubectl-mssql
    app.kubernetes.io/part-of: kubectl-mssql
    kubectl-mssql.io/installation: mssql-system
  name: kubectl-mssql-install
  namespace: mssql-system
  resourceVersion: "1537"
  uid: 951762d0-fb76-4607-ad9e-e07b4ac8b75f
---
apiVersion: coordination.k8s.io/v1
kind: Lease
metadata:
  annotations:
    kubectl-mssql.io/leadership: '{}'
  creationTimestamp: '2027-01-09T12:48:28Z'
  name: kubectl-mssql-controller
  namespace: mssql-system
  resourceVersion: "2099"
  uid: 8366c158-b7f1-4a72-9fe8-87f8e5ebf2bf
spec:
  acquireTime: '2027-01-09T12:48:27.049435Z'
  holderIdentity: kubectl-mssql-controller-649774db49-c2vrj_e64ac068-93b9-49ce-b972-7ddd9196b483
  leaseDurationSeconds: 7
  leaseTransitions: 0
  renewTime: '2027-01-09T12:49:51.166658Z'
