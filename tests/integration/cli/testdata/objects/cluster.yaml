apiVersion: v1
kind: Namespace
metadata: {name: default}
---
apiVersion: v1
kind: Node
metadata: {name: node-a, labels: {kubernetes.io/arch: amd64, kubernetes.io/os: linux}}
spec: {}
status:
  allocatable: {cpu: "4", memory: 16Gi}
  capacity: {cpu: "4", memory: 16Gi}
  conditions: [{type: Ready, status: "True"}]
  nodeInfo: {architecture: amd64, operatingSystem: linux, kubeletVersion: v1.36.3}
---
apiVersion: storage.k8s.io/v1
kind: StorageClass
metadata: {name: standard, annotations: {storageclass.kubernetes.io/is-default-class: "true"}}
provisioner: example.com/disk
allowVolumeExpansion: true
