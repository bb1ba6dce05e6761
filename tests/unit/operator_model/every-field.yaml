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
spec:
  primaries: 5
  replicasPerPrimary: 2
  version: 0.1.7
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
    storage: {size: 8Gi, storageClassName: fast, reclaimPolicy: Delete}
  resources:
    requests: {cpu: 500m, memory: 1Gi}
    limits: {cpu: '2', memory: 2Gi}
  auth:
    secretName: shop-auth  # passwordFile excludes it
  placement:
    topologyKey: topology.kubernetes.io/zone
    required: true
  podDisruptionBudget:
    enabled: false
  updateStrategy:
    type: OnDelete
  podTemplate:
    metadata:
      labels: {team: checkout}
      annotations: {note: 'yes'}
    spec:
      nodeSelector: {disk: nvme}
      tolerations:
        - {key: dedicated, operator: Exists}
  paused: true
  local:
    host: 127.0.0.2
    firstPort: 7100
    firstRouterPort: 7200
    firstMetricsPort: 7300
status:
  phase: Degraded
  observedGeneration: 6
  shards: 5
  primaries: 4
  replicas: 8
  readyInstances: 12
  selector: guccho.io/cluster=shop
  version: 0.1.6
  image: example/guccho:0.1.6
  moves:
    slotsLeft: 100
    slotsTotal: 3276
    began: 2024-05-01T10:20:30.123Z
    expectedEnd: 2024-05-01T10:25:00.000Z
  rebalanced: '1'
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
      generation: 9
      run: 5d2f/1
      machine: worker-2
      boot: 0f5c
      volume: 7d1e
      ended: MachineDeleted
