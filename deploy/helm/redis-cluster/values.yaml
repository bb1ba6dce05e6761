# The spec of the RedisCluster, field by field; `kubectl explain rediscluster.spec` tells them all.
name: ''  # empty: the release's
annotations: {}
spec:
  primaries: 3
  replicasPerPrimary: 1
  # tls: {secretName: shop-tls}
  # nodeTLS: All
  # listeners: [{name: public, target: Router, type: LoadBalancer}]
  # networkPolicy: {clientsFrom: [], metricsFrom: []}
  # rotationGraceSeconds: 3600
# RedisUsers by name, each with its spec but for clusterName: cart: {rules: '~cart:* +@read +@write'}
users: {}
