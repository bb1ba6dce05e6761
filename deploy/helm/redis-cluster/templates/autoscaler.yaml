{{- $scaling := .Values.autoscaling | default dict }}
{{- with $scaling.kind }}
{{- $name := $.Values.name | default $.Release.Name }}
{{- $bytes := mul $scaling.mebibytesPerPrimary 1048576 }}
{{- if not (or $scaling.cpuPercent $bytes) }}{{ fail "autoscaling: set cpuPercent or mebibytesPerPrimary" }}{{ end }}
{{- if gt (int $scaling.minPrimaries) (int $scaling.maxPrimaries) }}
{{- fail "autoscaling: minPrimaries is above maxPrimaries" }}
{{- end }}
{{- $spec := $.Values.spec }}
{{- $primaries := int $spec.primaries }}
{{- if and $.Release.IsInstall (or (lt $primaries (int $scaling.minPrimaries)) (gt $primaries (int $scaling.maxPrimaries))) }}
{{- fail (printf "autoscaling: spec.primaries must lie between minPrimaries (%v) and maxPrimaries (%v)" $scaling.minPrimaries $scaling.maxPrimaries) }}
{{- end }}
{{- $nodes := mul $scaling.maxPrimaries (add1 (dig "replicasPerPrimary" 1 $spec)) }}
{{- if gt $nodes 1000 }}
{{- fail (printf "autoscaling: maxPrimaries and their replicas make %d nodes, but a cluster has at most 1000" $nodes) }}
{{- end }}
{{- $resources := $spec.resources | default dict }}
{{- $limits := $resources.limits | default dict }}
{{- if and $scaling.cpuPercent (not (or ($resources.requests | default dict).cpu $limits.cpu)) }}
{{- /* A LimitRange may supply the request. Without an API server the lookup gives no list, and the chart cannot tell. */}}
{{- $ranges := lookup "v1" "LimitRange" $.Release.Namespace "" }}
{{- if and $ranges (not $ranges.items) }}{{ fail "autoscaling: cpuPercent needs spec.resources.requests.cpu" }}{{ end }}
{{- end }}
{{- $room := 0.0 }}
{{- with $limits.memory }}
{{- $units := dict "" 1 "k" 1e3 "M" 1e6 "G" 1e9 "T" 1e12 "Ki" 1024 "Mi" 1048576 "Gi" 1073741824 "Ti" 1099511627776 }}
{{- $unit := regexFind "[A-Za-z]*$" (toString .) }}
{{- $room = mulf (trimSuffix $unit (toString .)) (get $units $unit | default 0) }}
{{- end }}
{{- $config := $spec.config | default dict }}
{{- if hasKey $config "maxmemory" }}
{{- $units := dict "" 1 "b" 1 "k" 1e3 "m" 1e6 "g" 1e9 "kb" 1024 "mb" 1048576 "gb" 1073741824 }}
{{- $text := toString $config.maxmemory | lower }}
{{- $unit := regexFind "[a-z]*$" $text }}
{{- with mulf (trimSuffix $unit $text) (get $units $unit | default 0) }}{{ $room = minf . ($room | default .) }}{{ end }}
{{- else }}
{{- $room = mulf $room 0.75 }}
{{- end }}
{{- /* An autoscaler acts only when the use is above its target by more than the tolerance. */}}
{{- $tolerance := dig "scaleUp" "tolerance" 0.1 ($scaling.behavior | default dict) | toString }}
{{- $factor := addf 1 (ternary (divf (trimSuffix "m" $tolerance) 1000) $tolerance (hasSuffix "m" $tolerance)) }}
{{- $highest := int64 (divf $room $factor) }}
{{- if and $highest (ge $bytes $highest) }}
{{- fail (printf "autoscaling: mebibytesPerPrimary must be below %d, or the use never passes it by the autoscaler's tolerance. A primary has %d MiB for data" (div $highest 1048576) (div (int64 $room) 1048576)) }}
{{- end }}
apiVersion: {{ ternary "keda.sh/v1alpha1" "autoscaling/v2" (eq . "ScaledObject") }}
kind: {{ . }}
metadata:
  name: {{ $name }}
  namespace: {{ $.Release.Namespace }}
  labels:
    app.kubernetes.io/managed-by: {{ $.Release.Service }}
    helm.sh/chart: {{ $.Chart.Name }}-{{ $.Chart.Version }}
spec:
  {{- /* An autoscaler multiplies by the number of pods that status.selector finds, and these are the primaries. */}}
  scaleTargetRef: {apiVersion: guccho.io/v1, kind: RedisCluster, name: {{ $name }}}
  {{- if eq . "ScaledObject" }}
  minReplicaCount: {{ $scaling.minPrimaries }}
  maxReplicaCount: {{ $scaling.maxPrimaries }}
  advanced:
    horizontalPodAutoscalerConfig:
      behavior: {{- toYaml $scaling.behavior | nindent 8 }}
  triggers:
    {{- with $scaling.cpuPercent }}
    - {type: cpu, metricType: Utilization, metadata: {value: '{{ . }}', containerName: node}}
    {{- end }}
    {{- if $bytes }}
    - type: prometheus
      metricType: AverageValue
      metadata:
        serverAddress: {{ required "autoscaling.prometheus.address is needed" $scaling.prometheus.address | quote }}
        threshold: '{{ $bytes }}'
        ignoreNullValues: 'false'  # missing series must not look like an empty cluster
        query: >-
          sum(redis_memory_used_bytes{namespace="{{ $.Release.Namespace }}", {{ $scaling.prometheus.clusterLabel }}="{{ $name }}"}
          and on (namespace, pod) guccho_slots_owned > 0)
    {{- end }}
  {{- else }}
  minReplicas: {{ $scaling.minPrimaries }}
  maxReplicas: {{ $scaling.maxPrimaries }}
  behavior: {{- toYaml $scaling.behavior | nindent 4 }}
  metrics:
    {{- with $scaling.cpuPercent }}
    - type: ContainerResource
      containerResource: {name: cpu, container: node, target: {type: Utilization, averageUtilization: {{ . }}}}
    {{- end }}
    {{- if $bytes }}
    - type: Pods
      pods: {metric: {name: redis_memory_used_bytes}, target: {type: AverageValue, averageValue: '{{ $bytes }}'}}
    {{- end }}
  {{- end }}
{{- end }}
