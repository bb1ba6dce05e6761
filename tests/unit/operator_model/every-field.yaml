# Every field of a RedisCluster, each with another value than its default. A field that the schema has and this file
# lacks fails the test, and so does one that is not printed as it was read.
apiVersion: guccho.io/v1
kind: RedisCluster
metadata:
  name: shop
  namespace: web
  uid: 8c1f0a52-7f0e-4c7e-9d43-0d7f4f6f0f11
  resourceVersion: '4711'
  generation: 7
  annotations:
    guccho.io/rebalance: '2'
    guccho.io/restart: monday
    guccho.io/rotate-password: may
    guccho.io/rotate-authority: june
    guccho.io/replace-volumes: 'true'
  labels: {team: checkout}
spec:
  primaries: 5
  replicasPerPrimary: 2
  version: 0.2.7
  image: example/guccho:0.1.7
  imagePullPolicy: Always
  imagePullSecrets:
    - name: first
    - name: second
  config:
    hz: '20'
    maxmemory-policy: allkeys-lru
  persistence:
    mode: snapshot
    storage: {size: 8Gi, storageClassName: fast, reclaimPolicy: Delete, labels: {backup: daily}, annotations: {tier: gold}}
  service:
    labels: {expose: inside}
    annotations: {note: router}
  resources:
    requests: {cpu: 500m, memory: 1Gi}
    limits: {cpu: '2', memory: 2Gi}
  auth:
    secretName: shop-auth  # passwordFile excludes it
  rotationGraceSeconds: 60
  nodeTLS: Bus
  tls:
    secretName: shop-tls
    caSecretName: clients-ca
    certFile: /tls/node.crt
    keyFile: /tls/node.key
    caFile: /tls/ca.crt
    clientCertificates: Optional
    plaintext: Allow
  listeners:
    - {name: batch, target: Nodes, type: NodePort, host: '{pod}.example.com', annotations: {dns: '{pod}'},
       externalTrafficPolicy: Local, ipFamilyPolicy: PreferDualStack}
    - {name: office, target: Router, type: LoadBalancer, nodePort: 30100, allowFrom: [203.0.113.0/24],
       loadBalancerClass: example.com/lb}
  backup:
    storeName: s3
    schedules: [{name: daily, cron: 0 3 * * *, keep: 5, keepFor: 30d, suspend: true}]
    archive: {keepFor: 14d, keep: 3, baseEvery: 6h, holdMilliseconds: 20}
  bootstrap:
    restore: {storeName: old, namespace: web, cluster: shop, backup: monday, ifMissing: StartEmpty, skipModules: true}
  jobs:
    image: mirror/guccho:0.5.0
    resources: {requests: {cpu: 1}, limits: {memory: 2Gi}}
    podTemplate: {metadata: {labels: {egress: s3}, annotations: {mesh: none}}, spec: {priorityClassName: batch}}
  follow:
    skipModules: true
    acceptRewind: a1b2
    address: old-redis:6379
    secretName: old-login
    tls: {caSecretName: old-ca, secretName: old-client, serverName: old.example.com}
  ports: {reader: true, sentinel: true}
  networkPolicy:
    clientsFrom: [{podSelector: {matchLabels: {app: cart}}}]
    metricsFrom: [{ipBlock: {cidr: 10.0.0.0/8}}]
  placement:
    topologyKey: topology.kubernetes.io/zone
    required: true
    spread: false
    replaceAfterSeconds: 300
  durability: {acknowledge: replica, linearizableReads: true}
  slotMoves: {bytesPerSecond: 50Mi, balanceBy: memory, maxParallel: 2}
  podDisruptionBudget:
    enabled: false
  updateStrategy:
    type: OnDelete
    allowPause: true
    maxParallel: 3
  podTemplate:
    metadata:
      labels: {team: checkout}
      annotations: {note: 'yes'}
    spec:
      nodeSelector: {disk: nvme}
      tolerations:
        - {key: dedicated, operator: Exists}
  paused: true
  hibernate: true
  podsInherit: {labels: [team], annotations: [example.com/*]}
  deletionProtection: true
  local:
    host: 127.0.0.2
    firstPort: 7100
    firstRouterPort: 7200
    firstMetricsPort: 7300
    firstReaderPort: 7500
    firstSentinelPort: 7600
status:
  phase: Degraded
  observedGeneration: 6
  lastChecked: "2024-05-01T10:20:30.000Z"
  shards: 5
  primaries: 4
  replicas: 8
  readyInstances: 12
  selector: guccho.io/cluster=shop
  version: 0.1.6
  image: example/guccho:0.1.6
  spread: true
  provenImage: guccho:0.5.0
  ownerless: true
  provenVersion: 0.5.0
  provenJobs: '{"image":"guccho:0.5.0"}'
  moves:
    slotsLeft: 100
    slotsTotal: 3276
    began: 2024-05-01T10:20:30.123Z
    expectedEnd: 2024-05-01T10:25:00.000Z
    orders:
      - source: aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa
        target: bbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbb
        id: 5c1d0f3a9b7e2a41
        generation: 6
        bytesPerSecond: 52428800
        waitingSince: 2024-05-01T10:21:00.000Z
        failures: 2
        reason: the target refuses a key
        retryAt: 2024-05-01T10:20:59.000Z
    receivers: [4]
  backup: {lastID: monday, lastTime: '2024-05-01T03:00:00.123Z', due: '2024-05-02T03:00:00.000Z'}
  archive:
    phase: Behind
    since: '2024-05-01T04:00:00.000Z'
    lastCheckpoint: '2024-05-01T04:00:00.000Z'
    storeError: AccessDenied
    buffering: true
    windows: [{from: '2024-05-01T01:00:00.000Z', to: '2024-05-01T02:00:00.000Z'}, {from: '2024-05-01T03:00:00.000Z'}]
    gaps: [{from: '2024-05-01T02:00:00.000Z', to: '2024-05-01T03:00:00.000Z'}]
  restore: {phase: Restored, backup: monday, asked: 5f3a, checkpoint: '2024-05-01T03:10:00.123Z', keys: 12, progress: 'writing: 42 %'}
  follow: {phase: TakenOver, complete: false}
  standby: {state: Following, lagSeconds: 3}
  lastLoss: '2024-05-01T02:00:00.000Z'
  live:
    digest: 0123456789abcdef
    nodeTLS: All
    clientTLS: Allowed
    certificateSerial: 4F1A
    certificateEnd: 2024-08-01T10:00:00.000Z
    oldPasswordEnd: 2024-05-01T11:00:00.000Z
    needRestart: [io-threads]
    setByClients: [notify-keyspace-events, user cart]
    listeners: {office: '203.0.113.7:6380'}
  rebalanced: '1'
  restarted: sunday
  extraReplicaInShard: 2
  replacements: [{shard: 1, ordinal: 1, reason: Stranded}]
  persistence: {mode: log, size: 8Gi, sizeIsChosen: true}
  volumes: {state: Replacing, size: 8Gi, storageClassName: fast}
  hibernation: {state: Waking, since: '2024-05-01T10:00:00.000Z'}
  podMove: {shard: 2, ordinal: 1, run: 4c1e/0, began: '2024-05-01T10:00:00.000Z', machines: 9f3a, excess: 1, over: true}
  dataSafety: OneCopy
  tolerance: {canLose: Machine, limitedBy: the zone of c-0-0 is unknown}
  shardsDown:
    - {shard: 1, reason: NoMember, cause: c-1-1 has lost its primary, command: CLUSTER FAILOVER FORCE ACCEPT-LOSS}
  losses:
    - shard: 2
      time: 2024-05-01T10:10:30.123Z
      noticed: 2024-05-01T10:10:31.000Z
      reason: RestartedEmpty
      message: 2-0 was restarted
      keysBefore: 200
      keysAfter: 1
  forgottenNodes: [ffffffffffffffffffffffffffffffffffffffff]
  conditions:
    - type: Ready
      status: 'False'
      reason: ReplicaMissing
      message: 0-1 does not answer
      lastTransitionTime: 2024-05-01T10:20:30.123Z
  nodes:
    - id: aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa
      shard: 3
      ordinal: 1
      role: replica
      zone: north
      slots: 0-5460
      inSync: true
      copies: 2
      member: true
      generation: 9
      run: 5d2f/1
      machine: worker-2
      boot: 0f5c
      volume: 7d1e
      ended: MachineDeleted
      endNoticed: 2024-05-01T10:10:00.000Z
      keys: 12
      lastWrite: a1:3:900:900:b2@100
      copySetAside: true
      missedLoss: true
      lastLoss: 2024-05-01T10:10:30.123Z
      maxmemoryLowered: true
      silent: true
      restartDue: true
      ending: Rollout
      lastEnd: {reason: OOMKilled, time: '2024-05-01T09:00:00.000Z', restarts: 3}
