{{- /* A release that makes nothing else outside of namespaces may be installed by somebody who cannot make ClusterRoles. */}}
{{- $clusterWide := or .Values.crds.install .Values.rbac.nodes (not .Values.watchNamespaces) }}
{{- if and $clusterWide (dig "aggregate" true .Values.rbac) }}
{{- $clusterName := printf "%s-%s" .Release.Namespace (include "guccho.name" .) }}
# Kubernetes adds these rules to its roles admin and edit, which may create any pod in their namespace anyway.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: {{ $clusterName }}-edit
  labels:
    {{- include "guccho.labels" . | nindent 4 }}
    rbac.authorization.k8s.io/aggregate-to-admin: 'true'
    rbac.authorization.k8s.io/aggregate-to-edit: 'true'
rules:
  - apiGroups: [guccho.io]
    resources: [redisclusters, redisusers, redisbackups, redisbackupstores]
    verbs: [create, update, patch, delete, deletecollection]
  - apiGroups: [guccho.io]
    resources: [redisclusters/scale]
    verbs: [update, patch]
---
# And these to view, which admin and edit include.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: {{ $clusterName }}-view
  labels:
    {{- include "guccho.labels" . | nindent 4 }}
    rbac.authorization.k8s.io/aggregate-to-view: 'true'
rules:
  - apiGroups: [guccho.io]
    resources: [redisclusters, redisclusters/scale, redisclusters/status, redisusers, redisusers/status,
                redisbackups, redisbackups/status, redisbackupstores]
    verbs: [get, list, watch]
{{- end }}
