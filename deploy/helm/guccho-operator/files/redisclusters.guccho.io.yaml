# The RedisCluster resource: the one source of its schema. guccho and guccho-operator embed this file and judge every
# resource by it, on Kubernetes and locally alike (operator/model/schema.h says which keywords they understand).
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: redisclusters.guccho.io
spec:
  group: guccho.io
  scope: Namespaced
  names:
    kind: RedisCluster
    listKind: RedisClusterList
    plural: redisclusters
    singular: rediscluster
    shortNames: [rdc]
    categories: [all]
  versions:
    - name: v1
      served: true
      storage: true
      subresources:
        status: {}
        scale:
          specReplicasPath: .spec.primaries
          statusReplicasPath: .status.primaries
          labelSelectorPath: .status.selector
      additionalPrinterColumns:
        - {name: Ready, type: string, jsonPath: '.status.conditions[?(@.type=="Ready")].status'}
        - {name: Primaries, type: integer, jsonPath: .status.primaries}
        - {name: Replicas, type: integer, jsonPath: .status.replicas}
        - {name: Phase, type: string, jsonPath: .status.phase}
        - {name: Data, type: string, jsonPath: .status.dataSafety}
        - {name: Checked, type: date, jsonPath: .status.lastChecked}
        - {name: Age, type: date, jsonPath: .metadata.creationTimestamp}
        - {name: Reason, type: string, priority: 1, jsonPath: '.status.conditions[?(@.type=="Ready")].reason'}
        - {name: Change, type: string, priority: 1, jsonPath: '.status.conditions[?(@.type=="Progressing")].reason'}
        - {name: Can-Lose, type: string, priority: 1, jsonPath: .status.tolerance.canLose}
        - {name: Version, type: string, priority: 1, jsonPath: .status.version}
        - {name: Backup, type: date, priority: 1, jsonPath: .status.backup.lastTime}
        - {name: Archive, type: date, priority: 1, jsonPath: .status.archive.lastCheckpoint}
        - {name: Standby, type: string, priority: 1, jsonPath: .status.standby.state}
        - {name: Lag, type: integer, priority: 1, jsonPath: .status.standby.lagSeconds}
      schema:
        openAPIV3Schema:
          type: object
          description: A Redis-compatible cluster of primaries, each with its replicas, kept by the Guccho operator.
          required: [spec]
          properties:
            apiVersion: {type: string}
            kind: {type: string}
            metadata:
              type: object
              properties:
                # Names of instances, Services and Secrets are made from it and must stay below 63 characters.
                name: {type: string, maxLength: 40, pattern: '^[a-z]([-a-z0-9]*[a-z0-9])?$'}
            spec:
              type: object
              required: [primaries]
              x-kubernetes-validations:
                # status.nodes must fit into the one object that etcd stores.
                - rule: self.primaries * (1 + self.replicasPerPrimary) <= 1000
                  message: a cluster has at most 1000 nodes, and these are primaries * (1 + replicasPerPrimary)
                  fieldPath: .primaries
                - rule: "!has(self.tls) || !has(self.nodeTLS) || self.nodeTLS == 'All' || self.tls.plaintext == 'Allow'"
                  message: the nodes use the clients' ports too, so tls.plaintext Refuse needs nodeTLS All
                  fieldPath: .nodeTLS
                - rule: "!has(self.hibernate) || !self.hibernate || !has(self.persistence.mode) || self.persistence.mode != 'none'"
                  message: the keys would end with the pods. First set persistence.mode to log or snapshot
                  fieldPath: .hibernate
              properties:
                # Without a default: one would remove primaries when a manifest stops naming the field.
                primaries:
                  type: integer
                  format: int32
                  minimum: 1
                  maximum: 1000
                  description: >-
                    How many primaries share the 16384 slots. kubectl scale and a HorizontalPodAutoscaler change this
                    field.
                replicasPerPrimary:
                  type: integer
                  format: int32
                  minimum: 0
                  maximum: 32
                  default: 1
                  description: >-
                    How many replicas each primary has. A shard without one is down while its primary is, and after
                    a crash it has only the keys that persistence has saved.
                version:
                  type: string
                  maxLength: 32
                  pattern: '^[0-9]+\.[0-9]+\.[0-9]+$'
                  description: >-
                    The release of guccho-node to run. Without it: the operator's own when the cluster was made, which
                    status.version keeps.
                image:
                  type: string
                  minLength: 1
                  maxLength: 500
                  description: >-
                    The container image to run. Without it: the operator's choice when the cluster was made, which
                    status.image keeps until version or image changes. Not used locally.
                imagePullPolicy:
                  type: string
                  enum: [Always, IfNotPresent, Never]
                  default: IfNotPresent
                  description: Not used locally.
                imagePullSecrets:
                  type: array
                  maxItems: 10
                  x-kubernetes-list-type: map
                  x-kubernetes-list-map-keys: [name]
                  description: Secrets of this namespace with logins for the image's registry. Not used locally.
                  items:
                    type: object
                    required: [name]
                    properties:
                      name: {type: string, minLength: 1, maxLength: 253, description: The name of the Secret.}
                config:
                  type: object
                  maxProperties: 200
                  default: {}
                  description: >-
                    redis.conf directives for every node. Quote yes and no, since YAML reads them as booleans. Most
                    of them change without a restart.
                  additionalProperties:
                    x-kubernetes-int-or-string: true
                    maxLength: 4096
                    pattern: '^[^\r\n]*$'
                  # What the operator decides, in whatever case it is written.
                  x-kubernetes-validations:
                    - rule: self.all(k, !k.matches('(?i)^(requirepass|(master|primary)(auth|user)|aclfile)$'))
                      message: spec.auth says who may enter, not requirepass, masterauth, masteruser or aclfile
                    - rule: self.all(k, !k.matches('(?i)^acknowledge$'))
                      message: spec.durability says when a write is acknowledged, not the directive acknowledge
                    - rule: self.all(k, !k.matches('(?i)^linearizable-reads$'))
                      message: set spec.durability.linearizableReads, not the directive linearizable-reads
                    - rule: self.all(k, !k.matches('(?i)^(appendonly|save)$'))
                      message: spec.persistence says what is kept on disk, not appendonly or save
                    - rule: >-
                        self.all(k,
                        !k.matches('(?i)^(port|tls-port|cluster-port|router-port|bind|bind-source-addr|unixsocket)$'))
                      message: >-
                        the operator chooses where nodes listen: leave out port, tls-port, cluster-port, router-port,
                        bind, bind-source-addr and unixsocket
                    - rule: self.all(k, !k.matches('(?i)^router-(reader|sentinel)-port$'))
                      message: spec.ports opens these ports, not router-reader-port or router-sentinel-port
                    - rule: self.all(k, !k.matches('(?i)^cluster-announce-(ip|hostname|port|tls-port|bus-port)$'))
                      message: >-
                        the operator chooses what nodes announce: leave out cluster-announce-ip,
                        cluster-announce-hostname, cluster-announce-port, cluster-announce-tls-port and
                        cluster-announce-bus-port
                    - rule: self.all(k, !k.matches('(?i)^(cluster-enabled|cluster-config-file|replicaof|slaveof)$'))
                      message: >-
                        the operator forms the cluster: leave out cluster-enabled, cluster-config-file, replicaof and
                        slaveof
                    - rule: >-
                        self.all(k,
                        !k.matches('(?i)^(dir|pidfile|daemonize|supervised|include|rename-command|loadmodule)$'))
                      message: >-
                        the operator starts the nodes: leave out dir, pidfile, daemonize, supervised, include,
                        rename-command and loadmodule
                    - rule: self.all(k, k.matches('^[a-z][a-z0-9-]*$'))
                      message: directive names are lower-case letters, digits and dashes
                persistence:
                  description: The files that nodes keep, and their storage.
                  type: object
                  default: {}
                  properties:
                    mode:
                      type: string
                      enum: [none, snapshot, log]
                      description: >-
                        What a node keeps on its storage. none: a node that restarts gets its keys from a replica, and
                        a shard that loses all its nodes at once loses its keys. snapshot: a snapshot file, saved from
                        time to time and before an orderly end. log: the append-only file, which is synced before each
                        reply unless an in-sync replica runs on another machine. Without the field, a new cluster gets
                        log, and so does one that gets its first storage.size. Any other keeps the mode that it has.
                    storage:
                      description: The PVC of each node.
                      type: object
                      default: {}
                      properties:
                        size:
                          x-kubernetes-int-or-string: true
                          pattern: '^[0-9]+(\.[0-9]+)?(m|k|M|G|T|P|Ki|Mi|Gi|Ti|Pi)?$'
                          description: >-
                            Each node gets a PersistentVolumeClaim of this size. A larger size grows the PVCs, and a
                            smaller one replaces them. It cannot be removed once a node uses a PVC. Without it, a cluster
                            that is new or whose mode changes from none gets three times limits.memory in whole Gi, or
                            8Gi without a limit. Not used locally.
                        storageClassName:
                          type: string
                          maxLength: 253
                          description: Without it, the default class. A change replaces the PVCs, one at a time.
                        reclaimPolicy:
                          type: string
                          enum: [Retain, Delete]
                          description: >-
                            What becomes of the PVCs when the RedisCluster is deleted; Retain unless given. The
                            PVCs of nodes that a scale-in removed are deleted either way.
                        labels:
                          type: object
                          maxProperties: 100
                          additionalProperties: {type: string, maxLength: 63}
                          description: Labels for the PVCs. Not used locally.
                        annotations:
                          type: object
                          maxProperties: 100
                          additionalProperties: {type: string}
                          description: Annotations for the PVCs. Not used locally.
                service:
                  description: Metadata for the Service that applications connect to.
                  type: object
                  properties:
                    labels:
                      type: object
                      maxProperties: 100
                      additionalProperties: {type: string, maxLength: 63}
                      description: Labels for the Service NAME, which applications connect to. Not used locally.
                    annotations:
                      type: object
                      maxProperties: 100
                      additionalProperties: {type: string}
                      description: Annotations for the Service NAME, which applications connect to. Not used locally.
                resources:
                  description: The resources of each node's container.
                  type: object
                  default: {}
                  properties:
                    requests:
                      description: The resources that the scheduler sets aside.
                      type: object
                      properties:
                        cpu:
                          x-kubernetes-int-or-string: true
                          pattern: '^[0-9]+(\.[0-9]+)?m?$'
                          description: Without a CPU limit, a node starts one worker for each CPU.
                        memory:
                          description: Without it, the limit.
                          x-kubernetes-int-or-string: true
                          pattern: '^[0-9]+(\.[0-9]+)?(m|k|M|G|T|P|Ki|Mi|Gi|Ti|Pi)?$'
                    limits:
                      description: The most that a node may use.
                      type: object
                      properties:
                        cpu:
                          x-kubernetes-int-or-string: true
                          pattern: '^[0-9]+(\.[0-9]+)?m?$'
                          description: A node starts one worker for each CPU.
                        memory:
                          description: The node stays within it, and data may take three quarters.
                          x-kubernetes-int-or-string: true
                          pattern: '^[0-9]+(\.[0-9]+)?(m|k|M|G|T|P|Ki|Mi|Gi|Ti|Pi)?$'
                auth:
                  type: object
                  default: {}
                  description: >-
                    The password of the default user. Without it there is none locally; on Kubernetes the operator makes
                    one and keeps it in the Secret NAME-app, unless config says protected-mode 'no'.
                  x-kubernetes-validations:
                    - rule: '!(has(self.secretName) && has(self.passwordFile))'
                      message: give secretName (on Kubernetes) or passwordFile (locally), not both
                      fieldPath: .passwordFile
                  properties:
                    secretName:
                      type: string
                      minLength: 1
                      maxLength: 253
                      description: On Kubernetes, the Secret that holds it under the key password.
                    passwordFile:
                      type: string
                      minLength: 1
                      maxLength: 4096
                      description: >-
                        Locally, a file whose first line it is.
                rotationGraceSeconds:
                  type: integer
                  format: int32
                  minimum: 0
                  maximum: 31536000
                  description: >-
                    How long a replaced password or CA still works, and how long applications have to learn a
                    new CA. Without it, an hour.
                nodeTLS:
                  type: string
                  enum: [None, Bus, All]
                  description: >-
                    The links between nodes that use mutual TLS by the cluster's own CA. All adds replication,
                    forwarding and slot moves to the bus. Clients need no TLS for it. Without it: All with tls,
                    else the default when the cluster was made. That is All on Kubernetes, and None for guccho up.
                tls:
                  type: object
                  description: Clients use TLS on both ports. Without secretName the operator issues the certificate.
                  x-kubernetes-validations:
                    - rule: has(self.certFile) == has(self.keyFile)
                      message: give certFile and keyFile together
                    - rule: >-
                        self.clientCertificates == 'None' || has(self.secretName) || has(self.caSecretName) ||
                        has(self.caFile)
                      message: name the CA of the clients' certificates in caSecretName (locally caFile)
                      fieldPath: .clientCertificates
                  properties:
                    secretName:
                      type: string
                      minLength: 1
                      maxLength: 253
                      description: A Secret with tls.crt, tls.key and perhaps ca.crt, as cert-manager writes it.
                    caSecretName:
                      type: string
                      minLength: 1
                      maxLength: 253
                      description: A Secret with the CAs of the clients' certificates in ca.crt. Without it, those of secretName count.
                    certFile: {type: string, minLength: 1, maxLength: 4096, description: 'Locally, the certificate.'}
                    keyFile: {type: string, minLength: 1, maxLength: 4096, description: 'Locally, its key.'}
                    caFile: {type: string, minLength: 1, maxLength: 4096, description: 'Locally, the CAs.'}
                    clientCertificates:
                      type: string
                      enum: [None, Optional, Required]
                      default: None
                      description: Whether clients show a certificate of those CAs. They still log in.
                    plaintext:
                      type: string
                      enum: [Refuse, Allow]
                      default: Refuse
                      description: Allow serves clients without TLS too, while applications move.
                ports:
                  type: object
                  description: Further ports for clients. A change restarts no pod. Locally, spec.local has them.
                  properties:
                    reader:
                      type: boolean
                      description: >-
                        The cluster as one read-only replica, at port 6378, and at port 6380 of the Service NAME-ro.
                    sentinel:
                      type: boolean
                      description: A sentinel at port 26379, for clients of Sentinel.
                listeners:
                  type: array
                  maxItems: 8
                  x-kubernetes-list-type: map
                  x-kubernetes-list-map-keys: [name]
                  description: Ways in from outside Kubernetes. They need a password. Not used locally.
                  items:
                    type: object
                    required: [name]
                    x-kubernetes-validations:
                      - rule: self.name != 'nodes'
                        message: the Service NAME-nodes is the operator's own
                        fieldPath: .name
                      - rule: self.type == 'LoadBalancer' || !has(self.allowFrom)
                        message: only a LoadBalancer can limit its sources
                        fieldPath: .allowFrom
                      - rule: self.type == 'LoadBalancer' || !has(self.loadBalancerClass)
                        message: only a LoadBalancer has a class
                        fieldPath: .loadBalancerClass
                      - rule: self.target == 'Router' || !has(self.nodePort)
                        message: each pod needs a port of its own, so Kubernetes chooses them
                        fieldPath: .nodePort
                    properties:
                      name:
                        type: string
                        maxLength: 15
                        pattern: '^[a-z]([a-z0-9]*)$'
                        description: Its Services are NAME-LISTENER, or NAME-LISTENER-SHARD-ORDINAL.
                      target:
                        type: string
                        enum: [Router, Nodes]
                        default: Router
                        description: >-
                          Router: one address, for any client. Nodes: an address for each pod, for clients in cluster
                          mode.
                      type:
                        type: string
                        enum: [LoadBalancer, NodePort]
                        default: LoadBalancer
                        description: The type of the Services.
                      host:
                        type: string
                        maxLength: 200
                        pattern: '^([-a-z0-9.:]|\{pod\})+$'
                        description: >-
                          The name that clients use; {pod} stands for a pod's name. Without it: the address of the load
                          balancer, or of a pod's Node.
                      nodePort:
                        type: integer
                        format: int32
                        minimum: 1
                        maximum: 65535
                        description: For the target Router. Without it Kubernetes chooses one.
                      annotations:
                        type: object
                        maxProperties: 100
                        additionalProperties: {type: string}
                        description: For the Services; {pod} in a value stands for a pod's name.
                      allowFrom:
                        type: array
                        minItems: 1
                        maxItems: 100
                        items: {type: string, maxLength: 43, pattern: '^[0-9a-f:.]+/[0-9]+$'}
                        description: The ranges of addresses that the load balancer lets in. Without it, all.
                      loadBalancerClass:
                        type: string
                        minLength: 1
                        maxLength: 317
                        description: The controller that makes the load balancers. Kubernetes lets no Service change it.
                      externalTrafficPolicy:
                        type: string
                        enum: [Cluster, Local]
                        description: For the Services. Local keeps the clients' addresses, and saves a hop.
                      ipFamilyPolicy:
                        type: string
                        enum: [SingleStack, PreferDualStack, RequireDualStack]
                        description: For the Services.
                networkPolicy:
                  type: object
                  description: The operator keeps a NetworkPolicy for the pods. Not used locally.
                  properties:
                    clientsFrom:
                      description: The sources that reach the router port and the cluster port. Without any, the namespace's pods.
                      type: array
                      maxItems: 50
                      items:
                        type: object
                        x-kubernetes-preserve-unknown-fields: true
                        description: A NetworkPolicyPeer, with podSelector, namespaceSelector or ipBlock.
                    metricsFrom:
                      description: The sources that reach the metrics port. Without any, none does.
                      type: array
                      maxItems: 50
                      items:
                        type: object
                        x-kubernetes-preserve-unknown-fields: true
                        description: A NetworkPolicyPeer, with podSelector, namespaceSelector or ipBlock.
                backup:
                  type: object
                  required: [storeName]
                  description: Backups at set times, and a continuous archive. Locally, only the archive.
                  properties:
                    storeName: {type: string, minLength: 1, maxLength: 253, description: A RedisBackupStore of this namespace.}
                    archive:
                      type: object
                      description: Stores every write, so that a restore can go back to any second.
                      properties:
                        keepFor:
                          type: string
                          pattern: '^[1-9][0-9]{0,3}[mhd]$'
                          default: 7d
                          description: An age such as 36h or 30d. After each base backup, older chains are removed.
                        keep:
                          type: integer
                          minimum: 1
                          maximum: 1000
                          description: This many chains stay, also beyond keepFor. A chain is a base backup and the writes after it.
                        baseEvery:
                          type: string
                          pattern: '^[1-9][0-9]{0,3}[mhd]$'
                          default: 24h
                          description: The time between base backups. A restore replays the writes since the last one.
                        holdMilliseconds:
                          type: integer
                          minimum: 1
                          maximum: 500
                          description: The longest pause of writes for a checkpoint. Without it, 5. Raise it for distant or very many shards.
                    schedules:
                      type: array
                      maxItems: 10
                      description: Each makes RedisBackups, and counts them by itself.
                      x-kubernetes-list-type: map
                      x-kubernetes-list-map-keys: [name]
                      items:
                        type: object
                        required: [name, cron]
                        properties:
                          name:
                            type: string
                            maxLength: 20
                            pattern: '^[a-z0-9]([-a-z0-9]*[a-z0-9])?$'
                            description: A part of its backups' names.
                          cron:
                            type: string
                            maxLength: 200
                            pattern: '^([-0-9A-Za-z*?/,]+( +[-0-9A-Za-z*?/,]+){4}|@(yearly|annually|monthly|weekly|daily|midnight|hourly|every [0-9hms]+))$'
                            description: As a CronJob's schedule, in UTC. Five fields, or a macro such as @daily.
                          keep:
                            type: integer
                            minimum: 1
                            maximum: 1000
                            default: 7
                            description: After each success, older backups beyond this number are removed.
                          keepFor:
                            type: string
                            pattern: '^[1-9][0-9]{0,3}[mhd]$'
                            description: An age such as 36h or 30d. Younger backups stay, also beyond keep.
                          suspend: {type: boolean, default: false, description: No backup begins meanwhile.}
                bootstrap:
                  type: object
                  required: [restore]
                  description: The first keys of a new cluster. One that runs already, or has keys on its PVCs, ignores it. Refused locally.
                  properties:
                    restore:
                      type: object
                      required: [storeName]
                      description: A backup, of a cluster of any size.
                      properties:
                        storeName: {type: string, minLength: 1, maxLength: 253, description: A RedisBackupStore of this namespace.}
                        namespace:
                          type: string
                          maxLength: 63
                          pattern: '^[a-z0-9]([-a-z0-9]*[a-z0-9])?$'
                          description: Of the cluster that was backed up. Without it, this one's.
                        cluster:
                          type: string
                          maxLength: 40
                          pattern: '^[a-z]([-a-z0-9]*[a-z0-9])?$'
                          description: The name of that cluster. Without it, this one's.
                        backup:
                          type: string
                          maxLength: 200
                          pattern: '^[A-Za-z0-9][-A-Za-z0-9_.]*$'
                          default: latest
                          description: The status.id of a RedisBackup, or latest. With at, the ID of a chain.
                        at:
                          type: string
                          maxLength: 40
                          x-kubernetes-validations:
                            - rule: self.matches('^(latest|[0-9]{4}(-[0-9]{2}){2}T[0-9]{2}(:[0-9]{2}){2}([.][0-9]+)?(Z|[-+][0-9]{2}:[0-9]{2}))$')
                              message: write a time with its zone, such as 2026-05-01T10:20:30Z or 2026-05-01T12:20:30+02:00, or latest
                          description: Restores the archive's last checkpoint before this time. With latest, the newest state.
                        ifMissing:
                          type: string
                          enum: [Fail, StartEmpty]
                          default: Fail
                          description: StartEmpty counts only if the store answers and has no file of that cluster.
                        skipModules: {type: boolean, description: 'true: data of Redis modules is left out instead of refused.'}
                follow:
                  type: object
                  required: [address]
                  description: >-
                    The cluster is a read-only copy of a Redis, Valkey or Guccho, single or cluster. Remove the field to
                    cut over. A cluster with keys of its own refuses it. Refused locally.
                  properties:
                    address:
                      type: string
                      maxLength: 300
                      pattern: '^([-A-Za-z0-9_.]+|\[[0-9A-Fa-f:.]+\])(:[0-9]{1,5})?$'
                      description: HOST:PORT of the server, or of any node of the cluster.
                    secretName: {type: string, minLength: 1, maxLength: 253, description: 'A Secret with password, and optionally username.'}
                    tls:
                      type: object
                      description: Present if the source speaks TLS.
                      properties:
                        caSecretName:
                          type: string
                          minLength: 1
                          maxLength: 253
                          description: A Secret with ca.crt. Without it, the public CAs count.
                        secretName: {type: string, minLength: 1, maxLength: 253, description: A Secret with tls.crt and tls.key.}
                        serverName:
                          type: string
                          maxLength: 253
                          pattern: '^[-A-Za-z0-9_.]+$'
                          description: The name in the source's certificates, if it is not the host.
                    skipModules: {type: boolean, description: 'true: data of Redis modules is left out instead of refused.'}
                    acceptRewind:
                      type: string
                      maxLength: 64
                      pattern: '^[A-Za-z0-9]+$'
                      description: >-
                        Agrees to replace the copy although the source went back in time. The condition FollowFailing has
                        the value, which applies to that one event.
                jobs:
                  type: object
                  description: The pods of backups, restores and imports. A change restarts no node. Not used locally.
                  properties:
                    image: {type: string, minLength: 1, maxLength: 1000, description: An image of the operator's release.}
                    resources:
                      type: object
                      description: Replaces the default requests (100m, 128Mi) and limits (2, 1Gi).
                      properties:
                        requests:
                          type: object
                          additionalProperties: {x-kubernetes-int-or-string: true, pattern: '^[0-9]+(\.[0-9]+)?(m|k|M|G|T|Ki|Mi|Gi|Ti)?$'}
                          description: Quantities of cpu, memory and ephemeral-storage.
                        limits:
                          type: object
                          additionalProperties: {x-kubernetes-int-or-string: true, pattern: '^[0-9]+(\.[0-9]+)?(m|k|M|G|T|Ki|Mi|Gi|Ti)?$'}
                          description: Quantities of cpu, memory and ephemeral-storage.
                    podTemplate:
                      type: object
                      description: 'Merged over the pods: maps by key, lists by name. The container is called guccho.'
                      properties:
                        metadata:
                          type: object
                          description: Metadata of the pods.
                          properties:
                            labels: {type: object, maxProperties: 100, additionalProperties: {type: string}, description: More labels.}
                            annotations: {type: object, maxProperties: 100, additionalProperties: {type: string}, description: More annotations.}
                        spec: {type: object, x-kubernetes-preserve-unknown-fields: true, description: Any fields of a PodSpec.}
                placement:
                  type: object
                  default: {}
                  description: >-
                    Pods of one shard are kept apart by Node and zone where that is possible. Not used locally.
                  properties:
                    topologyKey:
                      type: string
                      default: kubernetes.io/hostname
                      maxLength: 317
                      pattern: '^([a-z0-9]([-a-z0-9.]*[a-z0-9])?/)?[A-Za-z0-9]([-A-Za-z0-9_.]*[A-Za-z0-9])?$'
                      description: The label of Nodes that `required` is about.
                    required:
                      type: boolean
                      default: false
                      description: >-
                        true: a pod stays Pending rather than beside another one of its shard, on Nodes with an equal
                        topologyKey.
                    spread:
                      type: boolean
                      description: >-
                        true: the pods of all shards are spread over Nodes and zones, and the operator replaces a pod
                        when one Node has two copies of a shard, or a majority of the voters. A change restarts the
                        pods. Without it: status.spread, which is true for a new cluster.
                    replaceAfterSeconds:
                      type: integer
                      format: int32
                      minimum: 1
                      description: >-
                        A pod gets a successor once its Node has not been Ready for this time, or once no Node has
                        taken it with its volume for this time; 60 unless given. A change restarts no pod.
                durability:
                  description: When a write counts as done. A change restarts no pod.
                  type: object
                  properties:
                    acknowledge:
                      type: string
                      enum: [auto, primary, replica]
                      description: >-
                        With replica, a reply waits until each replica that can be elected has the write, so a failover
                        loses no acknowledged write. With primary, it waits for no replica. Without it: auto, which
                        means replica unless a member runs Redis, Valkey or a release without that mode.
                    linearizableReads:
                      type: boolean
                      description: >-
                        true: no read is stale, even in a forced failover, at the cost of a round trip to the replicas.
                        It needs acknowledge auto or replica.
                  x-kubernetes-validations:
                    - rule: >-
                        !has(self.linearizableReads) || !self.linearizableReads || !has(self.acknowledge) ||
                        self.acknowledge != 'primary'
                      message: linearizableReads needs acknowledge auto or replica
                slotMoves:
                  description: How slots move in a scaling or a rebalance. A change restarts no pod.
                  type: object
                  properties:
                    bytesPerSecond:
                      x-kubernetes-int-or-string: true
                      pattern: '^[0-9]+(\.[0-9]+)?(k|M|G|T|Ki|Mi|Gi|Ti)?$'
                      description: >-
                        The most that a primary copies to another one in a second, such as 50Mi. Without it, or with 0,
                        there is no limit.
                    balanceBy:
                      type: string
                      enum: [slots, memory]
                      description: >-
                        What a scaling or a rebalance evens out between the shards: the number of slots, which is the
                        default, or the bytes of their keys. A change alone moves no slot.
                    maxParallel:
                      type: integer
                      format: int32
                      minimum: 1
                      maximum: 1000
                      description: >-
                        The most moves that run at once. A primary takes part in one at a time. The default is a tenth of
                        the shards, and at least 4.
                podDisruptionBudget:
                  description: Limits on evictions.
                  type: object
                  default: {}
                  properties:
                    enabled:
                      type: boolean
                      default: true
                      description: >-
                        One budget for each shard. false: draining Nodes may end a shard's last copy. Not used
                        locally.
                updateStrategy:
                  description: How a changed spec reaches the nodes.
                  type: object
                  default: {}
                  properties:
                    type:
                      type: string
                      enum: [RollingUpdate, OnDelete]
                      default: RollingUpdate
                      description: >-
                        RollingUpdate: a shard restarts one node at a time, replicas first. OnDelete: a changed node waits
                        until somebody deletes its pod.
                    maxParallel:
                      type: integer
                      format: int32
                      minimum: 1
                      maximum: 1000
                      description: >-
                        The most shards that restart a node at once. The default is a quarter of the shards, rounded down,
                        and at least 1. A change restarts no pod.
                    allowPause:
                      type: boolean
                      description: >-
                        For shards without replicas that keep their files on a PVC. true: the node restarts from its
                        files, and its slots are not served meanwhile. Otherwise the operator adds a replica for the time
                        of the restart.
                podTemplate:
                  type: object
                  description: >-
                    Merged over the pods that the operator makes: maps by key, lists by name. The container of the node
                    is called node. Not used locally.
                  properties:
                    metadata:
                      description: Metadata of the pods.
                      type: object
                      properties:
                        labels:
                          type: object
                          maxProperties: 100
                          additionalProperties: {type: string}
                          description: A change restarts the pods.
                        annotations:
                          type: object
                          maxProperties: 100
                          additionalProperties: {type: string}
                          description: A change restarts the pods.
                    # A PodSpec: written out it would be larger than all else here. The API server judges the pods.
                    spec: {type: object, x-kubernetes-preserve-unknown-fields: true, description: Any fields of a PodSpec.}
                deletionProtection:
                  type: boolean
                  description: 'true: Kubernetes refuses to delete this resource, and its nodes outlast a deletion of the CRD.'
                hibernate:
                  type: boolean
                  description: >-
                    true: all pods stop after their last save, and the PVCs, Secrets and Services stay. It needs
                    persistence with storage. Only on Kubernetes.
                podsInherit:
                  type: object
                  description: >-
                    The labels and annotations of this resource that the pods of nodes and Jobs get. An entry is a name, in
                    which * stands for any text. A change restarts no node. Not used locally.
                  properties:
                    labels:
                      type: array
                      maxItems: 100
                      items: {type: string, minLength: 1, maxLength: 317}
                      description: Without it, all labels. An empty list selects none.
                    annotations:
                      type: array
                      maxItems: 100
                      items: {type: string, minLength: 1, maxLength: 317}
                      description: Without it, none.
                paused:
                  type: boolean
                  default: false
                  description: 'true: the operator looks and reports. It only renews certificates and follows deletionProtection.'
                local:
                  type: object
                  default: {}
                  description: For clusters of processes on this machine; not used on Kubernetes.
                  properties:
                    host:
                      type: string
                      default: 127.0.0.1
                      maxLength: 45
                      pattern: '^[0-9a-f:.]+$'
                      description: >-
                        An address of this machine, on which all nodes listen. Another one than a loopback address wants
                        auth.passwordFile, or protected-mode 'no' in config.
                    # The bus listens on the client port plus 10000.
                    firstPort:
                      type: integer
                      format: int32
                      minimum: 1
                      maximum: 55535
                      description: The cluster port of the first node.
                    firstRouterPort:
                      type: integer
                      format: int32
                      minimum: 1
                      maximum: 65535
                      description: The router port of the first node.
                    firstMetricsPort:
                      type: integer
                      format: int32
                      minimum: 1
                      maximum: 65535
                      description: The metrics port of the first node. Without it, nodes have none.
                    firstReaderPort:
                      type: integer
                      format: int32
                      minimum: 1
                      maximum: 65535
                      description: The reader port of the first node. Without it, nodes have none.
                    firstSentinelPort:
                      type: integer
                      format: int32
                      minimum: 1
                      maximum: 65535
                      description: The Sentinel port of the first node. Without it, nodes have none.
            status:
              type: object
              # Deployment tools take a resource without a status for finished.
              default: {observedGeneration: -1}
              properties:
                phase:
                  type: string
                  enum: [Initializing, Reconciling, Ready, Degraded, Failed, Hibernated]
                  description: Ready only when the cluster serves, every node is well, and the whole spec is in force.
                observedGeneration:
                  type: integer
                  format: int64
                  description: The metadata.generation that this status is about; -1 until an operator has looked.
                lastChecked:
                  type: string
                  format: date-time
                  description: When the operator last asked the nodes. It is renewed each minute, so an older status is unknown.
                shards: {type: integer, format: int32, minimum: 0, description: Among how many the slots are divided.}
                primaries: {type: integer, format: int32, description: Nodes that own slots.}
                replicas: {type: integer, format: int32, description: Nodes that follow a primary.}
                readyInstances: {type: integer, format: int32, description: Primaries that serve and synced replicas.}
                selector: {type: string, description: 'The labels of the primaries, for autoscalers.'}
                version: {type: string, description: The release that applies while spec.version is absent.}
                image: {type: string, description: The image that applies while spec.image is absent.}
                spread: {type: boolean, description: The value that applies while spec.placement.spread is absent.}
                ownerless: {type: boolean, description: 'By deletionProtection, objects may lack their owner reference. A deletion is refused meanwhile.'}
                provenImage: {type: string, description: The image that a pod last served with. Jobs use it.}
                provenVersion: {type: string, description: The release of provenImage.}
                provenJobs: {type: string, description: 'The image and pod settings that a Job has run with, as JSON. Jobs use them.'}
                live:
                  type: object
                  description: The settings that every node was last seen with.
                  properties:
                    digest: {type: string, description: Names them in the nodes' logs.}
                    nodeTLS: {type: string, enum: [None, Bus, All], description: The links that use mutual TLS.}
                    clientTLS: {type: string, enum: [None, Allowed, Required], description: Whether clients use TLS.}
                    certificateSerial: {type: string, description: Of the certificate that clients see.}
                    certificateEnd: {type: string, format: date-time, description: When that one ends.}
                    oldPasswordEnd: {type: string, format: date-time, description: Until then a replaced password works.}
                    needRestart:
                      type: array
                      items: {type: string}
                      description: The changed directives that wait for the nodes' restart.
                    setByClients:
                      type: array
                      items: {type: string}
                      description: Up to 100 directives and users that clients have set through the router port. Each node saves them.
                    listeners:
                      type: object
                      additionalProperties: {type: string}
                      description: An address of each listener, as host:port.
                backup:
                  type: object
                  description: The newest RedisBackup of this cluster.
                  properties:
                    lastID: {type: string, description: Its name in the store.}
                    lastTime: {type: string, format: date-time, description: The moment that it holds.}
                    due: {type: string, format: date-time, description: The first scheduled time after it.}
                archive:
                  type: object
                  description: The state of spec.backup.archive, as the nodes report it.
                  properties:
                    phase:
                      type: string
                      enum: [Starting, Current, Behind, Unknown]
                      description: Current if the last stored checkpoint is at most a minute old.
                    since: {type: string, format: date-time, description: No checkpoint is known since about this time. Absent while Current.}
                    lastCheckpoint: {type: string, format: date-time, description: About the last stored checkpoint as of lastChecked.}
                    storeError: {type: string, description: Why the store does not take the archiver's files.}
                    buffering: {type: boolean, description: The archiver holds writes that the store has not taken.}
                    windows:
                      type: array
                      description: The ten newest periods that can be restored.
                      items:
                        type: object
                        properties:
                          from: {type: string, format: date-time, description: The first checkpoint.}
                          to: {type: string, format: date-time, description: The last checkpoint. Absent while the window grows.}
                    gaps:
                      type: array
                      description: The periods between those windows.
                      items:
                        type: object
                        properties:
                          from: {type: string, format: date-time, description: The last checkpoint before the gap.}
                          to: {type: string, format: date-time, description: The first checkpoint after the gap.}
                restore:
                  type: object
                  description: The outcome of spec.bootstrap.restore.
                  properties:
                    phase:
                      type: string
                      enum: [Running, Restored, StartedEmpty, Skipped]
                      description: Skipped if the cluster was not new or had keys, or the field was removed.
                    backup: {type: string, description: The ID of the restored backup.}
                    checkpoint: {type: string, description: The moment that was restored from the archive.}
                    asked: {type: string, description: A checksum of spec.bootstrap.restore. A later edit gets an event.}
                    keys: {type: integer, format: int64, description: The keys that were restored.}
                    progress: {type: string, description: Restore progress and estimated time left.}
                follow:
                  type: object
                  description: The state of spec.follow.
                  properties:
                    phase:
                      type: string
                      enum: [Refused, Claiming, Copying, Following, TakingOver, TakenOver]
                      description: From Copying to TakingOver the cluster refuses writes.
                    complete: {type: boolean, description: The cutover had every write of the source.}
                standby:
                  type: object
                  description: Present while the nodes report that they are a read-only copy.
                  properties:
                    state: {type: string, description: 'Copying, Following, Halted or Complete.'}
                    lagSeconds:
                      type: integer
                      format: int64
                      description: The age of the copy, rounded down to its first digit. Absent while it is unknown.
                lastLoss:
                  type: string
                  format: date-time
                  description: The time of the last loss of data. The last backup before it is held.
                restarted:
                  type: string
                  description: The last value of the annotation guccho.io/restart that the operator took up.
                extraReplicaInShard:
                  type: integer
                  format: int32
                  minimum: 0
                  description: This shard has one more replica while its only node restarts.
                replacements:
                  type: array
                  maxItems: 1000
                  description: The pods that are being replaced. Each of their shards has one more pod meanwhile.
                  items:
                    type: object
                    required: [shard, ordinal, reason]
                    properties:
                      shard: {type: integer, format: int32, minimum: 0}
                      ordinal: {type: integer, format: int32, minimum: 0}
                      reason: {type: string, enum: [Stranded, Asked, Drain, Volume, Placement]}
                persistence:
                  type: object
                  description: The values in force, also where spec.persistence leaves them out.
                  required: [mode]
                  properties:
                    mode: {type: string, enum: [none, snapshot, log], description: What the nodes keep on their storage.}
                    size: {type: string, description: The size of each PVC. Absent without PVCs.}
                    sizeIsChosen: {type: boolean, description: The operator has chosen the size. It grows with the memory limit.}
                volumes:
                  type: object
                  description: Whether the PVCs have the size and the class of the spec.
                  properties:
                    state:
                      type: string
                      enum: [Current, Unconfirmed, TooSmall, Replacing, Foreign]
                      description: With Unconfirmed, TooSmall and Foreign, the condition Stalled says what to do.
                    size: {type: string, description: The size that the spec asked for.}
                    storageClassName: {type: string, description: The class that the spec asked for.}
                hibernation:
                  type: object
                  description: Absent unless the cluster hibernates, or is on its way there or back.
                  properties:
                    state: {type: string, enum: [Stopping, Stopped, Waking], description: No replica is promoted in these states.}
                    since: {type: string, format: date-time, description: When the state began.}
                podMove:
                  type: object
                  description: The last attempt to move a pod to another Node.
                  required: [shard, ordinal]
                  properties:
                    shard: {type: integer, format: int32, minimum: 0}
                    ordinal: {type: integer, format: int32, minimum: 0}
                    run: {type: string}
                    began: {type: string, format: date-time}
                    machines: {type: string}
                    excess: {type: integer, format: int32}
                    over: {type: boolean}
                moves:
                  type: object
                  description: Slots that are to move between shards; absent when every slot is where it shall be.
                  required: [slotsLeft, slotsTotal, began]
                  properties:
                    slotsLeft: {type: integer, format: int32, minimum: 0, description: Slots that have not moved yet.}
                    slotsTotal: {type: integer, format: int32, minimum: 0, description: Slots to move in all.}
                    began: {type: string, format: date-time, description: When the moves began.}
                    expectedEnd:
                      type: string
                      format: date-time
                      description: By the pace so far. Absent while a move fails or waits, and once the time has passed.
                    orders:
                      type: array
                      description: The moves that run or have failed, one for each pair of nodes.
                      items:
                        type: object
                        required: [source, target]
                        properties:
                          source: {type: string, pattern: '^[0-9a-f]{40}$', description: The node that gives slots.}
                          target: {type: string, pattern: '^[0-9a-f]{40}$', description: The node that takes them.}
                          id: {type: string, description: Names the running move in the source's log.}
                          generation: {type: integer, format: int64, description: Of the spec that asked for the move.}
                          bytesPerSecond: {type: integer, format: int64, minimum: 0, description: The limit of the move.}
                          waitingSince: {type: string, format: date-time, description: Since when it stands still.}
                          failures:
                            type: integer
                            format: int32
                            minimum: 0
                            maximum: 1000000
                            description: How many attempts in a row have failed.
                          reason: {type: string, description: Why the last attempt failed.}
                          retryAt: {type: string, format: date-time, description: The earliest time of the next attempt.}
                    receivers:
                      type: array
                      description: The shards that got slots in this division by memory. They give none in it.
                      items: {type: integer, format: int32, minimum: 0}
                rebalanced:
                  type: string
                  description: The last value of the annotation guccho.io/rebalance that was carried out.
                dataSafety:
                  type: string
                  description: The first of Lost, OnDisk, Unknown, InMemory, OneCopy, AtRisk and Safe that applies to the data.
                tolerance:
                  type: object
                  description: The largest loss after which the nodes would serve every slot again without the operator.
                  properties:
                    canLose: {type: string, description: 'Any one Zone, Machine or Node (a pod), or Nothing.'}
                    limitedBy: {type: string, description: Why the cluster cannot lose more.}
                shardsDown:
                  type: array
                  description: The shards that wait for a missing node or for a person.
                  items:
                    type: object
                    required: [shard]
                    properties:
                      shard: {type: integer, format: int32, minimum: 0, description: The number of the shard.}
                      reason: {type: string, description: As in the condition ShardDown.}
                      cause: {type: string, description: The same in words.}
                      command: {type: string, description: The next step if the missing nodes have stopped for good.}
                losses:
                  type: array
                  description: >-
                    The shards that went on with less data than they had held, or may have held, in the last 24 hours.
                  items:
                    type: object
                    required: [shard, time, reason]
                    properties:
                      shard: {type: integer, format: int32, minimum: 0, description: The number of the shard.}
                      time: {type: string, format: date-time, description: When it happened.}
                      noticed: {type: string, format: date-time, description: When the operator saw it.}
                      reason: {type: string, description: As in the condition DataLost.}
                      message: {type: string, description: The same in words.}
                      keysBefore: {type: integer, format: int64, minimum: 0, description: At the operator's last look.}
                      keysAfter: {type: integer, format: int64, minimum: 0, description: At its first look afterwards.}
                forgottenNodes:
                  type: array
                  description: The IDs of the last 100 removed nodes, which a restored volume may still know.
                  items: {type: string, description: A node ID.}
                conditions:
                  description: The troubleshooting page of the manual has an entry for each type.
                  type: array
                  x-kubernetes-list-type: map
                  x-kubernetes-list-map-keys: [type]
                  items:
                    type: object
                    required: [type, status, reason, message, lastTransitionTime]
                    properties:
                      type: {type: string, maxLength: 316}
                      status: {type: string, enum: ['True', 'False', Unknown]}
                      reason: {type: string, maxLength: 1024}
                      message: {type: string, maxLength: 32768}
                      lastTransitionTime: {type: string, format: date-time}
                nodes:
                  description: Each node as it last answered. The operator remembers its nodes by this list.
                  type: array
                  x-kubernetes-list-type: map
                  x-kubernetes-list-map-keys: [id]
                  items:
                    type: object
                    required: [id, shard, ordinal, role]
                    properties:
                      id: {type: string, pattern: '^[0-9a-f]{40}$', description: As in CLUSTER NODES.}
                      shard: {type: integer, format: int32, minimum: 0, description: Its pod is NAME-SHARD-ORDINAL.}
                      ordinal:
                        type: integer
                        format: int32
                        minimum: 0
                        description: Its place in the shard, whatever its role.
                      role: {type: string, enum: [primary, replica]}
                      zone: {type: string, description: The zone of its Node.}
                      slots: {type: string, description: The ranges that it owns.}
                      inSync: {type: boolean, description: It has the data of its shard.}
                      copies: {type: integer, format: int32, description: 'A primary and its in-sync replicas.'}
                      member: {type: boolean, description: 'It is an in-sync replica, which has each acknowledged write.'}
                      generation: {type: integer, format: int64, description: Names the data that it holds.}
                      # The node's last run and where that was: what a proof of its end is about.
                      run: {type: string, description: Names its last process.}
                      machine: {type: string, description: The Node on which that process ran.}
                      boot: {type: string, description: The boot ID of that Node.}
                      volume: {type: string, description: The uid of its PersistentVolumeClaim.}
                      ended:
                        type: string
                        enum: [ProcessReaped, ContainerTerminated, StorageDeleted, MachineDeleted]
                        description: The proof that the process has ended.
                      endNoticed: {type: string, format: date-time, description: When the operator first knew of that end.}
                      keys: {type: integer, format: int64, minimum: 0, description: When it last served slots.}
                      lastWrite: {type: string, description: The timeline and offset of the last write that it served or followed.}
                      copySetAside: {type: boolean, description: "It has set keys aside, so its files stay."}
                      missedLoss: {type: boolean, description: "Its shard has lost data since it last answered, so its files stay."}
                      lastLoss: {type: string, format: date-time, description: The time of the last loss that it told of.}
                      silent: {type: boolean, description: It did not answer. The other fields are the last known ones.}
                      maxmemoryLowered: {type: boolean, description: The operator has shrunk this cache for a rollout.}
                      restartDue: {type: boolean, description: The annotation guccho.io/restart means this process.}
                      ending: {type: string, description: Why the operator ends this process.}
                      lastEnd:
                        type: object
                        description: Why the previous process in this pod's place ended.
                        properties:
                          reason: {type: string}
                          time: {type: string, format: date-time}
                          restarts: {type: integer, format: int32, minimum: 0, maximum: 1000000000}
