# The spec of the RedisCluster, field by field; `kubectl explain rediscluster.spec` tells them all.
name: ''  # empty: the release's
annotations: {}
spec:
  primaries: 3
  replicasPerPrimary: 1
  # deletionProtection: true
  # durability: {acknowledge: primary}
  # tls: {secretName: shop-tls}
  # nodeTLS: Bus  # a new cluster has All
  # listeners: [{name: public, target: Router, type: LoadBalancer}]
  # networkPolicy: {clientsFrom: [], metricsFrom: []}
  # rotationGraceSeconds: 3600
  # backup: {storeName: s3, schedules: [{name: daily, cron: '0 3 * * *', keep: 7}], archive: {keepFor: 7d}}
  # bootstrap: {restore: {storeName: s3, at: latest, ifMissing: StartEmpty}}
  # follow: {address: 'old-redis:6379', secretName: old-login}
# RedisUsers by name, each with its spec but for clusterName:
#   cart: {rules: '~cart:* +@read +@write +@connection +@transaction -@dangerous -function'}
users: {}

# With a kind, spec.primaries is only the size of a new cluster, and the autoscaler chooses it from then on.
autoscaling:
  kind: ''  # HorizontalPodAutoscaler, or KEDA's ScaledObject
  minPrimaries: 3
  maxPrimaries: 12
  cpuPercent: 0  # of the primaries' CPU requests; 0: not used
  mebibytesPerPrimary: 0  # the average of the primaries' used memory; 0: not used
  prometheus:  # where a ScaledObject reads the used memory
    address: ''
    clusterLabel: cluster  # metrics.clusterLabel of the operator's chart
  # Each step moves slots, so the cluster shrinks slowly.
  behavior:
    scaleDown:
      stabilizationWindowSeconds: 1800
      policies: [{type: Pods, value: 1, periodSeconds: 600}]
