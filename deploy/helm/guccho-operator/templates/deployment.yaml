{{- $lease := include "guccho.lease" . | fromJson -}}
apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ include "guccho.name" . }}
  namespace: {{ .Release.Namespace }}
  labels: {{- include "guccho.labels" . | nindent 4 }}
spec:
  replicas: {{ .Values.replicas }}
  {{- if $lease.changes }}
  # Pods with different Leases would both lead, so the old ones go first.
  strategy:
    type: RollingUpdate
    rollingUpdate: {maxSurge: 0, maxUnavailable: 100%}
  {{- end }}
  selector:
    matchLabels: {{- include "guccho.selector" . | nindent 6 }}
  template:
    metadata:
      labels:
        {{- include "guccho.selector" . | nindent 8 }}
        {{- with .Values.podLabels }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
      {{- with .Values.podAnnotations }}
      annotations: {{- toYaml . | nindent 8 }}
      {{- end }}
    spec:
      serviceAccountName: {{ include "guccho.serviceAccount" . }}
      {{- with .Values.image.pullSecrets }}
      imagePullSecrets:
        {{- range . }}
        - name: {{ . }}
        {{- end }}
      {{- end }}
      {{- /* The image names the user. OpenShift refuses a pod that names one, and assigns its own. */}}
      securityContext:
        runAsNonRoot: true
        seccompProfile: {type: RuntimeDefault}
      containers:
        - name: operator
          image: {{ include "guccho.image" . }}
          imagePullPolicy: {{ .Values.image.pullPolicy }}
          command: [guccho-operator]
          args:
            - --backend=kubernetes
            - --node-image={{ .Values.nodeImage | default (include "guccho.image" .) }}
            {{- range .Values.watchNamespaces }}
            - --namespace={{ . }}
            {{- end }}
            {{- if ne $lease.name "guccho-operator" }}
            - --lease-name={{ $lease.name }}
            {{- end }}
            {{- /* After `helm upgrade --reuse-values` the value may be missing. */}}
            {{- if eq (toString .Values.allowPodTemplate) "false" }}
            - --allow-pod-template=false
            {{- end }}
          env:
            - {name: POD_NAME, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
            - {name: POD_NAMESPACE, valueFrom: {fieldRef: {fieldPath: metadata.namespace}}}
          ports:
            - {name: metrics, containerPort: 9402}
            - {name: health, containerPort: 9403}
          livenessProbe:
            httpGet: {path: /live, port: health}
            periodSeconds: 10
            failureThreshold: 6
          readinessProbe:
            httpGet: {path: /ready, port: health}
            periodSeconds: 2
          resources: {{- toYaml .Values.resources | nindent 12 }}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
      {{- with .Values.priorityClassName }}
      priorityClassName: {{ . }}
      {{- end }}
      {{- with .Values.nodeSelector }}
      nodeSelector: {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with .Values.tolerations }}
      tolerations: {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with .Values.affinity }}
      affinity: {{- toYaml . | nindent 8 }}
      {{- end }}
