---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  annotations:
    controller-gen.kubebuilder.io/version: v0.23.0
  name: sqlserveravailabilitygroups.kubectl-mssql.io
spec:
  group: kubectl-mssql.io
  names:
    categories:
    - mssql
    kind: SQLServerAvailabilityGroup
    listKind: SQLServerAvailabilityGroupList
    plural: sqlserveravailabilitygroups
    shortNames:
    - sqlag
    singular: sqlserveravailabilitygroup
  scope: Namespaced
  versions:
  - additionalPrinterColumns:
    - jsonPath: .status.phase
      name: Phase
      type: string
    - jsonPath: .status.primaryReplica
      name: Primary
      type: string
    - jsonPath: .status.readyReplicas
      name: Ready
      type: string
    - jsonPath: .status.safeTargets
      name: Safe
      type: string
    - jsonPath: .status.initializationComplete
      name: Initialized
      priority: 1
      type: boolean
    - jsonPath: .status.reason
      name: Reason
      priority: 1
      type: string
    - jsonPath: .metadata.creationTimestamp
      name: Age
      type: date
    - jsonPath: .status.conditions[?(@.type=="ProblemFound")].message
      name: Problems
      type: string
    - jsonPath: .status.diagnosis.verdict
      name: Verdict
      type: string
    name: v1alpha1
    schema:
      openAPIV3Schema:
        description: |-
          An Always On availability group of SQL Server: the same databases on several servers, one of which accepts
          writes.
        properties:
          apiVersion:
            type: string
          kind:
            type: string
          metadata:
            type: object
          spec:
            description: Desired state of the availability group.
            properties:
              acceptEula:
                description: 'Must be "Y", with the quotes in YAML: you accept Microsoft''s license terms for SQL Server. Without them, YAML reads Y as true, and the API server answers "must be of type string" or "expected string".'
                enum:
                - "Y"
                type: string
              activeDirectory:
                description: 'Preview: lets accounts of a Windows domain log in with Kerberos. A change of realm, account or domainControllers restarts the servers.'
                properties:
                  account:
                    description: Account that has the service principal names, without its domain, for example sqluser.
                    maxLength: 64
                    pattern: ^[A-Za-z0-9_][-A-Za-z0-9_.]*[$]?$
                    type: string
                  domainControllers:
                    description: Host names of the domain controllers to use. If it is not set, the DNS of the pods must have the SRV records of the domain, which hostAliases cannot supply.
                    items:
                      maxLength: 253
                      pattern: ^[A-Za-z0-9][-A-Za-z0-9.]*$
                      type: string
                    maxItems: 16
                    type: array
                  keytabSecretRef:
                    description: Secret and key with a keytab that has AES keys of the account and of its service principal names. A new keytab restarts nothing. No SQLServerLogin or SQLServerDatabase can use any key of this Secret.
                    properties:
                      key:
                        description: Key in the Secret.
                        maxLength: 253
                        minLength: 1
                        type: string
                      name:
                        description: Name of the Secret.
                        maxLength: 253
                        minLength: 1
                        type: string
                    required:
                    - key
                    - name
                    type: object
                  realm:
                    description: DNS name of the domain in capitals, for example CORP.EXAMPLE.COM.
                    maxLength: 253
                    pattern: ^[A-Z0-9][-A-Z0-9.]*$
                    type: string
                  shortName:
                    description: Short (NetBIOS) name of the domain, for example CORP. kubectl mssql check looks up the account under it. If it is not set, the first part of realm is used. A change restarts nothing.
                    maxLength: 15
                    pattern: ^[A-Za-z0-9_][-A-Za-z0-9_]*$
                    type: string
                required:
                - account
                - keytabSecretRef
                - realm
                type: object
              additionalEnvVars:
                description: Additional environment variables of the SQL Server container. Variables that the operator manages are rejected.
                items:
                  properties:
                    name:
                      type: string
                    value:
                      type: string
                    valueFrom:
                      properties:
                        configMapKeyRef:
                          properties:
                            key:
                              type: string
                            name:
                              default: ""
                              type: string
                            optional:
                              type: boolean
                          required:
                          - key
                          type: object
                          x-kubernetes-map-type: atomic
                        fieldRef:
                          properties:
                            apiVersion:
                              type: string
                            fieldPath:
                              type: string
                          required:
                          - fieldPath
                          type: object
                          x-kubernetes-map-type: atomic
                        fileKeyRef:
                          properties:
                            key:
                              type: string
                            optional:
                              default: false
                              type: boolean
                            path:
                              type: string
                            volumeName:
                              type: string
                          required:
                          - key
                          - path
                          - volumeName
                          type: object
                          x-kubernetes-map-type: atomic
                        resourceFieldRef:
                          properties:
                            containerName:
                              type: string
                            divisor:
                              anyOf:
                              - type: integer
                              - type: string
                              pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))))?$
                              x-kubernetes-int-or-string: true
                            resource:
                              type: string
                          required:
                          - resource
                          type: object
                          x-kubernetes-map-type: atomic
                        secretKeyRef:
                          properties:
                            key:
                              type: string
                            name:
                              default: ""
                              type: string
                            optional:
                              type: boolean
                          required:
                          - key
                          type: object
                          x-kubernetes-map-type: atomic
                      type: object
                  required:
                  - name
                  type: object
                maxItems: 64
                type: array
                x-kubernetes-validations:
                - message: 'additionalEnvVars must not set ACCEPT_EULA, MSSQL_SA_PASSWORD, SA_PASSWORD, MSSQL_PID, MSSQL_TCP_PORT or MSSQL_ENABLE_HADR: the operator manages them'
                  rule: self.all(e, !(e.name in ['ACCEPT_EULA','MSSQL_SA_PASSWORD','SA_PASSWORD','MSSQL_PID','MSSQL_TCP_PORT','MSSQL_ENABLE_HADR']))
              additionalServices:
                description: Further Services for clients, for example a load balancer beside the Service inside the cluster. A Service is deleted when its entry is removed.
                items:
                  properties:
                    annotations:
                      additionalProperties:
                        type: string
                      description: Annotations of the Service, for example for a cloud's load balancer.
                      type: object
                    externalTrafficPolicy:
                      description: 'Cluster: every node accepts clients from outside, and their addresses are hidden from SQL Server. Local: only the node with the server does, and addresses are kept, but after a failover clients also wait until the load balancer has found the new node. Has an effect only with serviceType NodePort or LoadBalancer.'
                      enum:
                      - Cluster
                      - Local
                      type: string
                    healthCheckNodePort:
                      description: Port of every node for the load balancer's health check. Kubernetes does not let it change. Has an effect only with serviceType LoadBalancer and externalTrafficPolicy Local.
                      format: int32
                      maximum: 65535
                      minimum: 1
                      type: integer
                    labels:
                      additionalProperties:
                        type: string
                      description: Additional labels of the Service.
                      type: object
                    loadBalancerClass:
                      description: Which load balancer controller serves the Service. If it is not set, the cluster's default does. Kubernetes does not let it change. Has an effect only with serviceType LoadBalancer.
                      maxLength: 253
                      type: string
                    loadBalancerSourceRanges:
                      description: Address ranges, for example 10.0.0.0/8, from which clients can connect through the load balancer, if the cloud supports it. Has an effect only with serviceType LoadBalancer.
                      items:
                        type: string
                      maxItems: 100
                      type: array
                      x-kubernetes-list-type: atomic
                    name:
                      description: Name of the Service.
                      maxLength: 63
                      minLength: 1
                      pattern: ^[a-z]([-a-z0-9]*[a-z0-9])?$
                      type: string
                    nodePort:
                      description: Port of every node that leads to the Service, usually from 30000 to 32767. If it is not set, Kubernetes chooses one. Has an effect only with serviceType NodePort or LoadBalancer.
                      format: int32
                      maximum: 65535
                      minimum: 1
                      type: integer
                    port:
                      description: Port to which clients connect. Default 1433.
                      format: int32
                      maximum: 65535
                      minimum: 1
                      type: integer
                    role:
                      description: 'Primary: the same pods as listener. Secondary: the same pods as readOnlyListener. Any: every server that accepts logins. An instance has one server, to which Primary and Any lead. Default Primary.'
                      enum:
                      - Primary
                      - Secondary
                      - Any
                      type: string
                    serviceType:
                      description: 'Type of the Service: ClusterIP, NodePort or LoadBalancer. Default ClusterIP.'
                      enum:
                      - ClusterIP
                      - NodePort
                      - LoadBalancer
                      type: string
                    sessionAffinity:
                      description: 'ClientIP: the connections of one client go to the same server. None: to any.'
                      enum:
                      - None
                      - ClientIP
                      type: string
                  required:
                  - name
                  type: object
                maxItems: 10
                type: array
                x-kubernetes-list-map-keys:
                - name
                x-kubernetes-list-type: map
              additionalVolumeMounts:
                description: Where the SQL Server container mounts the volumes of additionalVolumes.
                items:
                  properties:
                    mountPath:
                      description: Absolute path in the container. It cannot be inside or above a directory that the operator mounts.
                      maxLength: 255
                      type: string
                      x-kubernetes-validations:
                      - message: mountPath must be an absolute path without a colon, . or .., and without a double or final slash
                        rule: self.matches('^(/[^/:]+)+$') && !self.matches('/[.][.]?(/|$)')
                      - message: mountPath must not overlap /var/opt/mssql, /var/opt/mssql-volumes, /controller, /tmp, /etc/kubectl-mssql or the ServiceAccount token
                        rule: '!self.matches(''^/(var/opt/mssql(-volumes)?|controller|tmp|etc/kubectl-mssql|(var/)?run/secrets/kubernetes[.]io)(/|$)'') && !self.matches(''^/(var|var/opt|etc|(var/)?run(/secrets)?)$'')'
                    name:
                      description: Name of a volume in additionalVolumes.
                      maxLength: 63
                      type: string
                    readOnly:
                      description: Whether the mount is read-only.
                      type: boolean
                    subPath:
                      description: File or directory of the volume to mount instead of all of it. Such a mount does not follow changes of a ConfigMap or Secret.
                      maxLength: 255
                      type: string
                  required:
                  - mountPath
                  - name
                  type: object
                maxItems: 32
                type: array
                x-kubernetes-list-map-keys:
                - mountPath
                x-kubernetes-list-type: map
              additionalVolumes:
                description: Volumes in addition to the operator's, for example for a file share. They cannot use the operator's own Secrets or the volume of a server.
                items:
                  properties:
                    configMap:
                      description: Files from a ConfigMap.
                      properties:
                        defaultMode:
                          format: int32
                          type: integer
                        defaultUser:
                          format: int64
                          type: integer
                        items:
                          items:
                            properties:
                              key:
                                type: string
                              mode:
                                format: int32
                                type: integer
                              path:
                                type: string
                              user:
                                format: int64
                                type: integer
                            required:
                            - key
                            - path
                            type: object
                          type: array
                          x-kubernetes-list-type: atomic
                        name:
                          default: ""
                          type: string
                        optional:
                          type: boolean
                      type: object
                      x-kubernetes-map-type: atomic
                    csi:
                      description: A volume that a CSI driver provides for each pod.
                      properties:
                        driver:
                          type: string
                        fsType:
                          type: string
                        nodePublishSecretRef:
                          properties:
                            name:
                              default: ""
                              type: string
                          type: object
                          x-kubernetes-map-type: atomic
                        readOnly:
                          type: boolean
                        volumeAttributes:
                          additionalProperties:
                            type: string
                          type: object
                      required:
                      - driver
                      type: object
                    emptyDir:
                      description: An empty directory that lives as long as the pod.
                      properties:
                        medium:
                          type: string
                        mode:
                          format: int32
                          type: integer
                        sizeLimit:
                          anyOf:
                          - type: integer
                          - type: string
                          pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))))?$
                          x-kubernetes-int-or-string: true
                      type: object
                    name:
                      description: Name by which additionalVolumeMounts refers to the volume.
                      maxLength: 63
                      pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?$
                      type: string
                      x-kubernetes-validations:
                      - message: 'the operator has a volume of this name: choose another name'
                        rule: '!(self in [''data'',''log'',''backup'',''tempdb'',''controller'',''config'',''sa-password'',''operator-password'',''product-key'',''tls'',''backup-store'',''tmp'',''token''])'
                    persistentVolumeClaim:
                      description: An existing PVC. All replicas of a group mount the same one, so it needs the access mode ReadWriteMany or ReadOnlyMany.
                      properties:
                        claimName:
                          type: string
                        readOnly:
                          type: boolean
                      required:
                      - claimName
                      type: object
                    projected:
                      description: Files from several sources, for example a token for a cloud identity.
                      properties:
                        defaultMode:
                          format: int32
                          type: integer
                        defaultUser:
                          format: int64
                          type: integer
                        sources:
                          items:
                            properties:
                              clusterTrustBundle:
                                properties:
                                  labelSelector:
                                    properties:
                                      matchExpressions:
                                        items:
                                          properties:
                                            key:
                                              type: string
                                            operator:
                                              type: string
                                            values:
                                              items:
                                                type: string
                                              type: array
                                              x-kubernetes-list-type: atomic
                                          required:
                                          - key
                                          - operator
                                          type: object
                                        type: array
                                        x-kubernetes-list-type: atomic
                                      matchLabels:
                                        additionalProperties:
                                          type: string
                                        type: object
                                    type: object
                                    x-kubernetes-map-type: atomic
                                  name:
                                    type: string
                                  optional:
                                    type: boolean
                                  path:
                                    type: string
                                  signerName:
                                    type: string
                                  user:
                                    format: int64
                                    type: integer
                                required:
                                - path
                                type: object
                              configMap:
                                properties:
                                  items:
                                    items:
                                      properties:
                                        key:
                                          type: string
                                        mode:
                                          format: int32
                                          type: integer
                                        path:
                                          type: string
                                        user:
                                          format: int64
                                          type: integer
                                      required:
                                      - key
                                      - path
                                      type: object
                                    type: array
                                    x-kubernetes-list-type: atomic
                                  name:
                                    default: ""
                                    type: string
                                  optional:
                                    type: boolean
                                type: object
                                x-kubernetes-map-type: atomic
                              downwardAPI:
                                properties:
                                  items:
                                    items:
                                      properties:
                                        fieldRef:
                                          properties:
                                            apiVersion:
                                              type: string
                                            fieldPath:
                                              type: string
                                          required:
                                          - fieldPath
                                          type: object
                                          x-kubernetes-map-type: atomic
                                        mode:
                                          format: int32
                                          type: integer
                                        path:
                                          type: string
                                        resourceFieldRef:
                                          properties:
                                            containerName:
                                              type: string
                                            divisor:
                                              anyOf:
                                              - type: integer
                                              - type: string
                                              pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))))?$
                                              x-kubernetes-int-or-string: true
                                            resource:
                                              type: string
                                          required:
                                          - resource
                                          type: object
                                          x-kubernetes-map-type: atomic
                                        user:
                                          format: int64
                                          type: integer
                                      required:
                                      - path
                                      type: object
                                    type: array
                                    x-kubernetes-list-type: atomic
                                type: object
                              podCertificate:
                                properties:
                                  certificateChainPath:
                                    type: string
                                  credentialBundlePath:
                                    type: string
                                  keyPath:
                                    type: string
                                  keyType:
                                    type: string
                                  maxExpirationSeconds:
                                    format: int32
                                    type: integer
                                  signerName:
                                    type: string
                                  user:
                                    format: int64
                                    type: integer
                                  userAnnotations:
                                    additionalProperties:
                                      type: string
                                    type: object
                                required:
                                - keyType
                                - signerName
                                type: object
                              secret:
                                properties:
                                  items:
                                    items:
                                      properties:
                                        key:
                                          type: string
                                        mode:
                                          format: int32
                                          type: integer
                                        path:
                                          type: string
                                        user:
                                          format: int64
                                          type: integer
                                      required:
                                      - key
                                      - path
                                      type: object
                                    type: array
                                    x-kubernetes-list-type: atomic
                                  name:
                                    default: ""
                                    type: string
                                  optional:
                                    type: boolean
                                type: object
                                x-kubernetes-map-type: atomic
                              serviceAccountToken:
                                properties:
                                  audience:
                                    type: string
                                  expirationSeconds:
                                    format: int64
                                    type: integer
                                  path:
                                    type: string
                                  user:
                                    format: int64
                                    type: integer
                                required:
                                - path
                                type: object
                            type: object
                          type: array
                          x-kubernetes-list-type: atomic
                      type: object
                    secret:
                      description: Files from a Secret.
                      properties:
                        defaultMode:
                          format: int32
                          type: integer
                        defaultUser:
                          format: int64
                          type: integer
                        items:
                          items:
                            properties:
                              key:
                                type: string
                              mode:
                                format: int32
                                type: integer
                              path:
                                type: string
                              user:
                                format: int64
                                type: integer
                            required:
                            - key
                            - path
                            type: object
                          type: array
                          x-kubernetes-list-type: atomic
                        optional:
                          type: boolean
                        secretName:
                          type: string
                      type: object
                  required:
                  - name
                  type: object
                  x-kubernetes-validations:
                  - message: an additional volume needs exactly one of configMap, secret, projected, persistentVolumeClaim, emptyDir and csi
                    rule: '[has(self.configMap), has(self.secret), has(self.projected), has(self.persistentVolumeClaim), has(self.emptyDir), has(self.csi)].exists_one(x, x)'
                maxItems: 16
                type: array
                x-kubernetes-list-map-keys:
                - name
                x-kubernetes-list-type: map
              affinity:
                description: Scheduling rules of the pods. If it is not set, the replicas of a group prefer different nodes.
                properties:
                  nodeAffinity:
                    properties:
                      preferredDuringSchedulingIgnoredDuringExecution:
                        items:
                          properties:
                            preference:
                              properties:
                                matchExpressions:
                                  items:
                                    properties:
                                      key:
                                        type: string
                                      operator:
                                        type: string
                                      values:
                                        items:
                                          type: string
                                        type: array
                                        x-kubernetes-list-type: atomic
                                    required:
                                    - key
                                    - operator
                                    type: object
                                  type: array
                                  x-kubernetes-list-type: atomic
                                matchFields:
                                  items:
                                    properties:
                                      key:
                                        type: string
                                      operator:
                                        type: string
                                      values:
                                        items:
                                          type: string
                                        type: array
                                        x-kubernetes-list-type: atomic
                                    required:
                                    - key
                                    - operator
                                    type: object
                                  type: array
                                  x-kubernetes-list-type: atomic
                              type: object
                              x-kubernetes-map-type: atomic
                            weight:
                              format: int32
                              type: integer
                          required:
                          - preference
                          - weight
                          type: object
                        type: array
                        x-kubernetes-list-type: atomic
                      requiredDuringSchedulingIgnoredDuringExecution:
                        properties:
                          nodeSelectorTerms:
                            items:
                              properties:
                                matchExpressions:
                                  items:
                                    properties:
                                      key:
                                        type: string
                                      operator:
                                        type: string
                                      values:
                                        items:
                                          type: string
                                        type: array
                                        x-kubernetes-list-type: atomic
                                    required:
                                    - key
                                    - operator
                                    type: object
                                  type: array
                                  x-kubernetes-list-type: atomic
                                matchFields:
                                  items:
                                    properties:
                                      key:
                                        type: string
                                      operator:
                                        type: string
                                      values:
                                        items:
                                          type: string
                                        type: array
                                        x-kubernetes-list-type: atomic
                                    required:
                                    - key
                                    - operator
                                    type: object
                                  type: array
                                  x-kubernetes-list-type: atomic
                              type: object
                              x-kubernetes-map-type: atomic
                            type: array
                            x-kubernetes-list-type: atomic
                        required:
                        - nodeSelectorTerms
                        type: object
                        x-kubernetes-map-type: atomic
                    type: object
                  podAffinity:
                    properties:
                      preferredDuringSchedulingIgnoredDuringExecution:
                        items:
                          properties:
                            podAffinityTerm:
                              properties:
                                labelSelector:
                                  properties:
                                    matchExpressions:
                                      items:
                                        properties:
                                          key:
                                            type: string
                                          operator:
                                            type: string
                                          values:
                                            items:
                                              type: string
                                            type: array
                                            x-kubernetes-list-type: atomic
                                        required:
                                        - key
                                        - operator
                                        type: object
                                      type: array
                                      x-kubernetes-list-type: atomic
                                    matchLabels:
                                      additionalProperties:
                                        type: string
                                      type: object
                                  type: object
                                  x-kubernetes-map-type: atomic
                                matchLabelKeys:
                                  items:
                                    type: string
                                  type: array
                                  x-kubernetes-list-type: atomic
                                mismatchLabelKeys:
                                  items:
                                    type: string
                                  type: array
                                  x-kubernetes-list-type: atomic
                                namespaceSelector:
                                  properties:
                                    matchExpressions:
                                      items:
                                        properties:
                                          key:
                                            type: string
                                          operator:
                                            type: string
                                          values:
                                            items:
                                              type: string
                                            type: array
                                            x-kubernetes-list-type: atomic
                                        required:
                                        - key
                                        - operator
                                        type: object
                                      type: array
                                      x-kubernetes-list-type: atomic
                                    matchLabels:
                                      additionalProperties:
                                        type: string
                                      type: object
                                  type: object
                                  x-kubernetes-map-type: atomic
                                namespaces:
                                  items:
                                    type: string
                                  type: array
                                  x-kubernetes-list-type: atomic
                                topologyKey:
                                  type: string
                              required:
                              - topologyKey
                              type: object
                            weight:
                              format: int32
                              type: integer
                          required:
                          - podAffinityTerm
                          - weight
                          type: object
                        type: array
                        x-kubernetes-list-type: atomic
                      requiredDuringSchedulingIgnoredDuringExecution:
                        items:
                          properties:
                            labelSelector:
                              properties:
                                matchExpressions:
                                  items:
                                    properties:
                                      key:
                                        type: string
                                      operator:
                                        type: string
                                      values:
                                        items:
                                          type: string
                                        type: array
                                        x-kubernetes-list-type: atomic
                                    required:
                                    - key
                                    - operator
                                    type: object
                                  type: array
                                  x-kubernetes-list-type: atomic
                                matchLabels:
                                  additionalProperties:
                                    type: string
                                  type: object
                              type: object
                              x-kubernetes-map-type: atomic
                            matchLabelKeys:
                              items:
                                type: string
                              type: array
                              x-kubernetes-list-type: atomic
                            mismatchLabelKeys:
                              items:
                                type: string
                              type: array
                              x-kubernetes-list-type: atomic
                            namespaceSelector:
                              properties:
                                matchExpressions:
                                  items:
                                    properties:
                                      key:
                                        type: string
                                      operator:
                                        type: string
                                      values:
                                        items:
                                          type: string
                                        type: array
                                        x-kubernetes-list-type: atomic
                                    required:
                                    - key
                                    - operator
                                    type: object
                                  type: array
                                  x-kubernetes-list-type: atomic
                                matchLabels:
                                  additionalProperties:
                                    type: string
                                  type: object
                              type: object
                              x-kubernetes-map-type: atomic
                            namespaces:
                              items:
                                type: string
                              type: array
                              x-kubernetes-list-type: atomic
                            topologyKey:
                              type: string
                          required:
                          - topologyKey
                          type: object
                        type: array
                        x-kubernetes-list-type: atomic
                    type: object
                  podAntiAffinity:
                    properties:
                      preferredDuringSchedulingIgnoredDuringExecution:
                        items:
                          properties:
                            podAffinityTerm:
                              properties:
                                labelSelector:
                                  properties:
                                    matchExpressions:
                                      items:
                                        properties:
                                          key:
                                            type: string
                                          operator:
                                            type: string
                                          values:
                                            items:
                                              type: string
                                            type: array
                                            x-kubernetes-list-type: atomic
                                        required:
                                        - key
                                        - operator
                                        type: object
                                      type: array
                                      x-kubernetes-list-type: atomic
                                    matchLabels:
                                      additionalProperties:
                                        type: string
                                      type: object
                                  type: object
                                  x-kubernetes-map-type: atomic
                                matchLabelKeys:
                                  items:
                                    type: string
                                  type: array
                                  x-kubernetes-list-type: atomic
                                mismatchLabelKeys:
                                  items:
                                    type: string
                                  type: array
                                  x-kubernetes-list-type: atomic
                                namespaceSelector:
                                  properties:
                                    matchExpressions:
                                      items:
                                        properties:
                                          key:
                                            type: string
                                          operator:
                                            type: string
                                          values:
                                            items:
                                              type: string
                                            type: array
                                            x-kubernetes-list-type: atomic
                                        required:
                                        - key
                                        - operator
                                        type: object
                                      type: array
                                      x-kubernetes-list-type: atomic
                                    matchLabels:
                                      additionalProperties:
                                        type: string
                                      type: object
                                  type: object
                                  x-kubernetes-map-type: atomic
                                namespaces:
                                  items:
                                    type: string
                                  type: array
                                  x-kubernetes-list-type: atomic
                                topologyKey:
                                  type: string
                              required:
                              - topologyKey
                              type: object
                            weight:
                              format: int32
                              type: integer
                          required:
                          - podAffinityTerm
                          - weight
                          type: object
                        type: array
                        x-kubernetes-list-type: atomic
                      requiredDuringSchedulingIgnoredDuringExecution:
                        items:
                          properties:
                            labelSelector:
                              properties:
                                matchExpressions:
                                  items:
                                    properties:
                                      key:
                                        type: string
                                      operator:
                                        type: string
                                      values:
                                        items:
                                          type: string
                                        type: array
                                        x-kubernetes-list-type: atomic
                                    required:
                                    - key
                                    - operator
                                    type: object
                                  type: array
                                  x-kubernetes-list-type: atomic
                                matchLabels:
                                  additionalProperties:
                                    type: string
                                  type: object
                              type: object
                              x-kubernetes-map-type: atomic
                            matchLabelKeys:
                              items:
                                type: string
                              type: array
                              x-kubernetes-list-type: atomic
                            mismatchLabelKeys:
                              items:
                                type: string
                              type: array
                              x-kubernetes-list-type: atomic
                            namespaceSelector:
                              properties:
                                matchExpressions:
                                  items:
                                    properties:
                                      key:
                                        type: string
                                      operator:
                                        type: string
                                      values:
                                        items:
                                          type: string
                                        type: array
                                        x-kubernetes-list-type: atomic
                                    required:
                                    - key
                                    - operator
                                    type: object
                                  type: array
                                  x-kubernetes-list-type: atomic
                                matchLabels:
                                  additionalProperties:
                                    type: string
                                  type: object
                              type: object
                              x-kubernetes-map-type: atomic
                            namespaces:
                              items:
                                type: string
                              type: array
                              x-kubernetes-list-type: atomic
                            topologyKey:
                              type: string
                          required:
                          - topologyKey
                          type: object
                        type: array
                        x-kubernetes-list-type: atomic
                    type: object
                type: object
              agName:
                description: Name of the group in SQL Server. If it is not set, it is the name of this resource with _ instead of -. Immutable.
                maxLength: 128
                pattern: ^[A-Za-z_][A-Za-z0-9_]*$
                type: string
              automaticFailover:
                default: {}
                description: When the operator fails over by itself.
                properties:
                  allowDataLoss:
                    description: Whether the operator can force a failover with data loss by itself, if no replica can be promoted without data loss for forceFailoverGracePeriodSeconds.
                    type: boolean
                  crashLoopDelaySeconds:
                    description: 'Seconds to wait for a primary to restart and take its role again, if its container ends within minTimeBetweenFailoversSeconds after an automatic promotion. Clients cannot write meanwhile. A requested failover and the failover from a lost node never wait. Default 0: another replica is promoted at once.'
                    format: int32
                    maximum: 300
                    minimum: 0
                    type: integer
                  enabled:
                    default: true
                    description: 'Whether the operator fails over by itself. If false, a failover needs a request: kubectl mssql failover NAME.'
                    type: boolean
                  failoverThresholdSeconds:
                    default: 30
                    description: Seconds without a response before the primary is considered down. If the primary does not renew its Lease either, it is considered down as soon as its write lease has expired, which is after about 20 seconds with the timing profile Balanced.
                    format: int32
                    minimum: 10
                    type: integer
                  failsafeHoldOffSeconds:
                    default: 300
                    description: Seconds to delay the failover of a primary that is cut off from the API server but still confirmed alive by its peers.
                    format: int32
                    minimum: 0
                    type: integer
                  forceFailoverGracePeriodSeconds:
                    default: 300
                    description: Seconds without a working primary before the operator forces a failover with data loss. Has an effect only with allowDataLoss.
                    format: int32
                    minimum: 30
                    type: integer
                  healthCheck:
                    description: 'Disabled: failed health checks kill no server; the status still shows their results. A change restarts nothing. Default Enabled.'
                    enum:
                    - Enabled
                    - Disabled
                    type: string
                  healthCheckFailures:
                    default: 2
                    description: Number of consecutive failed health checks after which SQL Server on the primary is killed.
                    format: int32
                    minimum: 1
                    type: integer
                  healthCheckIntervalSeconds:
                    default: 10
                    description: Seconds between two health checks.
                    format: int32
                    minimum: 5
                    type: integer
                  healthCheckTimeoutSeconds:
                    default: 15
                    description: Seconds after which a health check without a result has failed. A healthy server takes about 5 seconds.
                    format: int32
                    minimum: 10
                    type: integer
                  healthThreshold:
                    default: system
                    description: 'Which results of SQL Server''s own health check (sp_server_diagnostics) count as a failure. system: severe errors of the server. resource: also a lack of memory. query_processing: also queries that cannot run. A check without a result counts too, unless SQL Server still responds on its dedicated administrator connection, for example because only worker threads are missing.'
                    enum:
                    - system
                    - resource
                    - query_processing
                    type: string
                  maxReplicationLagSeconds:
                    description: 'Limit for allowDataLoss: the operator does not force a failover to a replica that may lack more than this many seconds of commits, or whose lag is unknown. If it is not set, there is no limit.'
                    format: int32
                    minimum: 1
                    type: integer
                  minTimeBetweenFailoversSeconds:
                    default: 60
                    description: Seconds after a failover during which the operator does not start another one. A lost primary is replaced sooner, once its write lease has expired. One that runs with a damaged database waits out the whole time.
                    format: int32
                    minimum: 0
                    type: integer
                  primaryStabilityWindowSeconds:
                    default: 300
                    description: Seconds that a primary must have been running before the operator moves the role back to a preferred one.
                    format: int32
                    minimum: 0
                    type: integer
                  timing:
                    default: {}
                    description: Timing of the write lease, which makes a primary that is cut off stop accepting writes. It can be lengthened, which replaces the pods one by one, but never shortened again.
                    properties:
                      authoritySeconds:
                        description: Seconds after its last successful Lease renewal during which the primary can still extend its write lease in SQL Server. 5.5 with Balanced, 4 with Fast, 6 with Tolerant.
                        format: int32
                        minimum: 3
                        type: integer
                      leaseSeconds:
                        description: Seconds that the write lease in SQL Server is valid (WRITE_LEASE_VALIDITY). When it expires, the primary stops accepting writes. 15 with Balanced, 10 with Fast, 30 with Tolerant.
                        format: int32
                        minimum: 5
                        type: integer
                      marginMilliseconds:
                        description: Safety margin in milliseconds for clocks that run at different speeds. 1500 with Balanced, 1000 with Fast, 2000 with Tolerant.
                        format: int32
                        minimum: 500
                        type: integer
                      profile:
                        default: Balanced
                        description: 'Preset for the values below. It sets how long a primary must not have responded before another replica can be promoted. Fast: 17 seconds. Balanced: 24 seconds. Tolerant: 41 seconds, for slow networks and API servers.'
                        enum:
                        - Balanced
                        - Fast
                        - Tolerant
                        type: string
                      renewSeconds:
                        description: Seconds between two renewals of the primary's Lease. 2 with Balanced and Tolerant, 1.5 with Fast.
                        format: int32
                        minimum: 1
                        type: integer
                      statementSeconds:
                        description: Seconds that a statement to SQL Server can take. 2 with Balanced and Fast, 3 with Tolerant.
                        format: int32
                        minimum: 1
                        type: integer
                    type: object
                    x-kubernetes-validations:
                    - message: 'timing can only be lengthened: authoritySeconds, or the profile''s value for it, must not decrease'
                      rule: 'self == oldSelf || (has(self.authoritySeconds) ? self.authoritySeconds * 1000 : {''Fast'': 4000, ''Balanced'': 5500, ''Tolerant'': 6000}[self.profile]) >= (has(oldSelf.authoritySeconds) ? oldSelf.authoritySeconds * 1000 : {''Fast'': 4000, ''Balanced'': 5500, ''Tolerant'': 6000}[oldSelf.profile])'
                    - message: 'timing can only be lengthened: statementSeconds, or the profile''s value for it, must not decrease'
                      rule: 'self == oldSelf || (has(self.statementSeconds) ? self.statementSeconds : {''Fast'': 2, ''Balanced'': 2, ''Tolerant'': 3}[self.profile]) >= (has(oldSelf.statementSeconds) ? oldSelf.statementSeconds : {''Fast'': 2, ''Balanced'': 2, ''Tolerant'': 3}[oldSelf.profile])'
                    - message: 'timing can only be lengthened: leaseSeconds, or the profile''s value for it, must not decrease'
                      rule: 'self == oldSelf || (has(self.leaseSeconds) ? self.leaseSeconds : {''Fast'': 10, ''Balanced'': 15, ''Tolerant'': 30}[self.profile]) >= (has(oldSelf.leaseSeconds) ? oldSelf.leaseSeconds : {''Fast'': 10, ''Balanced'': 15, ''Tolerant'': 30}[oldSelf.profile])'
                    - message: 'timing can only be lengthened: marginMilliseconds, or the profile''s value for it, must not decrease'
                      rule: 'self == oldSelf || (has(self.marginMilliseconds) ? self.marginMilliseconds : {''Fast'': 1000, ''Balanced'': 1500, ''Tolerant'': 2000}[self.profile]) >= (has(oldSelf.marginMilliseconds) ? oldSelf.marginMilliseconds : {''Fast'': 1000, ''Balanced'': 1500, ''Tolerant'': 2000}[oldSelf.profile])'
                    - message: 'raise authoritySeconds too: it must be at least twice renewSeconds plus 1.5 seconds (1 with Fast)'
                      rule: 'self == oldSelf || (has(self.authoritySeconds) ? self.authoritySeconds * 1000 : {''Fast'': 4000, ''Balanced'': 5500, ''Tolerant'': 6000}[self.profile]) >= (has(self.renewSeconds) ? self.renewSeconds * 2000 : self.profile == ''Fast'' ? 3000 : 4000) + (has(self.renewSeconds) && self.renewSeconds == 1 ? 750 : self.profile == ''Fast'' ? 1000 : 1500)'
                    - message: 'raise leaseSeconds too: it must be at least three times renewSeconds'
                      rule: 'self == oldSelf || (has(self.leaseSeconds) ? self.leaseSeconds : {''Fast'': 10, ''Balanced'': 15, ''Tolerant'': 30}[self.profile]) >= (has(self.renewSeconds) ? self.renewSeconds * 3 : self.profile == ''Fast'' ? 5 : 6)'
                    - message: 'raise marginMilliseconds too: it must be at least 40 for each second of authoritySeconds, statementSeconds and leaseSeconds'
                      rule: 'self == oldSelf || (has(self.marginMilliseconds) ? self.marginMilliseconds : {''Fast'': 1000, ''Balanced'': 1500, ''Tolerant'': 2000}[self.profile]) * 25 >= (has(self.authoritySeconds) ? self.authoritySeconds * 1000 : {''Fast'': 4000, ''Balanced'': 5500, ''Tolerant'': 6000}[self.profile]) + 1000 * ((has(self.statementSeconds) ? self.statementSeconds : {''Fast'': 2, ''Balanced'': 2, ''Tolerant'': 3}[self.profile]) + (has(self.leaseSeconds) ? self.leaseSeconds : {''Fast'': 10, ''Balanced'': 15, ''Tolerant'': 30}[self.profile]))'
                    - message: marginMilliseconds can be raised to 10000 at most, because a longer failover wait cannot be undone
                      rule: self == oldSelf || !has(self.marginMilliseconds) || self.marginMilliseconds <= 10000
                    - message: leaseSeconds must be at least three times renewSeconds
                      rule: '!has(self.leaseSeconds) || !has(self.renewSeconds) || self.leaseSeconds >= 3 * self.renewSeconds'
                    - message: authoritySeconds must be at least twice renewSeconds
                      rule: '!has(self.authoritySeconds) || !has(self.renewSeconds) || self.authoritySeconds >= 2 * self.renewSeconds'
                type: object
              automaticReseed:
                description: Whether the operator can drop the databases of a replica and seed them again from the primary, if every other way to bring the replica back has failed. It never drops databases that may have commits which a forced failover lost.
                type: boolean
              backup:
                description: Backups of the databases. If it is not set, the operator takes none, and only watches those of other software.
                properties:
                  differentialSchedule:
                    description: 'When differential backups are taken: a cron expression with five fields in the servers'' time zone, or Never. Default "0 1 * * 1-6".'
                    maxLength: 128
                    type: string
                  encryption:
                    description: Whether SQL Server encrypts each backup with AES-256. That begins once the recovery key is saved, and a new server takes no backups until then. Express and Web cannot do it. Default false.
                    type: boolean
                  excludedDatabases:
                    description: Databases that are not backed up. The backups that they already have are kept.
                    items:
                      maxLength: 128
                      minLength: 1
                      type: string
                    maxItems: 200
                    type: array
                    x-kubernetes-list-type: set
                  fullSchedule:
                    description: 'When full backups are taken: a cron expression with five fields in the servers'' time zone, or Never. A database without a full backup gets one at once. Default "0 1 * * 0".'
                    maxLength: 128
                    type: string
                  ifArchiveExists:
                    description: 'What a new server does if the store has backups of a server with the same namespace and name. Restore: it restores them, so the manifest that created a server also recovers it after a disaster. Wait: it accepts no clients until this field is changed. StartEmpty: it starts empty. The field acts once, on empty volumes, and not if restoreFrom is set. Default Wait.'
                    enum:
                    - Restore
                    - Wait
                    - StartEmpty
                    type: string
                  ignoreSourceEncryption:
                    description: Whether a server that was recovered from encrypted backups stops encrypting. Without it, such a server encrypts its backups even if encryption is false. Default false.
                    type: boolean
                  keep:
                    description: Full backups that are kept beyond retentionDays, without the logs between them.
                    properties:
                      monthly:
                        description: Months for which the first full backup of each month is kept. Default 0.
                        format: int32
                        maximum: 360
                        minimum: 0
                        type: integer
                      weekly:
                        description: Weeks for which the first full backup of each week is kept. Weeks begin on Monday. Default 0.
                        format: int32
                        maximum: 520
                        minimum: 0
                        type: integer
                      yearly:
                        description: Years for which the first full backup of each year is kept. Default 0.
                        format: int32
                        maximum: 100
                        minimum: 0
                        type: integer
                    type: object
                  logIntervalSeconds:
                    description: Seconds between two backups of a transaction log. About this much can be lost with the whole cluster. Default 300.
                    format: int32
                    maximum: 3600
                    minimum: 30
                    type: integer
                  maxLogBackupsPerDay:
                    description: Most log backups that one server takes in a day. Above that, the interval stretches. Default 60000.
                    format: int32
                    maximum: 250000
                    minimum: 10000
                    type: integer
                  mode:
                    description: 'Who takes the backups. Managed: the operator backs up to the store. External: other software takes them, and the operator only watches. DiscardLog: the operator discards the transaction log, and nothing can be restored. Default Managed.'
                    enum:
                    - Managed
                    - External
                    - DiscardLog
                    type: string
                  recoveryKeySecretRef:
                    description: Secret of your own that has the recovery key in its entry "key". It takes the place of the Secret <name>-recovery, and counts as saved outside the cluster.
                    properties:
                      name:
                        description: Name of the Secret.
                        maxLength: 253
                        minLength: 1
                        type: string
                    required:
                    - name
                    type: object
                  recoveryPublicKey:
                    description: Public half of a recovery key of your own, as age-keygen prints it. Logins, jobs and certificates in the store are encrypted for it. If it is not set, the operator creates a key in the Secret <name>-recovery.
                    pattern: ^age1[02-9ac-hj-np-z]{58}$
                    type: string
                  restoreTest:
                    description: Regular proof that the backups can be restored, on a temporary server.
                    properties:
                      maxSize:
                        anyOf:
                        - type: integer
                        - type: string
                        description: Total size of the databases that one test restores. Those that are unproven for longest go first. Default 100Gi.
                        pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))))?$
                        x-kubernetes-int-or-string: true
                      physicalOnly:
                        description: Whether DBCC CHECKDB runs with PHYSICAL_ONLY, which is several times faster and leaves out the logical checks. Default false.
                        type: boolean
                      schedule:
                        description: 'When the test runs: a cron expression with five fields in the servers'' time zone, or Never. Default "0 4 * * 0".'
                        maxLength: 128
                        type: string
                      serviceAccountName:
                        description: 'Name of the ServiceAccount that the operator creates for each test, so that a cloud identity can trust it in advance. It must end with -restore-test. Default: NAME-test-HASH-mssql, which changes when the resource is created again.'
                        maxLength: 63
                        pattern: ^[a-z0-9][-a-z0-9]*-restore-test$
                        type: string
                      storageClassName:
                        description: 'StorageClass of the temporary server''s volume. Default: that of the servers.'
                        maxLength: 253
                        type: string
                      timeoutSeconds:
                        description: Seconds after which a test counts as failed. By default it fails after 14400 seconds without progress.
                        format: int32
                        maximum: 604800
                        minimum: 60
                        type: integer
                    type: object
                  retentionDays:
                    description: Days back to which every moment can be restored. Backups that no such restore needs are deleted. Default 30.
                    format: int32
                    maximum: 3650
                    minimum: 1
                    type: integer
                  store:
                    description: Object store that keeps the backups.
                    properties:
                      azure:
                        description: Azure Blob Storage.
                        properties:
                          caConfigMapRef:
                            description: ConfigMap with the CA certificate of the store, if no public CA has signed the store's certificate.
                            properties:
                              key:
                                description: Key in the ConfigMap. Default ca.crt.
                                maxLength: 253
                                type: string
                              name:
                                description: Name of the ConfigMap.
                                maxLength: 253
                                minLength: 1
                                type: string
                            required:
                            - name
                            type: object
                          containerURL:
                            description: URL of the container without a token, for example https://account.blob.core.windows.net/sql. The container must exist.
                            maxLength: 253
                            pattern: ^https?://[^/?#@\s]+/[^?#\s]+$
                            type: string
                          credentialsSecretRef:
                            description: Secret with the key AZURE_STORAGE_SAS_TOKEN. If it is not set, the pods' cloud identity is used.
                            properties:
                              name:
                                description: Name of the Secret.
                                maxLength: 253
                                minLength: 1
                                type: string
                            required:
                            - name
                            type: object
                          prefix:
                            description: Folder in the container. Several servers can share one.
                            maxLength: 64
                            pattern: ^[A-Za-z0-9/_.-]*$
                            type: string
                        required:
                        - containerURL
                        type: object
                      s3:
                        description: Amazon S3, or a store that is compatible with it.
                        properties:
                          addressingStyle:
                            description: 'How the bucket is addressed. Path: in the path of the URL. VirtualHost: in the host name. Auto: VirtualHost for Amazon S3, and Path for other stores. Default Auto.'
                            enum:
                            - Auto
                            - Path
                            - VirtualHost
                            type: string
                          bucket:
                            description: Name of the bucket. It must exist.
                            pattern: ^[a-z0-9][a-z0-9.-]{1,61}[a-z0-9]$
                            type: string
                          caConfigMapRef:
                            description: ConfigMap with the CA certificate of the store, if no public CA has signed the store's certificate.
                            properties:
                              key:
                                description: Key in the ConfigMap. Default ca.crt.
                                maxLength: 253
                                type: string
                              name:
                                description: Name of the ConfigMap.
                                maxLength: 253
                                minLength: 1
                                type: string
                            required:
                            - name
                            type: object
                          credentialsSecretRef:
                            description: Secret with the keys AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY. If it is not set, the pods' cloud identity is used.
                            properties:
                              name:
                                description: Name of the Secret.
                                maxLength: 253
                                minLength: 1
                                type: string
                            required:
                            - name
                            type: object
                          endpoint:
                            description: URL of the store without a path, for example https://s3.example.com:9000. If it is not set, the store is Amazon S3.
                            maxLength: 253
                            pattern: ^https?://[^/?#@\s]+/?$
                            type: string
                          prefix:
                            description: Folder in the bucket. Several servers can share one.
                            maxLength: 64
                            pattern: ^[A-Za-z0-9/_.-]*$
                            type: string
                          region:
                            description: Region of the bucket. If it is not set, the store is asked for it.
                            maxLength: 63
                            pattern: ^[A-Za-z0-9_-]+$
                            type: string
                        required:
                        - bucket
                        type: object
                    type: object
                    x-kubernetes-validations:
                    - message: a store must have exactly one of s3 and azure
                      rule: has(self.s3) != has(self.azure)
                type: object
                x-kubernetes-validations:
                - message: backup.store is required, unless backup.mode is External or DiscardLog
                  rule: (has(self.mode) && self.mode != 'Managed') || has(self.store)
                - message: backup.store must not be set when backup.mode is External or DiscardLog
                  rule: '!has(self.mode) || self.mode == ''Managed'' || !has(self.store)'
                - message: 'backup.encryption needs backup.store: the operator encrypts only its own backups'
                  rule: '!has(self.encryption) || !self.encryption || has(self.store)'
              clusterType:
                default: EXTERNAL
                description: 'EXTERNAL: the operator fails the group over. NONE: there is no automatic failover, for a group that only distributes reads. Immutable.'
                enum:
                - EXTERNAL
                - NONE
                type: string
              contained:
                description: Whether the group has its own master and msdb, so that SQL Server itself replicates the logins and jobs in them. Needs SQL Server 2022 or later. Immutable.
                type: boolean
              databases:
                description: Databases of the group. The operator creates the ones that do not exist and copies them to every replica.
                items:
                  properties:
                    name:
                      description: Name of the database.
                      maxLength: 128
                      minLength: 1
                      type: string
                      x-kubernetes-validations:
                      - message: system databases cannot be in an availability group
                        rule: '!(self.lowerAscii() in [''master'',''model'',''msdb'',''tempdb''])'
                  required:
                  - name
                  type: object
                maxItems: 100
                type: array
                x-kubernetes-list-map-keys:
                - name
                x-kubernetes-list-type: map
                x-kubernetes-validations:
                - message: 'two names of databases differ only in case: SQL Server treats them as the same name'
                  rule: self.map(d, d.name.lowerAscii()).all(n, self.exists_one(d, d.name.lowerAscii() == n))
              deletionProtection:
                description: Whether the API server refuses to delete this resource. It can still be deleted with its namespace or its CRD. While it is true, no database or login is dropped with its object.
                type: boolean
              dnsConfig:
                description: Name servers, search domains and resolver options of the pods, in addition to those of dnsPolicy.
                properties:
                  nameservers:
                    items:
                      type: string
                    type: array
                    x-kubernetes-list-type: atomic
                  options:
                    items:
                      properties:
                        name:
                          type: string
                        value:
                          type: string
                      type: object
                    type: array
                    x-kubernetes-list-type: atomic
                  searches:
                    items:
                      type: string
                    type: array
                    x-kubernetes-list-type: atomic
                type: object
              dnsPolicy:
                description: 'How the pods resolve names: ClusterFirst, Default or None. If it is not set, ClusterFirst applies. The replicas of a group must be able to resolve the names of the cluster.'
                enum:
                - ClusterFirst
                - Default
                - None
                type: string
              durability:
                default: Preferred
                description: 'What happens when too few synchronous secondaries are available. Preferred: after relaxAfterSeconds, commits wait for fewer of them. Required: commits wait until enough are back.'
                enum:
                - Preferred
                - Required
                type: string
              edition:
                default: Developer
                description: Edition of SQL Server. Standard, Enterprise, EnterpriseCore and Web need a license from Microsoft. Immutable.
                enum:
                - Developer
                - Express
                - Standard
                - Enterprise
                - EnterpriseCore
                - Evaluation
                - Web
                - StandardDeveloper
                - EnterpriseDeveloper
                type: string
              encryption:
                description: Transparent data encryption of databases. Express and Web do not have it.
                properties:
                  certificateSecretRef:
                    description: Secret with a certificate of your own, as BACKUP CERTIFICATE writes it, in the keys certificate, privateKey and password. Another certificate in it replaces the present one. If it is not set, the operator creates one, which needs backup.store.
                    properties:
                      name:
                        description: Name of the Secret.
                        maxLength: 253
                        minLength: 1
                        type: string
                    required:
                    - name
                    type: object
                  databases:
                    description: Databases that get TDE. A name can end with *, which matches any rest. Removing a name decrypts nothing.
                    items:
                      maxLength: 128
                      minLength: 1
                      type: string
                    maxItems: 200
                    type: array
                    x-kubernetes-list-type: set
                type: object
              endpointPort:
                default: 5022
                description: Port on which the replicas connect to each other. Immutable.
                format: int32
                maximum: 65535
                minimum: 1
                type: integer
              envFrom:
                description: ConfigMaps and Secrets whose keys become environment variables of SQL Server. The instance manager does not use them. Variables that the operator sets and those of additionalEnvVars win. SQL Server gets changed values when its pod restarts.
                items:
                  properties:
                    configMapRef:
                      properties:
                        name:
                          default: ""
                          type: string
                        optional:
                          type: boolean
                      type: object
                      x-kubernetes-map-type: atomic
                    prefix:
                      type: string
                    secretRef:
                      properties:
                        name:
                          default: ""
                          type: string
                        optional:
                          type: boolean
                      type: object
                      x-kubernetes-map-type: atomic
                  type: object
                maxItems: 16
                type: array
                x-kubernetes-validations:
                - message: each entry of envFrom needs either configMapRef or secretRef
                  rule: self.all(e, has(e.configMapRef) != has(e.secretRef))
              hostAliases:
                description: Additional entries in /etc/hosts of the pods.
                items:
                  properties:
                    hostnames:
                      items:
                        type: string
                      type: array
                      x-kubernetes-list-type: atomic
                    ip:
                      type: string
                  required:
                  - ip
                  type: object
                maxItems: 64
                type: array
              ignoredDatabases:
                description: 'Databases that belong on one server only: names, or beginnings of names followed by *. They are neither reported nor added. Upper and lower case are the same.'
                items:
                  maxLength: 129
                  minLength: 1
                  type: string
                maxItems: 50
                type: array
                x-kubernetes-list-type: set
              image:
                default: mcr.microsoft.com/mssql/server:2025-CU11-ubuntu-24.04
                description: Container image of SQL Server, as Microsoft publishes it. The default is stored when the resource is created, so an upgrade of the operator does not change it.
                minLength: 1
                type: string
              imagePullPolicy:
                description: 'When the node pulls the SQL Server image: Always, IfNotPresent or Never. A change applies to new pods.'
                type: string
              imagePullSecrets:
                description: Secrets with registry credentials for the SQL Server image and the operator's image. A change applies to new pods.
                items:
                  properties:
                    name:
                      default: ""
                      type: string
                  type: object
                  x-kubernetes-map-type: atomic
                type: array
              listener:
                default: {}
                description: Service that routes to the primary. Its name is <group>-rw unless you set another one.
                properties:
                  annotations:
                    additionalProperties:
                      type: string
                    description: Annotations of the Service, for example for a cloud's load balancer.
                    type: object
                  enabled:
                    description: 'Only for readOnlyListener: whether the Service exists. Default true.'
                    type: boolean
                  externalTrafficPolicy:
                    description: 'Cluster: every node accepts clients from outside, and their addresses are hidden from SQL Server. Local: only the node with the server does, and addresses are kept, but after a failover clients also wait until the load balancer has found the new node. Has an effect only with serviceType NodePort or LoadBalancer.'
                    enum:
                    - Cluster
                    - Local
                    type: string
                  fallback:
                    description: 'Only for readOnlyListener: where readers go when no secondary can serve them. Primary: to the primary. None: nowhere. Default Primary.'
                    enum:
                    - Primary
                    - None
                    type: string
                  healthCheckNodePort:
                    description: Port of every node for the load balancer's health check. Kubernetes does not let it change. Has an effect only with serviceType LoadBalancer and externalTrafficPolicy Local.
                    format: int32
                    maximum: 65535
                    minimum: 1
                    type: integer
                  labels:
                    additionalProperties:
                      type: string
                    description: Additional labels of the Service.
                    type: object
                  loadBalancerClass:
                    description: Which load balancer controller serves the Service. If it is not set, the cluster's default does. Kubernetes does not let it change. Has an effect only with serviceType LoadBalancer.
                    maxLength: 253
                    type: string
                  loadBalancerSourceRanges:
                    description: Address ranges, for example 10.0.0.0/8, from which clients can connect through the load balancer, if the cloud supports it. Has an effect only with serviceType LoadBalancer.
                    items:
                      type: string
                    maxItems: 100
                    type: array
                    x-kubernetes-list-type: atomic
                  maxLagSeconds:
                    description: 'Only for readOnlyListener: seconds that a secondary can be behind the primary and still serve readers. If it is not set, there is no limit.'
                    format: int32
                    minimum: 1
                    type: integer
                  name:
                    description: Name of the Service.
                    maxLength: 63
                    type: string
                  nodePort:
                    description: Port of every node that leads to the Service, usually from 30000 to 32767. If it is not set, Kubernetes chooses one. Has an effect only with serviceType NodePort or LoadBalancer.
                    format: int32
                    maximum: 65535
                    minimum: 1
                    type: integer
                  port:
                    default: 1433
                    description: Port to which clients connect.
                    format: int32
                    maximum: 65535
                    minimum: 1
                    type: integer
                  serviceType:
                    default: ClusterIP
                    description: 'Type of the Service. ClusterIP: clients inside the cluster. NodePort: also through a port of every node. LoadBalancer: also through a load balancer.'
                    enum:
                    - ClusterIP
                    - NodePort
                    - LoadBalancer
                    type: string
                  sessionAffinity:
                    description: 'ClientIP: the connections of one client go to the same server. None: to any.'
                    enum:
                    - None
                    - ClientIP
                    type: string
                type: object
                x-kubernetes-validations:
                - message: enabled, maxLagSeconds and fallback belong to readOnlyListener
                  rule: '!has(self.enabled) && !has(self.maxLagSeconds) && !has(self.fallback)'
              maxSwitchoverDelaySeconds:
                default: 60
                description: Seconds that a switchover can take. After it, the switchover is aborted.
                format: int32
                minimum: 10
                type: integer
              monitoringLogin:
                description: Login for monitoring tools. It sees all queries and definitions, and no table. A change restarts nothing, and the login is dropped when the field is removed.
                properties:
                  name:
                    default: monitoring
                    description: Name of the login. An existing login of that name is never taken over.
                    maxLength: 128
                    pattern: ^[A-Za-z][-A-Za-z0-9_.]*$
                    type: string
                  passwordSecretRef:
                    description: Secret and key with the password. No SQLServerLogin or SQLServerDatabase can use any key of this Secret.
                    properties:
                      key:
                        description: Key in the Secret.
                        maxLength: 253
                        minLength: 1
                        type: string
                      name:
                        description: Name of the Secret.
                        maxLength: 253
                        minLength: 1
                        type: string
                    required:
                    - key
                    - name
                    type: object
                required:
                - passwordSecretRef
                type: object
              mssqlConf:
                additionalProperties:
                  type: string
                description: 'Settings for SQL Server''s configuration file mssql.conf, written as "section.key": "value", for example "memory.memorylimitmb": "4096". A change restarts the servers. Settings that the operator manages are rejected. "network.forceencryption" is "1" by default.'
                maxProperties: 64
                type: object
                x-kubernetes-validations:
                - message: mssqlConf keys have the form section.key
                  rule: self.all(k, k.matches('^[a-z]+[.][A-Za-z0-9_]+$'))
                - message: 'mssqlConf must not set hadr.hadrenabled, network.tcpport, network.tlscert, network.tlskey or eula.accepteula: the operator manages them'
                  rule: self.all(k, !(k in ['hadr.hadrenabled','network.tcpport','network.tlscert','network.tlskey','EULA.accepteula','eula.accepteula']))
              nodeSelector:
                additionalProperties:
                  type: string
                description: Labels that a node must have to run the pods. The operator adds kubernetes.io/arch=amd64 unless you set another value for it.
                type: object
              podAnnotations:
                additionalProperties:
                  type: string
                description: Additional annotations of the pods. A change applies to new pods; one for autoscalers also to running pods.
                type: object
              podLabels:
                additionalProperties:
                  type: string
                description: Additional labels of the pods. A change applies to new pods.
                type: object
              podSecurityContext:
                description: 'Security settings of the pods. Each field that you set replaces the operator''s: user and fsGroup 10001, and the seccomp profile RuntimeDefault. On OpenShift, the platform chooses user and fsGroup unless you set runAsUser.'
                properties:
                  appArmorProfile:
                    properties:
                      localhostProfile:
                        type: string
                      type:
                        type: string
                    required:
                    - type
                    type: object
                  fsGroup:
                    format: int64
                    type: integer
                  fsGroupChangePolicy:
                    type: string
                  runAsGroup:
                    format: int64
                    type: integer
                  runAsNonRoot:
                    type: boolean
                  runAsUser:
                    format: int64
                    type: integer
                  seLinuxChangePolicy:
                    type: string
                  seLinuxOptions:
                    properties:
                      level:
                        type: string
                      role:
                        type: string
                      type:
                        type: string
                      user:
                        type: string
                    type: object
                  seccompProfile:
                    properties:
                      localhostProfile:
                        type: string
                      type:
                        type: string
                    required:
                    - type
                    type: object
                  supplementalGroups:
                    items:
                      format: int64
                      type: integer
                    type: array
                    x-kubernetes-list-type: atomic
                  supplementalGroupsPolicy:
                    type: string
                  sysctls:
                    items:
                      properties:
                        name:
                          type: string
                        value:
                          type: string
                      required:
                      - name
                      - value
                      type: object
                    type: array
                    x-kubernetes-list-type: atomic
                  windowsOptions:
                    properties:
                      gmsaCredentialSpec:
                        type: string
                      gmsaCredentialSpecName:
                        type: string
                      hostProcess:
                        type: boolean
                      runAsUserName:
                        type: string
                    type: object
                type: object
                x-kubernetes-validations:
                - message: 'podSecurityContext must not ask for privileges: SQL Server does not need to run as root'
                  rule: (!has(self.runAsUser) || self.runAsUser > 0) && (!has(self.runAsNonRoot) || self.runAsNonRoot)
                - message: 'podSecurityContext must not ask for privileges: SQL Server needs no Unconfined profile and no windowsOptions'
                  rule: (!has(self.seccompProfile) || self.seccompProfile.type != 'Unconfined') && (!has(self.appArmorProfile) || self.appArmorProfile.type != 'Unconfined') && !has(self.windowsOptions)
                - message: 'podSecurityContext must not ask for privileges: seLinuxOptions can only set level, and the type container_t or container_kvm_t'
                  rule: '!has(self.seLinuxOptions) || (!has(self.seLinuxOptions.user) && !has(self.seLinuxOptions.role) && (!has(self.seLinuxOptions.type) || self.seLinuxOptions.type == ''container_t'' || self.seLinuxOptions.type == ''container_kvm_t''))'
              port:
                default: 1433
                description: Port on which SQL Server accepts client connections inside the pod. Immutable.
                format: int32
                maximum: 65535
                minimum: 1
                type: integer
              preStopFailover:
                default: {}
                description: What happens when the primary's pod is told to stop, for example by a node drain.
                properties:
                  enabled:
                    default: true
                    description: Whether another replica becomes the primary before the primary's pod stops. If false, clients cannot write until the operator has noticed the stop and failed over.
                    type: boolean
                  timeoutSeconds:
                    default: 30
                    description: Seconds that this switchover can take. After it, SQL Server stops anyway.
                    format: int32
                    minimum: 5
                    type: integer
                type: object
              preferredPrimaries:
                description: Like preferredPrimary, with several replicas, most preferred first. The role belongs to the first one that can take it without data loss.
                items:
                  maxLength: 15
                  type: string
                maxItems: 9
                type: array
                x-kubernetes-list-type: atomic
              preferredPrimary:
                description: Replica that should be the primary, by its pod name, for example demo-0. The operator moves the role back to it when that needs no data loss. If it is not set, the role stays where it is.
                type: string
              priorityClassName:
                description: PriorityClass of the pods.
                type: string
              productKeySecretRef:
                description: Secret and key with a product key, which SQL Server gets instead of the name of the edition. Set edition to the edition of the key. SQL Server gets a changed key when its pod restarts.
                properties:
                  key:
                    description: Key in the Secret.
                    maxLength: 253
                    minLength: 1
                    type: string
                  name:
                    description: Name of the Secret.
                    maxLength: 253
                    minLength: 1
                    type: string
                required:
                - key
                - name
                type: object
              readOnlyListener:
                default: {}
                description: Service that routes to the secondaries with readableSecondary whose databases receive the primary's changes. Its name is <group>-ro unless you set another one.
                properties:
                  annotations:
                    additionalProperties:
                      type: string
                    description: Annotations of the Service, for example for a cloud's load balancer.
                    type: object
                  enabled:
                    description: 'Only for readOnlyListener: whether the Service exists. Default true.'
                    type: boolean
                  externalTrafficPolicy:
                    description: 'Cluster: every node accepts clients from outside, and their addresses are hidden from SQL Server. Local: only the node with the server does, and addresses are kept, but after a failover clients also wait until the load balancer has found the new node. Has an effect only with serviceType NodePort or LoadBalancer.'
                    enum:
                    - Cluster
                    - Local
                    type: string
                  fallback:
                    description: 'Only for readOnlyListener: where readers go when no secondary can serve them. Primary: to the primary. None: nowhere. Default Primary.'
                    enum:
                    - Primary
                    - None
                    type: string
                  healthCheckNodePort:
                    description: Port of every node for the load balancer's health check. Kubernetes does not let it change. Has an effect only with serviceType LoadBalancer and externalTrafficPolicy Local.
                    format: int32
                    maximum: 65535
                    minimum: 1
                    type: integer
                  labels:
                    additionalProperties:
                      type: string
                    description: Additional labels of the Service.
                    type: object
                  loadBalancerClass:
                    description: Which load balancer controller serves the Service. If it is not set, the cluster's default does. Kubernetes does not let it change. Has an effect only with serviceType LoadBalancer.
                    maxLength: 253
                    type: string
                  loadBalancerSourceRanges:
                    description: Address ranges, for example 10.0.0.0/8, from which clients can connect through the load balancer, if the cloud supports it. Has an effect only with serviceType LoadBalancer.
                    items:
                      type: string
                    maxItems: 100
                    type: array
                    x-kubernetes-list-type: atomic
                  maxLagSeconds:
                    description: 'Only for readOnlyListener: seconds that a secondary can be behind the primary and still serve readers. If it is not set, there is no limit.'
                    format: int32
                    minimum: 1
                    type: integer
                  name:
                    description: Name of the Service.
                    maxLength: 63
                    type: string
                  nodePort:
                    description: Port of every node that leads to the Service, usually from 30000 to 32767. If it is not set, Kubernetes chooses one. Has an effect only with serviceType NodePort or LoadBalancer.
                    format: int32
                    maximum: 65535
                    minimum: 1
                    type: integer
                  port:
                    default: 1433
                    description: Port to which clients connect.
                    format: int32
                    maximum: 65535
                    minimum: 1
                    type: integer
                  serviceType:
                    default: ClusterIP
                    description: 'Type of the Service. ClusterIP: clients inside the cluster. NodePort: also through a port of every node. LoadBalancer: also through a load balancer.'
                    enum:
                    - ClusterIP
                    - NodePort
                    - LoadBalancer
                    type: string
                  sessionAffinity:
                    description: 'ClientIP: the connections of one client go to the same server. None: to any.'
                    enum:
                    - None
                    - ClientIP
                    type: string
                type: object
              relaxAfterSeconds:
                default: 15
                description: Seconds without enough secondaries before commits wait for fewer of them. A group of three or more waits up to 90 seconds for a secondary that is catching up. Has an effect only with durability Preferred.
                format: int32
                minimum: 5
                type: integer
              replicas:
                description: Replicas of the group. The first one is the first primary. Replicas are added and removed at the end of the list; see scaleDown.
                items:
                  properties:
                    availabilityMode:
                      default: SynchronousCommit
                      description: 'SynchronousCommit: commits can wait for this replica, so that it can take over without data loss. AsynchronousCommit: commits never wait for it. ConfigurationOnly: it has no databases, and only helps to decide which replica can be the primary.'
                      enum:
                      - SynchronousCommit
                      - AsynchronousCommit
                      - ConfigurationOnly
                      type: string
                    edition:
                      description: Express lets a ConfigurationOnly replica run without a paid license. It then gets no product key, SQL Server Agent or serverSettings. If it is not set, the replica runs the group's edition. To change it, replace the replica.
                      enum:
                      - Express
                      type: string
                    failoverMode:
                      default: Automatic
                      description: 'Automatic: the operator can promote this replica by itself. Manual: only on request. An AsynchronousCommit replica is always treated as Manual.'
                      enum:
                      - Automatic
                      - Manual
                      type: string
                    name:
                      description: Name for people, which the status shows. The pod's name does not depend on it.
                      maxLength: 63
                      type: string
                    readableSecondary:
                      description: Whether clients can read from this replica while it is a secondary.
                      type: boolean
                  type: object
                  x-kubernetes-validations:
                  - message: 'only a ConfigurationOnly replica can have its own edition: Express cannot hold the group''s databases'
                    rule: '!has(self.edition) || self.availabilityMode == ''ConfigurationOnly'''
                maxItems: 9
                minItems: 1
                type: array
                x-kubernetes-list-type: atomic
                x-kubernetes-validations:
                - message: 'the first replica must be SynchronousCommit: it is the first primary'
                  rule: self[0].availabilityMode == 'SynchronousCommit'
                - message: a group can have at most one ConfigurationOnly replica (Msg 47107)
                  rule: self.filter(r, r.availabilityMode == 'ConfigurationOnly').size() <= 1
                - message: a group with a ConfigurationOnly replica can have at most two SynchronousCommit replicas (Msg 47108)
                  rule: self.filter(r, r.availabilityMode == 'ConfigurationOnly').size() == 0 || self.filter(r, r.availabilityMode == 'SynchronousCommit').size() <= 2
                - message: a group can have at most five SynchronousCommit replicas
                  rule: self.filter(r, r.availabilityMode == 'SynchronousCommit').size() <= 5
                - message: 'the edition of a replica is immutable: remove the witness with kubectl mssql scale, delete its PVC, and add it to replicas again. On Standard edition, move to a new group with a standby (kubectl mssql cutover). If you did not change it, upgrade the plugin: one before 0.6.0 drops the field'
                  rule: '[0,1,2,3,4,5,6,7,8].all(i, i >= size(self) || i >= size(oldSelf) || has(self[i].edition) == has(oldSelf[i].edition))'
              requiredSynchronizedSecondariesToCommit:
                description: Number of secondaries that must have a commit before it is acknowledged. Commits wait until enough are back, as with durability Required. If it is not set, the operator chooses the number.
                format: int32
                minimum: 0
                type: integer
              resources:
                description: 'CPU and memory of each SQL Server container. The memory limit must be at least 2000Mi: SQL Server does not start with less.'
                properties:
                  claims:
                    items:
                      properties:
                        name:
                          type: string
                        request:
                          type: string
                      required:
                      - name
                      type: object
                    type: array
                    x-kubernetes-list-map-keys:
                    - name
                    x-kubernetes-list-type: map
                  limits:
                    additionalProperties:
                      anyOf:
                      - type: integer
                      - type: string
                      pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))))?$
                      x-kubernetes-int-or-string: true
                    type: object
                  requests:
                    additionalProperties:
                      anyOf:
                      - type: integer
                      - type: string
                      pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))))?$
                      x-kubernetes-int-or-string: true
                    type: object
                type: object
                x-kubernetes-validations:
                - message: 'resources.limits.memory must be at least 2000Mi: SQL Server does not start with less'
                  rule: '!has(self.limits) || !(''memory'' in self.limits) || quantity(string(self.limits[''memory''])).compareTo(quantity(''2000Mi'')) >= 0'
              restartWindow:
                description: When a change that needs restarts is applied. If it is not set, the rollout begins at once. A requested restart, a failover, a drain, a repair and a certificate that expires first do not wait.
                properties:
                  durationSeconds:
                    default: 3600
                    description: Seconds in which a restart can begin. The server can be down beyond their end.
                    format: int32
                    maximum: 604800
                    minimum: 60
                    type: integer
                  schedule:
                    description: 'When each window opens: five cron fields in spec.timezone, or in UTC if that is not set. "0 3 * * 6" is Saturday at 03:00.'
                    maxLength: 200
                    minLength: 1
                    type: string
                required:
                - schedule
                type: object
              restoreFrom:
                description: Backups from which a new server gets its databases, logins and jobs. It acts once, and never on volumes that already have data. It can be removed later, but not changed or added.
                properties:
                  archive:
                    description: Archive to read, as kubectl mssql backup list shows it.
                    maxLength: 63
                    pattern: ^[a-z0-9][a-z0-9.-]*$
                    type: string
                  databases:
                    description: 'Databases to restore. Default: all that existed at that time.'
                    items:
                      maxLength: 128
                      minLength: 1
                      type: string
                    maxItems: 200
                    type: array
                    x-kubernetes-list-type: set
                  follow:
                    description: 'Whether the server is a standby: it stays closed and takes each new backup, until kubectl mssql cutover. Until then, restoreFrom cannot be removed. Default false.'
                    type: boolean
                  jobs:
                    description: 'State of the restored SQL Server Agent jobs. Disabled: none runs, so that a copy does no work twice. Enabled: those that were enabled are enabled again, as the last step. Default Disabled.'
                    enum:
                    - Disabled
                    - Enabled
                    type: string
                  pointInTime:
                    description: 'Moment to restore to, in RFC 3339 with an offset, for example 2026-12-17T14:00:00Z, or backup:NAME for a named backup. Default: the latest moment.'
                    maxLength: 70
                    pattern: ^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d(\.\d{1,9})?(Z|[+-]\d\d:\d\d)$|^backup:[a-z0-9][a-z0-9.-]*$
                    type: string
                  recoveryKeySecretRef:
                    description: Secret that has the recovery key of the backups in its entry "key". Without it, logins get random passwords, and jobs, certificates and databases with TDE are not restored.
                    properties:
                      name:
                        description: Name of the Secret.
                        maxLength: 253
                        minLength: 1
                        type: string
                    required:
                    - name
                    type: object
                  server:
                    description: Group or instance whose archive is read, as NAME or NAMESPACE/NAME. Of its archives, the newest one at that time is chosen.
                    maxLength: 127
                    pattern: ^([a-z0-9][a-z0-9-]*/)?[a-z0-9][a-z0-9.-]*$
                    type: string
                  store:
                    description: Object store that has the backups. It is only read.
                    properties:
                      azure:
                        description: Azure Blob Storage.
                        properties:
                          caConfigMapRef:
                            description: ConfigMap with the CA certificate of the store, if no public CA has signed the store's certificate.
                            properties:
                              key:
                                description: Key in the ConfigMap. Default ca.crt.
                                maxLength: 253
                                type: string
                              name:
                                description: Name of the ConfigMap.
                                maxLength: 253
                                minLength: 1
                                type: string
                            required:
                            - name
                            type: object
                          containerURL:
                            description: URL of the container without a token, for example https://account.blob.core.windows.net/sql. The container must exist.
                            maxLength: 253
                            pattern: ^https?://[^/?#@\s]+/[^?#\s]+$
                            type: string
                          credentialsSecretRef:
                            description: Secret with the key AZURE_STORAGE_SAS_TOKEN. If it is not set, the pods' cloud identity is used.
                            properties:
                              name:
                                description: Name of the Secret.
                                maxLength: 253
                                minLength: 1
                                type: string
                            required:
                            - name
                            type: object
                          prefix:
                            description: Folder in the container. Several servers can share one.
                            maxLength: 64
                            pattern: ^[A-Za-z0-9/_.-]*$
                            type: string
                        required:
                        - containerURL
                        type: object
                      s3:
                        description: Amazon S3, or a store that is compatible with it.
                        properties:
                          addressingStyle:
                            description: 'How the bucket is addressed. Path: in the path of the URL. VirtualHost: in the host name. Auto: VirtualHost for Amazon S3, and Path for other stores. Default Auto.'
                            enum:
                            - Auto
                            - Path
                            - VirtualHost
                            type: string
                          bucket:
                            description: Name of the bucket. It must exist.
                            pattern: ^[a-z0-9][a-z0-9.-]{1,61}[a-z0-9]$
                            type: string
                          caConfigMapRef:
                            description: ConfigMap with the CA certificate of the store, if no public CA has signed the store's certificate.
                            properties:
                              key:
                                description: Key in the ConfigMap. Default ca.crt.
                                maxLength: 253
                                type: string
                              name:
                                description: Name of the ConfigMap.
                                maxLength: 253
                                minLength: 1
                                type: string
                            required:
                            - name
                            type: object
                          credentialsSecretRef:
                            description: Secret with the keys AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY. If it is not set, the pods' cloud identity is used.
                            properties:
                              name:
                                description: Name of the Secret.
                                maxLength: 253
                                minLength: 1
                                type: string
                            required:
                            - name
                            type: object
                          endpoint:
                            description: URL of the store without a path, for example https://s3.example.com:9000. If it is not set, the store is Amazon S3.
                            maxLength: 253
                            pattern: ^https?://[^/?#@\s]+/?$
                            type: string
                          prefix:
                            description: Folder in the bucket. Several servers can share one.
                            maxLength: 64
                            pattern: ^[A-Za-z0-9/_.-]*$
                            type: string
                          region:
                            description: Region of the bucket. If it is not set, the store is asked for it.
                            maxLength: 63
                            pattern: ^[A-Za-z0-9_-]+$
                            type: string
                        required:
                        - bucket
                        type: object
                    type: object
                    x-kubernetes-validations:
                    - message: a store must have exactly one of s3 and azure
                      rule: has(self.s3) != has(self.azure)
                required:
                - store
                type: object
                x-kubernetes-validations:
                - message: 'restoreFrom is immutable: to correct it, delete the resource and create it again. If the restore has begun, use another name, because volumes with data get no restore'
                  rule: self == oldSelf
                - message: restoreFrom must have exactly one of archive and server
                  rule: has(self.archive) != has(self.server)
                - message: restoreFrom can have only one of follow and pointInTime
                  rule: '!has(self.follow) || !self.follow || !has(self.pointInTime)'
              rollout:
                description: How changes of the spec reach the replicas.
                properties:
                  majorVersion:
                    description: 'Who moves the primary to a newer major version of SQL Server, which cannot be undone. Automatic: the operator. Manual: the operator upgrades the secondaries and waits for kubectl mssql failover. Default Manual.'
                    enum:
                    - Automatic
                    - Manual
                    type: string
                type: object
              runtimeClassName:
                description: RuntimeClass of the pods.
                maxLength: 253
                type: string
              saPasswordSecretRef:
                description: Secret and key with the password of the login sa. If it is not set, the operator creates the Secret <name>-sa with a random password.
                properties:
                  key:
                    description: The key of the secret to select from.  Must be a valid secret key.
                    type: string
                  name:
                    default: ""
                    description: |-
                      Name of the referent.
                      This field is effectively required, but due to backwards compatibility is
                      allowed to be empty. Instances of this type with an empty value here are
                      almost certainly wrong.
                      More info: https://kubernetes.io/docs/concepts/overview/working-with-objects/names/#names
                    type: string
                  optional:
                    description: Specify whether the Secret or its key must be defined
                    type: boolean
                required:
                - key
                type: object
                x-kubernetes-map-type: atomic
                x-kubernetes-validations:
                - message: saPasswordSecretRef needs both name and key
                  rule: has(self.name) && size(self.name) > 0 && size(self.key) > 0
              scaleDown:
                description: 'When replicas that the list no longer has are removed. Confirmed: only after kubectl mssql scale; until then they keep running. Allowed: at once. Their volumes are kept. Default Confirmed.'
                enum:
                - Confirmed
                - Allowed
                type: string
              schedulerName:
                description: Scheduler that places the pods. If it is not set, the cluster's default scheduler does.
                maxLength: 253
                type: string
              secondaryConnections:
                description: 'Which connections the replicas with readableSecondary accept. All: every one. ReadOnlyIntent: only those with ApplicationIntent=ReadOnly. Default All.'
                enum:
                - All
                - ReadOnlyIntent
                type: string
              securityContext:
                description: 'Security settings of the containers. Each field that you set replaces the operator''s, except capabilities: the containers always drop all of them, and SQL Server keeps NET_BIND_SERVICE, without which it cannot start.'
                properties:
                  allowPrivilegeEscalation:
                    type: boolean
                  appArmorProfile:
                    properties:
                      localhostProfile:
                        type: string
                      type:
                        type: string
                    required:
                    - type
                    type: object
                  capabilities:
                    properties:
                      add:
                        items:
                          type: string
                        type: array
                        x-kubernetes-list-type: atomic
                      drop:
                        items:
                          type: string
                        type: array
                        x-kubernetes-list-type: atomic
                    type: object
                  privileged:
                    type: boolean
                  procMount:
                    type: string
                  readOnlyRootFilesystem:
                    type: boolean
                  runAsGroup:
                    format: int64
                    type: integer
                  runAsNonRoot:
                    type: boolean
                  runAsUser:
                    format: int64
                    type: integer
                  seLinuxOptions:
                    properties:
                      level:
                        type: string
                      role:
                        type: string
                      type:
                        type: string
                      user:
                        type: string
                    type: object
                  seccompProfile:
                    properties:
                      localhostProfile:
                        type: string
                      type:
                        type: string
                    required:
                    - type
                    type: object
                  windowsOptions:
                    properties:
                      gmsaCredentialSpec:
                        type: string
                      gmsaCredentialSpecName:
                        type: string
                      hostProcess:
                        type: boolean
                      runAsUserName:
                        type: string
                    type: object
                type: object
                x-kubernetes-validations:
                - message: 'securityContext must not ask for privileges: SQL Server needs none'
                  rule: (!has(self.privileged) || !self.privileged) && (!has(self.allowPrivilegeEscalation) || !self.allowPrivilegeEscalation) && (!has(self.runAsUser) || self.runAsUser > 0) && (!has(self.runAsNonRoot) || self.runAsNonRoot)
                - message: 'securityContext must not ask for privileges: SQL Server needs no capability but NET_BIND_SERVICE'
                  rule: '!has(self.capabilities) || !has(self.capabilities.add) || size(self.capabilities.add) == 0 || (size(self.capabilities.add) == 1 && self.capabilities.add[0] == ''NET_BIND_SERVICE'')'
                - message: 'securityContext must not ask for privileges: SQL Server needs no Unconfined profile, no procMount and no windowsOptions'
                  rule: (!has(self.seccompProfile) || self.seccompProfile.type != 'Unconfined') && (!has(self.appArmorProfile) || self.appArmorProfile.type != 'Unconfined') && (!has(self.procMount) || self.procMount == 'Default') && !has(self.windowsOptions)
                - message: 'securityContext must not ask for privileges: seLinuxOptions can only set level, and the type container_t or container_kvm_t'
                  rule: '!has(self.seLinuxOptions) || (!has(self.seLinuxOptions.user) && !has(self.seLinuxOptions.role) && (!has(self.seLinuxOptions.type) || self.seLinuxOptions.type == ''container_t'' || self.seLinuxOptions.type == ''container_kvm_t''))'
              serverObjects:
                description: What happens to logins and jobs, which SQL Server does not copy with the databases.
                properties:
                  jobs:
                    description: Jobs of SQL Server Agent. Sync copies them from the primary, runs them on the primary only, and leaves those that differed before alone until you change them there; Overwrite replaces these as well; Report only shows the differences. Default Sync, which then also leaves alone a job that was already enabled on several replicas.
                    enum:
                    - Report
                    - Sync
                    - Overwrite
                    type: string
                  logins:
                    default: Sync
                    description: Logins with their passwords, server roles and permissions on the server. Sync copies them from the primary to the other replicas, but leaves those that differed before the operator began to copy alone until you change them on the primary; Overwrite replaces these as well; Report only shows the differences.
                    enum:
                    - Report
                    - Sync
                    - Overwrite
                    type: string
                type: object
              serverSettings:
                additionalProperties:
                  format: int32
                  type: integer
                description: 'Options of sp_configure, for example "max degree of parallelism": 4. Each server gets a new or changed value without a restart. The condition SettingsIgnored names values that are not in use.'
                maxProperties: 64
                type: object
              serviceAccount:
                description: Metadata of the pods' ServiceAccount, for example for a cloud identity. A change restarts no pod.
                properties:
                  annotations:
                    additionalProperties:
                      type: string
                    description: Annotations of the ServiceAccount. One that you remove here is removed there.
                    maxProperties: 32
                    type: object
                  labels:
                    additionalProperties:
                      type: string
                    description: Labels of the ServiceAccount. The operator's own labels win.
                    maxProperties: 32
                    type: object
                type: object
              sidecars:
                description: Containers that run beside SQL Server, such as log shippers. They get neither the pod's token nor the data files. A change restarts the servers.
                items:
                  properties:
                    args:
                      description: Arguments of the program.
                      items:
                        type: string
                      type: array
                      x-kubernetes-list-type: atomic
                    command:
                      description: Program to run. If it is not set, the image's entry point runs.
                      items:
                        type: string
                      type: array
                      x-kubernetes-list-type: atomic
                    env:
                      description: Environment variables. They cannot use the operator's own Secrets, or that with the password of sa.
                      items:
                        properties:
                          name:
                            type: string
                          value:
                            type: string
                          valueFrom:
                            properties:
                              configMapKeyRef:
                                properties:
                                  key:
                                    type: string
                                  name:
                                    default: ""
                                    type: string
                                  optional:
                                    type: boolean
                                required:
                                - key
                                type: object
                                x-kubernetes-map-type: atomic
                              fieldRef:
                                properties:
                                  apiVersion:
                                    type: string
                                  fieldPath:
                                    type: string
                                required:
                                - fieldPath
                                type: object
                                x-kubernetes-map-type: atomic
                              fileKeyRef:
                                properties:
                                  key:
                                    type: string
                                  optional:
                                    default: false
                                    type: boolean
                                  path:
                                    type: string
                                  volumeName:
                                    type: string
                                required:
                                - key
                                - path
                                - volumeName
                                type: object
                                x-kubernetes-map-type: atomic
                              resourceFieldRef:
                                properties:
                                  containerName:
                                    type: string
                                  divisor:
                                    anyOf:
                                    - type: integer
                                    - type: string
                                    pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))))?$
                                    x-kubernetes-int-or-string: true
                                  resource:
                                    type: string
                                required:
                                - resource
                                type: object
                                x-kubernetes-map-type: atomic
                              secretKeyRef:
                                properties:
                                  key:
                                    type: string
                                  name:
                                    default: ""
                                    type: string
                                  optional:
                                    type: boolean
                                required:
                                - key
                                type: object
                                x-kubernetes-map-type: atomic
                            type: object
                        required:
                        - name
                        type: object
                      maxItems: 64
                      type: array
                      x-kubernetes-list-type: atomic
                    image:
                      description: Image of the container. It must be able to run as the pod's user, without privileges.
                      minLength: 1
                      type: string
                    logsMountPath:
                      description: Absolute path at which the container sees SQL Server's folder of error logs and audits, read-only. If it is not set, the container does not see that folder.
                      maxLength: 255
                      type: string
                      x-kubernetes-validations:
                      - message: logsMountPath must be an absolute path without a colon, . or .., and without a double or final slash
                        rule: self.matches('^(/[^/:]+)+$') && !self.matches('/[.][.]?(/|$)')
                    name:
                      description: Name of the container.
                      maxLength: 63
                      pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?$
                      type: string
                    resources:
                      description: CPU and memory of the container.
                      properties:
                        claims:
                          items:
                            properties:
                              name:
                                type: string
                              request:
                                type: string
                            required:
                            - name
                            type: object
                          type: array
                          x-kubernetes-list-map-keys:
                          - name
                          x-kubernetes-list-type: map
                        limits:
                          additionalProperties:
                            anyOf:
                            - type: integer
                            - type: string
                            pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))))?$
                            x-kubernetes-int-or-string: true
                          type: object
                        requests:
                          additionalProperties:
                            anyOf:
                            - type: integer
                            - type: string
                            pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))))?$
                            x-kubernetes-int-or-string: true
                          type: object
                      type: object
                    volumeMounts:
                      description: Where the container mounts volumes of additionalVolumes.
                      items:
                        properties:
                          mountPath:
                            description: Absolute path in the container.
                            maxLength: 255
                            type: string
                            x-kubernetes-validations:
                            - message: mountPath must be an absolute path without a colon, . or .., and without a double or final slash
                              rule: self.matches('^(/[^/:]+)+$') && !self.matches('/[.][.]?(/|$)')
                          name:
                            description: Name of a volume in additionalVolumes.
                            maxLength: 63
                            type: string
                          readOnly:
                            description: Whether the mount is read-only.
                            type: boolean
                          subPath:
                            description: File or directory of the volume to mount instead of all of it.
                            maxLength: 255
                            type: string
                        required:
                        - mountPath
                        - name
                        type: object
                      maxItems: 16
                      type: array
                      x-kubernetes-list-map-keys:
                      - mountPath
                      x-kubernetes-list-type: map
                  required:
                  - image
                  - name
                  type: object
                  x-kubernetes-validations:
                  - message: 'the operator has a container of this name: choose another name'
                    rule: '!(self.name in [''mssql'',''controller''])'
                maxItems: 8
                type: array
                x-kubernetes-list-map-keys:
                - name
                x-kubernetes-list-type: map
              sources:
                description: Object stores with backups of other servers, from which every SQLServerDatabase of this server can import. They are only read. A change restarts nothing.
                items:
                  properties:
                    azure:
                      description: Azure Blob Storage.
                      properties:
                        caConfigMapRef:
                          description: ConfigMap with the CA certificate of the store, if no public CA has signed the store's certificate.
                          properties:
                            key:
                              description: Key in the ConfigMap. Default ca.crt.
                              maxLength: 253
                              type: string
                            name:
                              description: Name of the ConfigMap.
                              maxLength: 253
                              minLength: 1
                              type: string
                          required:
                          - name
                          type: object
                        containerURL:
                          description: URL of the container without a token, for example https://account.blob.core.windows.net/sql. The container must exist.
                          maxLength: 253
                          pattern: ^https?://[^/?#@\s]+/[^?#\s]+$
                          type: string
                        credentialsSecretRef:
                          description: Secret with the key AZURE_STORAGE_SAS_TOKEN. If it is not set, the pods' cloud identity is used.
                          properties:
                            name:
                              description: Name of the Secret.
                              maxLength: 253
                              minLength: 1
                              type: string
                          required:
                          - name
                          type: object
                        prefix:
                          description: Folder in the container. Several servers can share one.
                          maxLength: 64
                          pattern: ^[A-Za-z0-9/_.-]*$
                          type: string
                      required:
                      - containerURL
                      type: object
                    name:
                      description: Name by which a database's importFrom.source refers to it.
                      maxLength: 63
                      pattern: ^[a-z0-9]([a-z0-9-]*[a-z0-9])?$
                      type: string
                    s3:
                      description: Amazon S3, or a store that is compatible with it.
                      properties:
                        addressingStyle:
                          description: 'How the bucket is addressed. Path: in the path of the URL. VirtualHost: in the host name. Auto: VirtualHost for Amazon S3, and Path for other stores. Default Auto.'
                          enum:
                          - Auto
                          - Path
                          - VirtualHost
                          type: string
                        bucket:
                          description: Name of the bucket. It must exist.
                          pattern: ^[a-z0-9][a-z0-9.-]{1,61}[a-z0-9]$
                          type: string
                        caConfigMapRef:
                          description: ConfigMap with the CA certificate of the store, if no public CA has signed the store's certificate.
                          properties:
                            key:
                              description: Key in the ConfigMap. Default ca.crt.
                              maxLength: 253
                              type: string
                            name:
                              description: Name of the ConfigMap.
                              maxLength: 253
                              minLength: 1
                              type: string
                          required:
                          - name
                          type: object
                        credentialsSecretRef:
                          description: Secret with the keys AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY. If it is not set, the pods' cloud identity is used.
                          properties:
                            name:
                              description: Name of the Secret.
                              maxLength: 253
                              minLength: 1
                              type: string
                          required:
                          - name
                          type: object
                        endpoint:
                          description: URL of the store without a path, for example https://s3.example.com:9000. If it is not set, the store is Amazon S3.
                          maxLength: 253
                          pattern: ^https?://[^/?#@\s]+/?$
                          type: string
                        prefix:
                          description: Folder in the bucket. Several servers can share one.
                          maxLength: 64
                          pattern: ^[A-Za-z0-9/_.-]*$
                          type: string
                        region:
                          description: Region of the bucket. If it is not set, the store is asked for it.
                          maxLength: 63
                          pattern: ^[A-Za-z0-9_-]+$
                          type: string
                      required:
                      - bucket
                      type: object
                  required:
                  - name
                  type: object
                  x-kubernetes-validations:
                  - message: a store must have exactly one of s3 and azure
                    rule: has(self.s3) != has(self.azure)
                maxItems: 8
                type: array
                x-kubernetes-list-map-keys:
                - name
                x-kubernetes-list-type: map
              storage:
                default: {}
                description: Volumes of each server.
                properties:
                  accessModes:
                    default:
                    - ReadWriteOnce
                    description: 'Access mode of the data volume: ReadWriteOnce or ReadWriteOncePod. Immutable.'
                    items:
                      enum:
                      - ReadWriteOnce
                      - ReadWriteOncePod
                      type: string
                    maxItems: 1
                    minItems: 1
                    type: array
                  dataVolumeSize:
                    anyOf:
                    - type: integer
                    - type: string
                    default: 10Gi
                    description: 'Size of the data volume. A volume can grow, but never shrink: a smaller value than it has changes nothing.'
                    pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))))?$
                    x-kubernetes-int-or-string: true
                    x-kubernetes-validations:
                    - message: dataVolumeSize must be at least 1Gi
                      rule: quantity(string(self)).compareTo(quantity('1Gi')) >= 0
                  growth:
                    description: Automatic expansion of the data volume.
                    properties:
                      maxSize:
                        anyOf:
                        - type: integer
                        - type: string
                        description: Size up to which the operator expands the data volumes automatically, when one is 85% full or fills fast. Without it they are never expanded automatically. The operator changes the PVCs, never the spec.
                        pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))))?$
                        x-kubernetes-int-or-string: true
                    type: object
                  reclaimPolicy:
                    default: Retain
                    description: 'What happens to the data when the volume''s PVC is deleted. Retain: the volume is kept. Delete: the volume is deleted.'
                    enum:
                    - Retain
                    - Delete
                    type: string
                  storageClassName:
                    description: 'StorageClass of the data volume. If it is not set, the cluster''s default is used. For an instance it is immutable. For a group, a change applies to new PVCs: kubectl mssql resize --storage-class moves the replicas.'
                    type: string
                  volumes:
                    description: Volumes of their own for transaction logs, tempdb and backups. What has none is on the data volume.
                    properties:
                      backup:
                        description: Volume for BACKUP TO DISK without a path, and for backups that wait for their upload. Adding or removing it restarts the servers.
                        properties:
                          maxSize:
                            anyOf:
                            - type: integer
                            - type: string
                            description: Size up to which the operator expands the volume automatically. Without it the volume is never expanded automatically.
                            pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))))?$
                            x-kubernetes-int-or-string: true
                          size:
                            anyOf:
                            - type: integer
                            - type: string
                            description: 'Size of the volume. A volume can grow, but never shrink: a smaller value than it has changes nothing.'
                            pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))))?$
                            x-kubernetes-int-or-string: true
                            x-kubernetes-validations:
                            - message: size must be at least 1Gi
                              rule: quantity(string(self)).compareTo(quantity('1Gi')) >= 0
                          storageClassName:
                            description: StorageClass of the volume. If it is not set, that of the data volume is used. For an instance it is immutable. For a group, a change applies to new PVCs.
                            maxLength: 253
                            type: string
                        required:
                        - size
                        type: object
                        x-kubernetes-validations:
                        - message: maxSize must be at least size
                          rule: '!has(self.maxSize) || quantity(string(self.maxSize)).compareTo(quantity(string(self.size))) >= 0'
                      log:
                        description: Volume for the transaction logs of new databases. It cannot be added or removed after the resource is created.
                        properties:
                          maxSize:
                            anyOf:
                            - type: integer
                            - type: string
                            description: Size up to which the operator expands the volume automatically. Without it the volume is never expanded automatically.
                            pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))))?$
                            x-kubernetes-int-or-string: true
                          size:
                            anyOf:
                            - type: integer
                            - type: string
                            description: 'Size of the volume. A volume can grow, but never shrink: a smaller value than it has changes nothing.'
                            pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))))?$
                            x-kubernetes-int-or-string: true
                            x-kubernetes-validations:
                            - message: size must be at least 1Gi
                              rule: quantity(string(self)).compareTo(quantity('1Gi')) >= 0
                          storageClassName:
                            description: StorageClass of the volume. If it is not set, that of the data volume is used. For an instance it is immutable. For a group, a change applies to new PVCs.
                            maxLength: 253
                            type: string
                        required:
                        - size
                        type: object
                        x-kubernetes-validations:
                        - message: maxSize must be at least size
                          rule: '!has(self.maxSize) || quantity(string(self.maxSize)).compareTo(quantity(string(self.size))) >= 0'
                      tempdb:
                        description: Volume for the files of tempdb, which cannot grow beyond it. Adding or removing it restarts the servers.
                        properties:
                          maxSize:
                            anyOf:
                            - type: integer
                            - type: string
                            description: Size up to which the operator expands the volume automatically. Without it the volume is never expanded automatically.
                            pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))))?$
                            x-kubernetes-int-or-string: true
                          size:
                            anyOf:
                            - type: integer
                            - type: string
                            description: 'Size of the volume. A volume can grow, but never shrink: a smaller value than it has changes nothing.'
                            pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))))?$
                            x-kubernetes-int-or-string: true
                            x-kubernetes-validations:
                            - message: size must be at least 1Gi
                              rule: quantity(string(self)).compareTo(quantity('1Gi')) >= 0
                          storageClassName:
                            description: StorageClass of the volume. If it is not set, that of the data volume is used. For an instance it is immutable. For a group, a change applies to new PVCs.
                            maxLength: 253
                            type: string
                        required:
                        - size
                        type: object
                        x-kubernetes-validations:
                        - message: maxSize must be at least size
                          rule: '!has(self.maxSize) || quantity(string(self.maxSize)).compareTo(quantity(string(self.size))) >= 0'
                    type: object
                type: object
                x-kubernetes-validations:
                - message: accessModes is immutable
                  rule: has(self.accessModes) == has(oldSelf.accessModes) && (!has(self.accessModes) || self.accessModes == oldSelf.accessModes)
                - message: 'the log volume cannot be removed: it holds the transaction logs of the databases'
                  rule: '!has(oldSelf.volumes) || !has(oldSelf.volumes.log) || has(self.volumes) && has(self.volumes.log)'
                - message: 'the log volume cannot be added later: the operator does not move transaction logs. Create a resource of another name with restoreFrom'
                  rule: '!has(self.volumes) || !has(self.volumes.log) || has(oldSelf.volumes) && has(oldSelf.volumes.log)'
                - message: growth.maxSize must be at least dataVolumeSize
                  rule: '!has(self.growth) || !has(self.growth.maxSize) || !has(self.dataVolumeSize) || quantity(string(self.growth.maxSize)).compareTo(quantity(string(self.dataVolumeSize))) >= 0'
              terminationGracePeriodSeconds:
                default: 60
                description: Seconds that SQL Server gets to stop cleanly before it is killed. For a group, the time for a switchover in preStopFailover comes on top.
                format: int64
                minimum: 10
                type: integer
              timezone:
                description: Time zone of the servers, for example Europe/Berlin. If it is not set, the time zone of the image applies.
                type: string
              tls:
                description: Certificate that SQL Server shows to clients. If it is not set, the operator's own CA signs one for each server.
                properties:
                  authoritySecretName:
                    description: Secret with a CA of your own (tls.crt, tls.key, ca.crt) that signs the certificates of the servers. It needs the label kubectl-mssql.io/usable=authority, and for dnsNames the annotation kubectl-mssql.io/allowed-names.
                    maxLength: 253
                    type: string
                  dnsNames:
                    description: Further names under which clients connect, for example sql.example.com.
                    items:
                      maxLength: 253
                      pattern: ^([*][.])?([a-z0-9]([-a-z0-9]*[a-z0-9])?[.])*[a-z]([-a-z0-9]*[a-z0-9])?$
                      type: string
                    maxItems: 20
                    type: array
                    x-kubernetes-list-type: set
                  secretName:
                    description: Secret of the type kubernetes.io/tls with a certificate of your own for all servers. It must have the names of the servers and Services and those in dnsNames, an RSA key, and be valid for at least 60 days. The key ca.crt has the root. A Secret that cannot be used changes nothing, and the condition Configured says why.
                    maxLength: 253
                    type: string
                type: object
                x-kubernetes-validations:
                - message: set either secretName or authoritySecretName
                  rule: '!has(self.authoritySecretName) || !has(self.secretName)'
              tolerations:
                description: Node taints that the pods tolerate.
                items:
                  properties:
                    effect:
                      type: string
                    key:
                      type: string
                    operator:
                      type: string
                    tolerationSeconds:
                      format: int64
                      type: integer
                    value:
                      type: string
                  type: object
                type: array
              topologySpreadConstraints:
                description: How the pods are spread over nodes and zones.
                items:
                  properties:
                    labelSelector:
                      properties:
                        matchExpressions:
                          items:
                            properties:
                              key:
                                type: string
                              operator:
                                type: string
                              values:
                                items:
                                  type: string
                                type: array
                                x-kubernetes-list-type: atomic
                            required:
                            - key
                            - operator
                            type: object
                          type: array
                          x-kubernetes-list-type: atomic
                        matchLabels:
                          additionalProperties:
                            type: string
                          type: object
                      type: object
                      x-kubernetes-map-type: atomic
                    matchLabelKeys:
                      items:
                        type: string
                      type: array
                      x-kubernetes-list-type: atomic
                    maxSkew:
                      format: int32
                      type: integer
                    minDomains:
                      format: int32
                      type: integer
                    nodeAffinityPolicy:
                      type: string
                    nodeTaintsPolicy:
                      type: string
                    topologyKey:
                      type: string
                    whenUnsatisfiable:
                      type: string
                  required:
                  - maxSkew
                  - topologyKey
                  - whenUnsatisfiable
                  type: object
                type: array
              undeclaredDatabases:
                description: 'What happens to a database that was created on the primary and is not in the spec. Report: status names it. Join: the operator adds it to the group when it is online, open to all users, not read-only, in the FULL recovery model and ten minutes old. Default Join, for the databases that status.defaultJoin covers; on Standard edition, Report.'
                enum:
                - Report
                - Join
                type: string
            required:
            - acceptEula
            - replicas
            type: object
            x-kubernetes-validations:
            - message: 'agName is immutable: an availability group cannot be renamed'
              rule: has(self.agName) == has(oldSelf.agName) && (!has(self.agName) || self.agName == oldSelf.agName)
            - message: clusterType is immutable
              rule: self.clusterType == oldSelf.clusterType
            - message: 'contained is immutable: create a group of another name with restoreFrom'
              rule: '!has(self.contained) || !self.contained || has(oldSelf.contained) && oldSelf.contained'
            - message: 'contained is immutable: create a group of another name with restoreFrom'
              rule: '!has(oldSelf.contained) || !oldSelf.contained || has(self.contained) && self.contained'
            - message: 'edition is immutable: to or from Standard, move the data with a standby and kubectl mssql cutover. Otherwise delete the group and apply it again'
              messageExpression: 'self.edition.startsWith(''Standard'') != oldSelf.edition.startsWith(''Standard'') ? ''edition is immutable, and SQL Server cannot convert a group to or from Standard: create a standby with the new edition (kubectl mssql create ag --restore-follow), and move to it with kubectl mssql cutover'' : ''edition is immutable: to change it, delete the group and apply it again. The data stays on its volumes. First read: kubectl mssql explain EditionNotForProduction'''
              rule: self.edition == oldSelf.edition
            - message: port and endpointPort are immutable
              rule: self.port == oldSelf.port && self.endpointPort == oldSelf.endpointPort
            - message: port and endpointPort must differ
              rule: self.port != self.endpointPort
            - message: requiredSynchronizedSecondariesToCommit must be less than the number of SynchronousCommit replicas
              rule: '!has(self.requiredSynchronizedSecondariesToCommit) || self.requiredSynchronizedSecondariesToCommit <= self.replicas.filter(r, r.availabilityMode == ''SynchronousCommit'').size() - 1'
            - message: 'restoreFrom cannot be added later: it acts only when the resource is created'
              rule: '!has(self.restoreFrom) || has(oldSelf.restoreFrom)'
            - message: 'a group cannot use dnsPolicy Default: its replicas find each other through the cluster''s DNS'
              rule: '!has(self.dnsPolicy) || self.dnsPolicy != ''Default'''
            - message: use preferredPrimary or preferredPrimaries, not both
              rule: '!has(self.preferredPrimaries) || !has(self.preferredPrimary)'
            - message: 'with productKeySecretRef, edition must name the edition of the key: Standard, Enterprise, EnterpriseCore or Web'
              rule: '!has(self.productKeySecretRef) || self.edition in [''Standard'',''Enterprise'',''EnterpriseCore'',''Web'']'
            - message: 'mssqlConf must not set filelocation.defaultlogdir together with storage.volumes.log: the operator sets it to that volume'
              rule: '!has(self.storage.volumes) || !has(self.storage.volumes.log) || !has(self.mssqlConf) || !(''filelocation.defaultlogdir'' in self.mssqlConf)'
            - message: 'mssqlConf must not set filelocation.defaultbackupdir together with storage.volumes.backup: the operator sets it to that volume'
              rule: '!has(self.storage.volumes) || !has(self.storage.volumes.backup) || !has(self.mssqlConf) || !(''filelocation.defaultbackupdir'' in self.mssqlConf)'
            - message: 'the editions Express and Web cannot encrypt databases: remove encryption, or use Standard'
              rule: '!has(self.encryption) || !(self.edition in [''Express'',''Web''])'
            - message: 'the editions Express and Web cannot encrypt backups: remove backup.encryption, or use Standard'
              rule: '!has(self.backup) || !has(self.backup.encryption) || !self.backup.encryption || !(self.edition in [''Express'',''Web''])'
            - message: 'encryption has no effect without encryption.databases or backup.encryption: set one of them, or remove encryption'
              rule: '!has(self.encryption) || has(self.encryption.databases) && size(self.encryption.databases) > 0 || has(self.backup) && has(self.backup.encryption) && self.backup.encryption'
            - message: 'with activeDirectory, mssqlConf must not set network.kerberoskeytabfile, privilegedadaccount, disablesssd or enablekdcfromkrb5conf: the operator sets them'
              rule: '!has(self.activeDirectory) || !has(self.mssqlConf) || self.mssqlConf.all(k, !k.matches(''(?i)^network[.](kerberoskeytabfile|privilegedadaccount|disablesssd|enablekdcfromkrb5conf)$''))'
            - message: 'with activeDirectory, additionalVolumeMounts must not mount /etc/krb5.conf: the operator writes it'
              rule: '!has(self.activeDirectory) || !has(self.additionalVolumeMounts) || self.additionalVolumeMounts.all(m, m.mountPath != ''/etc/krb5.conf'')'
            - message: additionalVolumeMounts can only name volumes of additionalVolumes
              rule: '!has(self.additionalVolumeMounts) || self.additionalVolumeMounts.all(m, has(self.additionalVolumes) && self.additionalVolumes.exists(v, v.name == m.name))'
            - message: a sidecar can only mount volumes of additionalVolumes, and the error logs through logsMountPath
              rule: '!has(self.sidecars) || self.sidecars.all(s, !has(s.volumeMounts) || s.volumeMounts.all(m, has(self.additionalVolumes) && self.additionalVolumes.exists(v, v.name == m.name)))'
            - message: dnsPolicy None needs dnsConfig
              rule: '!has(self.dnsPolicy) || self.dnsPolicy != ''None'' || has(self.dnsConfig)'
          status:
            default:
              observedGeneration: -1
            description: Observed state of the availability group, written by the operator.
            properties:
              activeDirectory:
                description: Keytab of spec.activeDirectory.
                properties:
                  keyVersion:
                    description: Newest key version of the account. It is absent until a keytab was usable, and for the version 0.
                    format: int64
                    type: integer
                  missingServicePrincipals:
                    description: Those of the Services and of tls.dnsNames that lack it.
                    items:
                      type: string
                    type: array
                  servicePrincipals:
                    description: Service principal names that have this version.
                    items:
                      type: string
                    type: array
                type: object
              addingReplicas:
                description: Whether the condition RollingChange is about new replicas that have not caught up.
                type: boolean
              agID:
                description: ID of the group in SQL Server (group_id).
                type: string
              authority:
                description: Which replica can accept writes.
                properties:
                  epoch:
                    description: Number of times that the Lease was granted.
                    format: int64
                    type: integer
                  holder:
                    description: Replica that holds the Lease.
                    type: string
                  mayHoldMore:
                    description: Replicas that may have commits which a forced failover lost. Only a person gives up their data.
                    items:
                      type: string
                    type: array
                  operation:
                    description: Switchover or failover in progress.
                    properties:
                      deadline:
                        description: When the operation is aborted if it is not complete.
                        format: date-time
                        type: string
                      from:
                        description: Replica that was the primary.
                        type: string
                      id:
                        description: Identifier of the operation.
                        type: string
                      kind:
                        description: 'Kind: bootstrap, switchover, failover, forced or handover. handover is a switchover because the primary''s pod stops.'
                        type: string
                      phase:
                        description: 'Current step: demoting, fencing, promoting, publishing, aborting or creating.'
                        type: string
                      startedAt:
                        description: When the operation started.
                        format: date-time
                        type: string
                      steps:
                        description: Completed steps, oldest first.
                        items:
                          properties:
                            at:
                              description: When the step was completed.
                              format: date-time
                              type: string
                            what:
                              description: What was done.
                              type: string
                          required:
                          - at
                          - what
                          type: object
                        type: array
                      target:
                        description: Replica that is to become the primary.
                        type: string
                    required:
                    - id
                    - kind
                    - phase
                    type: object
                  stale:
                    description: Replicas that cannot be promoted until they have synchronized with the current primary.
                    items:
                      type: string
                    type: array
                  unfenced:
                    description: Former primaries that are not confirmed stopped yet. No replica is promoted before they are.
                    items:
                      type: string
                    type: array
                type: object
              backup:
                description: State of the backups.
                properties:
                  archive:
                    description: Folder below the store's prefix that holds this server's backups.
                    type: string
                  closure:
                    description: Whether the server closes for the cutover that is requested.
                    properties:
                      id:
                        description: ID in the annotation kubectl-mssql.io/closed.
                        type: string
                      refusal:
                        description: Why the server stays open. Empty if it closes.
                        type: string
                    required:
                    - id
                    type: object
                  earlierArchives:
                    description: Earlier archives of this server, the newest first. Databases can still be restored from them.
                    items:
                      type: string
                    maxItems: 20
                    type: array
                    x-kubernetes-list-type: atomic
                  lastFullTime:
                    description: Time since which every database has had a full backup.
                    format: date-time
                    type: string
                  problems:
                    description: What is wrong with the backups, the worst first.
                    items:
                      properties:
                        database:
                          description: Database that is affected. Empty if all are.
                          type: string
                        message:
                          description: What is wrong.
                          type: string
                        reason:
                          description: Short code of the problem.
                          type: string
                        remedy:
                          description: What to do.
                          type: string
                      required:
                      - message
                      - reason
                      type: object
                    maxItems: 20
                    type: array
                    x-kubernetes-list-type: atomic
                  rejectedGeneration:
                    description: Generation whose spec.backup cannot be used. The condition Configured says why.
                    format: int64
                    type: integer
                  sourceEncrypted:
                    description: True if the data volumes record that the server was recovered from encrypted backups. Unlike status.restore.sourceEncrypted, it returns when the resource is created again.
                    type: boolean
                type: object
              blocks:
                description: What keeps the operator from acting now, at most 32.
                items:
                  properties:
                    forceOffer:
                      description: Forced failovers that the message suggests.
                      properties:
                        lossless:
                          description: Target that lacks nothing, because it is the last primary.
                          type: string
                        targets:
                          description: Replicas to choose from, the preferred one first.
                          items:
                            type: string
                          type: array
                          x-kubernetes-list-type: atomic
                      type: object
                    message:
                      description: Details for people. status.diagnosis has the steps.
                      type: string
                    reason:
                      description: Reason, as a code for kubectl mssql explain.
                      type: string
                    replica:
                      description: Replica concerned.
                      type: string
                    topic:
                      description: Part of the operator's work that is blocked, for example repair.
                      type: string
                    waitsFor:
                      description: 'What ends it: User (only a person), Repair (the end of a fault, such as a replica that comes back) or Operator (the operator itself).'
                      type: string
                  required:
                  - message
                  - reason
                  type: object
                type: array
                x-kubernetes-list-type: atomic
              bootstrapAttempts:
                description: Number of attempts at the current step of creating the group or of joining a secondary. After three, the condition BootstrapFailed says why.
                format: int32
                type: integer
              certificates:
                description: State of the certificates.
                properties:
                  expiries:
                    description: When each certificate in use expires.
                    items:
                      properties:
                        expires:
                          description: End of its validity.
                          format: date-time
                          type: string
                        kind:
                          description: 'Kind: Endpoint, TDS, Manager, CA, PreviousCA or ServerCA.'
                          type: string
                        name:
                          description: Replica that uses the certificate. For a CA, its Secret.
                          type: string
                      required:
                      - expires
                      - kind
                      - name
                      type: object
                    type: array
                    x-kubernetes-list-type: atomic
                  requestedAt:
                    description: When the operator accepted the newest request rotate-certificates. It replaces older certificates.
                    format: date-time
                    type: string
                type: object
              clientEncryption:
                description: 'Whether clients must encrypt their connections. Forced: they must. Optional: mssqlConf turns that off. Pending: they must after the next kubectl mssql restart of all replicas.'
                type: string
              commitRule:
                description: How many secondaries must have a commit before it is acknowledged.
                properties:
                  k:
                    description: Number of secondaries that must have a commit before it is acknowledged.
                    format: int32
                    type: integer
                  number:
                    description: Number of the change. It only rises.
                    format: int64
                    type: integer
                  set:
                    description: Synchronous replicas, the primary included.
                    items:
                      type: string
                    type: array
                required:
                - k
                type: object
              conditions:
                description: State of the group in detail. Each condition has a reason, which kubectl mssql explain REASON explains.
                items:
                  properties:
                    lastTransitionTime:
                      format: date-time
                      type: string
                    message:
                      maxLength: 32768
                      type: string
                    observedGeneration:
                      format: int64
                      minimum: 0
                      type: integer
                    reason:
                      maxLength: 1024
                      minLength: 1
                      pattern: ^[A-Za-z]([A-Za-z0-9_,:]*[A-Za-z0-9_])?$
                      type: string
                    status:
                      enum:
                      - "True"
                      - "False"
                      - Unknown
                      type: string
                    type:
                      maxLength: 316
                      pattern: ^([a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*/)?(([A-Za-z0-9][-A-Za-z0-9_.]*)?[A-Za-z0-9])$
                      type: string
                  required:
                  - lastTransitionTime
                  - message
                  - reason
                  - status
                  - type
                  type: object
                type: array
                x-kubernetes-list-map-keys:
                - type
                x-kubernetes-list-type: map
              defaultJoin:
                description: Which databases join the group if spec.undeclaredDatabases is omitted.
                properties:
                  createdAfter:
                    description: Only databases that were created later join. It is the time of the operator's upgrade, for a group that is older than this default. If it is empty, all join.
                    format: date-time
                    type: string
                type: object
              diagnosis:
                description: What is wrong, and what to do. Absent if nothing is.
                properties:
                  findings:
                    description: What the operator has found. The messages of the conditions are rendered from it.
                    items:
                      properties:
                        database:
                          description: Database concerned.
                          type: string
                        error:
                          description: What SQL Server or Kubernetes has said.
                          type: string
                        impact:
                          description: What it costs.
                          type: string
                        reason:
                          description: Reason, as a code for kubectl mssql explain.
                          type: string
                        replicas:
                          description: Replicas concerned.
                          items:
                            type: string
                          type: array
                          x-kubernetes-list-type: atomic
                        sentence:
                          description: What is wrong.
                          type: string
                        sources:
                          description: The condition, block, replica, problem of the backups or check that it belongs to.
                          items:
                            type: string
                          type: array
                          x-kubernetes-list-type: atomic
                        steps:
                          description: What to do, the preferred step first.
                          items:
                            properties:
                              action:
                                description: What to do.
                                type: string
                              command:
                                description: Command for it.
                                type: string
                              continues:
                                description: Whether the step is taken after the one before it, and not in its place.
                                type: boolean
                              cost:
                                description: What the risk amounts to.
                                type: string
                              onlyLooks:
                                description: Whether the command only shows more.
                                type: boolean
                              risk:
                                description: Downtime or DataLoss. Empty for a safe step.
                                type: string
                            required:
                            - action
                            type: object
                          type: array
                          x-kubernetes-list-type: atomic
                        title:
                          description: The fault in a few words, if the reason is too general.
                          type: string
                      required:
                      - reason
                      - sentence
                      type: object
                    type: array
                    x-kubernetes-list-type: atomic
                  objectReasons:
                    description: Reasons of the problems of the server's databases and logins.
                    items:
                      type: string
                    type: array
                    x-kubernetes-list-type: atomic
                  verdict:
                    description: Whether applications can write, and the worst cause. Empty if nothing is wrong.
                    type: string
                type: object
              drain:
                description: Pods on nodes that are being drained. Empty if there are none.
                properties:
                  blockedSince:
                    description: Since when the primary cannot leave or a pod cannot be evicted. Empty if nothing is blocked.
                    format: date-time
                    type: string
                  message:
                    description: What happens to the pods, or why they stay.
                    type: string
                  nodes:
                    description: Names of these nodes.
                    items:
                      type: string
                    type: array
                    x-kubernetes-list-type: atomic
                  reason:
                    description: NodeDraining, or DrainWaits once the drain has been blocked for five minutes.
                    type: string
                type: object
              elected:
                description: Replica that would be promoted if the primary were lost now, or that is being promoted. Empty if there is none.
                type: string
              encryption:
                description: State of the encryption of databases and backups.
                properties:
                  certificate:
                    description: Thumbprint of the certificate in use. It is set once every data replica has that certificate, and a copy exists outside the cluster.
                    type: string
                  certificateUse:
                    description: Set while only databases without an encryption key block the condition Encrypted, which holds up no rotation. Complete if all that is encrypted uses the certificate, and Partial until then.
                    type: string
                  declared:
                    description: Digest of what the spec declared as encrypted at that time. Other changes of the spec leave the time as it is.
                    type: string
                  expires:
                    description: When that certificate expires. Only new encrypted backups need a valid one.
                    format: date-time
                    type: string
                  secretCertificate:
                    description: Thumbprint of the certificate in certificateSecretRef.
                    type: string
                  since:
                    description: Since when all is encrypted as declared. Earlier backups can be unencrypted.
                    format: date-time
                    type: string
                type: object
              findings:
                description: What the operator observes while the group is not healthy.
                items:
                  properties:
                    message:
                      description: What was observed.
                      type: string
                    replica:
                      description: Replica concerned.
                      type: string
                  required:
                  - message
                  type: object
                maxItems: 16
                type: array
              groupDatabases:
                description: Which databases of the group are new.
                properties:
                  awaited:
                    description: Databases of the spec that must accept writes before a new group is Ready for the first time.
                    items:
                      type: string
                    type: array
                    x-kubernetes-list-type: atomic
                  joining:
                    description: New databases that have not caught up on every connected replica yet.
                    items:
                      type: string
                    type: array
                    x-kubernetes-list-type: atomic
                  opened:
                    description: Databases that have accepted writes since they were added to the group.
                    items:
                      type: string
                    type: array
                    x-kubernetes-list-type: atomic
                type: object
              hibernation:
                description: The latest hibernation. Empty if there was none.
                properties:
                  awaitsWrites:
                    description: Whether no server has accepted writes since then. Meanwhile automaticFailover.allowDataLoss has no effect, because the replicas that have every commit may only be waiting for their nodes.
                    type: boolean
                  backedUpAt:
                    description: When the last log backups were requested, if they have succeeded. Later commits can be on the volumes only.
                    format: date-time
                    type: string
                  backupSkipped:
                    description: Why no last log backups were taken.
                    type: string
                  by:
                    description: 'Who has asked for the hibernation: the user that the plugin has noted, or the program that has set the annotation.'
                    type: string
                  message:
                    description: What the step is doing or waiting for.
                    type: string
                  primary:
                    description: Replica that was the primary, and is stopped first.
                    type: string
                  reason:
                    description: Why, in that person's words.
                    type: string
                  retries:
                    description: How often the servers were started again because the operator had not seen one of them stop.
                    format: int32
                    type: integer
                  since:
                    description: When this step began.
                    format: date-time
                    type: string
                  step:
                    description: Waiting, BackingUp, Stopping, Confirming, Asleep, Waking or Awake.
                    type: string
                  stoppedAt:
                    description: When the operator last began to stop the servers.
                    format: date-time
                    type: string
                  wokenAt:
                    description: When the servers were last woken.
                    format: date-time
                    type: string
                required:
                - since
                - step
                type: object
              history:
                description: Last ten changes of the primary, newest first.
                items:
                  properties:
                    cause:
                      description: Why the primary changed, in one sentence.
                      type: string
                    completedAt:
                      description: When the change was complete.
                      format: date-time
                      type: string
                    epoch:
                      description: Number of the Lease's grant that belongs to the change.
                      format: int64
                      type: integer
                    evicted:
                      description: Whether the cause is that the primary's pod was evicted or deleted, and not by the operator.
                      type: boolean
                    from:
                      description: Replica that was the primary before.
                      type: string
                    kind:
                      description: 'Kind: bootstrap (the group was created), planned (switchover), automatic (failover), forced (failover with possible data loss), manual (with T-SQL) or wake (the first primary after a hibernation).'
                      type: string
                    requestID:
                      description: Identifier of the request that caused the change.
                      type: string
                    requestedBy:
                      description: Who requested the change.
                      type: string
                    result:
                      description: 'Result: done or aborted.'
                      type: string
                    startedAt:
                      description: When the change started.
                      format: date-time
                      type: string
                    timeline:
                      description: Steps of the change, oldest first.
                      items:
                        properties:
                          at:
                            description: When the step was completed.
                            format: date-time
                            type: string
                          what:
                            description: What was done.
                            type: string
                        required:
                        - at
                        - what
                        type: object
                      type: array
                    to:
                      description: Replica that became the primary.
                      type: string
                  required:
                  - kind
                  - to
                  type: object
                maxItems: 10
                type: array
              image:
                description: Result of the check of spec.image.
                properties:
                  accepted:
                    description: Image that new pods get. It becomes spec.image when that has passed the check.
                    type: string
                  previous:
                    description: Image of the primary while the accepted one has a newer major version.
                    type: string
                  refused:
                    description: Image that was refused because of its content.
                    type: string
                  refusedVersion:
                    description: Version of SQL Server in the refused image. Empty if it has no SQL Server.
                    type: string
                  version:
                    description: Version of SQL Server in that image, if the check has read it.
                    type: string
                type: object
              initializationComplete:
                description: Whether the group was created. It is never created a second time.
                type: boolean
              integrity:
                description: Databases without a recent integrity check.
                properties:
                  unchecked:
                    description: Their names. At most 1000.
                    items:
                      type: string
                    maxItems: 1000
                    type: array
                    x-kubernetes-list-type: atomic
                  uncheckedCount:
                    description: Their number.
                    format: int32
                    type: integer
                  unknown:
                    description: Whether the primary has reported no database or not all, so that more databases can be unchecked.
                    type: boolean
                required:
                - uncheckedCount
                type: object
              journal:
                description: Lasting record of changes, requests, crashes and restores.
                properties:
                  entries:
                    description: The latest 30 entries of each kind, oldest first.
                    items:
                      properties:
                        at:
                          description: When it happened.
                          format: date-time
                          type: string
                        by:
                          description: User that the plugin has named, or else the field manager.
                          type: string
                        kind:
                          description: spec, control (a fence, a pause, a hibernation), request, crash, start, restore, or object (a database or login).
                          type: string
                        new:
                          description: Value after a change, or else what happened.
                          type: string
                        old:
                          description: Value before a change.
                          type: string
                        reason:
                          description: Reason that the user has given.
                          type: string
                        subject:
                          description: The field, replica, request, database or login.
                          type: string
                      required:
                      - at
                      - kind
                      - subject
                      type: object
                    type: array
                    x-kubernetes-list-type: atomic
                  generation:
                    description: Generation of the spec that was seen last.
                    format: int64
                    type: integer
                  noteDigest:
                    description: Checksum of the plugin's note that was seen last.
                    type: string
                  settings:
                    additionalProperties:
                      properties:
                        digest:
                          description: Short checksum, if the text is not the whole value.
                          type: string
                        text:
                          description: What may be shown of it.
                          type: string
                      type: object
                    description: The spec and the controlling annotations as they were seen last. The next change is compared with them.
                    type: object
                  since:
                    description: When the operator began to keep it.
                    format: date-time
                    type: string
                required:
                - since
                type: object
              lastRequest:
                description: Result of the newest request in the annotation kubectl-mssql.io/request.
                properties:
                  backup:
                    description: What a backup of all databases has done. Set once it has succeeded or failed.
                    properties:
                      leftOut:
                        description: Databases that were left out on purpose.
                        items:
                          properties:
                            count:
                              description: How many there are.
                              format: int32
                              type: integer
                            names:
                              description: Their names, at most 20.
                              items:
                                type: string
                              type: array
                            replica:
                              description: Replica that has them.
                              type: string
                            why:
                              description: Why each was left out, for people.
                              type: string
                          required:
                          - count
                          - replica
                          type: object
                        type: array
                      stored:
                        description: Databases whose backups the request has put into the store.
                        items:
                          properties:
                            count:
                              description: How many there are.
                              format: int32
                              type: integer
                            names:
                              description: Their names, at most 20.
                              items:
                                type: string
                              type: array
                            replica:
                              description: Replica that has them.
                              type: string
                            why:
                              description: Why each was left out, for people.
                              type: string
                          required:
                          - count
                          - replica
                          type: object
                        type: array
                      uncheckedReplicas:
                        description: Secondaries that were not asked, because there is no report from them. They may have databases outside the group.
                        items:
                          type: string
                        type: array
                    type: object
                  completedAt:
                    description: When the request was completed.
                    format: date-time
                    type: string
                  id:
                    description: Identifier of the request.
                    type: string
                  kind:
                    description: 'Kind of the request: failover, restart, backup or rebootstrap for a server, join or restore for a database, rotate for a login.'
                    type: string
                  message:
                    description: Details for people.
                    type: string
                  reason:
                    description: Why the request was refused or failed, as a code for kubectl mssql explain.
                    type: string
                  result:
                    description: 'Result: Running, Done, Refused, Failed or Cancelled.'
                    type: string
                  target:
                    description: Replica that the request names. For a backup, the database.
                    type: string
                required:
                - id
                - result
                type: object
              loginNotices:
                description: Logins that the operator dropped or replaced on a secondary in the last minutes. Each entry has an event.
                items:
                  properties:
                    at:
                      description: When it happened.
                      format: date-time
                      type: string
                    names:
                      description: Names of the logins.
                      items:
                        type: string
                      type: array
                      x-kubernetes-list-type: atomic
                    reason:
                      description: 'LoginDropped: a user dropped them on the primary. LoginReplaced: they had another SID than the primary''s logins of that name; they are disabled and have a new name.'
                      type: string
                    replica:
                      description: Replica on which it happened.
                      type: string
                  required:
                  - at
                  - names
                  - reason
                  - replica
                  type: object
                maxItems: 50
                type: array
                x-kubernetes-list-type: atomic
              memory:
                description: Data that the operator keeps for its decisions. Do not change it.
                properties:
                  blockedSince:
                    description: Since when the operator is blocked.
                    format: date-time
                    type: string
                  blocks:
                    description: Why the operator is blocked.
                    items:
                      properties:
                        forceOffer:
                          description: Forced failovers that the message suggests.
                          properties:
                            lossless:
                              description: Target that lacks nothing, because it is the last primary.
                              type: string
                            targets:
                              description: Replicas to choose from, the preferred one first.
                              items:
                                type: string
                              type: array
                              x-kubernetes-list-type: atomic
                          type: object
                        message:
                          description: Details for people.
                          type: string
                        reason:
                          description: Reason, as a code for kubectl mssql explain.
                          type: string
                        replica:
                          description: Replica concerned.
                          type: string
                        rule:
                          description: Safety rule that refuses, for example R13.
                          type: string
                      required:
                      - message
                      - reason
                      type: object
                    type: array
                  certificates:
                    description: Certificates that protect databases or backups, and the replicas that have them.
                    items:
                      properties:
                        database:
                          description: A database that it protects now. Empty if only backups or older transaction log may need it.
                          type: string
                        error:
                          description: Why the last attempt to copy it failed.
                          type: string
                        grouped:
                          description: Whether that database is in the group.
                          type: boolean
                        holders:
                          description: Replicas that had it with its private key when they last reported.
                          items:
                            type: string
                          type: array
                          x-kubernetes-list-type: atomic
                        others:
                          description: Further databases of the group that it protects. At most 100.
                          items:
                            type: string
                          type: array
                          x-kubernetes-list-type: atomic
                        thumbprint:
                          description: Its thumbprint, in hexadecimal digits.
                          type: string
                        unused:
                          description: Whether it is new and has protected nothing yet.
                          type: boolean
                      required:
                      - thumbprint
                      type: object
                    type: array
                    x-kubernetes-list-type: atomic
                  handledRequest:
                    description: Identifier of the newest request that was answered.
                    type: string
                  headlessSince:
                    description: Since when there is no primary.
                    format: date-time
                    type: string
                  isolatedAt:
                    description: When a primary was last replaced because it was cut off from its secondaries.
                    format: date-time
                    type: string
                  lastRoleChangeAt:
                    description: When the primary last changed.
                    format: date-time
                    type: string
                  primaryFailure:
                    description: Failed checks of the primary.
                    properties:
                      evidence:
                        description: What the checks found.
                        type: string
                      lastStrikeAt:
                        description: When the last check failed.
                        format: date-time
                        type: string
                      renewals:
                        description: State of the Lease at the last failed check. A later renewal shows that the primary is alive.
                        type: string
                      since:
                        description: When the first check failed.
                        format: date-time
                        type: string
                      strikes:
                        description: Number of consecutive failed checks.
                        format: int32
                        type: integer
                    required:
                    - lastStrikeAt
                    - since
                    - strikes
                    type: object
                  promotion:
                    description: SQL Server's answer to the newest promotion.
                    properties:
                      accepted:
                        description: Whether SQL Server accepted the statement.
                        type: boolean
                      at:
                        description: When SQL Server answered.
                        format: date-time
                        type: string
                      epoch:
                        description: Number of the Lease's grant that belongs to the promotion.
                        format: int64
                        type: integer
                      kind:
                        description: Kind of the error.
                        type: string
                      message:
                        description: Text of the error.
                        type: string
                      msg:
                        description: Number of SQL Server's error message.
                        format: int32
                        type: integer
                      replica:
                        description: Replica that was to be promoted.
                        type: string
                    required:
                    - at
                    - replica
                    type: object
                  recoveries:
                    description: Replicas that the operator is bringing back.
                    items:
                      properties:
                        attempts:
                          description: Number of attempts.
                          format: int32
                          type: integer
                        lastAttemptAt:
                          description: When the operator last tried to bring it back.
                          format: date-time
                          type: string
                        lastMsg:
                          description: Number of SQL Server's last error message.
                          format: int32
                          type: integer
                        replica:
                          description: Name of the replica.
                          type: string
                        resumes:
                          description: Number of attempts to resume suspended databases.
                          format: int32
                          type: integer
                        rung:
                          description: Current recovery step.
                          type: string
                        since:
                          description: Since when the replica has the problem.
                          format: date-time
                          type: string
                        symptom:
                          description: What is wrong with the replica.
                          type: string
                      required:
                      - attempts
                      - replica
                      - rung
                      - since
                      - symptom
                      type: object
                    type: array
                    x-kubernetes-list-map-keys:
                    - replica
                    x-kubernetes-list-type: map
                  refusals:
                    description: Replicas that SQL Server refused to promote because they may lack commits (Msg 41142).
                    items:
                      properties:
                        at:
                          description: When SQL Server refused.
                          format: date-time
                          type: string
                        epoch:
                          description: Number of the Lease's grant that belongs to the promotion.
                          format: int64
                          type: integer
                        replica:
                          description: Name of the replica.
                          type: string
                        sequence:
                          description: Version of the group's configuration on the replica at that time.
                          format: int64
                          type: integer
                      required:
                      - at
                      - replica
                      type: object
                    type: array
                    x-kubernetes-list-map-keys:
                    - replica
                    x-kubernetes-list-type: map
                  replicas:
                    description: Replicas that the group has. One that the spec no longer lists keeps these settings until it is removed.
                    items:
                      properties:
                        availabilityMode:
                          description: Its availabilityMode.
                          enum:
                          - SynchronousCommit
                          - AsynchronousCommit
                          - ConfigurationOnly
                          type: string
                        displayName:
                          description: Name for people.
                          type: string
                        edition:
                          description: Its edition.
                          enum:
                          - Express
                          type: string
                        failoverMode:
                          description: Its failoverMode.
                          enum:
                          - Automatic
                          - Manual
                          type: string
                        generation:
                          description: Generation of a spec that listed the replica. Only a later confirmation removes it.
                          format: int64
                          type: integer
                        readableSecondary:
                          description: Its readableSecondary.
                          type: boolean
                        replica:
                          description: Name of the replica.
                          type: string
                        returning:
                          description: Whether its volume may be from before its removal, and has not caught up since.
                          type: boolean
                      required:
                      - replica
                      type: object
                    type: array
                    x-kubernetes-list-type: atomic
                  rotation:
                    description: Rotation of endpoint certificates that is not complete.
                    properties:
                      certificate:
                        description: Name of its new certificate.
                        type: string
                      connectedAt:
                        description: When all replicas were first connected with their new certificates.
                        format: date-time
                        type: string
                      epoch:
                        description: Number of the Lease's grant that belongs to the test.
                        format: int64
                        type: integer
                      error:
                        description: Why it failed.
                        type: string
                      failedAt:
                        description: When the last attempt failed.
                        format: date-time
                        type: string
                      leftovers:
                        description: Whether certificates remain to be dropped.
                        type: boolean
                      previous:
                        description: Name of the certificate to which it returns if the test fails.
                        type: string
                      replica:
                        description: Replica whose new certificate is being tested.
                        type: string
                      startedAt:
                        description: When the test began.
                        format: date-time
                        type: string
                      via:
                        description: Secondary that reconnects for the test.
                        type: string
                    type: object
                  setup:
                    description: Steps of creating the group, its replicas and its databases that are not complete.
                    items:
                      properties:
                        attempts:
                          description: Number of attempts.
                          format: int32
                          type: integer
                        lastAttemptAt:
                          description: When the step was last tried.
                          format: date-time
                          type: string
                        lastError:
                          description: Why the last attempt failed.
                          type: string
                        lastReason:
                          description: 'Code for lastError: TaskRunning, or the reason why a person must act.'
                          type: string
                        step:
                          description: What is to be done.
                          type: string
                      required:
                      - attempts
                      - lastAttemptAt
                      - step
                      type: object
                    type: array
                    x-kubernetes-list-map-keys:
                    - step
                    x-kubernetes-list-type: map
                  swaps:
                    description: Highest number of changes seen in the Lease's record. An older record is not trusted.
                    format: int64
                    type: integer
                  timings:
                    description: Timing of instance managers that is longer than in the spec. A failover waits for the longest one.
                    items:
                      properties:
                        authorityMilliseconds:
                          description: Like authoritySeconds in spec.automaticFailover.timing, in milliseconds.
                          format: int64
                          type: integer
                        leaseMilliseconds:
                          description: Like leaseSeconds, in milliseconds.
                          format: int64
                          type: integer
                        marginMilliseconds:
                          description: Like marginMilliseconds.
                          format: int64
                          type: integer
                        nonce:
                          description: Identifier of the container's run.
                          type: string
                        podUID:
                          description: UID of the pod.
                          type: string
                        statementMilliseconds:
                          description: Like statementSeconds, in milliseconds.
                          format: int64
                          type: integer
                      type: object
                    type: array
                    x-kubernetes-list-type: atomic
                type: object
              observedGeneration:
                description: Generation of the spec to which this status belongs. It is -1 until the operator has seen the resource.
                format: int64
                type: integer
              outages:
                description: Last ten periods in which applications could not commit, newest first.
                items:
                  properties:
                    cause:
                      description: What the operator saw first.
                      type: string
                    endedAt:
                      description: When commits were possible again. Not set while the outage lasts.
                      format: date-time
                      type: string
                    startedAt:
                      description: When commits began to fail. It can be too late if no operator ran then.
                      format: date-time
                      type: string
                  required:
                  - startedAt
                  type: object
                maxItems: 10
                type: array
              outsideDatabases:
                description: Databases that are missing on the primary now, or will be missing after a failover, at most 50.
                items:
                  properties:
                    blocksSwitchover:
                      description: Whether a switchover waits or needs consent, because it would leave the database behind with its commits.
                      type: boolean
                    leftover:
                      description: Whether a Stranded database has only copies that cannot be opened, as after a DROP DATABASE on the primary.
                      type: boolean
                    message:
                      description: What keeps its copy from a replica, and what to do about it.
                      type: string
                    name:
                      description: Name of the database.
                      type: string
                    reason:
                      description: 'Why it is not on every replica: OnPrimaryOnly, Recreated, Removed, Joining or CopyInTheWay. For a database that the primary does not have: Stranded, Dropped or HistoryUnknown. For either: InitFailed.'
                      type: string
                    replicas:
                      description: Replicas that have a database of this name outside the group. One that does not respond stays listed.
                      items:
                        type: string
                      type: array
                      x-kubernetes-list-type: atomic
                  required:
                  - name
                  - reason
                  type: object
                type: array
                x-kubernetes-list-map-keys:
                - name
                x-kubernetes-list-type: map
              passwordRotation:
                description: Progress of a rotation of the operator's password. It is absent when none is in progress.
                properties:
                  since:
                    description: When the new password was written to the Secret.
                    format: date-time
                    type: string
                  waitingFor:
                    description: Servers that have not accepted the new password yet.
                    items:
                      type: string
                    type: array
                    x-kubernetes-list-type: set
                required:
                - since
                type: object
              phase:
                description: 'State in one word: Pending, Starting, Restoring, Bootstrapping, Healthy, Progressing, Degraded, SwitchingOver, FailingOver, Blocked, Failed, Paused, Hibernating, Hibernated or Waking.'
                type: string
              plannedWork:
                description: Planned work that keeps the group from being healthy.
                properties:
                  asPlanned:
                    description: Whether the steps explain all that is amiss. After any other fault, it is false until the group is healthy.
                    type: boolean
                  steps:
                    description: Steps that disturb replicas.
                    items:
                      properties:
                        podUID:
                          description: UID of the pod that the step has started. Another pod in its place is a fault.
                          type: string
                        reason:
                          description: 'Operation: Initializing, SwitchingOver, RolloutInProgress, ScalingInProgress, RotatingCertificates, NodeDraining, RebuildingReplica or Joining.'
                          type: string
                        replica:
                          description: Replica that the step disturbs. Empty once it has caught up.
                          type: string
                        until:
                          description: When the usual time of the step ends. It moves on while the replica is being seeded.
                          format: date-time
                          type: string
                      type: object
                    type: array
                    x-kubernetes-list-type: atomic
                type: object
              primaryHealth:
                description: Newest result of the primary's health check.
                properties:
                  component:
                    description: 'Component with the worst state: system, resource or query_processing.'
                    type: string
                  disabled:
                    description: True if failed checks do not kill this primary, because healthCheck is Disabled.
                    type: boolean
                  failures:
                    description: Number of consecutive failed checks, at most healthCheckFailures.
                    format: int32
                    type: integer
                  replica:
                    description: Replica that was checked.
                    type: string
                  since:
                    description: Since when the state and the component are the same.
                    format: date-time
                    type: string
                  state:
                    description: Clean, Warning, Error, or Unknown if the check has no result.
                    type: string
                required:
                - replica
                - since
                - state
                type: object
              primaryReplica:
                description: Replica that is the primary. Empty if there is none.
                type: string
              readyReplicas:
                description: Number of replicas with a ready pod, and of all replicas, for example 3/3.
                type: string
              reason:
                description: Why the group is in this phase, in one sentence.
                type: string
              refusedRequests:
                description: Requests that the Kubernetes API server keeps refusing, at most 20.
                items:
                  properties:
                    code:
                      description: HTTP status of the answer. Absent if there was none.
                      format: int32
                      type: integer
                    dryRun:
                      description: Whether it is the dry run of a write that a failover needs.
                      type: boolean
                    message:
                      description: The API server's error.
                      type: string
                    name:
                      description: Name of the object, if the request names one.
                      type: string
                    replica:
                      description: Pod whose instance manager sends the request. Absent if the operator sends it.
                      type: string
                    resource:
                      description: Resource of the request, as in a Role.
                      type: string
                    verb:
                      description: Verb of the request, as in a Role.
                      type: string
                  required:
                  - message
                  - resource
                  - verb
                  type: object
                type: array
                x-kubernetes-list-type: atomic
              refusedStatements:
                description: Statements of the operator that SQL Server keeps refusing, the essential ones first, at most 30.
                items:
                  properties:
                    effect:
                      description: What does not work meanwhile.
                      type: string
                    essential:
                      description: Whether the setup, writes or role changes need the statement. Otherwise only its own feature is lost.
                      type: boolean
                    message:
                      description: Text of the error.
                      type: string
                    name:
                      description: Name of the statement, which also stands in a comment at its start.
                      type: string
                    number:
                      description: SQL Server's error number. Absent if the answer was late or unreadable.
                      format: int32
                      type: integer
                    replicas:
                      description: Pods whose servers refuse it.
                      items:
                        type: string
                      type: array
                      x-kubernetes-list-type: atomic
                    step:
                      description: What the operator was doing.
                      type: string
                    text:
                      description: The T-SQL, with a question mark for each constant. Absent if the statements are too long together.
                      type: string
                  required:
                  - effect
                  - message
                  - name
                  - replicas
                  - step
                  type: object
                type: array
                x-kubernetes-list-type: atomic
              replicaStatuses:
                description: State of each replica.
                items:
                  properties:
                    availabilityMode:
                      description: 'Availability mode in the spec: SynchronousCommit, AsynchronousCommit or ConfigurationOnly.'
                      enum:
                      - SynchronousCommit
                      - AsynchronousCommit
                      - ConfigurationOnly
                      type: string
                    connected:
                      description: Whether the primary reports that the replica is connected.
                      type: boolean
                    damagedDatabases:
                      description: Databases of the group in which the replica has recorded damaged pages, at most 50.
                      items:
                        type: string
                      type: array
                      x-kubernetes-list-type: atomic
                    databases:
                      description: Databases that are not synchronized, at most 20.
                      items:
                        properties:
                          message:
                            description: What is wrong with the database.
                            type: string
                          name:
                            description: Name of the database.
                            type: string
                          state:
                            description: State that SQL Server reports, for example ONLINE or RECOVERY_PENDING.
                            type: string
                          suspended:
                            description: Whether the replica has stopped receiving changes of this database.
                            type: boolean
                          synchronizationState:
                            description: Synchronization state that SQL Server reports, for example SYNCHRONIZED.
                            type: string
                        required:
                        - name
                        type: object
                      type: array
                      x-kubernetes-list-map-keys:
                      - name
                      x-kubernetes-list-type: map
                    displayName:
                      description: Name for people, as in the spec.
                      type: string
                    failoverOnly:
                      description: 'Set if only a setting refuses the promotion: OnRequest (automatic failover is off) or ByName (failoverMode Manual).'
                      type: string
                    failoverReady:
                      description: Whether the replica can be promoted now without data loss.
                      type: boolean
                    failoverRefusal:
                      description: Why the replica cannot be promoted without data loss, after the safety rule that refuses it, such as R12.
                      type: string
                    fence:
                      description: Who fenced the replica, when and why.
                      properties:
                        by:
                          description: Who fenced the replica.
                          type: string
                        forRebuild:
                          description: Whether the plugin set the fence to replace the replica's volumes.
                          type: boolean
                        reason:
                          description: Why the replica was fenced.
                          type: string
                        since:
                          description: When the replica was fenced.
                          format: date-time
                          type: string
                      type: object
                    fenced:
                      description: 'Whether a person fenced the replica: its server is kept stopped.'
                      type: boolean
                    forceOffer:
                      description: Forced failovers that failoverRefusal suggests.
                      properties:
                        lossless:
                          description: Target that lacks nothing, because it is the last primary.
                          type: string
                        targets:
                          description: Replicas to choose from, the preferred one first.
                          items:
                            type: string
                          type: array
                          x-kubernetes-list-type: atomic
                      type: object
                    forceRefusal:
                      description: Why the replica cannot be promoted even if you accept data loss, after the safety rule that refuses it.
                      type: string
                    lagOverSeconds:
                      description: A coarse lower bound of that lag.
                      format: int64
                      type: integer
                    lagging:
                      description: Whether the read-only Service leaves the replica out because it exceeded maxLagSeconds.
                      type: boolean
                    message:
                      description: What is wrong with the replica.
                      type: string
                    name:
                      description: Name of the replica, its pod and its server.
                      type: string
                    node:
                      description: Node on which the pod runs.
                      type: string
                    outdated:
                      description: Whether the pod has older settings than the spec or waits for a requested restart. The operator replaces such pods one at a time.
                      type: boolean
                    reachable:
                      description: Whether the operator can reach the server.
                      type: boolean
                    ready:
                      description: Whether the pod is ready.
                      type: boolean
                    role:
                      description: 'Role that the server reports: PRIMARY, SECONDARY or RESOLVING. Empty if the server did not respond.'
                      type: string
                    sequenceNumber:
                      description: Version of the group's configuration on this replica. Higher is newer.
                      format: int64
                      type: integer
                    state:
                      description: 'State in a word or two: online, synchronized, synchronizing, seeding, disconnected, promoting, starting, fenced, lost and others.'
                      type: string
                    synchronizationState:
                      description: 'Synchronization state of its databases: SYNCHRONIZED, SYNCHRONIZING, NOT SYNCHRONIZING, REVERTING or INITIALIZING. If they differ, the worst one.'
                      type: string
                    version:
                      description: Version of SQL Server, as last seen in this pod.
                      type: string
                    volume:
                      description: State of the replica's data volume.
                      properties:
                        capacity:
                          description: Size that the volume has.
                          type: string
                        fullAt:
                          description: When the volume is full at the current rate. Set only while it is almost full and fills steadily.
                          format: date-time
                          type: string
                        message:
                          description: Why the volume does not grow, or what it is waiting for.
                          type: string
                        outdatedClass:
                          description: StorageClass of the PVC. Set only if the spec names another one.
                          type: string
                        requested:
                          description: Size that the PVC requests, for example 20Gi.
                          type: string
                        usedPercent:
                          description: Used part of the file system at the last measurement, in steps of 5 percent. Absent if it is unknown.
                          format: int32
                          type: integer
                      type: object
                    volumes:
                      description: State of the volumes in spec.storage.volumes.
                      items:
                        properties:
                          capacity:
                            description: Size that the volume has.
                            type: string
                          fullAt:
                            description: When the volume is full at the current rate. Set only while it is almost full and fills steadily.
                            format: date-time
                            type: string
                          message:
                            description: Why the volume does not grow, or what it is waiting for.
                            type: string
                          name:
                            description: 'What the volume holds: log, tempdb or backup.'
                            type: string
                          outdatedClass:
                            description: StorageClass of the PVC. Set only if the spec names another one.
                            type: string
                          requested:
                            description: Size that the PVC requests, for example 20Gi.
                            type: string
                          usedPercent:
                            description: Used part of the file system at the last measurement, in steps of 5 percent. Absent if it is unknown.
                            format: int32
                            type: integer
                        required:
                        - name
                        type: object
                      type: array
                      x-kubernetes-list-map-keys:
                      - name
                      x-kubernetes-list-type: map
                  required:
                  - name
                  type: object
                type: array
                x-kubernetes-list-map-keys:
                - name
                x-kubernetes-list-type: map
              restore:
                description: Progress and result of spec.restoreFrom.
                properties:
                  archive:
                    description: Archive that is read.
                    type: string
                  bytes:
                    description: Bytes of the backups that are restored so far.
                    format: int64
                    type: integer
                  completedAt:
                    description: When the restore ended.
                    format: date-time
                    type: string
                  databases:
                    description: Databases, those with problems first. At most 50.
                    items:
                      properties:
                        message:
                          description: Step that is in progress, or why the database is not restored.
                          type: string
                        name:
                          description: Name of the database.
                          type: string
                        percent:
                          description: How much of it is restored.
                          format: int32
                          type: integer
                        restoredTo:
                          description: Moment whose data the database has or will have, in RFC 3339.
                          type: string
                        state:
                          description: Waiting, Restoring, Restored or Failed.
                          type: string
                      required:
                      - name
                      - state
                      type: object
                    maxItems: 50
                    type: array
                    x-kubernetes-list-type: atomic
                  message:
                    description: What is being done, or what is in the way and what to do.
                    type: string
                  notes:
                    description: What differs from the server that the backups were taken of.
                    items:
                      type: string
                    maxItems: 20
                    type: array
                    x-kubernetes-list-type: atomic
                  obstacle:
                    description: Kind of what is in the way while the reason is ServerRestoreBlocked, such as Store, Archive or Key.
                    type: string
                  phase:
                    description: Pending, Running, Joining, Done or Skipped. Clients can connect from Joining on.
                    type: string
                  reason:
                    description: Short code of the state, which kubectl mssql explain REASON explains.
                    type: string
                  rebuild:
                    description: True if spec.backup.ifArchiveExists has asked for the restore.
                    type: boolean
                  remedy:
                    description: Last sentences of the message, if they say how to correct spec.restoreFrom.
                    type: string
                  restoredDatabases:
                    description: Number of databases that are restored so far.
                    format: int32
                    type: integer
                  restoredTo:
                    description: Moment whose data the databases have, in RFC 3339. A database that cannot stop there has its own.
                    type: string
                  sourceEncrypted:
                    description: True if the restored backups were encrypted. The server then encrypts its own, unless spec.backup.ignoreSourceEncryption is set.
                    type: boolean
                  standby:
                    description: Set for restoreFrom.follow.
                    properties:
                      closure:
                        description: ID of the closing of the source whose last backups the opened databases have. Empty after a cutover with data loss.
                        type: string
                      leftBehind:
                        description: Databases of the source that a planned cutover would have to give up. At most 50.
                        items:
                          type: string
                        type: array
                        x-kubernetes-list-type: atomic
                      logIntervalSeconds:
                        description: Time between two log backups of the source.
                        format: int32
                        type: integer
                      opened:
                        description: Whether the cutover has begun to open the databases. That cannot be undone.
                        type: boolean
                      request:
                        description: ID of the cutover request that the instance manager is working on.
                        type: string
                      source:
                        description: Server that writes the archive, as NAMESPACE/NAME.
                        type: string
                      waiting:
                        description: What that request waits for. Empty if all databases can be opened.
                        type: string
                    type: object
                  startedAt:
                    description: When the first change was made.
                    format: date-time
                    type: string
                  totalBytes:
                    description: Bytes of all backups that the restore needs.
                    format: int64
                    type: integer
                  totalDatabases:
                    description: Number of databases to restore.
                    format: int32
                    type: integer
                required:
                - phase
                type: object
              restoreTest:
                description: State of the restore tests.
                properties:
                  archive:
                    description: Archive that is tested. A new archive is unproven.
                    type: string
                  current:
                    description: Test in progress.
                    properties:
                      databases:
                        description: Databases that the test restores.
                        items:
                          properties:
                            bytes:
                              description: Size of its files in bytes.
                              format: int64
                              type: integer
                            encrypted:
                              description: Whether its backups need a certificate.
                              type: boolean
                            marked:
                              description: Whether the restored copy must have the marker.
                              type: boolean
                            name:
                              description: Name of the database.
                              type: string
                          required:
                          - name
                          type: object
                        maxItems: 200
                        type: array
                        x-kubernetes-list-type: atomic
                      id:
                        description: Random identifier of the test. It is also the marker that the test writes into the databases.
                        type: string
                      message:
                        description: What is being done.
                        type: string
                      phase:
                        description: Preparing, Starting, Restoring or Checking.
                        type: string
                      progress:
                        description: Number that rises while this phase advances.
                        format: int64
                        type: integer
                      progressAt:
                        description: When the test last advanced.
                        format: date-time
                        type: string
                      startedAt:
                        description: When the test began.
                        format: date-time
                        type: string
                      totalDatabases:
                        description: Number of databases of the server, tested or not.
                        format: int32
                        type: integer
                      troubleSince:
                        description: When this phase first met an error. The test fails if that lasts.
                        format: date-time
                        type: string
                    required:
                    - id
                    - phase
                    - startedAt
                    type: object
                  databases:
                    description: When each database was last proven, those with problems first. At most 200. One that is not in moreDatabases either counts as never proven.
                    items:
                      properties:
                        bytes:
                          description: Size of its files at the newest test.
                          format: int64
                          type: integer
                        failure:
                          description: Why its newest test has failed.
                          type: string
                        foundAt:
                          description: When a test first found it. Not set once it is proven.
                          format: date-time
                          type: string
                        name:
                          description: Name of the database.
                          type: string
                        omitted:
                          description: Why the tests leave it out.
                          type: string
                        provenAt:
                          description: When a restored copy last passed the checks. Not set if none has.
                          format: date-time
                          type: string
                      required:
                      - name
                      type: object
                    maxItems: 200
                    type: array
                    x-kubernetes-list-type: atomic
                  last:
                    description: Newest test that has ended.
                    properties:
                      completedAt:
                        description: When the test ended.
                        format: date-time
                        type: string
                      message:
                        description: What was proven, what has failed at which step, or why the test was skipped.
                        type: string
                      result:
                        description: Succeeded, Failed or Skipped.
                        type: string
                      startedAt:
                        description: When the test began.
                        format: date-time
                        type: string
                    required:
                    - completedAt
                    - result
                    - startedAt
                    type: object
                  lastFailure:
                    description: Newest test that has failed, until one succeeds.
                    properties:
                      completedAt:
                        description: When the test ended.
                        format: date-time
                        type: string
                      message:
                        description: What was proven, what has failed at which step, or why the test was skipped.
                        type: string
                      result:
                        description: Succeeded, Failed or Skipped.
                        type: string
                      startedAt:
                        description: When the test began.
                        format: date-time
                        type: string
                    required:
                    - completedAt
                    - result
                    - startedAt
                    type: object
                  lastSuccess:
                    description: Newest test that has succeeded.
                    properties:
                      completedAt:
                        description: When the test ended.
                        format: date-time
                        type: string
                      message:
                        description: What was proven, what has failed at which step, or why the test was skipped.
                        type: string
                      result:
                        description: Succeeded, Failed or Skipped.
                        type: string
                      startedAt:
                        description: When the test began.
                        format: date-time
                        type: string
                    required:
                    - completedAt
                    - result
                    - startedAt
                    type: object
                  moreDatabases:
                    description: Up to 800 further entries of databases.
                    items:
                      properties:
                        bytes:
                          description: Size of its files at the newest test.
                          format: int64
                          type: integer
                        failure:
                          description: Why its newest test has failed.
                          type: string
                        foundAt:
                          description: When a test first found it. Not set once it is proven.
                          format: date-time
                          type: string
                        name:
                          description: Name of the database.
                          type: string
                        omitted:
                          description: Why the tests leave it out.
                          type: string
                        provenAt:
                          description: When a restored copy last passed the checks. Not set if none has.
                          format: date-time
                          type: string
                      required:
                      - name
                      type: object
                    maxItems: 800
                    type: array
                    x-kubernetes-list-type: atomic
                  rate:
                    description: Speed of the restore in the newest test that has succeeded.
                    properties:
                      bytes:
                        description: Size of the restored databases' files.
                        format: int64
                        type: integer
                      seconds:
                        description: Time for download, restore and recovery.
                        format: int64
                        type: integer
                    required:
                    - bytes
                    - seconds
                    type: object
                  request:
                    description: Value of the annotation kubectl-mssql.io/restore-test when the newest test began.
                    type: string
                  scheduledSince:
                    description: Time from which the schedule counts.
                    format: date-time
                    type: string
                  unproven:
                    description: Why the backups count as unproven. It makes the condition BackupsHealthy false.
                    type: string
                  waiting:
                    description: Why a test that is due has not begun.
                    type: string
                type: object
              rollout:
                description: Step of a rollout that is in progress.
                properties:
                  deletedAt:
                    description: When the pod was deleted.
                    format: date-time
                    type: string
                  podUID:
                    description: UID of the deleted pod.
                    type: string
                  replica:
                    description: Replica whose pod the rollout has deleted, until it is back. A pause waits for that.
                    type: string
                  waitingSince:
                    description: Since when the next pod is kept for running work, such as a backup.
                    format: date-time
                    type: string
                type: object
              runningJobs:
                description: Jobs on the primary that have been running for a minute or longer. A switchover cuts them off.
                properties:
                  names:
                    description: Names of the jobs.
                    items:
                      type: string
                    type: array
                    x-kubernetes-list-type: atomic
                  replica:
                    description: Replica on which they run.
                    type: string
                required:
                - names
                - replica
                type: object
              safeTargets:
                description: Number of replicas that can be promoted now without data loss.
                type: string
              sharedNodes:
                description: Nodes that run several replicas, so that one failure stops all of them.
                items:
                  properties:
                    message:
                      description: Why no replica can move.
                      type: string
                    movable:
                      description: Replica that can move to a free node if you restart it. Empty if none can.
                      type: string
                    name:
                      description: Name of the node.
                      type: string
                    replicas:
                      description: Replicas on the node.
                      items:
                        type: string
                      type: array
                      x-kubernetes-list-type: atomic
                  required:
                  - name
                  type: object
                type: array
                x-kubernetes-list-map-keys:
                - name
                x-kubernetes-list-type: map
              storageCommand:
                description: Command that the condition StoragePressure suggests.
                type: string
              targetPrimary:
                description: Replica that becomes the primary by the switchover or failover in progress.
                type: string
              template:
                description: Pod settings that are known to work, and the trial of changed ones.
                properties:
                  failure:
                    description: Why a pod has failed to start with them. They then replace no further working pod.
                    type: string
                  proven:
                    description: The latest pod settings of the spec that were ready on all replicas, or on all but one. While changed settings are untried or fail, the other replicas return with these. Their form is internal.
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                  trial:
                    description: Digest of the changed settings that are not proven yet.
                    type: string
                  trialReplica:
                    description: Replica that tries them.
                    type: string
                  version:
                    description: Version of SQL Server in their image, if it is known.
                    type: string
                required:
                - proven
                type: object
              unavailableDatabases:
                description: Databases that clients cannot open on the primary, the worst first, at most 50.
                items:
                  properties:
                    name:
                      description: Name in SQL Server.
                      type: string
                    reason:
                      description: DatabaseUnusable, DatabaseRecovering or DatabaseOffline.
                      type: string
                    replica:
                      description: Replica that has reported it.
                      type: string
                    state:
                      description: SUSPECT, RECOVERY_PENDING, EMERGENCY, RECOVERING or OFFLINE.
                      type: string
                  required:
                  - name
                  - reason
                  - replica
                  - state
                  type: object
                type: array
                x-kubernetes-list-type: atomic
              undeclaredDatabases:
                description: Databases of the group that neither spec.databases nor an SQLServerDatabase declares, at most 50. They stay in the group. Empty unless undeclared databases are only reported.
                items:
                  type: string
                type: array
                x-kubernetes-list-type: set
              unreplicated:
                description: What exists only on one replica, and is lost with its volume. A replica without an entry has not responded yet.
                items:
                  properties:
                    databases:
                      description: Its databases outside the group, at most 100, with ignored ones, restored copies and those that a replacement has kept.
                      items:
                        type: string
                      type: array
                      x-kubernetes-list-type: atomic
                    moreDatabases:
                      description: Number of databases that the list leaves out.
                      type: integer
                    objects:
                      description: Its jobs, logins and other server objects that a new volume does not get from the primary, at most 100, in words for people.
                      items:
                        type: string
                      type: array
                      x-kubernetes-list-type: atomic
                    objectsCompared:
                      description: Whether its server objects were ever compared with those of another replica. If not, they are unknown.
                      type: boolean
                    replica:
                      description: Name of the replica.
                      type: string
                  required:
                  - replica
                  type: object
                type: array
                x-kubernetes-list-map-keys:
                - replica
                x-kubernetes-list-type: map
              version:
                description: Version of SQL Server on the primary.
                type: string
              viewToken:
                description: Token with which the plugin reads the reports of the instance managers. It gives no access to data.
                type: string
              waiting:
                description: What the operator is waiting for while the group is not healthy.
                properties:
                  for:
                    description: What must happen first.
                    type: string
                  until:
                    description: When the operator continues at the latest. Empty if there is no fixed time.
                    format: date-time
                    type: string
                required:
                - for
                type: object
            type: object
        required:
        - spec
        type: object
        x-kubernetes-validations:
        - message: 'the name can have at most 50 characters: the names of its Services and other objects are longer, and Kubernetes allows 63'
          rule: self.metadata.name.size() <= 50
        - message: the name must start with a letter and contain only a-z, 0-9 and -
          rule: self.metadata.name.matches('^[a-z]([-a-z0-9]*[a-z0-9])?$')
        - message: listener and readOnlyListener must have different names
          rule: '!has(self.spec.listener.name) || !has(self.spec.readOnlyListener.name) || self.spec.listener.name != self.spec.readOnlyListener.name'
        - message: 'a listener cannot have the group''s own name: that is its headless Service'
          rule: (!has(self.spec.listener.name) || self.spec.listener.name != self.metadata.name) && (!has(self.spec.readOnlyListener.name) || self.spec.readOnlyListener.name != self.metadata.name)
        - message: additionalServices must have other names than the group, its listener and its readOnlyListener
          rule: '!has(self.spec.additionalServices) || self.spec.additionalServices.all(s, s.name != self.metadata.name && s.name != (has(self.spec.listener.name) ? self.spec.listener.name : self.metadata.name + ''-rw'') && s.name != (has(self.spec.readOnlyListener.name) ? self.spec.readOnlyListener.name : self.metadata.name + ''-ro''))'
        - message: 'restoreFrom cannot be removed from a standby: open it with kubectl mssql cutover first, or delete the resource'
          rule: '!has(oldSelf.spec.restoreFrom) || !has(oldSelf.spec.restoreFrom.follow) || !oldSelf.spec.restoreFrom.follow || has(self.spec.restoreFrom) || has(oldSelf.status) && has(oldSelf.status.restore) && (oldSelf.status.restore.phase == ''Skipped'' || has(oldSelf.status.restore.standby) && has(oldSelf.status.restore.standby.opened))'
        - message: 'a replica that has not left the group yet cannot return with another edition: list it as it was, or first finish its removal with kubectl mssql scale and delete its PVC'
          rule: '!has(oldSelf.status) || !has(oldSelf.status.memory) || !has(oldSelf.status.memory.replicas) || [0,1,2,3,4,5,6,7,8].all(i, i < size(oldSelf.spec.replicas) || i >= size(self.spec.replicas) || i >= size(oldSelf.status.memory.replicas) || has(self.spec.replicas[i].edition) == has(oldSelf.status.memory.replicas[i].edition))'
        - message: preferredPrimaries may only name replicas of the group
          rule: '!has(self.spec.preferredPrimaries) || self.spec.preferredPrimaries.all(p, p.matches(''-[0-8]$'') && (self.metadata.name.size() > 13 || p.substring(0, p.size() - 2) == self.metadata.name) && int(p.substring(p.size() - 1)) < self.spec.replicas.size())'
    served: true
    storage: true
    subresources:
      status: {}
