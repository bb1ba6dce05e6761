{{- /* Chooses the Lease. Operators with a cluster in common must share one, or both would act on it. Operators with none in
       common must not, or only one would lead. An upgrade keeps the Lease, since old and new pods run side by side.

       The result is JSON: `name`; `changes`, when pods of this release may hold another Lease; `sharedWith`, the Deployment
       with a namespace in common. `helm template` and Argo CD see no Deployments, so there the namespaces alone decide. */}}
{{- define "guccho.lease" -}}
{{- $default := "guccho-operator" }}
{{- $watched := .Values.watchNamespaces | default list | uniq | sortAlpha }}
{{- $present := "" }}
{{- $shared := "" }}
{{- $sharedWith := "" }}
{{- $taken := list }}
{{- range (lookup "apps/v1" "Deployment" .Release.Namespace "").items }}
  {{- if eq (dig "metadata" "labels" "app.kubernetes.io/name" "" .) $.Chart.Name }}
    {{- $lease := $default }}
    {{- $all := true }}
    {{- $overlaps := not $watched }}
    {{- range (first .spec.template.spec.containers).args }}
      {{- if hasPrefix "--lease-name=" . }}{{ $lease = trimPrefix "--lease-name=" . }}{{ end }}
      {{- if hasPrefix "--namespace=" . }}
        {{- $all = false }}
        {{- $overlaps = or $overlaps (has (trimPrefix "--namespace=" .) $watched) }}
      {{- end }}
    {{- end }}
    {{- if eq .metadata.name (include "guccho.name" $) }}
      {{- $present = $lease }}
    {{- else if or $all $overlaps }}
      {{- $shared = $lease }}
      {{- $sharedWith = .metadata.name }}
    {{- else }}
      {{- $taken = append $taken $lease }}
    {{- end }}
  {{- end }}
{{- end }}
{{- $byNamespaces := ternary $default (printf "%s-%s" $default (join "," $watched | sha256sum | trunc 10)) (not $watched) }}
{{- $name := .Values.leaseName | default $shared }}
{{- range list $present $byNamespaces (printf "%s-leader" (include "guccho.name" .)) }}
  {{- if not (or $name (has . $taken)) }}{{ $name = . }}{{ end }}
{{- end }}
{{- dict "name" $name "changes" (ne $name ($present | default $default)) "sharedWith" $sharedWith | toJson }}
{{- end }}
