{{- /* They outlive the release, since with them all clusters would go. One that an earlier release left is used as it is: Helm would
       refuse to take it over. */}}
{{- range $name := list "redisclusters.guccho.io" "redisusers.guccho.io" "redisbackups.guccho.io" "redisbackupstores.guccho.io" }}
{{- $left := lookup "apiextensions.k8s.io/v1" "CustomResourceDefinition" "" $name }}
{{- $owner := dig "metadata" "annotations" "meta.helm.sh/release-name" "" (default dict $left) }}
{{- $namespace := dig "metadata" "annotations" "meta.helm.sh/release-namespace" "" (default dict $left) }}
{{- $ours := and (eq $owner $.Release.Name) (eq $namespace $.Release.Namespace) }}
{{- if and $.Values.crds.install (or (not $left) $ours) }}
{{- $crd := $.Files.Get (printf "files/%s.yaml" $name) | fromYaml }}
{{- $annotations := merge (dict "helm.sh/resource-policy" "keep") (default dict $crd.metadata.annotations) }}
{{- $_ := set $crd.metadata "annotations" $annotations }}
---
{{ toYaml $crd }}
{{- end }}
{{- end }}
