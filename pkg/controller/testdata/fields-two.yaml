# Another value for every field of fields-one.yaml.
image: example.com/mssql:2
rollout: {majorVersion: Manual}
imagePullPolicy: IfNotPresent
imagePullSecrets: [{name: registry-two}]
edition: Enterprise
deletionProtection: true
saPasswordSecretRef: {name: sa-two, key: password}
port: 1434
storage: {dataVolumeSize: 20Gi, growth: {maxSize: 200Gi}, storageClassName: two, accessModes: [ReadWriteOncePod], reclaimPolicy: Delete,
  volumes: {log: {size: 2Gi, maxSize: 20Gi, storageClassName: two}, tempdb: {size: 2Gi, maxSize: 20Gi, storageClassName: two}, backup: {size: 2Gi, maxSize: 20Gi, storageClassName: two}}}
mssqlConf: {sqlagent.enabled: "false"}
serverSettings: {max degree of parallelism: 2}
secondaryConnections: ReadOnlyIntent
resources: {limits: {memory: 8Gi}}
timezone: UTC
additionalEnvVars: [{name: TWO, value: "2"}]
nodeSelector: {pool: two}
tolerations: [{key: two, operator: Exists}]
affinity: {nodeAffinity: {preferredDuringSchedulingIgnoredDuringExecution: [{weight: 1, preference: {matchExpressions: [{key: two, operator: Exists}]}}]}}
topologySpreadConstraints: [{maxSkew: 1, topologyKey: two, whenUnsatisfiable: ScheduleAnyway}]
priorityClassName: two
podLabels: {team: two}
podAnnotations: {example.com/note: two}
terminationGracePeriodSeconds: 90
agName: two
clusterType: NONE
contained: true
endpointPort: 5023
replicas:
- {}
- {name: bremen, availabilityMode: AsynchronousCommit, failoverMode: Automatic, readableSecondary: true}
databases: [{name: bills}]
undeclaredDatabases: Join
ignoredDatabases: [extra]
automaticFailover:
  enabled: false
  failoverThresholdSeconds: 15
  healthCheck: Disabled
  healthThreshold: resource
  healthCheckIntervalSeconds: 20
  healthCheckTimeoutSeconds: 30
  healthCheckFailures: 3
  failsafeHoldOffSeconds: 60
  allowDataLoss: true
  forceFailoverGracePeriodSeconds: 60
  maxReplicationLagSeconds: 10
  minTimeBetweenFailoversSeconds: 15
  crashLoopDelaySeconds: 60
  primaryStabilityWindowSeconds: 60
  timing: {profile: Balanced, renewSeconds: 1, authoritySeconds: 7, statementSeconds: 3, leaseSeconds: 20, marginMilliseconds: 2000}
durability: Required
requiredSynchronizedSecondariesToCommit: 2
serverObjects: {logins: Report, jobs: Sync}
relaxAfterSeconds: 30
automaticReseed: true
scaleDown: Allowed
preferredPrimary: shop-2
preferredPrimaries: [shop-2, shop-1]
maxSwitchoverDelaySeconds: 90
preStopFailover: {enabled: false, timeoutSeconds: 60}
listener: {enabled: false, maxLagSeconds: 20, fallback: Primary, name: shop-two, port: 1434, serviceType: NodePort, annotations: {pool: two}, labels: {team: two}, nodePort: 30002, externalTrafficPolicy: Cluster, sessionAffinity: ClientIP, healthCheckNodePort: 30012, loadBalancerSourceRanges: [192.168.0.0/16], loadBalancerClass: example.com/two}
readOnlyListener: {enabled: false, maxLagSeconds: 20, fallback: Primary, name: shop-ro-two, port: 1434, serviceType: NodePort, annotations: {pool: two}, labels: {team: two}, nodePort: 30002, externalTrafficPolicy: Cluster, sessionAffinity: ClientIP, healthCheckNodePort: 30012, loadBalancerSourceRanges: [192.168.0.0/16], loadBalancerClass: example.com/two}
service: {enabled: false, maxLagSeconds: 20, fallback: Primary, name: shop-two, port: 1434, serviceType: NodePort, annotations: {pool: two}, labels: {team: two}, nodePort: 30002, externalTrafficPolicy: Cluster, sessionAffinity: ClientIP, healthCheckNodePort: 30012, loadBalancerSourceRanges: [192.168.0.0/16], loadBalancerClass: example.com/two}
additionalServices: [{name: extra-two, role: Any, port: 1434, serviceType: NodePort, annotations: {pool: two}, labels: {team: two}, nodePort: 30002, externalTrafficPolicy: Cluster, sessionAffinity: ClientIP, healthCheckNodePort: 30012, loadBalancerSourceRanges: [192.168.0.0/16], loadBalancerClass: example.com/two}]
tls: {secretName: tls-two, authoritySecretName: ca-two, dnsNames: [two.example.com]}
productKeySecretRef: {name: two, key: two}
schedulerName: two
runtimeClassName: two
dnsPolicy: None
dnsConfig: {searches: [two]}
hostAliases: [{ip: 10.0.0.1, hostnames: [two]}]
envFrom: [{configMapRef: {name: two}}]
podSecurityContext: {runAsUser: 1002}
securityContext: {runAsGroup: 1002}
serviceAccount: {annotations: {a: two}, labels: {a: two}}
additionalVolumes: [{name: two, emptyDir: {}}]
additionalVolumeMounts: [{name: two, mountPath: /two, subPath: two, readOnly: true}]
sidecars:
  - name: two
    image: two
    command: [two]
    args: [two]
    env: [{name: A, value: two}]
    resources: {limits: {memory: 128Mi}}
    logsMountPath: /logs/two
    volumeMounts: [{name: two, mountPath: /two, subPath: two, readOnly: true}]
deletionProtection: true
backup:
  mode: DiscardLog
  store:
    s3: {bucket: two, endpoint: "https://two.example.com", region: two, prefix: two, addressingStyle: VirtualHost, credentialsSecretRef: {name: two}, caConfigMapRef: {name: two, key: two}}
    azure: {containerURL: "https://two.example.com/sql", prefix: two, credentialsSecretRef: {name: two}, caConfigMapRef: {name: two, key: two}}
  fullSchedule: "0 2 * * 0"
  differentialSchedule: "0 2 * * 1-6"
  logIntervalSeconds: 200
  maxLogBackupsPerDay: 20000
  retentionDays: 2
  keep: {weekly: 2, monthly: 2, yearly: 2}
  excludedDatabases: [two]
  recoveryPublicKey: age1two
  recoveryKeySecretRef: {name: key-two}
  ifArchiveExists: Wait
  encryption: false
  ignoreSourceEncryption: false
  restoreTest: {schedule: "0 2 * * 6", maxSize: 2Gi, storageClassName: two, serviceAccountName: two, physicalOnly: false, timeoutSeconds: 2000}
encryption: {databases: [two], certificateSecretRef: {name: encryption-two}}
healthCheck: Disabled
nodeLoss: {action: Move, afterSeconds: 90}
restartWindow: {schedule: "0 2 * * 6", durationSeconds: 1200}
activeDirectory: {realm: TWO.TEST, shortName: TWO, account: two, keytabSecretRef: {name: keytab-two, key: two}, domainControllers: [two.test]}
monitoringLogin: {name: two, passwordSecretRef: {name: monitoring-two, key: two}}
