# A cache. Replies wait neither for a replica nor for a disk, so a failover can lose the last writes, and a shard whose nodes
# all crash comes back empty (docs/guarantees.md).
apiVersion: guccho.io/v1
kind: RedisCluster
metadata:
  name: cache
spec:
  primaries: 3
  replicasPerPrimary: 1
  durability: {acknowledge: primary}
  persistence: {mode: none}
  config: {maxmemory-policy: allkeys-lru}
  resources:
    requests: {cpu: 100m}
    limits: {memory: 256Mi}
