{{- $name := include "quorate.name" . }}
# Where clients begin: any node that serves.
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}
  labels: {{- include "quorate.labels" . | nindent 4 }}
spec:
  selector: {{- include "quorate.selector" . | nindent 4 }}
  ports:
    - name: kafka
      port: 9092
      targetPort: kafka
    {{- if .Values.security.sasl.enabled }}
    - name: sasl
      port: 9095
      targetPort: sasl
    {{- end }}
    {{- if include "quorate.registryScheme" . }}
    - name: schema-registry
      port: 8081
      targetPort: schema-registry
    {{- end }}
---
# An address for each node. Nodes have to find each other before any of them is ready.
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}-nodes
  labels: {{- include "quorate.labels" . | nindent 4 }}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {{- include "quorate.selector" . | nindent 4 }}
  ports:
    - name: kafka
      port: 9092
      targetPort: kafka
    {{- if .Values.security.sasl.enabled }}
    - name: sasl
      port: 9095
      targetPort: sasl
    {{- end }}
    {{- if include "quorate.registryScheme" . }}
    - name: schema-registry
      port: 8081
      targetPort: schema-registry
    {{- end }}
    - name: controller
      port: 9093
      targetPort: controller
    - name: metrics
      port: 9404
      targetPort: metrics
{{- if .Values.external.enabled }}
{{- range $pod := include "quorate.pods" . | fromYamlArray }}
---
apiVersion: v1
kind: Service
metadata:
  name: {{ $pod }}-external
  labels: {{- include "quorate.labels" $ | nindent 4 }}
  annotations:
    external-dns.alpha.kubernetes.io/hostname: {{ $pod }}.{{ $.Values.external.domain }}
    {{- with $.Values.external.annotations }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
spec:
  type: LoadBalancer
  externalTrafficPolicy: Local
  selector:
    statefulset.kubernetes.io/pod-name: {{ $pod }}
  ports:
    - name: external
      port: 9094
      targetPort: external
{{- end }}
{{- end }}
