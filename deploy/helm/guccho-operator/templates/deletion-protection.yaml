{{- /* Like the CRDs, the policy outlives the release, and lacks the labels by which the manual removes the operator. */}}
{{- if and .Values.crds.install (semverCompare ">=1.30-0" .Capabilities.KubeVersion.Version) }}
{{- $name := printf "%s-%s-deletion" .Release.Namespace (include "guccho.name" .) }}
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: {{ $name }}
  annotations: {helm.sh/resource-policy: keep}
spec:
  failurePolicy: Fail
  matchConstraints:
    resourceRules:
      - {apiGroups: [guccho.io], apiVersions: [v1], operations: [DELETE], resources: [redisclusters]}
      - {apiGroups: [guccho.io], apiVersions: [v1], operations: [UPDATE], resources: [redisclusters/status]}
  matchConditions:
    - name: deletion-or-probe
      expression: request.operation == 'DELETE' || request.dryRun
  variables:
    # A deleted namespace loses its pods and volumes anyway, so a refusal would only keep it from ending.
    - name: deletes
      expression: request.operation == 'DELETE' && namespaceObject.status.phase != 'Terminating'
  validations:
    - expression: '!variables.deletes || !oldObject.spec.?deletionProtection.orValue(false)'
      message: this RedisCluster has spec.deletionProtection. To delete it and its keys, set that field to false first
    - expression: '!variables.deletes || !oldObject.?status.?ownerless.orValue(false)'
      message: the operator has not ended the deletion protection yet. Try again in a moment, while the operator runs
    # By this dry run the operator learns that the policy is in force.
    - expression: request.operation == 'DELETE' || object.?status.?selector.orValue('') != 'guccho-deletion-protection-probe'
      message: guccho-deletion-protection-probe
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: {{ $name }}
  annotations: {helm.sh/resource-policy: keep}
spec:
  policyName: {{ $name }}
  validationActions: [Deny]
{{- end }}
