# What the printed commands name. Every placeholder, such as NAME or REPLICA, stands for demo.
{apiVersion: kubectl-mssql.io/v1alpha1, kind: SQLServerAvailabilityGroup, metadata: {name: demo, namespace: demo}, spec: {acceptEula: "Y", replicas: [{}, {}, {availabilityMode: AsynchronousCommit}]}}
---
{apiVersion: kubectl-mssql.io/v1alpha1, kind: SQLServerInstance, metadata: {name: demo, namespace: demo}, spec: {acceptEula: "Y"}}
---
{apiVersion: kubectl-mssql.io/v1alpha1, kind: SQLServerDatabase, metadata: {name: demo, namespace: demo}, spec: {serverRef: {name: demo}}}
---
{apiVersion: kubectl-mssql.io/v1alpha1, kind: SQLServerDatabase, metadata: {name: sales, namespace: demo}, spec: {serverRef: {name: demo}}}
---
{apiVersion: kubectl-mssql.io/v1alpha1, kind: SQLServerLogin, metadata: {name: demo, namespace: demo}, spec: {serverRef: {name: demo}}}
---
{apiVersion: v1, kind: Node, metadata: {name: demo}, spec: {taints: [{key: node.kubernetes.io/out-of-service, effect: NoExecute}]}}
---
{apiVersion: storage.k8s.io/v1, kind: StorageClass, metadata: {name: demo}, provisioner: example.com/csi}
---
{apiVersion: v1, kind: Pod, metadata: {name: demo, namespace: demo}, spec: {containers: [{name: mssql, image: example.com/mssql}]}}
---
{apiVersion: v1, kind: PersistentVolumeClaim, metadata: {name: data-demo, namespace: demo}, spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}}
---
{apiVersion: v1, kind: PersistentVolumeClaim, metadata: {name: data-demo-0, namespace: demo}, spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}}
---
{apiVersion: v1, kind: PersistentVolumeClaim, metadata: {name: data-ledger-0, namespace: demo}, spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}}
---
{apiVersion: coordination.k8s.io/v1, kind: Lease, metadata: {name: demo-primary, namespace: demo}}
---
{apiVersion: v1, kind: Service, metadata: {name: demo-rw, namespace: demo}, spec: {ports: [{port: 1433}]}}
---
{apiVersion: v1, kind: Service, metadata: {name: demo-ro, namespace: demo}, spec: {ports: [{port: 1433}]}}
---
{apiVersion: v1, kind: Secret, metadata: {name: demo, namespace: demo}, stringData: {ca.crt: the certificate}}
---
{apiVersion: v1, kind: Secret, metadata: {name: demo-tls, namespace: demo}}
---
{apiVersion: v1, kind: Secret, metadata: {name: demo-recovery, namespace: demo}}
---
{apiVersion: v1, kind: Secret, metadata: {name: company-ca, namespace: demo}}
---
{apiVersion: v1, kind: ConfigMap, metadata: {name: demo-ca, namespace: demo}, binaryData: {truststore.p12: dGhlIHRydXN0IHN0b3Jl}}
---
{apiVersion: policy/v1, kind: PodDisruptionBudget, metadata: {name: demo, namespace: demo}, spec: {minAvailable: 1}}
---
{apiVersion: v1, kind: Secret, metadata: {name: demo-ca, namespace: demo}}
---
{apiVersion: v1, kind: Pod, metadata: {name: demo-probe, namespace: demo}, spec: {containers: [{name: probe, image: example.com/mssql}]}}
---
{apiVersion: v1, kind: PersistentVolume, metadata: {name: demo}, spec: {accessModes: [ReadWriteOnce], capacity: {storage: 1Gi}, csi: {driver: example.com, volumeHandle: demo}, claimRef: {namespace: demo, name: data-demo}}}
---
apiVersion: v1
kind: Namespace
metadata: {name: argocd}
---
apiVersion: v1
kind: ConfigMap
metadata: {name: argocd-cm, namespace: argocd}
---
apiVersion: v1
kind: Secret
metadata: {name: sales-tde, namespace: demo}
---
apiVersion: storage.k8s.io/v1
kind: StorageClass
metadata: {name: cloud-disk}
provisioner: disk.example.com
---
apiVersion: v1
kind: Secret
metadata: {name: orders-key, namespace: demo}
---
{apiVersion: v1, kind: Namespace, metadata: {name: test}}
---
{apiVersion: kubectl-mssql.io/v1alpha1, kind: SQLServerInstance, metadata: {name: staging, namespace: test}, spec: {acceptEula: "Y"}}
---
apiVersion: kubectl-mssql.io/v1alpha1
kind: SQLServerAvailabilityGroup
metadata: {name: demo, namespace: test}
spec: {acceptEula: "Y", replicas: [{}, {}]}
---
{apiVersion: v1, kind: Pod, metadata: {name: demo-0, namespace: demo}, spec: {containers: [{name: mssql, image: example.com/mssql}]}}
---
{apiVersion: v1, kind: Service, metadata: {name: demo, namespace: demo}, spec: {ports: [{port: 1433}]}}
---
{apiVersion: v1, kind: ResourceQuota, metadata: {name: demo, namespace: demo}}
