apiVersion: guccho.io/v1
kind: RedisCluster
metadata:
  name: {{ .Values.name | default .Release.Name }}
  namespace: {{ .Release.Namespace }}
  labels:
    app.kubernetes.io/managed-by: {{ .Release.Service }}
    helm.sh/chart: {{ .Chart.Name }}-{{ .Chart.Version }}
  {{- $kept := ternary (dict "helm.sh/resource-policy" "keep") dict (.Values.spec.deletionProtection | default false) }}
  {{- with merge $kept (.Values.annotations | default dict) }}
  annotations: {{- toYaml . | nindent 4 }}
  {{- end }}
{{- $spec := deepCopy .Values.spec }}
{{- /* The resource must name its primaries, so an upgrade repeats the number that the autoscaler has chosen. */}}
{{- if (.Values.autoscaling | default dict).kind }}
{{- with lookup "guccho.io/v1" "RedisCluster" .Release.Namespace (.Values.name | default .Release.Name) }}
{{- $_ := set $spec "primaries" .spec.primaries }}
{{- end }}
{{- end }}
spec: {{- toYaml $spec | nindent 2 }}
