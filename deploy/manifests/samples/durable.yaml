# Writes outlive a power cut of all machines at once: each node syncs its append-only file before it answers a write.
apiVersion: guccho.io/v1
kind: RedisCluster
metadata:
  name: durable
spec:
  primaries: 3
  replicasPerPrimary: 1
  persistence:
    mode: log
    storage:
      size: 8Gi
  config:
    appendfsync: always
