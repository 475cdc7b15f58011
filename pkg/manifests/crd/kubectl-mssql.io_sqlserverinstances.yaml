---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  annotations:
    controller-gen.kubebuilder.io/version: v0.23.0
  name: sqlserverinstances.kubectl-mssql.io
spec:
  group: kubectl-mssql.io
  names:
    categories:
    - mssql
    kind: SQLServerInstance
    listKind: SQLServerInstanceList
    plural: sqlserverinstances
    shortNames:
    - sqli
    singular: sqlserverinstance
  scope: Namespaced
  versions:
  - additionalPrinterColumns:
    - jsonPath: .status.phase
      name: Phase
      type: string
    - jsonPath: .status.version
      name: Version
      type: string
    - jsonPath: .status.endpoint
      name: Endpoint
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
        description: A standalone server with SQL Server.
        properties:
          apiVersion:
            type: string
          kind:
            type: string
          metadata:
            type: object
          spec:
            description: Desired state of the instance.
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
                x-kubernetes-validations:
                - message: 'an instance has no secondaries: role must be Primary or Any'
                  rule: self.all(s, !has(s.role) || s.role != 'Secondary')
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
              healthCheck:
                description: 'Enabled: SQL Server is killed and started again after it has been frozen, or has reported a severe error of the server, for three minutes. Disabled: the status only reports that. A change restarts nothing. Default Enabled.'
                enum:
                - Enabled
                - Disabled
                type: string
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
              nodeLoss:
                description: What happens when the instance's node is lost. A change restarts nothing.
                properties:
                  action:
                    default: Wait
                    description: Wait leaves the instance down until the node returns or is confirmed to be off. Move starts it on another node once Kubernetes has detached its volumes. That needs the annotation kubectl-mssql.io/detach-fences on their StorageClasses.
                    enum:
                    - Wait
                    - Move
                    type: string
                  afterSeconds:
                    default: 60
                    description: How long the node must be NotReady before a move begins.
                    format: int32
                    maximum: 3600
                    minimum: 10
                    type: integer
                type: object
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
                description: When a change that needs a restart is applied. If it is not set, the server restarts at once. A requested restart, a server that is down and a certificate that expires first do not wait.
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
              schedulerName:
                description: Scheduler that places the pods. If it is not set, the cluster's default scheduler does.
                maxLength: 253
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
              serverSettings:
                additionalProperties:
                  format: int32
                  type: integer
                description: 'Options of sp_configure, for example "max degree of parallelism": 4. Each server gets a new or changed value without a restart. The condition SettingsIgnored names values that are not in use.'
                maxProperties: 64
                type: object
              service:
                default: {}
                description: Service that routes to the server. Its name is <instance>-client unless you set another one.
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
                - message: enabled, maxLagSeconds and fallback belong to the readOnlyListener of a group
                  rule: '!has(self.enabled) && !has(self.maxLagSeconds) && !has(self.fallback)'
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
            required:
            - acceptEula
            type: object
            x-kubernetes-validations:
            - message: 'edition is immutable: to change it, delete the instance and apply it again. The data stays on its volume. First read: kubectl mssql explain EditionNotForProduction'
              rule: self.edition == oldSelf.edition
            - message: port is immutable
              rule: self.port == oldSelf.port
            - message: 'restoreFrom cannot be added later: it acts only when the resource is created'
              rule: '!has(self.restoreFrom) || has(oldSelf.restoreFrom)'
            - message: 'storageClassName is immutable for an instance: move it with a standby (kubectl mssql cutover)'
              rule: has(self.storage.storageClassName) == has(oldSelf.storage.storageClassName) && (!has(self.storage.storageClassName) || self.storage.storageClassName == oldSelf.storage.storageClassName)
            - message: 'storageClassName is immutable for an instance: move it with a standby (kubectl mssql cutover)'
              rule: '!has(self.storage.volumes) || !has(self.storage.volumes.log) || !has(oldSelf.storage.volumes) || !has(oldSelf.storage.volumes.log) || has(self.storage.volumes.log.storageClassName) == has(oldSelf.storage.volumes.log.storageClassName) && (!has(self.storage.volumes.log.storageClassName) || self.storage.volumes.log.storageClassName == oldSelf.storage.volumes.log.storageClassName)'
            - message: 'storageClassName is immutable for an instance: move it with a standby (kubectl mssql cutover)'
              rule: '!has(self.storage.volumes) || !has(self.storage.volumes.tempdb) || !has(oldSelf.storage.volumes) || !has(oldSelf.storage.volumes.tempdb) || has(self.storage.volumes.tempdb.storageClassName) == has(oldSelf.storage.volumes.tempdb.storageClassName) && (!has(self.storage.volumes.tempdb.storageClassName) || self.storage.volumes.tempdb.storageClassName == oldSelf.storage.volumes.tempdb.storageClassName)'
            - message: 'storageClassName is immutable for an instance: move it with a standby (kubectl mssql cutover)'
              rule: '!has(self.storage.volumes) || !has(self.storage.volumes.backup) || !has(oldSelf.storage.volumes) || !has(oldSelf.storage.volumes.backup) || has(self.storage.volumes.backup.storageClassName) == has(oldSelf.storage.volumes.backup.storageClassName) && (!has(self.storage.volumes.backup.storageClassName) || self.storage.volumes.backup.storageClassName == oldSelf.storage.volumes.backup.storageClassName)'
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
            description: Observed state of the instance, written by the operator.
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
              autoCloseDatabases:
                description: Databases with the option AUTO_CLOSE, at most 50.
                items:
                  type: string
                type: array
                x-kubernetes-list-type: atomic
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
              conditions:
                description: State of the instance in detail. Each condition has a reason, which kubectl mssql explain REASON explains.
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
              endpoint:
                description: Address for clients inside the cluster, as host:port.
                type: string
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
              inspectionCopies:
                description: Copies that were restored to look at, and databases that a replacement has kept.
                items:
                  type: string
                type: array
                x-kubernetes-list-type: atomic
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
              observedGeneration:
                description: Generation of the spec to which this status belongs. It is -1 until the operator has seen the resource.
                format: int64
                type: integer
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
                description: 'State in one word: Pending, Starting, Restoring, Running, Failed, Paused, Hibernating, Hibernated or Waking.'
                type: string
              reason:
                description: Why the instance is in this phase, in one sentence.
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
              storageCommand:
                description: Command that the condition StoragePressure suggests.
                type: string
              unavailableDatabases:
                description: Databases that clients cannot open, the worst first, at most 50.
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
              version:
                description: Version of SQL Server that is running, for example 16.0.4195.2.
                type: string
              viewToken:
                description: Token with which the plugin reads the reports of the instance managers. It gives no access to data.
                type: string
              volume:
                description: State of the data volume.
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
            type: object
        required:
        - spec
        type: object
        x-kubernetes-validations:
        - message: 'the name can have at most 50 characters: the names of its Service and other objects are longer, and Kubernetes allows 63'
          rule: self.metadata.name.size() <= 50
        - message: the name must start with a letter and contain only a-z, 0-9 and -
          rule: self.metadata.name.matches('^[a-z]([-a-z0-9]*[a-z0-9])?$')
        - message: additionalServices must have other names than the instance and its service
          rule: '!has(self.spec.additionalServices) || self.spec.additionalServices.all(s, s.name != self.metadata.name && s.name != (has(self.spec.service.name) ? self.spec.service.name : self.metadata.name + ''-client''))'
        - message: 'restoreFrom cannot be removed from a standby: open it with kubectl mssql cutover first, or delete the resource'
          rule: '!has(oldSelf.spec.restoreFrom) || !has(oldSelf.spec.restoreFrom.follow) || !oldSelf.spec.restoreFrom.follow || has(self.spec.restoreFrom) || has(oldSelf.status) && has(oldSelf.status.restore) && (oldSelf.status.restore.phase == ''Skipped'' || has(oldSelf.status.restore.standby) && has(oldSelf.status.restore.standby.opened))'
    served: true
    storage: true
    subresources:
      status: {}
