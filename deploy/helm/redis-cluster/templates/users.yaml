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
spec: {{- merge (dict "clusterName" ($.Values.name | default $.Release.Name)) $spec | toYaml | nindent 2 }}
{{- end }}
