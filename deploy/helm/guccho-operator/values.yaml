# The image has the operator and the nodes; `./dev image` writes it as an archive.
image:
  repository: guccho
  tag: ''  # empty: the chart's appVersion
  pullPolicy: IfNotPresent
  pullSecrets: []  # names of Secrets

# The image of nodes whose RedisCluster names none. Empty: the operator's own.
nodeImage: ''

crds:
  # They stay when the chart is uninstalled, and with them all clusters. A release of another name uses them as they are:
  # `kubectl apply --server-side --force-conflicts -f deploy/manifests/crd` brings them up to date then, and Helm's notes say when
  # that is due. With false, the chart does not read them either.
  install: true
  # An admission policy refuses the way back to an earlier chart, whose CRDs would erase fields. It needs Kubernetes 1.30.
  refuseDowngrade: true

# Whose RedisClusters are kept. Empty: those of all namespaces.
watchNamespaces: []

# With spec.podTemplate, the author of a RedisCluster can create any pod in its namespace. false refuses that field.
allowPodTemplate: true

# The Lease that the leader holds. Empty: releases in one namespace share a Lease if their watchNamespaces overlap, and have one
# each if not. Releases in different namespaces must not watch the same namespace.
leaseName: ''

replicas: 1  # one leads, the others stand by
# Enough for 1,000 Nodes and 100 clusters of six pods.
resources:
  requests: {cpu: 100m, memory: 128Mi}
  limits: {memory: 256Mi}
nodeSelector: {}
tolerations: []
affinity: {}
podAnnotations: {}
podLabels: {}
priorityClassName: ''

rbac:
  # false: an administrator has applied the operator's roles, so a namespace's admin can install the rest.
  create: true
  # Reading machines tells that a lost pod certainly ended. Without it a shard of two nodes waits for a person then.
  nodes: true
  # Lets the roles admin and edit manage RedisClusters, and view read them.
  aggregate: true

serviceAccount:
  create: true
  name: ''  # empty: made from the release
  annotations: {}

# For the Prometheus operator. The labels are those that yours selects by.
metrics:
  # The label with a RedisCluster's name. Choose another where `cluster` names the Kubernetes cluster, as is usual with Thanos.
  clusterLabel: cluster
  podMonitor:
    enabled: false
    labels: {}
    interval: 15s
  prometheusRule:
    enabled: false
    labels: {}
    # GucchoCertificateEnds fires when a certificate has less time left. Lower it if your issuer renews later.
    certificateHours: 336
    # Each alert links to its panel and to its entry in the manual. Without these addresses, the links are relative.
    grafanaUrl: ''
    manualUrl: ''  # of the folder docs
  # Dashboards as ConfigMaps, as Grafana's sidecar finds them.
  dashboards:
    enabled: false
    labels: {grafana_dashboard: '1'}
    annotations: {}
