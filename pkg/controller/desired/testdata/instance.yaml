---
apiVersion: v1
automountServiceAccountToken: false
kind: ServiceAccount
metadata:
  annotations:
    kubectl-mssql.io/applied: 03e2b1ac93c9c779
  labels:
    app: mssql-standalone
    app.kubernetes.io/component: instance
    app.kubernetes.io/instance: mssql-standalone
    app.kubernetes.io/managed-by: kubectl-mssql
    app.kubernetes.io/name: mssql
  name: mssql-standalone-mssql
  namespace: default
  ownerReferences:
  - apiVersion: kubectl-mssql.io/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: SQLServerInstance
    name: mssql-standalone
    uid: 77aa
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  annotations:
    kubectl-mssql.io/applied: 70f01fba96600192
  labels:
    app: mssql-standalone
    app.kubernetes.io/component: instance
    app.kubernetes.io/instance: mssql-standalone
    app.kubernetes.io/managed-by: kubectl-mssql
    app.kubernetes.io/name: mssql
  name: mssql-standalone-mssql
  namespace: default
  ownerReferences:
  - apiVersion: kubectl-mssql.io/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: SQLServerInstance
    name: mssql-standalone
    uid: 77aa
rules:
- apiGroups:
  - kubectl-mssql.io
  resourceNames:
  - mssql-standalone
  resources:
  - sqlserverinstances
  verbs:
  - get
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  annotations:
    kubectl-mssql.io/applied: 434d956b147217d0
  labels:
    app: mssql-standalone
    app.kubernetes.io/component: instance
    app.kubernetes.io/instance: mssql-standalone
    app.kubernetes.io/managed-by: kubectl-mssql
    app.kubernetes.io/name: mssql
  name: mssql-standalone-mssql
  namespace: default
  ownerReferences:
  - apiVersion: kubectl-mssql.io/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: SQLServerInstance
    name: mssql-standalone
    uid: 77aa
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: mssql-standalone-mssql
subjects:
- kind: ServiceAccount
  name: mssql-standalone-mssql
  namespace: default
---
apiVersion: v1
data:
  instance.json: |
    {}
kind: ConfigMap
metadata:
  annotations:
    kubectl-mssql.io/applied: bff159e5170d9565
  labels:
    app: mssql-standalone
    app.kubernetes.io/component: instance
    app.kubernetes.io/instance: mssql-standalone
    app.kubernetes.io/managed-by: kubectl-mssql
    app.kubernetes.io/name: mssql
  name: mssql-standalone-config
  namespace: default
  ownerReferences:
  - apiVersion: kubectl-mssql.io/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: SQLServerInstance
    name: mssql-standalone
    uid: 77aa
---
apiVersion: v1
data:
  password: Z2VuZXJhdGVk
kind: Secret
metadata:
  annotations:
    kubectl-mssql.io/applied: a86e41142b2d6723
  labels:
    app: mssql-standalone
    app.kubernetes.io/component: instance
    app.kubernetes.io/instance: mssql-standalone
    app.kubernetes.io/managed-by: kubectl-mssql
    app.kubernetes.io/name: mssql
  name: mssql-standalone-operator
  namespace: default
  ownerReferences:
  - apiVersion: kubectl-mssql.io/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: SQLServerInstance
    name: mssql-standalone
    uid: 77aa
type: Opaque
---
apiVersion: v1
data:
  SA_PASSWORD: Z2VuZXJhdGVk
kind: Secret
metadata:
  annotations:
    argocd.argoproj.io/compare-options: IgnoreExtraneous
    argocd.argoproj.io/sync-options: Prune=false,Delete=false
    kubectl-mssql.io/applied: e07ce48a37db1bca
    kustomize.toolkit.fluxcd.io/prune: disabled
  labels:
    app: mssql-standalone
    app.kubernetes.io/component: instance
    app.kubernetes.io/instance: mssql-standalone
    app.kubernetes.io/managed-by: kubectl-mssql
    app.kubernetes.io/name: mssql
  name: mssql-standalone-sa
  namespace: default
type: Opaque
---
apiVersion: v1
data:
  tls.crt: Y2VydA==
  tls.key: a2V5
kind: Secret
metadata:
  annotations:
    argocd.argoproj.io/compare-options: IgnoreExtraneous
    argocd.argoproj.io/sync-options: Prune=false,Delete=false
    kubectl-mssql.io/applied: ed7a49816761c94a
    kustomize.toolkit.fluxcd.io/prune: disabled
  labels:
    app: mssql-standalone
    app.kubernetes.io/component: instance
    app.kubernetes.io/instance: mssql-standalone
    app.kubernetes.io/managed-by: kubectl-mssql
    app.kubernetes.io/name: mssql
  name: mssql-standalone-ca
  namespace: default
type: Opaque
---
apiVersion: v1
binaryData:
  truststore.p12: c3RvcmU=
data:
  ca.crt: cert
kind: ConfigMap
metadata:
  annotations:
    kubectl-mssql.io/applied: 1277832725a9ec05
  labels:
    app: mssql-standalone
    app.kubernetes.io/component: instance
    app.kubernetes.io/instance: mssql-standalone
    app.kubernetes.io/managed-by: kubectl-mssql
    app.kubernetes.io/name: mssql
  name: mssql-standalone-ca
  namespace: default
  ownerReferences:
  - apiVersion: kubectl-mssql.io/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: SQLServerInstance
    name: mssql-standalone
    uid: 77aa
---
apiVersion: v1
kind: Service
metadata:
  annotations:
    kubectl-mssql.io/applied: 2a12f0c3cd52162f
  labels:
    app: mssql-standalone
    app.kubernetes.io/component: instance
    app.kubernetes.io/instance: mssql-standalone
    app.kubernetes.io/managed-by: kubectl-mssql
    app.kubernetes.io/name: mssql
  name: mssql-standalone
  namespace: default
  ownerReferences:
  - apiVersion: kubectl-mssql.io/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: SQLServerInstance
    name: mssql-standalone
    uid: 77aa
spec:
  clusterIP: None
  ports:
  - name: tds
    port: 1433
    protocol: TCP
    targetPort: tds
  - name: manager
    port: 8443
    protocol: TCP
    targetPort: manager
  publishNotReadyAddresses: true
  selector:
    app.kubernetes.io/component: instance
    app.kubernetes.io/instance: mssql-standalone
  type: ClusterIP
---
apiVersion: v1
kind: Service
metadata:
  annotations:
    kubectl-mssql.io/applied: e6d72dcc557ed1df
  labels:
    app: mssql-standalone
    app.kubernetes.io/component: instance
    app.kubernetes.io/instance: mssql-standalone
    app.kubernetes.io/managed-by: kubectl-mssql
    app.kubernetes.io/name: mssql
  name: mssql-standalone-client
  namespace: default
  ownerReferences:
  - apiVersion: kubectl-mssql.io/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: SQLServerInstance
    name: mssql-standalone
    uid: 77aa
spec:
  ports:
  - name: tds
    port: 1433
    protocol: TCP
    targetPort: tds
  publishNotReadyAddresses: true
  selector:
    app.kubernetes.io/component: instance
    app.kubernetes.io/instance: mssql-standalone
  type: ClusterIP
---
apiVersion: v1
data:
  ca.crt: Y2E=
  manager.crt: bWFuYWdlciBjZXJ0
  manager.key: bWFuYWdlciBrZXk=
  tls.crt: c2VydmVyIGNlcnQ=
  tls.key: c2VydmVyIGtleQ==
kind: Secret
metadata:
  annotations:
    kubectl-mssql.io/applied: eb8a76957c5373b0
  labels:
    app: mssql-standalone
    app.kubernetes.io/component: instance
    app.kubernetes.io/instance: mssql-standalone
    app.kubernetes.io/managed-by: kubectl-mssql
    app.kubernetes.io/name: mssql
    kubectl-mssql.io/replica: mssql-standalone-0
  name: mssql-standalone-0-tls
  namespace: default
  ownerReferences:
  - apiVersion: kubectl-mssql.io/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: SQLServerInstance
    name: mssql-standalone
    uid: 77aa
type: Opaque
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  annotations:
    argocd.argoproj.io/compare-options: IgnoreExtraneous
    argocd.argoproj.io/sync-options: Prune=false,Delete=false
    kubectl-mssql.io/applied: b4a85bc6299bc851
    kustomize.toolkit.fluxcd.io/prune: disabled
  labels:
    app: mssql-standalone
    app.kubernetes.io/component: instance
    app.kubernetes.io/instance: mssql-standalone
    app.kubernetes.io/managed-by: kubectl-mssql
    app.kubernetes.io/name: mssql
    kubectl-mssql.io/replica: mssql-standalone-0
  name: data-mssql-standalone-0
  namespace: default
spec:
  accessModes:
  - ReadWriteOnce
  resources:
    requests:
      storage: 10Gi
  storageClassName: fast
---
apiVersion: v1
kind: Pod
metadata:
  annotations:
    cluster-autoscaler.kubernetes.io/safe-to-evict: "false"
    karpenter.sh/do-not-disrupt: "true"
    kubectl-mssql.io/applied: 9e2865d89c48cf2b
    kubectl-mssql.io/autoscaler-defaults: cluster-autoscaler.kubernetes.io/safe-to-evict,karpenter.sh/do-not-disrupt
    kubectl-mssql.io/pod-digest: d9ef22bee3e887fc
    kubectl.kubernetes.io/default-container: mssql
    linkerd.io/inject: disabled
    sidecar.istio.io/inject: "false"
  labels:
    app: mssql-standalone
    app.kubernetes.io/component: instance
    app.kubernetes.io/instance: mssql-standalone
    app.kubernetes.io/managed-by: kubectl-mssql
    app.kubernetes.io/name: mssql
    kubectl-mssql.io/replica: mssql-standalone-0
  name: mssql-standalone-0
  namespace: default
  ownerReferences:
  - apiVersion: kubectl-mssql.io/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: SQLServerInstance
    name: mssql-standalone
    uid: 77aa
spec:
  automountServiceAccountToken: false
  containers:
  - args:
    - instance
    - run
    - --config
    - /etc/kubectl-mssql/config/instance.json
    - --mssql-conf
    - "null"
    - --memory-limit-mb
    - "0"
    command:
    - /controller/kubectl-mssql
    env:
    - name: POD_NAME
      valueFrom:
        fieldRef:
          apiVersion: v1
          fieldPath: metadata.name
    - name: POD_NAMESPACE
      valueFrom:
        fieldRef:
          apiVersion: v1
          fieldPath: metadata.namespace
    - name: POD_UID
      valueFrom:
        fieldRef:
          apiVersion: v1
          fieldPath: metadata.uid
    - name: POD_IP
      valueFrom:
        fieldRef:
          apiVersion: v1
          fieldPath: status.podIP
    - name: NODE_NAME
      valueFrom:
        fieldRef:
          apiVersion: v1
          fieldPath: spec.nodeName
    image: mcr.microsoft.com/mssql/server:2022-latest
    livenessProbe:
      failureThreshold: 6
      httpGet:
        path: /live
        port: probes
        scheme: HTTP
      periodSeconds: 10
      successThreshold: 1
      timeoutSeconds: 5
    name: mssql
    ports:
    - containerPort: 1433
      name: tds
      protocol: TCP
    - containerPort: 8080
      name: probes
      protocol: TCP
    - containerPort: 8443
      name: manager
      protocol: TCP
    readinessProbe:
      failureThreshold: 3
      httpGet:
        path: /ready
        port: probes
        scheme: HTTP
      periodSeconds: 5
      successThreshold: 1
      timeoutSeconds: 6
    resources: {}
    securityContext:
      allowPrivilegeEscalation: false
      capabilities:
        add:
        - NET_BIND_SERVICE
        drop:
        - ALL
    startupProbe:
      failureThreshold: 120
      httpGet:
        path: /startup
        port: probes
        scheme: HTTP
      periodSeconds: 5
      successThreshold: 1
      timeoutSeconds: 5
    terminationMessagePolicy: FallbackToLogsOnError
    volumeMounts:
    - mountPath: /var/opt/mssql
      name: data
    - mountPath: /controller
      name: controller
      readOnly: true
    - mountPath: /etc/kubectl-mssql/config
      name: config
      readOnly: true
    - mountPath: /etc/kubectl-mssql/sa
      name: sa-password
      readOnly: true
    - mountPath: /etc/kubectl-mssql/operator
      name: operator-password
      readOnly: true
    - mountPath: /etc/kubectl-mssql/tls
      name: tls
      readOnly: true
    - mountPath: /etc/kubectl-mssql/backup
      name: backup-store
      readOnly: true
    - mountPath: /var/run/secrets/kubernetes.io/serviceaccount
      name: token
      readOnly: true
    - mountPath: /tmp
      name: tmp
    - mountPath: /var/opt/mssql-volumes/tempdb
      name: tempdb
  enableServiceLinks: false
  hostname: mssql-st-eb19a2
  initContainers:
  - args:
    - instance
    - install
    - /controller/kubectl-mssql
    image: example.com/operator:1
    imagePullPolicy: IfNotPresent
    name: controller
    resources:
      requests:
        cpu: 10m
        memory: 32Mi
    securityContext:
      allowPrivilegeEscalation: false
      capabilities:
        drop:
        - ALL
      readOnlyRootFilesystem: true
    volumeMounts:
    - mountPath: /controller
      name: controller
  nodeSelector:
    kubernetes.io/arch: amd64
  restartPolicy: Always
  securityContext:
    fsGroup: 10001
    fsGroupChangePolicy: OnRootMismatch
    runAsNonRoot: true
    runAsUser: 10001
    seccompProfile:
      type: RuntimeDefault
  serviceAccountName: mssql-standalone-mssql
  subdomain: mssql-standalone
  terminationGracePeriodSeconds: 70
  volumes:
  - name: data
    persistentVolumeClaim:
      claimName: data-mssql-standalone-0
  - emptyDir: {}
    name: controller
  - configMap:
      defaultMode: 288
      items:
      - key: instance.json
        path: instance.json
      name: mssql-standalone-config
    name: config
  - name: sa-password
    secret:
      defaultMode: 288
      items:
      - key: SA_PASSWORD
        path: password
      secretName: mssql-standalone-sa
  - name: operator-password
    secret:
      defaultMode: 288
      items:
      - key: password
        path: password
      secretName: mssql-standalone-operator
  - name: tls
    secret:
      defaultMode: 288
      secretName: mssql-standalone-0-tls
  - name: backup-store
    secret:
      defaultMode: 288
      items:
      - key: store.json
        path: store.json
      optional: true
      secretName: mssql-standalone-backup
  - name: token
    projected:
      defaultMode: 288
      sources:
      - serviceAccountToken:
          expirationSeconds: 3607
          path: token
      - configMap:
          items:
          - key: ca.crt
            path: ca.crt
          name: kube-root-ca.crt
      - downwardAPI:
          items:
          - fieldRef:
              apiVersion: v1
              fieldPath: metadata.namespace
            path: namespace
  - emptyDir: {}
    name: tmp
  - emptyDir: {}
    name: tempdb
