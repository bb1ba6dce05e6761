apiVersion: v2
name: redis-cluster
description: One RedisCluster, for the Guccho operator to keep.
type: application
version: 0.6.0
appVersion: 0.6.0
kubeVersion: '>=1.28.0-0'  # fieldPath in the rules of the CRD
