# Every field of groups and instances, each with another value than in fields-two.yaml (TestEveryFieldHasAnEffect).
image: example.com/mssql:1
rollout: {majorVersion: Automatic}
imagePullPolicy: Always
imagePullSecrets: [{name: registry-one}]
edition: Developer
deletionProtection: false
acceptEula: "Y"
saPasswordSecretRef: {name: sa-one, key: password}
port: 1433
storage: {dataVolumeSize: 10Gi, growth: {maxSize: 100Gi}, storageClassName: one, accessModes: [ReadWriteOnce], reclaimPolicy: Retain,
  volumes: {log: {size: 1Gi, maxSize: 10Gi, storageClassName: one}, tempdb: {size: 1Gi, maxSize: 10Gi, storageClassName: one}, backup: {size: 1Gi, maxSize: 10Gi, storageClassName: one}}}
mssqlConf: {sqlagent.enabled: "true"}
serverSettings: {max degree of parallelism: 1}
secondaryConnections: All
resources: {limits: {memory: 4Gi}}
timezone: Europe/Berlin
additionalEnvVars: [{name: ONE, value: "1"}]
nodeSelector: {pool: one}
tolerations: [{key: one, operator: Exists}]
affinity: {nodeAffinity: {preferredDuringSchedulingIgnoredDuringExecution: [{weight: 1, preference: {matchExpressions: [{key: one, operator: Exists}]}}]}}
topologySpreadConstraints: [{maxSkew: 1, topologyKey: one, whenUnsatisfiable: ScheduleAnyway}]
priorityClassName: one
podLabels: {team: one}
podAnnotations: {example.com/note: one}
terminationGracePeriodSeconds: 60
agName: one
clusterType: EXTERNAL
contained: false
endpointPort: 5022
replicas:
- {name: berlin, availabilityMode: SynchronousCommit, failoverMode: Automatic, readableSecondary: false}
- {name: hamburg, availabilityMode: SynchronousCommit, failoverMode: Manual, readableSecondary: false}
- {name: munich, availabilityMode: SynchronousCommit, failoverMode: Automatic, readableSecondary: false}
databases: [{name: orders}]
undeclaredDatabases: Report
ignoredDatabases: [scratch]
automaticFailover:
  enabled: true
  failoverThresholdSeconds: 12
  healthCheck: Enabled
  healthThreshold: system
  healthCheckIntervalSeconds: 10
  healthCheckTimeoutSeconds: 15
  healthCheckFailures: 2
  failsafeHoldOffSeconds: 300
  allowDataLoss: false
  forceFailoverGracePeriodSeconds: 300
  maxReplicationLagSeconds: 5
  minTimeBetweenFailoversSeconds: 10
  crashLoopDelaySeconds: 30
  primaryStabilityWindowSeconds: 300
  timing: {profile: Fast, renewSeconds: 2, authoritySeconds: 6, statementSeconds: 2, leaseSeconds: 15, marginMilliseconds: 1500}
durability: Preferred
requiredSynchronizedSecondariesToCommit: 1
serverObjects: {logins: Sync, jobs: Report}
relaxAfterSeconds: 15
automaticReseed: false
scaleDown: Confirmed
preferredPrimary: shop-0
preferredPrimaries: [shop-0, shop-1]
maxSwitchoverDelaySeconds: 60
preStopFailover: {enabled: true, timeoutSeconds: 30}
listener: {enabled: true, maxLagSeconds: 10, fallback: None, name: shop-one, port: 1433, serviceType: LoadBalancer, annotations: {pool: one}, labels: {team: one}, nodePort: 30001, externalTrafficPolicy: Local, sessionAffinity: None, healthCheckNodePort: 30011, loadBalancerSourceRanges: [10.0.0.0/8], loadBalancerClass: example.com/one}
readOnlyListener: {enabled: true, maxLagSeconds: 10, fallback: None, name: shop-ro-one, port: 1433, serviceType: LoadBalancer, annotations: {pool: one}, labels: {team: one}, nodePort: 30001, externalTrafficPolicy: Local, sessionAffinity: None, healthCheckNodePort: 30011, loadBalancerSourceRanges: [10.0.0.0/8], loadBalancerClass: example.com/one}
service: {enabled: true, maxLagSeconds: 10, fallback: None, name: shop-one, port: 1433, serviceType: LoadBalancer, annotations: {pool: one}, labels: {team: one}, nodePort: 30001, externalTrafficPolicy: Local, sessionAffinity: None, healthCheckNodePort: 30011, loadBalancerSourceRanges: [10.0.0.0/8], loadBalancerClass: example.com/one}
additionalServices: [{name: extra-one, role: Primary, port: 1433, serviceType: LoadBalancer, annotations: {pool: one}, labels: {team: one}, nodePort: 30001, externalTrafficPolicy: Local, sessionAffinity: None, healthCheckNodePort: 30011, loadBalancerSourceRanges: [10.0.0.0/8], loadBalancerClass: example.com/one}]
tls: {secretName: tls-one, authoritySecretName: ca-one, dnsNames: [one.example.com]}
productKeySecretRef: {name: one, key: one}
schedulerName: one
runtimeClassName: one
dnsPolicy: ClusterFirst
dnsConfig: {searches: [one]}
hostAliases: [{ip: 10.0.0.1, hostnames: [one]}]
envFrom: [{configMapRef: {name: one}}]
podSecurityContext: {runAsUser: 1001}
securityContext: {runAsGroup: 1001}
serviceAccount: {annotations: {a: one}, labels: {a: one}}
additionalVolumes: [{name: one, emptyDir: {}}]
additionalVolumeMounts: [{name: one, mountPath: /one, subPath: one, readOnly: false}]
sidecars:
  - name: one
    image: one
    command: [one]
    args: [one]
    env: [{name: A, value: one}]
    resources: {limits: {memory: 64Mi}}
    logsMountPath: /logs/one
    volumeMounts: [{name: one, mountPath: /one, subPath: one, readOnly: false}]
deletionProtection: false
backup:
  mode: Managed
  store:
    s3: {bucket: one, endpoint: "https://one.example.com", region: one, prefix: one, addressingStyle: Path, credentialsSecretRef: {name: one}, caConfigMapRef: {name: one, key: one}}
    azure: {containerURL: "https://one.example.com/sql", prefix: one, credentialsSecretRef: {name: one}, caConfigMapRef: {name: one, key: one}}
  fullSchedule: "0 1 * * 0"
  differentialSchedule: "0 1 * * 1-6"
  logIntervalSeconds: 100
  maxLogBackupsPerDay: 10000
  retentionDays: 1
  keep: {weekly: 1, monthly: 1, yearly: 1}
  excludedDatabases: [one]
  recoveryPublicKey: age1one
  recoveryKeySecretRef: {name: key-one}
  ifArchiveExists: StartEmpty
  encryption: true
  ignoreSourceEncryption: true
  restoreTest: {schedule: "0 1 * * 6", maxSize: 1Gi, storageClassName: one, serviceAccountName: one, physicalOnly: true, timeoutSeconds: 1000}
encryption: {databases: [one], certificateSecretRef: {name: encryption-one}}
healthCheck: Enabled
nodeLoss: {action: Wait, afterSeconds: 30}
restartWindow: {schedule: "0 1 * * 6", durationSeconds: 600}
activeDirectory: {realm: ONE.TEST, shortName: ONE, account: one, keytabSecretRef: {name: keytab-one, key: one}, domainControllers: [one.test]}
monitoringLogin: {name: one, passwordSecretRef: {name: monitoring-one, key: one}}
