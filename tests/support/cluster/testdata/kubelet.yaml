address: 10.210.0.12
apiVersion: kubelet.config.k8s.io/v1beta1
authentication:
  anonymous:
    enabled: false
  webhook:
    cacheTTL: 1m0s
    enabled: true
  x509:
    clientCAFile: /root-dir/pki/ca.crt
authorization:
  mode: Webhook
cgroupDriver: cgroupfs
cgroupRoot: /kmssql/node2
clusterDNS:
- 10.210.240.10
clusterDomain: cluster.local
containerRuntimeEndpoint: unix:///run/containerd/containerd.sock
enforceNodeAllocatable: []
evictionHard:
  memory.available: 50Mi
  nodefs.available: 200Mi
failCgroupV1: false
failSwapOn: false
imageGCHighThresholdPercent: 100
imageGCLowThresholdPercent: 99
kind: KubeletConfiguration
makeIPTablesUtilChains: false
nodeLeaseDurationSeconds: 20
nodeStatusUpdateFrequency: 4s
oomScoreAdj: 0
resolvConf: /root-dir/etc/resolv.conf
syncFrequency: 10s
tlsCertFile: /root-dir/pki/node2.crt
tlsPrivateKeyFile: /root-dir/pki/node2.key
volumePluginDir: /root-dir/nodes/node2/volume-plugins
volumeStatsAggPeriod: 10s
