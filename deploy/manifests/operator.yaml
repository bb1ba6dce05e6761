# The operator for `kubectl apply --server-side -f`, made from deploy/helm/guccho-operator by deploy/manifests/render.sh.
# Put the image that your nodes can pull in place of guccho:0.6.0.
# This file needs Kubernetes 1.30, because it ends with the admission policy of spec.deletionProtection. On 1.28 and 1.29,
# apply it without that policy: sed '/^apiVersion: admissionregistration/,$d' operator.yaml | kubectl apply --server-side -f -
#
# WARNING: a plain `kubectl delete -f` of this file deletes the CRDs, and with them EVERY RedisCluster and its keys.
# This removes only the operator: kubectl delete -f operator.yaml -l app.kubernetes.io/name=guccho-operator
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
    app.kubernetes.io/version: "0.6.0"
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  annotations:
    helm.sh/resource-policy: keep
  labels:
    app.kubernetes.io/version: 0.6.0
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
    - jsonPath: .status.dataSafety
      name: Data
      type: string
    - jsonPath: .status.lastChecked
      name: Checked
      type: date
    - jsonPath: .metadata.creationTimestamp
      name: Age
      type: date
    - jsonPath: .status.conditions[?(@.type=="Ready")].reason
      name: Reason
      priority: 1
      type: string
    - jsonPath: .status.conditions[?(@.type=="Progressing")].reason
      name: Change
      priority: 1
      type: string
    - jsonPath: .status.tolerance.canLose
      name: Can-Lose
      priority: 1
      type: string
    - jsonPath: .status.version
      name: Version
      priority: 1
      type: string
    - jsonPath: .status.backup.lastTime
      name: Backup
      priority: 1
      type: date
    - jsonPath: .status.archive.lastCheckpoint
      name: Archive
      priority: 1
      type: date
    - jsonPath: .status.standby.state
      name: Standby
      priority: 1
      type: string
    - jsonPath: .status.standby.lagSeconds
      name: Lag
      priority: 1
      type: integer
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
                    description: Locally, a file whose first line it is.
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
              backup:
                description: Backups at set times, and a continuous archive. Locally,
                  only the archive.
                properties:
                  archive:
                    description: Stores every write, so that a restore can go back
                      to any second.
                    properties:
                      baseEvery:
                        default: 24h
                        description: The time between base backups. A restore replays
                          the writes since the last one.
                        pattern: ^[1-9][0-9]{0,3}[mhd]$
                        type: string
                      holdMilliseconds:
                        description: The longest pause of writes for a checkpoint.
                          Without it, 5. Raise it for distant or very many shards.
                        maximum: 500
                        minimum: 1
                        type: integer
                      keep:
                        description: This many chains stay, also beyond keepFor. A
                          chain is a base backup and the writes after it.
                        maximum: 1000
                        minimum: 1
                        type: integer
                      keepFor:
                        default: 7d
                        description: An age such as 36h or 30d. After each base backup,
                          older chains are removed.
                        pattern: ^[1-9][0-9]{0,3}[mhd]$
                        type: string
                    type: object
                  schedules:
                    description: Each makes RedisBackups, and counts them by itself.
                    items:
                      properties:
                        cron:
                          description: As a CronJob's schedule, in UTC. Five fields,
                            or a macro such as @daily.
                          maxLength: 200
                          pattern: ^([-0-9A-Za-z*?/,]+( +[-0-9A-Za-z*?/,]+){4}|@(yearly|annually|monthly|weekly|daily|midnight|hourly|every
                            [0-9hms]+))$
                          type: string
                        keep:
                          default: 7
                          description: After each success, older backups beyond this
                            number are removed.
                          maximum: 1000
                          minimum: 1
                          type: integer
                        keepFor:
                          description: An age such as 36h or 30d. Younger backups
                            stay, also beyond keep.
                          pattern: ^[1-9][0-9]{0,3}[mhd]$
                          type: string
                        name:
                          description: A part of its backups' names.
                          maxLength: 20
                          pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?$
                          type: string
                        suspend:
                          default: false
                          description: No backup begins meanwhile.
                          type: boolean
                      required:
                      - name
                      - cron
                      type: object
                    maxItems: 10
                    type: array
                    x-kubernetes-list-map-keys:
                    - name
                    x-kubernetes-list-type: map
                  storeName:
                    description: A RedisBackupStore of this namespace.
                    maxLength: 253
                    minLength: 1
                    type: string
                required:
                - storeName
                type: object
              bootstrap:
                description: The first keys of a new cluster. One that runs already,
                  or has keys on its PVCs, ignores it. Refused locally.
                properties:
                  restore:
                    description: A backup, of a cluster of any size.
                    properties:
                      at:
                        description: Restores the archive's last checkpoint before
                          this time. With latest, the newest state.
                        maxLength: 40
                        type: string
                        x-kubernetes-validations:
                        - message: write a time with its zone, such as 2026-05-01T10:20:30Z
                            or 2026-05-01T12:20:30+02:00, or latest
                          rule: self.matches('^(latest|[0-9]{4}(-[0-9]{2}){2}T[0-9]{2}(:[0-9]{2}){2}([.][0-9]+)?(Z|[-+][0-9]{2}:[0-9]{2}))$')
                      backup:
                        default: latest
                        description: The status.id of a RedisBackup, or latest. With
                          at, the ID of a chain.
                        maxLength: 200
                        pattern: ^[A-Za-z0-9][-A-Za-z0-9_.]*$
                        type: string
                      cluster:
                        description: The name of that cluster. Without it, this one's.
                        maxLength: 40
                        pattern: ^[a-z]([-a-z0-9]*[a-z0-9])?$
                        type: string
                      ifMissing:
                        default: Fail
                        description: StartEmpty counts only if the store answers and
                          has no file of that cluster.
                        enum:
                        - Fail
                        - StartEmpty
                        type: string
                      namespace:
                        description: Of the cluster that was backed up. Without it,
                          this one's.
                        maxLength: 63
                        pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?$
                        type: string
                      skipModules:
                        description: 'true: data of Redis modules is left out instead
                          of refused.'
                        type: boolean
                      storeName:
                        description: A RedisBackupStore of this namespace.
                        maxLength: 253
                        minLength: 1
                        type: string
                    required:
                    - storeName
                    type: object
                required:
                - restore
                type: object
              config:
                additionalProperties:
                  maxLength: 4096
                  pattern: ^[^\r\n]*$
                  x-kubernetes-int-or-string: true
                default: {}
                description: redis.conf directives for every node. Quote yes and no,
                  since YAML reads them as booleans. Most of them change without a
                  restart.
                maxProperties: 200
                type: object
                x-kubernetes-validations:
                - message: spec.auth says who may enter, not requirepass, masterauth,
                    masteruser or aclfile
                  rule: self.all(k, !k.matches('(?i)^(requirepass|(master|primary)(auth|user)|aclfile)$'))
                - message: spec.durability says when a write is acknowledged, not
                    the directive acknowledge
                  rule: self.all(k, !k.matches('(?i)^acknowledge$'))
                - message: set spec.durability.linearizableReads, not the directive
                    linearizable-reads
                  rule: self.all(k, !k.matches('(?i)^linearizable-reads$'))
                - message: spec.persistence says what is kept on disk, not appendonly
                    or save
                  rule: self.all(k, !k.matches('(?i)^(appendonly|save)$'))
                - message: 'the operator chooses where nodes listen: leave out port,
                    tls-port, cluster-port, router-port, bind, bind-source-addr and
                    unixsocket'
                  rule: self.all(k, !k.matches('(?i)^(port|tls-port|cluster-port|router-port|bind|bind-source-addr|unixsocket)$'))
                - message: spec.ports opens these ports, not router-reader-port or
                    router-sentinel-port
                  rule: self.all(k, !k.matches('(?i)^router-(reader|sentinel)-port$'))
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
              deletionProtection:
                description: 'true: Kubernetes refuses to delete this resource, and
                  its nodes outlast a deletion of the CRD.'
                type: boolean
              durability:
                description: When a write counts as done. A change restarts no pod.
                properties:
                  acknowledge:
                    description: 'With replica, a reply waits until each replica that
                      can be elected has the write, so a failover loses no acknowledged
                      write. With primary, it waits for no replica. Without it: auto,
                      which means replica unless a member runs Redis, Valkey or a
                      release without that mode.'
                    enum:
                    - auto
                    - primary
                    - replica
                    type: string
                  linearizableReads:
                    description: 'true: no read is stale, even in a forced failover,
                      at the cost of a round trip to the replicas. It needs acknowledge
                      auto or replica.'
                    type: boolean
                type: object
                x-kubernetes-validations:
                - message: linearizableReads needs acknowledge auto or replica
                  rule: '!has(self.linearizableReads) || !self.linearizableReads ||
                    !has(self.acknowledge) || self.acknowledge != ''primary'''
              follow:
                description: The cluster is a read-only copy of a Redis, Valkey or
                  Guccho, single or cluster. Remove the field to cut over. A cluster
                  with keys of its own refuses it. Refused locally.
                properties:
                  acceptRewind:
                    description: Agrees to replace the copy although the source went
                      back in time. The condition FollowFailing has the value, which
                      applies to that one event.
                    maxLength: 64
                    pattern: ^[A-Za-z0-9]+$
                    type: string
                  address:
                    description: HOST:PORT of the server, or of any node of the cluster.
                    maxLength: 300
                    pattern: ^([-A-Za-z0-9_.]+|\[[0-9A-Fa-f:.]+\])(:[0-9]{1,5})?$
                    type: string
                  secretName:
                    description: A Secret with password, and optionally username.
                    maxLength: 253
                    minLength: 1
                    type: string
                  skipModules:
                    description: 'true: data of Redis modules is left out instead
                      of refused.'
                    type: boolean
                  tls:
                    description: Present if the source speaks TLS.
                    properties:
                      caSecretName:
                        description: A Secret with ca.crt. Without it, the public
                          CAs count.
                        maxLength: 253
                        minLength: 1
                        type: string
                      secretName:
                        description: A Secret with tls.crt and tls.key.
                        maxLength: 253
                        minLength: 1
                        type: string
                      serverName:
                        description: The name in the source's certificates, if it
                          is not the host.
                        maxLength: 253
                        pattern: ^[-A-Za-z0-9_.]+$
                        type: string
                    type: object
                required:
                - address
                type: object
              hibernate:
                description: 'true: all pods stop after their last save, and the PVCs,
                  Secrets and Services stay. It needs persistence with storage. Only
                  on Kubernetes.'
                type: boolean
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
                      description: The name of the Secret.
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
              jobs:
                description: The pods of backups, restores and imports. A change restarts
                  no node. Not used locally.
                properties:
                  image:
                    description: An image of the operator's release.
                    maxLength: 1000
                    minLength: 1
                    type: string
                  podTemplate:
                    description: 'Merged over the pods: maps by key, lists by name.
                      The container is called guccho.'
                    properties:
                      metadata:
                        description: Metadata of the pods.
                        properties:
                          annotations:
                            additionalProperties:
                              type: string
                            description: More annotations.
                            maxProperties: 100
                            type: object
                          labels:
                            additionalProperties:
                              type: string
                            description: More labels.
                            maxProperties: 100
                            type: object
                        type: object
                      spec:
                        description: Any fields of a PodSpec.
                        type: object
                        x-kubernetes-preserve-unknown-fields: true
                    type: object
                  resources:
                    description: Replaces the default requests (100m, 128Mi) and limits
                      (2, 1Gi).
                    properties:
                      limits:
                        additionalProperties:
                          pattern: ^[0-9]+(\.[0-9]+)?(m|k|M|G|T|Ki|Mi|Gi|Ti)?$
                          x-kubernetes-int-or-string: true
                        description: Quantities of cpu, memory and ephemeral-storage.
                        type: object
                      requests:
                        additionalProperties:
                          pattern: ^[0-9]+(\.[0-9]+)?(m|k|M|G|T|Ki|Mi|Gi|Ti)?$
                          x-kubernetes-int-or-string: true
                        description: Quantities of cpu, memory and ephemeral-storage.
                        type: object
                    type: object
                type: object
              listeners:
                description: Ways in from outside Kubernetes. They need a password.
                  Not used locally.
                items:
                  properties:
                    allowFrom:
                      description: The ranges of addresses that the load balancer
                        lets in. Without it, all.
                      items:
                        maxLength: 43
                        pattern: ^[0-9a-f:.]+/[0-9]+$
                        type: string
                      maxItems: 100
                      minItems: 1
                      type: array
                    annotations:
                      additionalProperties:
                        type: string
                      description: For the Services; {pod} in a value stands for a
                        pod's name.
                      maxProperties: 100
                      type: object
                    externalTrafficPolicy:
                      description: For the Services. Local keeps the clients' addresses,
                        and saves a hop.
                      enum:
                      - Cluster
                      - Local
                      type: string
                    host:
                      description: 'The name that clients use; {pod} stands for a
                        pod''s name. Without it: the address of the load balancer,
                        or of a pod''s Node.'
                      maxLength: 200
                      pattern: ^([-a-z0-9.:]|\{pod\})+$
                      type: string
                    ipFamilyPolicy:
                      description: For the Services.
                      enum:
                      - SingleStack
                      - PreferDualStack
                      - RequireDualStack
                      type: string
                    loadBalancerClass:
                      description: The controller that makes the load balancers. Kubernetes
                        lets no Service change it.
                      maxLength: 317
                      minLength: 1
                      type: string
                    name:
                      description: Its Services are NAME-LISTENER, or NAME-LISTENER-SHARD-ORDINAL.
                      maxLength: 15
                      pattern: ^[a-z]([a-z0-9]*)$
                      type: string
                    nodePort:
                      description: For the target Router. Without it Kubernetes chooses
                        one.
                      format: int32
                      maximum: 65535
                      minimum: 1
                      type: integer
                    target:
                      default: Router
                      description: 'Router: one address, for any client. Nodes: an
                        address for each pod, for clients in cluster mode.'
                      enum:
                      - Router
                      - Nodes
                      type: string
                    type:
                      default: LoadBalancer
                      description: The type of the Services.
                      enum:
                      - LoadBalancer
                      - NodePort
                      type: string
                  required:
                  - name
                  type: object
                  x-kubernetes-validations:
                  - fieldPath: .name
                    message: the Service NAME-nodes is the operator's own
                    rule: self.name != 'nodes'
                  - fieldPath: .allowFrom
                    message: only a LoadBalancer can limit its sources
                    rule: self.type == 'LoadBalancer' || !has(self.allowFrom)
                  - fieldPath: .loadBalancerClass
                    message: only a LoadBalancer has a class
                    rule: self.type == 'LoadBalancer' || !has(self.loadBalancerClass)
                  - fieldPath: .nodePort
                    message: each pod needs a port of its own, so Kubernetes chooses
                      them
                    rule: self.target == 'Router' || !has(self.nodePort)
                maxItems: 8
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
                    description: The metrics port of the first node. Without it, nodes
                      have none.
                    format: int32
                    maximum: 65535
                    minimum: 1
                    type: integer
                  firstPort:
                    description: The cluster port of the first node.
                    format: int32
                    maximum: 55535
                    minimum: 1
                    type: integer
                  firstReaderPort:
                    description: The reader port of the first node. Without it, nodes
                      have none.
                    format: int32
                    maximum: 65535
                    minimum: 1
                    type: integer
                  firstRouterPort:
                    description: The router port of the first node.
                    format: int32
                    maximum: 65535
                    minimum: 1
                    type: integer
                  firstSentinelPort:
                    description: The Sentinel port of the first node. Without it,
                      nodes have none.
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
              networkPolicy:
                description: The operator keeps a NetworkPolicy for the pods. Not
                  used locally.
                properties:
                  clientsFrom:
                    description: The sources that reach the router port and the cluster
                      port. Without any, the namespace's pods.
                    items:
                      description: A NetworkPolicyPeer, with podSelector, namespaceSelector
                        or ipBlock.
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                    maxItems: 50
                    type: array
                  metricsFrom:
                    description: The sources that reach the metrics port. Without
                      any, none does.
                    items:
                      description: A NetworkPolicyPeer, with podSelector, namespaceSelector
                        or ipBlock.
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                    maxItems: 50
                    type: array
                type: object
              nodeTLS:
                description: 'The links between nodes that use mutual TLS by the cluster''s
                  own CA. All adds replication, forwarding and slot moves to the bus.
                  Clients need no TLS for it. Without it: All with tls, else the default
                  when the cluster was made. That is All on Kubernetes, and None for
                  guccho up.'
                enum:
                - None
                - Bus
                - All
                type: string
              paused:
                default: false
                description: 'true: the operator looks and reports. It only renews
                  certificates and follows deletionProtection.'
                type: boolean
              persistence:
                default: {}
                description: The files that nodes keep, and their storage.
                properties:
                  mode:
                    description: 'What a node keeps on its storage. none: a node that
                      restarts gets its keys from a replica, and a shard that loses
                      all its nodes at once loses its keys. snapshot: a snapshot file,
                      saved from time to time and before an orderly end. log: the
                      append-only file, which is synced before each reply unless an
                      in-sync replica runs on another machine. Without the field,
                      a new cluster gets log, and so does one that gets its first
                      storage.size. Any other keeps the mode that it has.'
                    enum:
                    - none
                    - snapshot
                    - log
                    type: string
                  storage:
                    default: {}
                    description: The PVC of each node.
                    properties:
                      annotations:
                        additionalProperties:
                          type: string
                        description: Annotations for the PVCs. Not used locally.
                        maxProperties: 100
                        type: object
                      labels:
                        additionalProperties:
                          maxLength: 63
                          type: string
                        description: Labels for the PVCs. Not used locally.
                        maxProperties: 100
                        type: object
                      reclaimPolicy:
                        description: What becomes of the PVCs when the RedisCluster
                          is deleted; Retain unless given. The PVCs of nodes that
                          a scale-in removed are deleted either way.
                        enum:
                        - Retain
                        - Delete
                        type: string
                      size:
                        description: Each node gets a PersistentVolumeClaim of this
                          size. A larger size grows the PVCs, and a smaller one replaces
                          them. It cannot be removed once a node uses a PVC. Without
                          it, a cluster that is new or whose mode changes from none
                          gets three times limits.memory in whole Gi, or 8Gi without
                          a limit. Not used locally.
                        pattern: ^[0-9]+(\.[0-9]+)?(m|k|M|G|T|P|Ki|Mi|Gi|Ti|Pi)?$
                        x-kubernetes-int-or-string: true
                      storageClassName:
                        description: Without it, the default class. A change replaces
                          the PVCs, one at a time.
                        maxLength: 253
                        type: string
                    type: object
                type: object
              placement:
                default: {}
                description: Pods of one shard are kept apart by Node and zone where
                  that is possible. Not used locally.
                properties:
                  replaceAfterSeconds:
                    description: A pod gets a successor once its Node has not been
                      Ready for this time, or once no Node has taken it with its volume
                      for this time; 60 unless given. A change restarts no pod.
                    format: int32
                    minimum: 1
                    type: integer
                  required:
                    default: false
                    description: 'true: a pod stays Pending rather than beside another
                      one of its shard, on Nodes with an equal topologyKey.'
                    type: boolean
                  spread:
                    description: 'true: the pods of all shards are spread over Nodes
                      and zones, and the operator replaces a pod when one Node has
                      two copies of a shard, or a majority of the voters. A change
                      restarts the pods. Without it: status.spread, which is true
                      for a new cluster.'
                    type: boolean
                  topologyKey:
                    default: kubernetes.io/hostname
                    description: The label of Nodes that `required` is about.
                    maxLength: 317
                    pattern: ^([a-z0-9]([-a-z0-9.]*[a-z0-9])?/)?[A-Za-z0-9]([-A-Za-z0-9_.]*[A-Za-z0-9])?$
                    type: string
                type: object
              podDisruptionBudget:
                default: {}
                description: Limits on evictions.
                properties:
                  enabled:
                    default: true
                    description: 'One budget for each shard. false: draining Nodes
                      may end a shard''s last copy. Not used locally.'
                    type: boolean
                type: object
              podTemplate:
                description: 'Merged over the pods that the operator makes: maps by
                  key, lists by name. The container of the node is called node. Not
                  used locally.'
                properties:
                  metadata:
                    description: Metadata of the pods.
                    properties:
                      annotations:
                        additionalProperties:
                          type: string
                        description: A change restarts the pods.
                        maxProperties: 100
                        type: object
                      labels:
                        additionalProperties:
                          type: string
                        description: A change restarts the pods.
                        maxProperties: 100
                        type: object
                    type: object
                  spec:
                    description: Any fields of a PodSpec.
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                type: object
              podsInherit:
                description: The labels and annotations of this resource that the
                  pods of nodes and Jobs get. An entry is a name, in which * stands
                  for any text. A change restarts no node. Not used locally.
                properties:
                  annotations:
                    description: Without it, none.
                    items:
                      maxLength: 317
                      minLength: 1
                      type: string
                    maxItems: 100
                    type: array
                  labels:
                    description: Without it, all labels. An empty list selects none.
                    items:
                      maxLength: 317
                      minLength: 1
                      type: string
                    maxItems: 100
                    type: array
                type: object
              ports:
                description: Further ports for clients. A change restarts no pod.
                  Locally, spec.local has them.
                properties:
                  reader:
                    description: The cluster as one read-only replica, at port 6378,
                      and at port 6380 of the Service NAME-ro.
                    type: boolean
                  sentinel:
                    description: A sentinel at port 26379, for clients of Sentinel.
                    type: boolean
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
                  is down while its primary is, and after a crash it has only the
                  keys that persistence has saved.
                format: int32
                maximum: 32
                minimum: 0
                type: integer
              resources:
                default: {}
                description: The resources of each node's container.
                properties:
                  limits:
                    description: The most that a node may use.
                    properties:
                      cpu:
                        description: A node starts one worker for each CPU.
                        pattern: ^[0-9]+(\.[0-9]+)?m?$
                        x-kubernetes-int-or-string: true
                      memory:
                        description: The node stays within it, and data may take three
                          quarters.
                        pattern: ^[0-9]+(\.[0-9]+)?(m|k|M|G|T|P|Ki|Mi|Gi|Ti|Pi)?$
                        x-kubernetes-int-or-string: true
                    type: object
                  requests:
                    description: The resources that the scheduler sets aside.
                    properties:
                      cpu:
                        description: Without a CPU limit, a node starts one worker
                          for each CPU.
                        pattern: ^[0-9]+(\.[0-9]+)?m?$
                        x-kubernetes-int-or-string: true
                      memory:
                        description: Without it, the limit.
                        pattern: ^[0-9]+(\.[0-9]+)?(m|k|M|G|T|P|Ki|Mi|Gi|Ti|Pi)?$
                        x-kubernetes-int-or-string: true
                    type: object
                type: object
              rotationGraceSeconds:
                description: How long a replaced password or CA still works, and how
                  long applications have to learn a new CA. Without it, an hour.
                format: int32
                maximum: 31536000
                minimum: 0
                type: integer
              service:
                description: Metadata for the Service that applications connect to.
                properties:
                  annotations:
                    additionalProperties:
                      type: string
                    description: Annotations for the Service NAME, which applications
                      connect to. Not used locally.
                    maxProperties: 100
                    type: object
                  labels:
                    additionalProperties:
                      maxLength: 63
                      type: string
                    description: Labels for the Service NAME, which applications connect
                      to. Not used locally.
                    maxProperties: 100
                    type: object
                type: object
              slotMoves:
                description: How slots move in a scaling or a rebalance. A change
                  restarts no pod.
                properties:
                  balanceBy:
                    description: 'What a scaling or a rebalance evens out between
                      the shards: the number of slots, which is the default, or the
                      bytes of their keys. A change alone moves no slot.'
                    enum:
                    - slots
                    - memory
                    type: string
                  bytesPerSecond:
                    description: The most that a primary copies to another one in
                      a second, such as 50Mi. Without it, or with 0, there is no limit.
                    pattern: ^[0-9]+(\.[0-9]+)?(k|M|G|T|Ki|Mi|Gi|Ti)?$
                    x-kubernetes-int-or-string: true
                  maxParallel:
                    description: The most moves that run at once. A primary takes
                      part in one at a time. The default is a tenth of the shards,
                      and at least 4.
                    format: int32
                    maximum: 1000
                    minimum: 1
                    type: integer
                type: object
              tls:
                description: Clients use TLS on both ports. Without secretName the
                  operator issues the certificate.
                properties:
                  caFile:
                    description: Locally, the CAs.
                    maxLength: 4096
                    minLength: 1
                    type: string
                  caSecretName:
                    description: A Secret with the CAs of the clients' certificates
                      in ca.crt. Without it, those of secretName count.
                    maxLength: 253
                    minLength: 1
                    type: string
                  certFile:
                    description: Locally, the certificate.
                    maxLength: 4096
                    minLength: 1
                    type: string
                  clientCertificates:
                    default: None
                    description: Whether clients show a certificate of those CAs.
                      They still log in.
                    enum:
                    - None
                    - Optional
                    - Required
                    type: string
                  keyFile:
                    description: Locally, its key.
                    maxLength: 4096
                    minLength: 1
                    type: string
                  plaintext:
                    default: Refuse
                    description: Allow serves clients without TLS too, while applications
                      move.
                    enum:
                    - Refuse
                    - Allow
                    type: string
                  secretName:
                    description: A Secret with tls.crt, tls.key and perhaps ca.crt,
                      as cert-manager writes it.
                    maxLength: 253
                    minLength: 1
                    type: string
                type: object
                x-kubernetes-validations:
                - message: give certFile and keyFile together
                  rule: has(self.certFile) == has(self.keyFile)
                - fieldPath: .clientCertificates
                  message: name the CA of the clients' certificates in caSecretName
                    (locally caFile)
                  rule: self.clientCertificates == 'None' || has(self.secretName)
                    || has(self.caSecretName) || has(self.caFile)
              updateStrategy:
                default: {}
                description: How a changed spec reaches the nodes.
                properties:
                  allowPause:
                    description: 'For shards without replicas that keep their files
                      on a PVC. true: the node restarts from its files, and its slots
                      are not served meanwhile. Otherwise the operator adds a replica
                      for the time of the restart.'
                    type: boolean
                  maxParallel:
                    description: The most shards that restart a node at once. The
                      default is a quarter of the shards, rounded down, and at least
                      1. A change restarts no pod.
                    format: int32
                    maximum: 1000
                    minimum: 1
                    type: integer
                  type:
                    default: RollingUpdate
                    description: 'RollingUpdate: a shard restarts one node at a time,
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
            - fieldPath: .nodeTLS
              message: the nodes use the clients' ports too, so tls.plaintext Refuse
                needs nodeTLS All
              rule: '!has(self.tls) || !has(self.nodeTLS) || self.nodeTLS == ''All''
                || self.tls.plaintext == ''Allow'''
            - fieldPath: .hibernate
              message: the keys would end with the pods. First set persistence.mode
                to log or snapshot
              rule: '!has(self.hibernate) || !self.hibernate || !has(self.persistence.mode)
                || self.persistence.mode != ''none'''
          status:
            default:
              observedGeneration: -1
            properties:
              archive:
                description: The state of spec.backup.archive, as the nodes report
                  it.
                properties:
                  buffering:
                    description: The archiver holds writes that the store has not
                      taken.
                    type: boolean
                  gaps:
                    description: The periods between those windows.
                    items:
                      properties:
                        from:
                          description: The last checkpoint before the gap.
                          format: date-time
                          type: string
                        to:
                          description: The first checkpoint after the gap.
                          format: date-time
                          type: string
                      type: object
                    type: array
                  lastCheckpoint:
                    description: About the last stored checkpoint as of lastChecked.
                    format: date-time
                    type: string
                  phase:
                    description: Current if the last stored checkpoint is at most
                      a minute old.
                    enum:
                    - Starting
                    - Current
                    - Behind
                    - Unknown
                    type: string
                  since:
                    description: No checkpoint is known since about this time. Absent
                      while Current.
                    format: date-time
                    type: string
                  storeError:
                    description: Why the store does not take the archiver's files.
                    type: string
                  windows:
                    description: The ten newest periods that can be restored.
                    items:
                      properties:
                        from:
                          description: The first checkpoint.
                          format: date-time
                          type: string
                        to:
                          description: The last checkpoint. Absent while the window
                            grows.
                          format: date-time
                          type: string
                      type: object
                    type: array
                type: object
              backup:
                description: The newest RedisBackup of this cluster.
                properties:
                  due:
                    description: The first scheduled time after it.
                    format: date-time
                    type: string
                  lastID:
                    description: Its name in the store.
                    type: string
                  lastTime:
                    description: The moment that it holds.
                    format: date-time
                    type: string
                type: object
              conditions:
                description: The troubleshooting page of the manual has an entry for
                  each type.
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
              dataSafety:
                description: The first of Lost, OnDisk, Unknown, InMemory, OneCopy,
                  AtRisk and Safe that applies to the data.
                type: string
              extraReplicaInShard:
                description: This shard has one more replica while its only node restarts.
                format: int32
                minimum: 0
                type: integer
              follow:
                description: The state of spec.follow.
                properties:
                  complete:
                    description: The cutover had every write of the source.
                    type: boolean
                  phase:
                    description: From Copying to TakingOver the cluster refuses writes.
                    enum:
                    - Refused
                    - Claiming
                    - Copying
                    - Following
                    - TakingOver
                    - TakenOver
                    type: string
                type: object
              forgottenNodes:
                description: The IDs of the last 100 removed nodes, which a restored
                  volume may still know.
                items:
                  description: A node ID.
                  type: string
                type: array
              hibernation:
                description: Absent unless the cluster hibernates, or is on its way
                  there or back.
                properties:
                  since:
                    description: When the state began.
                    format: date-time
                    type: string
                  state:
                    description: No replica is promoted in these states.
                    enum:
                    - Stopping
                    - Stopped
                    - Waking
                    type: string
                type: object
              image:
                description: The image that applies while spec.image is absent.
                type: string
              lastChecked:
                description: When the operator last asked the nodes. It is renewed
                  each minute, so an older status is unknown.
                format: date-time
                type: string
              lastLoss:
                description: The time of the last loss of data. The last backup before
                  it is held.
                format: date-time
                type: string
              live:
                description: The settings that every node was last seen with.
                properties:
                  certificateEnd:
                    description: When that one ends.
                    format: date-time
                    type: string
                  certificateSerial:
                    description: Of the certificate that clients see.
                    type: string
                  clientTLS:
                    description: Whether clients use TLS.
                    enum:
                    - None
                    - Allowed
                    - Required
                    type: string
                  digest:
                    description: Names them in the nodes' logs.
                    type: string
                  listeners:
                    additionalProperties:
                      type: string
                    description: An address of each listener, as host:port.
                    type: object
                  needRestart:
                    description: The changed directives that wait for the nodes' restart.
                    items:
                      type: string
                    type: array
                  nodeTLS:
                    description: The links that use mutual TLS.
                    enum:
                    - None
                    - Bus
                    - All
                    type: string
                  oldPasswordEnd:
                    description: Until then a replaced password works.
                    format: date-time
                    type: string
                  setByClients:
                    description: Up to 100 directives and users that clients have
                      set through the router port. Each node saves them.
                    items:
                      type: string
                    type: array
                type: object
              losses:
                description: The shards that went on with less data than they had
                  held, or may have held, in the last 24 hours.
                items:
                  properties:
                    keysAfter:
                      description: At its first look afterwards.
                      format: int64
                      minimum: 0
                      type: integer
                    keysBefore:
                      description: At the operator's last look.
                      format: int64
                      minimum: 0
                      type: integer
                    message:
                      description: The same in words.
                      type: string
                    noticed:
                      description: When the operator saw it.
                      format: date-time
                      type: string
                    reason:
                      description: As in the condition DataLost.
                      type: string
                    shard:
                      description: The number of the shard.
                      format: int32
                      minimum: 0
                      type: integer
                    time:
                      description: When it happened.
                      format: date-time
                      type: string
                  required:
                  - shard
                  - time
                  - reason
                  type: object
                type: array
              moves:
                description: Slots that are to move between shards; absent when every
                  slot is where it shall be.
                properties:
                  began:
                    description: When the moves began.
                    format: date-time
                    type: string
                  expectedEnd:
                    description: By the pace so far. Absent while a move fails or
                      waits, and once the time has passed.
                    format: date-time
                    type: string
                  orders:
                    description: The moves that run or have failed, one for each pair
                      of nodes.
                    items:
                      properties:
                        bytesPerSecond:
                          description: The limit of the move.
                          format: int64
                          minimum: 0
                          type: integer
                        failures:
                          description: How many attempts in a row have failed.
                          format: int32
                          maximum: 1000000
                          minimum: 0
                          type: integer
                        generation:
                          description: Of the spec that asked for the move.
                          format: int64
                          type: integer
                        id:
                          description: Names the running move in the source's log.
                          type: string
                        reason:
                          description: Why the last attempt failed.
                          type: string
                        retryAt:
                          description: The earliest time of the next attempt.
                          format: date-time
                          type: string
                        source:
                          description: The node that gives slots.
                          pattern: ^[0-9a-f]{40}$
                          type: string
                        target:
                          description: The node that takes them.
                          pattern: ^[0-9a-f]{40}$
                          type: string
                        waitingSince:
                          description: Since when it stands still.
                          format: date-time
                          type: string
                      required:
                      - source
                      - target
                      type: object
                    type: array
                  receivers:
                    description: The shards that got slots in this division by memory.
                      They give none in it.
                    items:
                      format: int32
                      minimum: 0
                      type: integer
                    type: array
                  slotsLeft:
                    description: Slots that have not moved yet.
                    format: int32
                    minimum: 0
                    type: integer
                  slotsTotal:
                    description: Slots to move in all.
                    format: int32
                    minimum: 0
                    type: integer
                required:
                - slotsLeft
                - slotsTotal
                - began
                type: object
              nodes:
                description: Each node as it last answered. The operator remembers
                  its nodes by this list.
                items:
                  properties:
                    boot:
                      description: The boot ID of that Node.
                      type: string
                    copies:
                      description: A primary and its in-sync replicas.
                      format: int32
                      type: integer
                    copySetAside:
                      description: It has set keys aside, so its files stay.
                      type: boolean
                    endNoticed:
                      description: When the operator first knew of that end.
                      format: date-time
                      type: string
                    ended:
                      description: The proof that the process has ended.
                      enum:
                      - ProcessReaped
                      - ContainerTerminated
                      - StorageDeleted
                      - MachineDeleted
                      type: string
                    ending:
                      description: Why the operator ends this process.
                      type: string
                    generation:
                      description: Names the data that it holds.
                      format: int64
                      type: integer
                    id:
                      description: As in CLUSTER NODES.
                      pattern: ^[0-9a-f]{40}$
                      type: string
                    inSync:
                      description: It has the data of its shard.
                      type: boolean
                    keys:
                      description: When it last served slots.
                      format: int64
                      minimum: 0
                      type: integer
                    lastEnd:
                      description: Why the previous process in this pod's place ended.
                      properties:
                        reason:
                          type: string
                        restarts:
                          format: int32
                          maximum: 1000000000
                          minimum: 0
                          type: integer
                        time:
                          format: date-time
                          type: string
                      type: object
                    lastLoss:
                      description: The time of the last loss that it told of.
                      format: date-time
                      type: string
                    lastWrite:
                      description: The timeline and offset of the last write that
                        it served or followed.
                      type: string
                    machine:
                      description: The Node on which that process ran.
                      type: string
                    maxmemoryLowered:
                      description: The operator has shrunk this cache for a rollout.
                      type: boolean
                    member:
                      description: It is an in-sync replica, which has each acknowledged
                        write.
                      type: boolean
                    missedLoss:
                      description: Its shard has lost data since it last answered,
                        so its files stay.
                      type: boolean
                    ordinal:
                      description: Its place in the shard, whatever its role.
                      format: int32
                      minimum: 0
                      type: integer
                    restartDue:
                      description: The annotation guccho.io/restart means this process.
                      type: boolean
                    role:
                      enum:
                      - primary
                      - replica
                      type: string
                    run:
                      description: Names its last process.
                      type: string
                    shard:
                      description: Its pod is NAME-SHARD-ORDINAL.
                      format: int32
                      minimum: 0
                      type: integer
                    silent:
                      description: It did not answer. The other fields are the last
                        known ones.
                      type: boolean
                    slots:
                      description: The ranges that it owns.
                      type: string
                    volume:
                      description: The uid of its PersistentVolumeClaim.
                      type: string
                    zone:
                      description: The zone of its Node.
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
                description: The metadata.generation that this status is about; -1
                  until an operator has looked.
                format: int64
                type: integer
              ownerless:
                description: By deletionProtection, objects may lack their owner reference.
                  A deletion is refused meanwhile.
                type: boolean
              persistence:
                description: The values in force, also where spec.persistence leaves
                  them out.
                properties:
                  mode:
                    description: What the nodes keep on their storage.
                    enum:
                    - none
                    - snapshot
                    - log
                    type: string
                  size:
                    description: The size of each PVC. Absent without PVCs.
                    type: string
                  sizeIsChosen:
                    description: The operator has chosen the size. It grows with the
                      memory limit.
                    type: boolean
                required:
                - mode
                type: object
              phase:
                description: Ready only when the cluster serves, every node is well,
                  and the whole spec is in force.
                enum:
                - Initializing
                - Reconciling
                - Ready
                - Degraded
                - Failed
                - Hibernated
                type: string
              podMove:
                description: The last attempt to move a pod to another Node.
                properties:
                  began:
                    format: date-time
                    type: string
                  excess:
                    format: int32
                    type: integer
                  machines:
                    type: string
                  ordinal:
                    format: int32
                    minimum: 0
                    type: integer
                  over:
                    type: boolean
                  run:
                    type: string
                  shard:
                    format: int32
                    minimum: 0
                    type: integer
                required:
                - shard
                - ordinal
                type: object
              primaries:
                description: Nodes that own slots.
                format: int32
                type: integer
              provenImage:
                description: The image that a pod last served with. Jobs use it.
                type: string
              provenJobs:
                description: The image and pod settings that a Job has run with, as
                  JSON. Jobs use them.
                type: string
              provenVersion:
                description: The release of provenImage.
                type: string
              readyInstances:
                description: Primaries that serve and synced replicas.
                format: int32
                type: integer
              rebalanced:
                description: The last value of the annotation guccho.io/rebalance
                  that was carried out.
                type: string
              replacements:
                description: The pods that are being replaced. Each of their shards
                  has one more pod meanwhile.
                items:
                  properties:
                    ordinal:
                      format: int32
                      minimum: 0
                      type: integer
                    reason:
                      enum:
                      - Stranded
                      - Asked
                      - Drain
                      - Volume
                      - Placement
                      type: string
                    shard:
                      format: int32
                      minimum: 0
                      type: integer
                  required:
                  - shard
                  - ordinal
                  - reason
                  type: object
                maxItems: 1000
                type: array
              replicas:
                description: Nodes that follow a primary.
                format: int32
                type: integer
              restarted:
                description: The last value of the annotation guccho.io/restart that
                  the operator took up.
                type: string
              restore:
                description: The outcome of spec.bootstrap.restore.
                properties:
                  asked:
                    description: A checksum of spec.bootstrap.restore. A later edit
                      gets an event.
                    type: string
                  backup:
                    description: The ID of the restored backup.
                    type: string
                  checkpoint:
                    description: The moment that was restored from the archive.
                    type: string
                  keys:
                    description: The keys that were restored.
                    format: int64
                    type: integer
                  phase:
                    description: Skipped if the cluster was not new or had keys, or
                      the field was removed.
                    enum:
                    - Running
                    - Restored
                    - StartedEmpty
                    - Skipped
                    type: string
                  progress:
                    description: Restore progress and estimated time left.
                    type: string
                type: object
              selector:
                description: The labels of the primaries, for autoscalers.
                type: string
              shards:
                description: Among how many the slots are divided.
                format: int32
                minimum: 0
                type: integer
              shardsDown:
                description: The shards that wait for a missing node or for a person.
                items:
                  properties:
                    cause:
                      description: The same in words.
                      type: string
                    command:
                      description: The next step if the missing nodes have stopped
                        for good.
                      type: string
                    reason:
                      description: As in the condition ShardDown.
                      type: string
                    shard:
                      description: The number of the shard.
                      format: int32
                      minimum: 0
                      type: integer
                  required:
                  - shard
                  type: object
                type: array
              spread:
                description: The value that applies while spec.placement.spread is
                  absent.
                type: boolean
              standby:
                description: Present while the nodes report that they are a read-only
                  copy.
                properties:
                  lagSeconds:
                    description: The age of the copy, rounded down to its first digit.
                      Absent while it is unknown.
                    format: int64
                    type: integer
                  state:
                    description: Copying, Following, Halted or Complete.
                    type: string
                type: object
              tolerance:
                description: The largest loss after which the nodes would serve every
                  slot again without the operator.
                properties:
                  canLose:
                    description: Any one Zone, Machine or Node (a pod), or Nothing.
                    type: string
                  limitedBy:
                    description: Why the cluster cannot lose more.
                    type: string
                type: object
              version:
                description: The release that applies while spec.version is absent.
                type: string
              volumes:
                description: Whether the PVCs have the size and the class of the spec.
                properties:
                  size:
                    description: The size that the spec asked for.
                    type: string
                  state:
                    description: With Unconfirmed, TooSmall and Foreign, the condition
                      Stalled says what to do.
                    enum:
                    - Current
                    - Unconfirmed
                    - TooSmall
                    - Replacing
                    - Foreign
                    type: string
                  storageClassName:
                    description: The class that the spec asked for.
                    type: string
                type: object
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
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  annotations:
    helm.sh/resource-policy: keep
  labels:
    app.kubernetes.io/version: 0.6.0
  name: redisusers.guccho.io
spec:
  group: guccho.io
  names:
    kind: RedisUser
    listKind: RedisUserList
    plural: redisusers
    shortNames:
    - rdu
    singular: redisuser
  scope: Namespaced
  versions:
  - additionalPrinterColumns:
    - jsonPath: .spec.clusterName
      name: Cluster
      type: string
    - jsonPath: .status.conditions[?(@.type=="Ready")].status
      name: Ready
      type: string
    - jsonPath: .status.conditions[?(@.type=="Ready")].reason
      name: Reason
      type: string
    - jsonPath: .status.secretName
      name: Secret
      type: string
    - jsonPath: .metadata.creationTimestamp
      name: Age
      type: date
    name: v1
    schema:
      openAPIV3Schema:
        description: An ACL user of a RedisCluster.
        properties:
          apiVersion:
            type: string
          kind:
            type: string
          metadata:
            properties:
              name:
                maxLength: 63
                pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                type: string
            type: object
          spec:
            properties:
              clusterName:
                description: A RedisCluster of this namespace.
                maxLength: 40
                minLength: 1
                type: string
              passwordFile:
                description: Locally, a file whose first line is the password.
                maxLength: 4096
                minLength: 1
                type: string
              passwordSecret:
                description: Your own passwords. Without it the operator makes one,
                  in the Secret CLUSTER-user-NAME.
                properties:
                  keys:
                    default:
                    - password
                    description: The keys of that Secret. Each holds a password that
                      works.
                    items:
                      maxLength: 253
                      minLength: 1
                      type: string
                    maxItems: 4
                    minItems: 1
                    type: array
                  name:
                    description: A Secret with the label guccho.io/password-for=CLUSTER.
                    maxLength: 253
                    minLength: 1
                    type: string
                required:
                - name
                type: object
              rules:
                description: As for ACL SETUSER, on one line and without passwords,
                  such as "~cart:* +@read +@write +@connection +@transaction -@dangerous
                  -function".
                maxLength: 2048
                pattern: ^[^\r\n]*$
                type: string
              username:
                description: The name by which clients log in. Without it, the name
                  of this resource.
                maxLength: 63
                pattern: ^[A-Za-z0-9][-A-Za-z0-9_.]*$
                type: string
            required:
            - clusterName
            - rules
            type: object
            x-kubernetes-validations:
            - fieldPath: .passwordFile
              message: give passwordSecret (on Kubernetes) or passwordFile (locally),
                not both
              rule: '!(has(self.passwordSecret) && has(self.passwordFile))'
          status:
            default:
              conditions:
              - lastTransitionTime: "1970-01-01T00:00:00Z"
                message: no operator has found the RedisCluster of spec.clusterName
                reason: NoCluster
                status: Unknown
                type: Ready
              observedGeneration: -1
            properties:
              conditions:
                description: Ready is true once every node has the user, and its Secret
                  shows the password.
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
              observedGeneration:
                description: The metadata.generation that this status is about.
                format: int64
                type: integer
              secretName:
                description: The Secret that the operator made.
                type: string
            type: object
        required:
        - spec
        type: object
    served: true
    storage: true
    subresources:
      status: {}
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  annotations:
    helm.sh/resource-policy: keep
  labels:
    app.kubernetes.io/version: 0.6.0
  name: redisbackups.guccho.io
spec:
  group: guccho.io
  names:
    kind: RedisBackup
    listKind: RedisBackupList
    plural: redisbackups
    shortNames:
    - rdb
    singular: redisbackup
  scope: Namespaced
  versions:
  - additionalPrinterColumns:
    - jsonPath: .spec.clusterName
      name: Cluster
      type: string
    - jsonPath: .status.phase
      name: Phase
      type: string
    - jsonPath: .status.keys
      name: Keys
      type: integer
    - jsonPath: .status.bytes
      name: Bytes
      type: integer
    - jsonPath: .status.progress
      name: Progress
      type: string
    - jsonPath: .metadata.creationTimestamp
      name: Age
      type: date
    - jsonPath: .status.held
      name: Held
      type: boolean
    - jsonPath: .status.id
      name: ID
      priority: 1
      type: string
    - jsonPath: .status.message
      name: Message
      priority: 1
      type: string
    name: v1
    schema:
      openAPIV3Schema:
        description: One backup of all shards of a RedisCluster, at one moment.
        properties:
          apiVersion:
            type: string
          kind:
            type: string
          metadata:
            type: object
          spec:
            properties:
              clusterName:
                description: A RedisCluster of this namespace.
                maxLength: 40
                pattern: ^[a-z]([-a-z0-9]*[a-z0-9])?$
                type: string
              deletionPolicy:
                default: Retain
                description: Delete removes the files with this object, unless they
                  are the cluster's last good backup.
                enum:
                - Retain
                - Delete
                type: string
              keep:
                description: After this backup, the files of the series' older ones
                  beyond this number are removed.
                maximum: 1000
                minimum: 1
                type: integer
              keepFor:
                description: An age such as 36h or 30d. Younger backups stay, also
                  beyond keep.
                pattern: ^[1-9][0-9]{0,3}[mhd]$
                type: string
              series:
                description: The backups that keep counts together. A schedule sets
                  both.
                maxLength: 63
                pattern: ^[a-z0-9][-a-z0-9]*$
                type: string
              storeName:
                description: A RedisBackupStore of this namespace.
                maxLength: 253
                minLength: 1
                type: string
            required:
            - clusterName
            - storeName
            type: object
            x-kubernetes-validations:
            - message: clusterName and storeName cannot change
              rule: self.clusterName == oldSelf.clusterName && self.storeName == oldSelf.storeName
            - message: keep needs a series
              rule: has(self.series) || !has(self.keep)
            - message: keepFor needs a series
              rule: has(self.series) || !has(self.keepFor)
          status:
            properties:
              bytes:
                description: The size of its files.
                format: int64
                type: integer
              held:
                description: It is the last backup before a loss or a sharp fall in
                  keys, so no schedule removes it.
                type: boolean
              heldIDs:
                description: The backups that its Job found held.
                items:
                  type: string
                type: array
              id:
                description: Its name in the store, for spec.bootstrap.restore.backup.
                type: string
              keys:
                description: In all databases.
                format: int64
                type: integer
              message:
                description: Why it waits, or the last error.
                type: string
              phase:
                description: The last two are final.
                enum:
                - Pending
                - Running
                - Completed
                - Failed
                type: string
              progress:
                description: Backup progress and estimated time left.
                type: string
              removedIDs:
                description: The backups that its Job pruned. Absent if the Job did
                  not list them all.
                items:
                  type: string
                type: array
              time:
                description: The moment that it holds.
                format: date-time
                type: string
            type: object
        required:
        - spec
        type: object
    served: true
    storage: true
    subresources:
      status: {}
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  annotations:
    helm.sh/resource-policy: keep
  labels:
    app.kubernetes.io/version: 0.6.0
  name: redisbackupstores.guccho.io
spec:
  group: guccho.io
  names:
    kind: RedisBackupStore
    listKind: RedisBackupStoreList
    plural: redisbackupstores
    shortNames:
    - rdbs
    singular: redisbackupstore
  scope: Namespaced
  versions:
  - additionalPrinterColumns:
    - jsonPath: .spec.s3.bucket
      name: Bucket
      type: string
    - jsonPath: .spec.volume.claimName
      name: Claim
      type: string
    - jsonPath: .metadata.creationTimestamp
      name: Age
      type: date
    name: v1
    schema:
      openAPIV3Schema:
        description: A place for backups. Each cluster has the folder NAMESPACE/NAME
          in it.
        properties:
          apiVersion:
            type: string
          kind:
            type: string
          metadata:
            type: object
          spec:
            properties:
              compression:
                description: For new backups and archives. Without it, None. A restore
                  reads both.
                enum:
                - None
                - Zstd
                type: string
              encryption:
                description: The Jobs encrypt new backups and archives with age before
                  they store them.
                properties:
                  identitySecretName:
                    description: A Secret whose key identity has an age identity file.
                      Only the Jobs of restores mount it.
                    maxLength: 253
                    minLength: 1
                    type: string
                  recipients:
                    description: Public keys, as age-keygen prints them. The private
                      key of any one decrypts.
                    items:
                      pattern: ^age1[02-9ac-hj-np-z]{58}$
                      type: string
                    maxItems: 20
                    minItems: 1
                    type: array
                required:
                - recipients
                type: object
              s3:
                description: A bucket of AWS, or of any storage that speaks its protocol.
                properties:
                  addressing:
                    description: Where a URL names the bucket. Without it, Path if
                      there is an endpoint.
                    enum:
                    - Path
                    - VirtualHost
                    type: string
                  bucket:
                    description: It must exist.
                    maxLength: 255
                    pattern: ^[-A-Za-z0-9_.]+$
                    type: string
                  caSecretName:
                    description: A Secret with ca.crt for the endpoint.
                    maxLength: 253
                    minLength: 1
                    type: string
                  endpoint:
                    description: The URL of another storage than AWS.
                    maxLength: 500
                    pattern: ^https?://[-A-Za-z0-9_.:\[\]]+/?$
                    type: string
                  kmsKeyID:
                    description: The key for aws:kms.
                    maxLength: 2048
                    pattern: ^[-A-Za-z0-9_:/.]+$
                    type: string
                  prefix:
                    description: A folder in it.
                    maxLength: 500
                    pattern: ^[-A-Za-z0-9_./=]*$
                    type: string
                  region:
                    description: Without it, us-east-1.
                    maxLength: 100
                    pattern: ^[-A-Za-z0-9_]+$
                    type: string
                  secretName:
                    description: A Secret with AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY.
                      Without it, the identity of serviceAccountName counts.
                    maxLength: 253
                    minLength: 1
                    type: string
                  serverSideEncryption:
                    description: Without it, the bucket's default.
                    enum:
                    - AES256
                    - aws:kms
                    type: string
                required:
                - bucket
                type: object
                x-kubernetes-validations:
                - message: kmsKeyID needs serverSideEncryption aws:kms
                  rule: '!has(self.kmsKeyID) || (has(self.serverSideEncryption) &&
                    self.serverSideEncryption == ''aws:kms'')'
              serviceAccountName:
                description: For the Jobs' pods, as web identity and EKS Pod Identity
                  need it.
                maxLength: 253
                minLength: 1
                type: string
              volume:
                description: A volume. It goes with its namespace, unless its reclaim
                  policy keeps it.
                properties:
                  claimName:
                    description: A PersistentVolumeClaim of this namespace.
                    maxLength: 253
                    minLength: 1
                    type: string
                required:
                - claimName
                type: object
            type: object
            x-kubernetes-validations:
            - message: give either s3 or volume
              rule: has(self.s3) != has(self.volume)
        required:
        - spec
        type: object
    served: true
    storage: true
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: guccho-system-guccho-operator-machines
  labels:
    app.kubernetes.io/name: guccho-operator
    app.kubernetes.io/instance: guccho-operator
    app.kubernetes.io/version: "0.6.0"
rules:
  - apiGroups: ['']
    resources: [nodes]
    verbs: [get, list, watch]
  - apiGroups: [storage.k8s.io]
    resources: [storageclasses]
    verbs: [get]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: guccho-system-guccho-operator
  labels:
    app.kubernetes.io/name: guccho-operator
    app.kubernetes.io/instance: guccho-operator
    app.kubernetes.io/version: "0.6.0"
rules:
  - apiGroups: [guccho.io]
    resources: [redisclusters, redisusers, redisbackupstores]
    verbs: [get, list, watch]
  - apiGroups: [guccho.io]
    resources: [redisclusters/status, redisusers/status, redisbackups/status]
    verbs: [update]
  - apiGroups: [guccho.io]
    resources: [redisbackups]
    verbs: [get, list, watch, create, patch, delete]
  - apiGroups: [batch]
    resources: [jobs]
    verbs: [get, list, watch, create, delete]
  # The progress of a backup or a restore.
  - apiGroups: ['']
    resources: [pods/log]
    verbs: [get]
  - apiGroups: [apps]
    resources: [statefulsets]
    verbs: [get, list, watch, create, update, patch, delete]
  - apiGroups: ['']
    resources: [services, secrets]
    verbs: [get, list, watch, create, patch, delete]
  - apiGroups: ['']
    resources: [persistentvolumeclaims]
    verbs: [list, watch, create, patch, delete]
  - apiGroups: [policy]
    resources: [poddisruptionbudgets]
    verbs: [get, list, watch, create, patch, delete]
  - apiGroups: [networking.k8s.io]
    resources: [networkpolicies]
    verbs: [get, list, watch, create, patch, delete]
  # The operator creates pods and claims as a dry run, and really for a successor and while a shard gets its first volumes.
  - apiGroups: ['']
    resources: [pods]
    verbs: [get, list, watch, create, patch, delete]
  - apiGroups: ['']
    resources: [pods/resize]
    verbs: [patch]
  # A namespace's UID tells a restored cluster from its original.
  - apiGroups: ['']
    resources: [namespaces]
    verbs: [get]
  - apiGroups: ['']
    resources: [events]
    verbs: [create]
---
# Kubernetes adds these rules to its roles admin and edit, which may create any pod in their namespace anyway.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: guccho-system-guccho-operator-edit
  labels:
    app.kubernetes.io/name: guccho-operator
    app.kubernetes.io/instance: guccho-operator
    app.kubernetes.io/version: "0.6.0"
    rbac.authorization.k8s.io/aggregate-to-admin: 'true'
    rbac.authorization.k8s.io/aggregate-to-edit: 'true'
rules:
  - apiGroups: [guccho.io]
    resources: [redisclusters, redisusers, redisbackups, redisbackupstores]
    verbs: [create, update, patch, delete, deletecollection]
  - apiGroups: [guccho.io]
    resources: [redisclusters/scale]
    verbs: [update, patch]
---
# And these to view, which admin and edit include.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: guccho-system-guccho-operator-view
  labels:
    app.kubernetes.io/name: guccho-operator
    app.kubernetes.io/instance: guccho-operator
    app.kubernetes.io/version: "0.6.0"
    rbac.authorization.k8s.io/aggregate-to-view: 'true'
rules:
  - apiGroups: [guccho.io]
    resources: [redisclusters, redisclusters/scale, redisclusters/status, redisusers, redisusers/status,
                redisbackups, redisbackups/status, redisbackupstores]
    verbs: [get, list, watch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: guccho-system-guccho-operator-machines
  labels:
    app.kubernetes.io/name: guccho-operator
    app.kubernetes.io/instance: guccho-operator
    app.kubernetes.io/version: "0.6.0"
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
    app.kubernetes.io/version: "0.6.0"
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
    app.kubernetes.io/version: "0.6.0"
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
    app.kubernetes.io/version: "0.6.0"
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
    app.kubernetes.io/version: "0.6.0"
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
    app.kubernetes.io/version: "0.6.0"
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
    app.kubernetes.io/version: "0.6.0"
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
        seccompProfile: {type: RuntimeDefault}
      containers:
        - name: operator
          image: guccho:0.6.0
          imagePullPolicy: IfNotPresent
          command: [guccho-operator]
          args:
            - --backend=kubernetes
            - --node-image=guccho:0.6.0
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
              cpu: 100m
              memory: 128Mi
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: guccho-system-guccho-operator-deletion
  annotations: {helm.sh/resource-policy: keep}
spec:
  failurePolicy: Fail
  matchConstraints:
    resourceRules:
      - {apiGroups: [guccho.io], apiVersions: [v1], operations: [DELETE], resources: [redisclusters]}
      - {apiGroups: [guccho.io], apiVersions: [v1], operations: [UPDATE], resources: [redisclusters/status]}
  matchConditions:
    - name: deletion-or-probe
      expression: request.operation == 'DELETE' || request.dryRun
  variables:
    # A deleted namespace loses its pods and volumes anyway, so a refusal would only keep it from ending.
    - name: deletes
      expression: request.operation == 'DELETE' && namespaceObject.status.phase != 'Terminating'
  validations:
    - expression: '!variables.deletes || !oldObject.spec.?deletionProtection.orValue(false)'
      message: this RedisCluster has spec.deletionProtection. To delete it and its keys, set that field to false first
    - expression: '!variables.deletes || !oldObject.?status.?ownerless.orValue(false)'
      message: the operator has not ended the deletion protection yet. Try again in a moment, while the operator runs
    # By this dry run the operator learns that the policy is in force.
    - expression: request.operation == 'DELETE' || object.?status.?selector.orValue('') != 'guccho-deletion-protection-probe'
      message: guccho-deletion-protection-probe
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: guccho-system-guccho-operator-deletion
  annotations: {helm.sh/resource-policy: keep}
spec:
  policyName: guccho-system-guccho-operator-deletion
  validationActions: [Deny]
