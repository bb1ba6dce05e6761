#!/usr/bin/env bash
# Prints deploy/manifests/operator.yaml: the chart of the operator for those who have no Helm. HELM names the program.
set -euo pipefail
cd "$(dirname "$(readlink -f "$0")")/../helm"
cat <<END
# The operator for \`kubectl apply --server-side -f\`, made from deploy/helm/guccho-operator by deploy/manifests/render.sh.
# Put the image that your nodes can pull in place of guccho:$(cat ../../version.txt).
# This file needs Kubernetes 1.30, because it ends with the admission policy of spec.deletionProtection. On 1.28 and 1.29,
# apply it without that policy: sed '/^apiVersion: admissionregistration/,\$d' operator.yaml | kubectl apply --server-side -f -
#
# WARNING: a plain \`kubectl delete -f\` of this file deletes the CRDs, and with them EVERY RedisCluster and its keys.
# This removes only the operator: kubectl delete -f operator.yaml -l app.kubernetes.io/name=guccho-operator
apiVersion: v1
kind: Namespace
metadata:
  name: guccho-system
END
"${HELM:-helm}" template guccho-operator guccho-operator --namespace guccho-system 2>/dev/null |
  sed -E '/^# Source: /d; /(app.kubernetes.io\/managed-by: Helm|helm.sh\/chart:)/d'
