{{- if .Values.networkPolicy.enabled }}
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ include "quorate.name" . }}
  labels: {{- include "quorate.labels" . | nindent 4 }}
spec:
  podSelector:
    matchLabels: {{- include "quorate.selector" . | nindent 6 }}
  policyTypes: [Ingress]
  ingress:
    # The nodes and the chart's hooks: metadata, and replication on a port of its own.
    - from:
        - podSelector:
            matchLabels: {{- include "quorate.selector" . | nindent 14 }}
    # By number, because the network plugin of OpenShift has no named ports.
    - ports:
        {{- range include "quorate.clientPorts" . | fromYamlArray }}
        - port: {{ .port }}
        {{- end }}
        {{- if .Values.external.enabled }}
        - port: 9094
        {{- end }}
        {{- if (.Values.console).enabled }}
        - port: 8080
        {{- end }}
      {{- with .Values.networkPolicy.clients }}
      from: {{- toYaml . | nindent 8 }}
      {{- end }}
    - ports:
        - port: 9404
      {{- with .Values.networkPolicy.monitors }}
      from: {{- toYaml . | nindent 8 }}
      {{- end }}
{{- end }}
