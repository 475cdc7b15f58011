# Generated from the command tree by `make generate`; do not edit.
# Bind the first with a RoleBinding in the namespace of the groups, the second with a ClusterRoleBinding,
# and the third with a RoleBinding in the namespace of the operator. What they give: docs/concepts/security.md.
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  labels:
    app.kubernetes.io/component: plugin
    app.kubernetes.io/part-of: kubectl-mssql
  name: kubectl-mssql-operate
rules:
- apiGroups:
  - ""
  resources:
  - events
  verbs:
  - list
- apiGroups:
  - ""
  resources:
  - limitranges
  verbs:
  - list
- apiGroups:
  - ""
  resources:
  - persistentvolumeclaims
  verbs:
  - list
- apiGroups:
  - ""
  resources:
  - pods
  verbs:
  - list
- apiGroups:
  - ""
  resources:
  - pods/log
  verbs:
  - get
- apiGroups:
  - ""
  resources:
  - pods/proxy
  verbs:
  - get
- apiGroups:
  - ""
  resources:
  - resourcequotas
  verbs:
  - list
- apiGroups:
  - coordination.k8s.io
  resources:
  - leases
  verbs:
  - get
  - list
- apiGroups:
  - discovery.k8s.io
  resources:
  - endpointslices
  verbs:
  - list
- apiGroups:
  - kubectl-mssql.io
  resources:
  - sqlserveravailabilitygroups
  verbs:
  - get
  - list
  - watch
  - create
  - patch
- apiGroups:
  - kubectl-mssql.io
  resources:
  - sqlserverdatabases
  verbs:
  - get
  - list
  - create
  - patch
  - delete
- apiGroups:
  - kubectl-mssql.io
  resources:
  - sqlserverinstances
  verbs:
  - get
  - list
  - watch
  - create
  - patch
- apiGroups:
  - kubectl-mssql.io
  resources:
  - sqlserverlogins
  verbs:
  - get
  - list
  - create
  - patch
- apiGroups:
  - policy
  resources:
  - poddisruptionbudgets
  verbs:
  - get
  - list
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  labels:
    app.kubernetes.io/component: plugin
    app.kubernetes.io/part-of: kubectl-mssql
  name: kubectl-mssql-operate-cluster
rules:
- apiGroups:
  - ""
  resources:
  - namespaces
  verbs:
  - get
- apiGroups:
  - ""
  resources:
  - nodes
  verbs:
  - list
- apiGroups:
  - admissionregistration.k8s.io
  resources:
  - validatingadmissionpolicies
  verbs:
  - list
- apiGroups:
  - admissionregistration.k8s.io
  resources:
  - validatingadmissionpolicybindings
  verbs:
  - list
- apiGroups:
  - apiextensions.k8s.io
  resources:
  - customresourcedefinitions
  verbs:
  - get
- apiGroups:
  - apps
  resources:
  - deployments
  verbs:
  - get
  - list
- apiGroups:
  - authorization.k8s.io
  resources:
  - selfsubjectaccessreviews
  verbs:
  - create
- apiGroups:
  - coordination.k8s.io
  resources:
  - leases
  verbs:
  - get
  - list
- apiGroups:
  - kubectl-mssql.io
  resources:
  - sqlserveravailabilitygroups
  verbs:
  - list
  - watch
- apiGroups:
  - kubectl-mssql.io
  resources:
  - sqlserverinstances
  verbs:
  - list
  - watch
- apiGroups:
  - monitoring.coreos.com
  resources:
  - prometheusrules
  verbs:
  - get
- apiGroups:
  - rbac.authorization.k8s.io
  resources:
  - clusterroles
  verbs:
  - get
- apiGroups:
  - rbac.authorization.k8s.io
  resources:
  - roles
  verbs:
  - get
- apiGroups:
  - storage.k8s.io
  resources:
  - storageclasses
  verbs:
  - get
  - list
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  labels:
    app.kubernetes.io/component: plugin
    app.kubernetes.io/part-of: kubectl-mssql
  name: kubectl-mssql-operate-operator
rules:
- apiGroups:
  - ""
  resources:
  - configmaps
  verbs:
  - get
- apiGroups:
  - ""
  resources:
  - events
  verbs:
  - list
- apiGroups:
  - ""
  resources:
  - pods
  verbs:
  - list
- apiGroups:
  - ""
  resources:
  - pods/log
  verbs:
  - get
