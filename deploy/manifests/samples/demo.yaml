# The demo's cluster: 3 primaries with a replica each, and default settings. Each node gets a PVC of the default StorageClass.
apiVersion: guccho.io/v1
kind: RedisCluster
metadata:
  name: demo
spec:
  primaries: 3
  replicasPerPrimary: 1
  resources:
    requests: {cpu: 100m}
    limits: {memory: 256Mi}
