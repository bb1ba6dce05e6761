{{- define "guccho.name" -}}
{{- ternary .Release.Name (printf "%s-operator" .Release.Name) (contains "operator" .Release.Name) | trunc 50 | trimSuffix "-" }}
{{- end }}

{{- define "guccho.selector" -}}
app.kubernetes.io/name: {{ .Chart.Name }}
app.kubernetes.io/instance: {{ .Release.Name }}
{{- end }}

{{- define "guccho.labels" -}}
{{ include "guccho.selector" . }}
app.kubernetes.io/version: {{ .Chart.AppVersion | quote }}
app.kubernetes.io/managed-by: {{ .Release.Service }}
helm.sh/chart: {{ .Chart.Name }}-{{ .Chart.Version }}
{{- end }}

{{- define "guccho.serviceAccount" -}}
{{ .Values.serviceAccount.name | default (ternary (include "guccho.name" .) "default" .Values.serviceAccount.create) }}
{{- end }}

{{- define "guccho.image" -}}
{{ .Values.image.repository }}:{{ .Values.image.tag | default .Chart.AppVersion }}
{{- end }}

{{- /* What the operator may do where the clusters are. */}}
{{- define "guccho.rules" -}}
- apiGroups: [guccho.io]
  resources: [redisclusters, redisusers, redisbackupstores]
  verbs: [get, list, watch]
- apiGroups: [guccho.io]
  resources: [redisclusters/status, redisusers/status, redisbackups/status]
  verbs: [update]
- apiGroups: [guccho.io]
  resources: [redisbackups]
  verbs: [get, list, watch, create, patch, delete]
- apiGroups: [batch]
  resources: [jobs]
  verbs: [get, list, watch, create, delete]
# The progress of a backup or a restore.
- apiGroups: ['']
  resources: [pods/log]
  verbs: [get]
- apiGroups: [apps]
  resources: [statefulsets]
  verbs: [get, list, watch, create, update, patch, delete]
- apiGroups: ['']
  resources: [services, secrets]
  verbs: [get, list, watch, create, patch, delete]
- apiGroups: ['']
  resources: [persistentvolumeclaims]
  verbs: [list, watch, create, patch, delete]
- apiGroups: [policy]
  resources: [poddisruptionbudgets]
  verbs: [get, list, watch, create, patch, delete]
- apiGroups: [networking.k8s.io]
  resources: [networkpolicies]
  verbs: [get, list, watch, create, patch, delete]
# The operator creates pods and claims as a dry run, and really for a successor and while a shard gets its first volumes.
- apiGroups: ['']
  resources: [pods]
  verbs: [get, list, watch, create, patch, delete]
- apiGroups: ['']
  resources: [pods/resize]
  verbs: [patch]
# A namespace's UID tells a restored cluster from its original.
- apiGroups: ['']
  resources: [namespaces]
  verbs: [get]
- apiGroups: ['']
  resources: [events]
  verbs: [create]
{{- end }}

{{- /* Rules or a dashboard, with another name for the label `cluster`. It takes a list of the text and that name. */}}
{{- define "guccho.withClusterLabel" -}}
{{- regexReplaceAll `([({\x60]|, |\$labels\.)cluster(!?=|[,)}\x60]| [|}])` (first .) (printf "${1}%s${2}" (last .)) }}
{{- end }}
