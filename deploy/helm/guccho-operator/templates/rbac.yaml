{{- if dig "create" true .Values.rbac }}
{{- $name := include "guccho.name" . }}
{{- $clusterName := printf "%s-%s" .Release.Namespace $name }}
{{- $subjects := list (dict "kind" "ServiceAccount" "name" (include "guccho.serviceAccount" .) "namespace" .Release.Namespace) }}
---
# The Lease that the leader holds.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: {{ $name }}-lease
  namespace: {{ .Release.Namespace }}
  labels: {{- include "guccho.labels" . | nindent 4 }}
rules:
  - apiGroups: [coordination.k8s.io]
    resources: [leases]
    verbs: [get, create, update]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: {{ $name }}-lease
  namespace: {{ .Release.Namespace }}
  labels: {{- include "guccho.labels" . | nindent 4 }}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: {{ $name }}-lease}
subjects: {{- toYaml $subjects | nindent 2 }}
{{- if .Values.rbac.nodes }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: {{ $clusterName }}-machines
  labels: {{- include "guccho.labels" . | nindent 4 }}
rules:
  - apiGroups: ['']
    resources: [nodes]
    verbs: [get, list, watch]
  - apiGroups: [storage.k8s.io]
    resources: [storageclasses]
    verbs: [get]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: {{ $clusterName }}-machines
  labels: {{- include "guccho.labels" . | nindent 4 }}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: {{ $clusterName }}-machines}
subjects: {{- toYaml $subjects | nindent 2 }}
---
# Machines renew their Leases there: one that does so for long enough has ended a lost pod.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: {{ $clusterName }}-machines
  namespace: kube-node-lease
  labels: {{- include "guccho.labels" . | nindent 4 }}
rules:
  - apiGroups: [coordination.k8s.io]
    resources: [leases]
    verbs: [get]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: {{ $clusterName }}-machines
  namespace: kube-node-lease
  labels: {{- include "guccho.labels" . | nindent 4 }}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: {{ $clusterName }}-machines}
subjects: {{- toYaml $subjects | nindent 2 }}
{{- end }}
{{- /* A namespace that is deleted, or not there yet, must not fail the release. `helm template` sees no namespace at all. */}}
{{- $seesNamespaces := and .Values.rbac.nodes .Values.watchNamespaces (lookup "v1" "Namespace" "" "kube-system") }}
{{- range .Values.watchNamespaces }}
{{- if or (not $seesNamespaces) (eq . $.Release.Namespace) (lookup "v1" "Namespace" "" .) }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: {{ $clusterName }}
  namespace: {{ . }}
  labels: {{- include "guccho.labels" $ | nindent 4 }}
rules: {{- include "guccho.rules" $ | nindent 2 }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: {{ $clusterName }}
  namespace: {{ . }}
  labels: {{- include "guccho.labels" $ | nindent 4 }}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: {{ $clusterName }}}
subjects: {{- toYaml $subjects | nindent 2 }}
{{- end }}
{{- else }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: {{ $clusterName }}
  labels: {{- include "guccho.labels" . | nindent 4 }}
rules: {{- include "guccho.rules" . | nindent 2 }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: {{ $clusterName }}
  labels: {{- include "guccho.labels" . | nindent 4 }}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: {{ $clusterName }}}
subjects: {{- toYaml $subjects | nindent 2 }}
{{- end }}
{{- end }}
