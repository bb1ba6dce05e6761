# The cluster of compose.yaml, which replaces the value of `host` and writes the password. It keeps nothing on disk.
apiVersion: guccho.io/v1
kind: RedisCluster
metadata:
  name: demo
spec:
  primaries: 3
  replicasPerPrimary: 1
  resources:
    limits: {memory: 256Mi}
  auth: {passwordFile: /tmp/password}
  config:
    metrics-key-names: '5'
  local: {host: ADDRESS, firstRouterPort: 7400, firstMetricsPort: 9121}
