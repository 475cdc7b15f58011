# Keeps an overloaded API server from delaying the renewal of Leases: docs/reference/limitations.md.
# A FlowSchema cannot select accounts by label, so this one takes the requests for single Leases of all ServiceAccounts.
# They get a level of their own, so that they cannot crowd out the leader elections of Kubernetes itself.
apiVersion: flowcontrol.apiserver.k8s.io/v1
kind: PriorityLevelConfiguration
metadata:
  name: kubectl-mssql-leases
spec:
  type: Limited
  limited:
    nominalConcurrencyShares: 20   # the built-in levels have 245 together
    lendablePercent: 50
    limitResponse: {type: Queue, queuing: {queues: 128, handSize: 6, queueLengthLimit: 50}}
---
apiVersion: flowcontrol.apiserver.k8s.io/v1
kind: FlowSchema
metadata:
  name: kubectl-mssql-leases
spec:
  priorityLevelConfiguration: {name: kubectl-mssql-leases}
  matchingPrecedence: 8900   # just before the built-in service-accounts, so that kube-system keeps its levels
  distinguisherMethod: {type: ByUser}
  rules:
    - subjects:
        - {kind: Group, group: {name: "system:serviceaccounts"}}
      resourceRules:
        - verbs: [get, create, update, patch]
          apiGroups: [coordination.k8s.io]
          resources: [leases]
          namespaces: ["*"]
