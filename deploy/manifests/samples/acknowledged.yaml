# A reply waits until the replica has the write, so a failover loses no acknowledged write (docs/guarantees.md).
apiVersion: guccho.io/v1
kind: RedisCluster
metadata:
  name: acknowledged
spec:
  primaries: 3
  replicasPerPrimary: 1
  durability: {acknowledge: replica}
  resources:
    requests: {cpu: 100m}
    limits: {memory: 256Mi}
