# The S3 server of the demo and of the end-to-end tests (tests/support/stores/cmd/s3). It is not for real backups.
# Its endpoint is http://s3.demo-store.svc:9000 and its bucket is "backups".
# A server that backs up there needs a copy of the Secret in its own namespace.
apiVersion: v1
kind: Namespace
metadata:
  name: demo-store
---
apiVersion: v1
kind: Secret
metadata:
  name: s3-keys
  namespace: demo-store
stringData:
  AWS_ACCESS_KEY_ID: demo
  AWS_SECRET_ACCESS_KEY: only-for-the-demo
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: s3
  namespace: demo-store
spec:
  accessModes: [ReadWriteOnce]
  resources:
    requests:
      storage: 4Gi
---
apiVersion: v1
kind: Service
metadata:
  name: s3
  namespace: demo-store
spec:
  selector:
    app.kubernetes.io/name: s3
  ports:
    - name: s3
      port: 9000
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: s3
  namespace: demo-store
spec:
  strategy:
    type: Recreate
  selector:
    matchLabels:
      app.kubernetes.io/name: s3
  template:
    metadata:
      labels:
        app.kubernetes.io/name: s3
    spec:
      automountServiceAccountToken: false
      securityContext:
        runAsNonRoot: true
        fsGroup: 65532
        seccompProfile:
          type: RuntimeDefault
      containers:
        - name: s3
          image: demo-s3:1
          imagePullPolicy: IfNotPresent
          args: ["-listen=:9000", "-dir=/data", "-bucket=backups"]
          envFrom:
            - secretRef:
                name: s3-keys
          ports:
            - containerPort: 9000
          readinessProbe:
            tcpSocket:
              port: 9000
            periodSeconds: 2
          resources:
            requests:
              memory: 32Mi
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
          volumeMounts:
            - name: data
              mountPath: /data
      volumes:
        - name: data
          persistentVolumeClaim:
            claimName: s3
