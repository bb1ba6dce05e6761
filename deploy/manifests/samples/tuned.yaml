# What can be set: directives for every node, limits, where a local cluster listens.
apiVersion: guccho.io/v1
kind: RedisCluster
metadata:
  name: tuned
spec:
  primaries: 3
  replicasPerPrimary: 2
  config:
    cluster-node-timeout: 1000
    maxmemory-policy: allkeys-lru
    # Quoted, since YAML reads a plain no as a boolean.
    cluster-require-full-coverage: 'no'
  resources:
    limits: {cpu: 2, memory: 512Mi}
  slotMoves: {bytesPerSecond: 50Mi, balanceBy: memory}
  local:
    firstPort: 7100
    firstRouterPort: 7200
