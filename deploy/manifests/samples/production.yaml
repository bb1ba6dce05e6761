# A cluster for data that you must keep, on Kubernetes in three zones. docs/kubernetes/production.md explains it.
# First create the bucket, and the Secret s3-keys with AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY.
apiVersion: guccho.io/v1
kind: RedisBackupStore
metadata:
  name: s3
spec:
  s3: {bucket: shop-backups, region: eu-central-1, secretName: s3-keys}
---
apiVersion: guccho.io/v1
kind: RedisCluster
metadata:
  name: shop
spec:
  primaries: 3
  replicasPerPrimary: 1
  # Kubernetes refuses to delete this resource.
  deletionProtection: true
  resources:
    requests: {cpu: '1'}
    limits: {memory: 4Gi}
  # Each node keeps an append-only file on a PVC.
  persistence:
    mode: log
    storage: {size: 12Gi}
  # A primary and its replica never share a zone.
  placement:
    topologyKey: topology.kubernetes.io/zone
    required: true
  # Clients and nodes use TLS. The operator issues and renews the certificates.
  tls: {}
  # Clients connect from this namespace, and Prometheus from the namespace monitoring.
  networkPolicy:
    metricsFrom:
      - namespaceSelector:
          matchLabels: {kubernetes.io/metadata.name: monitoring}
  backup:
    storeName: s3
    schedules:
      - {name: hourly, cron: '0 * * * *', keep: 24}
      - {name: daily, cron: '30 3 * * *', keep: 14}
---
# The application finds its URI, its password and the CA in the Secret shop-user-cart.
apiVersion: guccho.io/v1
kind: RedisUser
metadata:
  name: cart
spec:
  clusterName: shop
  rules: ~cart:* +@read +@write +@connection +@transaction -@dangerous -function
