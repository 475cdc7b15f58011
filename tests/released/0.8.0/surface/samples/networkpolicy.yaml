# For a namespace whose NetworkPolicies deny traffic by default: what all groups and instances in it need.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: sql-server
spec:
  podSelector:
    matchLabels: &servers
      app.kubernetes.io/name: mssql
      app.kubernetes.io/managed-by: kubectl-mssql
  policyTypes: [Ingress, Egress]
  ingress:
  - from:    # the other replicas
    - podSelector: {matchLabels: *servers}
    ports: [{port: 5022}, {port: 8443}]
  - from:    # the operator, in its namespace
    - namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: mssql-system}}
    ports: [{port: 1433}, {port: 8443}]
  - from:    # applications in this namespace
    - podSelector: {}
    ports: [{port: 1433}]
  - ports: [{port: 8080}]    # probes, status and metrics
  egress:
  # Some clusters have other ports behind these two Services: see "Ports" in docs/installation.md.
  - ports: [{port: 53, protocol: UDP}, {port: 53, protocol: TCP}]    # DNS
  - ports: [{port: 443}, {port: 6443}]    # the API server
  - to:    # the other replicas
    - podSelector: {matchLabels: *servers}
    ports: [{port: 5022}, {port: 8443}]
  # Active Directory: Kerberos, LDAP and the global catalog of the domain controllers. Remove this if you do not use it.
  - ports: [{port: 88}, {port: 88, protocol: UDP}, {port: 389}, {port: 389, protocol: UDP}, {port: 3268}]
  # Backups, restores and imports. Keep what your store needs.
  - ports: [{port: 443}]     # Amazon S3, Azure, and the providers of workload identities
  - ports: [{port: 9000}]    # your own S3 server: the port of its endpoint
  - to:    # the agent of EKS Pod Identity
    - ipBlock: {cidr: 169.254.170.23/32}
    - ipBlock: {cidr: "fd00:ec2::23/128"}
    ports: [{port: 80}]
  # - ports: [{port: 3128}]    # the port in HTTPS_PROXY
  # - to:    # the node's cloud identity, with all of its rights
  #   - ipBlock: {cidr: 169.254.169.254/32}
  #   ports: [{port: 80}]
