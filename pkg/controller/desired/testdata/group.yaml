---
apiVersion: v1
automountServiceAccountToken: false
kind: ServiceAccount
metadata:
  annotations:
    kubectl-mssql.io/applied: 3ecf9dcf589a207f
  labels:
    app: shop
    app.kubernetes.io/component: availability-group
    app.kubernetes.io/instance: shop
    app.kubernetes.io/managed-by: kubectl-mssql
    app.kubernetes.io/name: mssql
    kubectl-mssql.io/ag: shop
  name: shop-mssql
  namespace: sales
  ownerReferences:
  - apiVersion: kubectl-mssql.io/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: SQLServerAvailabilityGroup
    name: shop
    uid: 5f3c
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  annotations:
    kubectl-mssql.io/applied: 517ef8c9c363c821
  labels:
    app: shop
    app.kubernetes.io/component: availability-group
    app.kubernetes.io/instance: shop
    app.kubernetes.io/managed-by: kubectl-mssql
    app.kubernetes.io/name: mssql
    kubectl-mssql.io/ag: shop
  name: shop-mssql
  namespace: sales
  ownerReferences:
  - apiVersion: kubectl-mssql.io/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: SQLServerAvailabilityGroup
    name: shop
    uid: 5f3c
rules:
- apiGroups:
  - kubectl-mssql.io
  resourceNames:
  - shop
  resources:
  - sqlserveravailabilitygroups
  verbs:
  - get
- apiGroups:
  - coordination.k8s.io
  resourceNames:
  - shop-primary
  resources:
  - leases
  verbs:
  - get
  - update
  - watch
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  annotations:
    kubectl-mssql.io/applied: 27c5aaa2dffe8b46
  labels:
    app: shop
    app.kubernetes.io/component: availability-group
    app.kubernetes.io/instance: shop
    app.kubernetes.io/managed-by: kubectl-mssql
    app.kubernetes.io/name: mssql
    kubectl-mssql.io/ag: shop
  name: shop-mssql
  namespace: sales
  ownerReferences:
  - apiVersion: kubectl-mssql.io/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: SQLServerAvailabilityGroup
    name: shop
    uid: 5f3c
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: shop-mssql
subjects:
- kind: ServiceAccount
  name: shop-mssql
  namespace: sales
---
apiVersion: v1
data:
  instance.json: |
    {}
kind: ConfigMap
metadata:
  annotations:
    kubectl-mssql.io/applied: 187bd14ca5cac8f7
  labels:
    app: shop
    app.kubernetes.io/component: availability-group
    app.kubernetes.io/instance: shop
    app.kubernetes.io/managed-by: kubectl-mssql
    app.kubernetes.io/name: mssql
    kubectl-mssql.io/ag: shop
  name: shop-config
  namespace: sales
  ownerReferences:
  - apiVersion: kubectl-mssql.io/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: SQLServerAvailabilityGroup
    name: shop
    uid: 5f3c
---
apiVersion: v1
data:
  password: Z2VuZXJhdGVk
kind: Secret
metadata:
  annotations:
    kubectl-mssql.io/applied: ff380a1d44fa7c40
  labels:
    app: shop
    app.kubernetes.io/component: availability-group
    app.kubernetes.io/instance: shop
    app.kubernetes.io/managed-by: kubectl-mssql
    app.kubernetes.io/name: mssql
    kubectl-mssql.io/ag: shop
  name: shop-operator
  namespace: sales
  ownerReferences:
  - apiVersion: kubectl-mssql.io/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: SQLServerAvailabilityGroup
    name: shop
    uid: 5f3c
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
    kubectl-mssql.io/applied: dd513c235678516e
    kustomize.toolkit.fluxcd.io/prune: disabled
  labels:
    app: shop
    app.kubernetes.io/component: availability-group
    app.kubernetes.io/instance: shop
    app.kubernetes.io/managed-by: kubectl-mssql
    app.kubernetes.io/name: mssql
    kubectl-mssql.io/ag: shop
  name: shop-sa
  namespace: sales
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
    kubectl-mssql.io/applied: cf92814314f5000d
    kustomize.toolkit.fluxcd.io/prune: disabled
  labels:
    app: shop
    app.kubernetes.io/component: availability-group
    app.kubernetes.io/instance: shop
    app.kubernetes.io/managed-by: kubectl-mssql
    app.kubernetes.io/name: mssql
    kubectl-mssql.io/ag: shop
  name: shop-ca
  namespace: sales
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
    kubectl-mssql.io/applied: a6f7a241e8e78cf9
  labels:
    app: shop
    app.kubernetes.io/component: availability-group
    app.kubernetes.io/instance: shop
    app.kubernetes.io/managed-by: kubectl-mssql
    app.kubernetes.io/name: mssql
    kubectl-mssql.io/ag: shop
  name: shop-ca
  namespace: sales
  ownerReferences:
  - apiVersion: kubectl-mssql.io/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: SQLServerAvailabilityGroup
    name: shop
    uid: 5f3c
---
apiVersion: v1
kind: Service
metadata:
  annotations:
    kubectl-mssql.io/applied: 4e1233174b9dd325
  labels:
    app: shop
    app.kubernetes.io/component: availability-group
    app.kubernetes.io/instance: shop
    app.kubernetes.io/managed-by: kubectl-mssql
    app.kubernetes.io/name: mssql
    kubectl-mssql.io/ag: shop
  name: shop
  namespace: sales
  ownerReferences:
  - apiVersion: kubectl-mssql.io/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: SQLServerAvailabilityGroup
    name: shop
    uid: 5f3c
spec:
  clusterIP: None
  ports:
  - name: tds
    port: 1433
    protocol: TCP
    targetPort: tds
  - name: endpoint
    port: 5022
    protocol: TCP
    targetPort: endpoint
  - name: manager
    port: 8443
    protocol: TCP
    targetPort: manager
  publishNotReadyAddresses: true
  selector:
    app.kubernetes.io/component: availability-group
    app.kubernetes.io/instance: shop
  type: ClusterIP
---
apiVersion: v1
kind: Service
metadata:
  annotations:
    example.com/pool: internal
    kubectl-mssql.io/applied: af79177313dc3951
  labels:
    app: shop
    app.kubernetes.io/component: availability-group
    app.kubernetes.io/instance: shop
    app.kubernetes.io/managed-by: kubectl-mssql
    app.kubernetes.io/name: mssql
    kubectl-mssql.io/ag: shop
  name: shop-listener
  namespace: sales
  ownerReferences:
  - apiVersion: kubectl-mssql.io/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: SQLServerAvailabilityGroup
    name: shop
    uid: 5f3c
spec:
  ports:
  - name: tds
    port: 11433
    protocol: TCP
    targetPort: tds
  publishNotReadyAddresses: true
  selector:
    app.kubernetes.io/component: availability-group
    app.kubernetes.io/instance: shop
    kubectl-mssql.io/role: primary
  type: LoadBalancer
---
apiVersion: v1
kind: Service
metadata:
  annotations:
    kubectl-mssql.io/applied: 82863ea4f79d4135
  labels:
    app: shop
    app.kubernetes.io/component: availability-group
    app.kubernetes.io/instance: shop
    app.kubernetes.io/managed-by: kubectl-mssql
    app.kubernetes.io/name: mssql
    kubectl-mssql.io/ag: shop
  name: shop-ro
  namespace: sales
  ownerReferences:
  - apiVersion: kubectl-mssql.io/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: SQLServerAvailabilityGroup
    name: shop
    uid: 5f3c
spec:
  ports:
  - name: tds
    port: 1433
    protocol: TCP
    targetPort: tds
  selector:
    app.kubernetes.io/component: availability-group
    app.kubernetes.io/instance: shop
    kubectl-mssql.io/serves-reads: "true"
  sessionAffinity: ClientIP
  sessionAffinityConfig:
    clientIP:
      timeoutSeconds: 300
  type: ClusterIP
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  annotations:
    kubectl-mssql.io/applied: 8874f344790f7092
  labels:
    app: shop
    app.kubernetes.io/component: availability-group
    app.kubernetes.io/instance: shop
    app.kubernetes.io/managed-by: kubectl-mssql
    app.kubernetes.io/name: mssql
    kubectl-mssql.io/ag: shop
  name: shop
  namespace: sales
  ownerReferences:
  - apiVersion: kubectl-mssql.io/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: SQLServerAvailabilityGroup
    name: shop
    uid: 5f3c
spec:
  minAvailable: 1
  selector:
    matchLabels:
      app.kubernetes.io/component: availability-group
      app.kubernetes.io/instance: shop
  unhealthyPodEvictionPolicy: AlwaysAllow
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
    kubectl-mssql.io/applied: 0e5baa157f2a13ca
  labels:
    app: shop
    app.kubernetes.io/component: availability-group
    app.kubernetes.io/instance: shop
    app.kubernetes.io/managed-by: kubectl-mssql
    app.kubernetes.io/name: mssql
    kubectl-mssql.io/ag: shop
    kubectl-mssql.io/replica: shop-1
  name: shop-1-tls
  namespace: sales
  ownerReferences:
  - apiVersion: kubectl-mssql.io/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: SQLServerAvailabilityGroup
    name: shop
    uid: 5f3c
type: Opaque
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  annotations:
    argocd.argoproj.io/compare-options: IgnoreExtraneous
    argocd.argoproj.io/sync-options: Prune=false,Delete=false
    kubectl-mssql.io/applied: 5792d265423aef67
    kustomize.toolkit.fluxcd.io/prune: disabled
  labels:
    app: shop
    app.kubernetes.io/component: availability-group
    app.kubernetes.io/instance: shop
    app.kubernetes.io/managed-by: kubectl-mssql
    app.kubernetes.io/name: mssql
    kubectl-mssql.io/ag: shop
    kubectl-mssql.io/replica: shop-1
  name: data-shop-1
  namespace: sales
spec:
  accessModes:
  - ReadWriteOnce
  resources:
    requests:
      storage: 20Gi
---
apiVersion: v1
kind: Pod
metadata:
  annotations:
    cluster-autoscaler.kubernetes.io/safe-to-evict: "true"
    example.com/note: hello
    kubectl-mssql.io/applied: a40fd57b169ef746
    kubectl-mssql.io/pod-digest: 021aa1bbff0b736d
    kubectl.kubernetes.io/default-container: mssql
    linkerd.io/inject: disabled
    sidecar.istio.io/inject: "false"
  labels:
    app: shop
    app.kubernetes.io/component: availability-group
    app.kubernetes.io/instance: shop
    app.kubernetes.io/managed-by: kubectl-mssql
    app.kubernetes.io/name: mssql
    kubectl-mssql.io/ag: shop
    kubectl-mssql.io/replica: shop-1
    team: sales
  name: shop-1
  namespace: sales
  ownerReferences:
  - apiVersion: kubectl-mssql.io/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: SQLServerAvailabilityGroup
    name: shop
    uid: 5f3c
spec:
  affinity:
    podAntiAffinity:
      preferredDuringSchedulingIgnoredDuringExecution:
      - podAffinityTerm:
          labelSelector:
            matchLabels:
              app.kubernetes.io/component: availability-group
              app.kubernetes.io/instance: shop
          topologyKey: kubernetes.io/hostname
        weight: 100
      - podAffinityTerm:
          labelSelector:
            matchLabels:
              app.kubernetes.io/component: availability-group
              app.kubernetes.io/instance: shop
          topologyKey: topology.kubernetes.io/zone
        weight: 50
  automountServiceAccountToken: false
  containers:
  - args:
    - instance
    - run
    - --config
    - /etc/kubectl-mssql/config/instance.json
    - --mssql-conf
    - '{"sqlagent.enabled":"true"}'
    - --memory-limit-mb
    - "3276"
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
    - name: TZ
      value: Europe/Berlin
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
    - containerPort: 5022
      name: endpoint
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
    resources:
      limits:
        memory: 4Gi
      requests:
        cpu: 500m
        memory: 2Gi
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
  hostname: shop-1
  initContainers:
  - args:
    - instance
    - install
    - /controller/kubectl-mssql
    image: example.com/operator:1
    imagePullPolicy: IfNotPresent
    name: controller
    resources:
      limits:
        memory: 4Gi
      requests:
        cpu: 500m
        memory: 2Gi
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
  serviceAccountName: shop-mssql
  subdomain: shop
  terminationGracePeriodSeconds: 100
  volumes:
  - name: data
    persistentVolumeClaim:
      claimName: data-shop-1
  - emptyDir: {}
    name: controller
  - configMap:
      defaultMode: 288
      items:
      - key: instance.json
        path: instance.json
      name: shop-config
    name: config
  - name: sa-password
    secret:
      defaultMode: 288
      items:
      - key: SA_PASSWORD
        path: password
      secretName: shop-secret
  - name: operator-password
    secret:
      defaultMode: 288
      items:
      - key: password
        path: password
      secretName: shop-operator
  - name: tls
    secret:
      defaultMode: 288
      secretName: shop-1-tls
  - name: backup-store
    secret:
      defaultMode: 288
      items:
      - key: store.json
        path: store.json
      optional: true
      secretName: shop-backup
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
