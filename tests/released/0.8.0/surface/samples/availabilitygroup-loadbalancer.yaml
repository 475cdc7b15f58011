# Three replicas with SQL Server Agent, for clients outside the cluster: one load balancer to write, one to read.
# A load balancer can be open to the internet. Put your own address ranges below, and your cloud's annotation for an internal one.
# The password of sa is in the Secret shop-sa.
apiVersion: kubectl-mssql.io/v1alpha1
kind: SQLServerAvailabilityGroup
metadata:
  name: shop
  namespace: default
spec:
  image: mcr.microsoft.com/mssql/server:2025-CU11-ubuntu-24.04
  edition: Developer
  acceptEula: "Y"    # keep the quotes: without them, YAML reads Y as true
  replicas:
    - readableSecondary: true
    - readableSecondary: true
    - availabilityMode: AsynchronousCommit
      failoverMode: Manual
      readableSecondary: true
  secondaryConnections: ReadOnlyIntent    # readers need ApplicationIntent=ReadOnly
  databases:
    - name: orders
  mssqlConf:
    sqlagent.enabled: "true"
  serverObjects:
    jobs: Sync                            # the primary's jobs are copied to the other replicas
  serverSettings:
    max degree of parallelism: 2
    cost threshold for parallelism: 50
  listener:
    serviceType: LoadBalancer
    loadBalancerSourceRanges: [10.0.0.0/8]
  readOnlyListener:
    serviceType: LoadBalancer
    loadBalancerSourceRanges: [10.0.0.0/8]
  tls:
    dnsNames: [shop.example.com, shop-ro.example.com]    # the names that lead to the load balancers
  storage:
    dataVolumeSize: 20Gi
  resources:
    requests: {memory: 4Gi, cpu: "1"}
    limits: {memory: 4Gi}
