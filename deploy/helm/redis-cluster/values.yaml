# The spec of the RedisCluster, field by field; `kubectl explain rediscluster.spec` tells them all.
name: ''  # empty: the release's
annotations: {}
spec:
  primaries: 3
  replicasPerPrimary: 1
  # durability: {acknowledge: replica}
  # tls: {secretName: shop-tls}
  # nodeTLS: All
  # listeners: [{name: public, target: Router, type: LoadBalancer}]
  # networkPolicy: {clientsFrom: [], metricsFrom: []}
  # rotationGraceSeconds: 3600
  # backup: {storeName: s3, schedules: [{name: daily, cron: '0 3 * * *', keep: 7}]}
  # bootstrap: {restore: {storeName: s3, ifMissing: StartEmpty}}
  # follow: {address: 'old-redis:6379', secretName: old-login}
# RedisUsers by name, each with its spec but for clusterName:
#   cart: {rules: '~cart:* +@read +@write +@connection +@transaction -@dangerous -function'}
users: {}
