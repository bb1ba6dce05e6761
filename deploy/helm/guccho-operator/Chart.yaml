apiVersion: v2
name: guccho-operator
description: Keeps RedisCluster resources - Redis-compatible in-memory clusters that form, heal, scale and roll by themselves.
type: application
version: 0.6.0
appVersion: 0.6.0
kubeVersion: '>=1.28.0-0'  # fieldPath in the rules of the CRD
keywords: [redis, valkey, cache, in-memory, operator]
