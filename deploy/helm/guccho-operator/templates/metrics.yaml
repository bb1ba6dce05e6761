{{- $labels := include "guccho.labels" . }}
{{- $clusterLabel := .Values.metrics.clusterLabel | default "cluster" }}
{{- with .Values.metrics.podMonitor }}
{{- if .enabled }}
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  name: {{ include "guccho.name" $ }}
  namespace: {{ $.Release.Namespace }}
  labels:
    {{- $labels | nindent 4 }}
    {{- with .labels }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
spec:
  selector:
    matchLabels: {{- include "guccho.selector" $ | nindent 6 }}
  podMetricsEndpoints:
    # Its series name a cluster's namespace and pods. Without honorLabels, the operator's own would replace them.
    - port: metrics
      interval: {{ .interval }}
      honorLabels: true
      {{- if ne $clusterLabel "cluster" }}
      metricRelabelings:
        - {sourceLabels: [cluster], targetLabel: {{ $clusterLabel }}}
        - {action: labeldrop, regex: cluster}
      {{- end }}
---
# The nodes of all clusters. Queries select by the labels namespace, cluster, shard and pod.
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  name: {{ include "guccho.name" $ }}-nodes
  namespace: {{ $.Release.Namespace }}
  labels:
    {{- $labels | nindent 4 }}
    {{- with .labels }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
spec:
  namespaceSelector:
    {{- if $.Values.watchNamespaces }}
    matchNames: {{- toYaml $.Values.watchNamespaces | nindent 6 }}
    {{- else }}
    any: true
    {{- end }}
  selector:
    matchExpressions:
      - {key: guccho.io/cluster, operator: Exists}
  podMetricsEndpoints:
    - port: metrics
      interval: {{ .interval }}
      relabelings:
        - {sourceLabels: [__meta_kubernetes_pod_label_guccho_io_cluster], targetLabel: {{ $clusterLabel }}}
        - {sourceLabels: [__meta_kubernetes_pod_label_guccho_io_shard], regex: '([0-9]+).*', targetLabel: shard}
{{- end }}
{{- end }}
{{- with .Values.metrics.prometheusRule }}
{{- if .enabled }}
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: {{ include "guccho.name" $ }}
  namespace: {{ $.Release.Namespace }}
  labels:
    {{- $labels | nindent 4 }}
    {{- with .labels }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
spec:
  {{- $warning := printf "- time() < %d * 3600" (int .certificateHours) }}
  {{- $rules := $.Files.Get "files/alerts.yaml" }}
  {{- if .certificateHours }}{{ $rules = replace "- time() < 14 * 86400" $warning $rules }}{{ end }}
  {{- with .grafanaUrl }}{{ $rules = replace "_url: /d/" (printf "_url: %s/d/" (trimSuffix "/" .)) $rules }}{{ end }}
  {{- with .manualUrl }}{{ $rules = replace "_url: docs/" (printf "_url: %s/" (trimSuffix "/" .)) $rules }}{{ end }}
  {{- include "guccho.withClusterLabel" (list $rules $clusterLabel) | nindent 2 }}
{{- end }}
{{- end }}
{{- with .Values.metrics.dashboards }}
{{- if .enabled }}
{{- $dashboards := . }}
{{- range $path, $_ := $.Files.Glob "files/dashboards/*.json" }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ include "guccho.name" $ }}-{{ base $path | trimSuffix ".json" }}
  namespace: {{ $.Release.Namespace }}
  labels:
    {{- $labels | nindent 4 }}
    {{- with $dashboards.labels }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
  {{- with $dashboards.annotations }}
  annotations: {{- toYaml . | nindent 4 }}
  {{- end }}
data:
  {{- /* Grafana's sidecar writes the keys of all ConfigMaps into one folder. */}}
  guccho-{{ base $path }}: {{- include "guccho.withClusterLabel" (list ($.Files.Get $path) $clusterLabel) | toJson | nindent 4 }}
{{- end }}
{{- end }}
{{- end }}
