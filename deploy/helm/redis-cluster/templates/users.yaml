{{- /* Helm would keep a protected user that has left the values, and its login would go on working. */}}
{{- $present := dict }}
{{- if .Release.IsUpgrade }}{{ $present = lookup "guccho.io/v1" "RedisCluster" .Release.Namespace (.Values.name | default .Release.Name) }}{{ end }}
{{- if dig "metadata" "annotations" "helm.sh/resource-policy" "" $present }}
{{- range (lookup "guccho.io/v1" "RedisUser" .Release.Namespace "").items }}
{{- $notes := .metadata.annotations | default dict }}
{{- if and (eq (get $notes "helm.sh/resource-policy") "keep") (eq (get $notes "meta.helm.sh/release-name") $.Release.Name) }}
{{- if not (hasKey ($.Values.users | default dict) .metadata.name) }}
{{- fail (printf "users: deletionProtection keeps RedisUser %s. To remove it: kubectl -n %s delete redisuser %s" .metadata.name $.Release.Namespace .metadata.name) }}
{{- end }}
{{- end }}
{{- end }}
{{- end }}
{{- range $name, $spec := .Values.users }}
---
apiVersion: guccho.io/v1
kind: RedisUser
metadata:
  name: {{ $name | quote }}
  namespace: {{ $.Release.Namespace }}
  labels:
    app.kubernetes.io/managed-by: {{ $.Release.Service }}
    helm.sh/chart: {{ $.Chart.Name }}-{{ $.Chart.Version }}
  {{- if $.Values.spec.deletionProtection }}
  annotations: {helm.sh/resource-policy: keep}
  {{- end }}
spec: {{- merge (dict "clusterName" ($.Values.name | default $.Release.Name)) $spec | toYaml | nindent 2 }}
{{- end }}
