apiVersion: kubeproxy.config.k8s.io/v1alpha1
clientConnection:
  kubeconfig: /root-dir/etc/kube-proxy.kubeconfig
clusterCIDR: 10.210.2.0/24
conntrack:
  maxPerCore: 0
  min: 0
  tcpCloseWaitTimeout: 0s
  tcpEstablishedTimeout: 0s
detectLocalMode: ClusterCIDR
hostnameOverride: node2
kind: KubeProxyConfiguration
mode: nftables
nftables:
  minSyncPeriod: 100ms
  syncPeriod: 30s
oomScoreAdj: 0
