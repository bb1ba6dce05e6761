# One primary with one replica. Two cannot outvote each other, so no replica is elected while its primary is
# down (condition NoAutomaticFailover). It takes over when the primary restarts, or when that primary's storage is gone.
apiVersion: guccho.io/v1
kind: RedisCluster
metadata:
  name: one-plus-one
spec:
  primaries: 1
  replicasPerPrimary: 1
