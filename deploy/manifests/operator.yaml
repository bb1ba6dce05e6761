# The operator for `kubectl apply --server-side -f`, made from deploy/helm/guccho-operator by deploy/manifests/render.sh.
# Put the image that your nodes can pull in place of guccho:0.1.0.
apiVersion: v1
kind: Namespace
metadata:
  name: guccho-system
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: guccho-operator
  namespace: guccho-system
  labels:
    app.kubernetes.io/name: guccho-operator
    app.kubernetes.io/instance: guccho-operator
    app.kubernetes.io/version: "0.1.0"
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  annotations:
    helm.sh/resource-policy: keep
  name: redisclusters.guccho.io
spec:
  group: guccho.io
  names:
    categories:
    - all
    kind: RedisCluster
    listKind: RedisClusterList
    plural: redisclusters
    shortNames:
    - rdc
    singular: rediscluster
  scope: Namespaced
  versions:
  - additionalPrinterColumns:
    - jsonPath: .status.conditions[?(@.type=="Ready")].status
      name: Ready
      type: string
    - jsonPath: .status.primaries
      name: Primaries
      type: integer
    - jsonPath: .status.replicas
      name: Replicas
      type: integer
    - jsonPath: .status.phase
      name: Phase
      type: string
    - jsonPath: .status.conditions[?(@.type=="Ready")].reason
      name: Reason
      priority: 1
      type: string
    - jsonPath: .status.version
      name: Version
      priority: 1
      type: string
    - jsonPath: .metadata.creationTimestamp
      name: Age
      type: date
    name: v1
    schema:
      openAPIV3Schema:
        description: A Redis-compatible cluster of primaries, each with its replicas,
          kept by the Guccho operator.
        properties:
          apiVersion:
            type: string
          kind:
            type: string
          metadata:
            properties:
              name:
                maxLength: 40
                pattern: ^[a-z]([-a-z0-9]*[a-z0-9])?$
                type: string
            type: object
          spec:
            properties:
              auth:
                default: {}
                description: The password of the default user. Without it there is
                  none locally; on Kubernetes the operator makes one and keeps it
                  in the Secret NAME-app, unless config says protected-mode 'no'.
                properties:
                  passwordFile:
                    description: Locally, a file whose first line it is. A change
                      takes effect when no node of the cluster runs.
                    maxLength: 4096
                    minLength: 1
                    type: string
                  secretName:
                    description: On Kubernetes, the Secret that holds it under the
                      key password.
                    maxLength: 253
                    minLength: 1
                    type: string
                type: object
                x-kubernetes-validations:
                - fieldPath: .passwordFile
                  message: give secretName (on Kubernetes) or passwordFile (locally),
                    not both
                  rule: '!(has(self.secretName) && has(self.passwordFile))'
              config:
                additionalProperties:
                  maxLength: 4096
                  pattern: ^[^\r\n]*$
                  x-kubernetes-int-or-string: true
                default: {}
                description: redis.conf directives for every node. Quote yes and no,
                  since YAML reads them as booleans.
                maxProperties: 200
                type: object
                x-kubernetes-validations:
                - message: spec.auth says who may enter, not requirepass, masterauth,
                    masteruser or aclfile
                  rule: self.all(k, !k.matches('(?i)^(requirepass|(master|primary)(auth|user)|aclfile)$'))
                - message: spec.persistence says what is kept on disk, not appendonly
                    or save
                  rule: self.all(k, !k.matches('(?i)^(appendonly|save)$'))
                - message: 'the operator chooses where nodes listen: leave out port,
                    tls-port, cluster-port, router-port, bind, bind-source-addr and
                    unixsocket'
                  rule: self.all(k, !k.matches('(?i)^(port|tls-port|cluster-port|router-port|bind|bind-source-addr|unixsocket)$'))
                - message: 'the operator chooses what nodes announce: leave out cluster-announce-ip,
                    cluster-announce-hostname, cluster-announce-port, cluster-announce-tls-port
                    and cluster-announce-bus-port'
                  rule: self.all(k, !k.matches('(?i)^cluster-announce-(ip|hostname|port|tls-port|bus-port)$'))
                - message: 'the operator forms the cluster: leave out cluster-enabled,
                    cluster-config-file, replicaof and slaveof'
                  rule: self.all(k, !k.matches('(?i)^(cluster-enabled|cluster-config-file|replicaof|slaveof)$'))
                - message: 'the operator starts the nodes: leave out dir, pidfile,
                    daemonize, supervised, include, rename-command and loadmodule'
                  rule: self.all(k, !k.matches('(?i)^(dir|pidfile|daemonize|supervised|include|rename-command|loadmodule)$'))
                - message: directive names are lower-case letters, digits and dashes
                  rule: self.all(k, k.matches('^[a-z][a-z0-9-]*$'))
              image:
                description: 'The container image to run. Without it: the operator''s
                  choice when the cluster was made, which status.image keeps until
                  version or image changes. Not used locally.'
                maxLength: 500
                minLength: 1
                type: string
              imagePullPolicy:
                default: IfNotPresent
                description: Not used locally.
                enum:
                - Always
                - IfNotPresent
                - Never
                type: string
              imagePullSecrets:
                description: Secrets of this namespace with logins for the image's
                  registry. Not used locally.
                items:
                  properties:
                    name:
                      maxLength: 253
                      minLength: 1
                      type: string
                  required:
                  - name
                  type: object
                maxItems: 10
                type: array
                x-kubernetes-list-map-keys:
                - name
                x-kubernetes-list-type: map
              local:
                default: {}
                description: For clusters of processes on this machine; not used on
                  Kubernetes.
                properties:
                  firstMetricsPort:
                    format: int32
                    maximum: 65535
                    minimum: 1
                    type: integer
                  firstPort:
                    format: int32
                    maximum: 55535
                    minimum: 1
                    type: integer
                  firstRouterPort:
                    format: int32
                    maximum: 65535
                    minimum: 1
                    type: integer
                  host:
                    default: 127.0.0.1
                    description: An address of this machine, on which all nodes listen.
                      Another one than a loopback address wants auth.passwordFile,
                      or protected-mode 'no' in config.
                    maxLength: 45
                    pattern: ^[0-9a-f:.]+$
                    type: string
                type: object
              paused:
                default: false
                description: 'true: the operator looks and reports, and changes nothing.'
                type: boolean
              persistence:
                default: {}
                properties:
                  mode:
                    default: none
                    description: 'What a node keeps on its storage. none: a node that
                      restarts gets its keys from a replica, and a shard that loses
                      all its nodes at once loses its keys. snapshot: a snapshot file,
                      saved from time to time and before an orderly end. log: the
                      append-only file, synced each second unless config.appendfsync
                      says otherwise.'
                    enum:
                    - none
                    - snapshot
                    - log
                    type: string
                  storage:
                    default: {}
                    properties:
                      reclaimPolicy:
                        description: What becomes of the claims when the RedisCluster
                          is deleted; Retain unless given. The claims of nodes that
                          a scale-in removed are deleted either way.
                        enum:
                        - Retain
                        - Delete
                        type: string
                      size:
                        description: Given when the cluster is made, each node gets
                          a PersistentVolumeClaim of this size, which can grow later.
                          Without it the files end with the pod. Not used locally.
                        pattern: ^[0-9]+(\.[0-9]+)?(m|k|M|G|T|P|Ki|Mi|Gi|Ti|Pi)?$
                        x-kubernetes-int-or-string: true
                      storageClassName:
                        maxLength: 253
                        type: string
                    type: object
                type: object
              placement:
                default: {}
                description: Pods of one shard are kept apart by machine and zone
                  where that is possible. Not used locally.
                properties:
                  required:
                    default: false
                    description: 'true: a pod stays Pending rather than beside another
                      one of its shard, on machines with an equal topologyKey.'
                    type: boolean
                  topologyKey:
                    default: kubernetes.io/hostname
                    description: The label of machines that `required` is about.
                    maxLength: 317
                    pattern: ^([a-z0-9]([-a-z0-9.]*[a-z0-9])?/)?[A-Za-z0-9]([-A-Za-z0-9_.]*[A-Za-z0-9])?$
                    type: string
                type: object
              podDisruptionBudget:
                default: {}
                properties:
                  enabled:
                    default: true
                    description: 'One budget for each shard. false: draining machines
                      may end a shard''s last copy. Not used locally.'
                    type: boolean
                type: object
              podTemplate:
                description: 'Merged over the pods that the operator makes: maps by
                  key, lists by name. The container of the node is called node. Not
                  used locally.'
                properties:
                  metadata:
                    properties:
                      annotations:
                        additionalProperties:
                          type: string
                        maxProperties: 100
                        type: object
                      labels:
                        additionalProperties:
                          type: string
                        maxProperties: 100
                        type: object
                    type: object
                  spec:
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                type: object
              primaries:
                description: How many primaries share the 16384 slots. kubectl scale
                  and a HorizontalPodAutoscaler change this field.
                format: int32
                maximum: 1000
                minimum: 1
                type: integer
              replicasPerPrimary:
                default: 1
                description: How many replicas each primary has. A shard without one
                  loses its data with its primary.
                format: int32
                maximum: 15
                minimum: 0
                type: integer
              resources:
                default: {}
                properties:
                  limits:
                    properties:
                      cpu:
                        pattern: ^[0-9]+(\.[0-9]+)?m?$
                        x-kubernetes-int-or-string: true
                      memory:
                        pattern: ^[0-9]+(\.[0-9]+)?(m|k|M|G|T|P|Ki|Mi|Gi|Ti|Pi)?$
                        x-kubernetes-int-or-string: true
                    type: object
                  requests:
                    properties:
                      cpu:
                        pattern: ^[0-9]+(\.[0-9]+)?m?$
                        x-kubernetes-int-or-string: true
                      memory:
                        pattern: ^[0-9]+(\.[0-9]+)?(m|k|M|G|T|P|Ki|Mi|Gi|Ti|Pi)?$
                        x-kubernetes-int-or-string: true
                    type: object
                type: object
              updateStrategy:
                default: {}
                properties:
                  type:
                    default: RollingUpdate
                    description: 'RollingUpdate: nodes are restarted one at a time,
                      replicas first. OnDelete: a changed node waits until somebody
                      deletes its pod.'
                    enum:
                    - RollingUpdate
                    - OnDelete
                    type: string
                type: object
              version:
                description: 'The release of guccho-node to run. Without it: the operator''s
                  own when the cluster was made, which status.version keeps.'
                maxLength: 32
                pattern: ^[0-9]+\.[0-9]+\.[0-9]+$
                type: string
            required:
            - primaries
            type: object
            x-kubernetes-validations:
            - fieldPath: .primaries
              message: a cluster has at most 1000 nodes, and these are primaries *
                (1 + replicasPerPrimary)
              rule: self.primaries * (1 + self.replicasPerPrimary) <= 1000
          status:
            properties:
              conditions:
                items:
                  properties:
                    lastTransitionTime:
                      format: date-time
                      type: string
                    message:
                      maxLength: 32768
                      type: string
                    reason:
                      maxLength: 1024
                      type: string
                    status:
                      enum:
                      - "True"
                      - "False"
                      - Unknown
                      type: string
                    type:
                      maxLength: 316
                      type: string
                  required:
                  - type
                  - status
                  - reason
                  - message
                  - lastTransitionTime
                  type: object
                type: array
                x-kubernetes-list-map-keys:
                - type
                x-kubernetes-list-type: map
              image:
                type: string
              moves:
                description: Slots that are to move between shards; absent when every
                  slot is where it shall be.
                properties:
                  began:
                    format: date-time
                    type: string
                  expectedEnd:
                    format: date-time
                    type: string
                  slotsLeft:
                    format: int32
                    minimum: 0
                    type: integer
                  slotsTotal:
                    format: int32
                    minimum: 0
                    type: integer
                required:
                - slotsLeft
                - slotsTotal
                - began
                type: object
              nodes:
                items:
                  properties:
                    boot:
                      type: string
                    ended:
                      enum:
                      - ProcessReaped
                      - ContainerTerminated
                      - StorageDeleted
                      - MachineDeleted
                      type: string
                    generation:
                      format: int64
                      type: integer
                    id:
                      pattern: ^[0-9a-f]{40}$
                      type: string
                    inSync:
                      type: boolean
                    machine:
                      type: string
                    ordinal:
                      format: int32
                      minimum: 0
                      type: integer
                    role:
                      enum:
                      - primary
                      - replica
                      type: string
                    run:
                      type: string
                    shard:
                      format: int32
                      minimum: 0
                      type: integer
                    slots:
                      type: string
                    volume:
                      description: The uid of its PersistentVolumeClaim.
                      type: string
                    zone:
                      type: string
                  required:
                  - id
                  - shard
                  - ordinal
                  - role
                  type: object
                type: array
                x-kubernetes-list-map-keys:
                - id
                x-kubernetes-list-type: map
              observedGeneration:
                format: int64
                type: integer
              phase:
                enum:
                - Initializing
                - Reconciling
                - Ready
                - Degraded
                - Failed
                type: string
              primaries:
                format: int32
                type: integer
              readyInstances:
                format: int32
                type: integer
              rebalanced:
                description: The last value of the annotation guccho.io/rebalance
                  that was carried out.
                type: string
              replicas:
                format: int32
                type: integer
              selector:
                type: string
              shards:
                format: int32
                minimum: 0
                type: integer
              version:
                type: string
            type: object
        required:
        - spec
        type: object
    served: true
    storage: true
    subresources:
      scale:
        labelSelectorPath: .status.selector
        specReplicasPath: .spec.primaries
        statusReplicasPath: .status.primaries
      status: {}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: guccho-system-guccho-operator-machines
  labels:
    app.kubernetes.io/name: guccho-operator
    app.kubernetes.io/instance: guccho-operator
    app.kubernetes.io/version: "0.1.0"
rules:
  - apiGroups: ['']
    resources: [nodes]
    verbs: [get, list, watch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: guccho-system-guccho-operator
  labels:
    app.kubernetes.io/name: guccho-operator
    app.kubernetes.io/instance: guccho-operator
    app.kubernetes.io/version: "0.1.0"
rules:
  - apiGroups: [guccho.io]
    resources: [redisclusters]
    verbs: [get, list, watch]
  - apiGroups: [guccho.io]
    resources: [redisclusters/status]
    verbs: [update]
  - apiGroups: [apps]
    resources: [statefulsets]
    verbs: [get, list, watch, create, update, patch, delete]
  - apiGroups: ['']
    resources: [services, secrets]
    verbs: [get, list, watch, create, patch, delete]
  - apiGroups: ['']
    resources: [persistentvolumeclaims]
    verbs: [list, watch, patch, delete]
  - apiGroups: [policy]
    resources: [poddisruptionbudgets]
    verbs: [get, list, watch, create, patch, delete]
  # The operator creates pods as a dry run only: would the API server accept the new ones?
  - apiGroups: ['']
    resources: [pods]
    verbs: [get, list, watch, create, patch, delete]
  - apiGroups: ['']
    resources: [events]
    verbs: [create]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: guccho-system-guccho-operator-machines
  labels:
    app.kubernetes.io/name: guccho-operator
    app.kubernetes.io/instance: guccho-operator
    app.kubernetes.io/version: "0.1.0"
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: guccho-system-guccho-operator-machines}
subjects:
  - kind: ServiceAccount
    name: guccho-operator
    namespace: guccho-system
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: guccho-system-guccho-operator
  labels:
    app.kubernetes.io/name: guccho-operator
    app.kubernetes.io/instance: guccho-operator
    app.kubernetes.io/version: "0.1.0"
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: guccho-system-guccho-operator}
subjects:
  - kind: ServiceAccount
    name: guccho-operator
    namespace: guccho-system
---
# The Lease that the leader holds.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: guccho-operator-lease
  namespace: guccho-system
  labels:
    app.kubernetes.io/name: guccho-operator
    app.kubernetes.io/instance: guccho-operator
    app.kubernetes.io/version: "0.1.0"
rules:
  - apiGroups: [coordination.k8s.io]
    resources: [leases]
    verbs: [get, create, update]
---
# Machines renew their Leases there: one that does so for long enough has ended a lost pod.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: guccho-system-guccho-operator-machines
  namespace: kube-node-lease
  labels:
    app.kubernetes.io/name: guccho-operator
    app.kubernetes.io/instance: guccho-operator
    app.kubernetes.io/version: "0.1.0"
rules:
  - apiGroups: [coordination.k8s.io]
    resources: [leases]
    verbs: [get]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: guccho-operator-lease
  namespace: guccho-system
  labels:
    app.kubernetes.io/name: guccho-operator
    app.kubernetes.io/instance: guccho-operator
    app.kubernetes.io/version: "0.1.0"
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: guccho-operator-lease}
subjects:
  - kind: ServiceAccount
    name: guccho-operator
    namespace: guccho-system
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: guccho-system-guccho-operator-machines
  namespace: kube-node-lease
  labels:
    app.kubernetes.io/name: guccho-operator
    app.kubernetes.io/instance: guccho-operator
    app.kubernetes.io/version: "0.1.0"
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: guccho-system-guccho-operator-machines}
subjects:
  - kind: ServiceAccount
    name: guccho-operator
    namespace: guccho-system
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: guccho-operator
  namespace: guccho-system
  labels:
    app.kubernetes.io/name: guccho-operator
    app.kubernetes.io/instance: guccho-operator
    app.kubernetes.io/version: "0.1.0"
spec:
  replicas: 1
  selector:
    matchLabels:
      app.kubernetes.io/name: guccho-operator
      app.kubernetes.io/instance: guccho-operator
  template:
    metadata:
      labels:
        app.kubernetes.io/name: guccho-operator
        app.kubernetes.io/instance: guccho-operator
    spec:
      serviceAccountName: guccho-operator
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        runAsGroup: 10001
        seccompProfile: {type: RuntimeDefault}
      containers:
        - name: operator
          image: guccho:0.1.0
          imagePullPolicy: IfNotPresent
          command: [guccho-operator]
          args:
            - --backend=kubernetes
            - --node-image=guccho:0.1.0
          env:
            - {name: POD_NAME, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
            - {name: POD_NAMESPACE, valueFrom: {fieldRef: {fieldPath: metadata.namespace}}}
          ports:
            - {name: metrics, containerPort: 9402}
            - {name: health, containerPort: 9403}
          livenessProbe:
            httpGet: {path: /live, port: health}
            periodSeconds: 10
            failureThreshold: 6
          readinessProbe:
            httpGet: {path: /ready, port: health}
            periodSeconds: 2
          resources:
            limits:
              memory: 256Mi
            requests:
              cpu: 50m
              memory: 64Mi
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
