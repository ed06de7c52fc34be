{{- if .Values.external.enabled }}
{{- $external := .Values.external }}
{{- $usesNodePorts := include "quorate.usesNodePorts" . }}
{{- if $usesNodePorts }}
# Where clients outside begin, on any host.
apiVersion: v1
kind: Service
metadata:
  name: {{ include "quorate.name" . }}-external
  labels: {{- include "quorate.labels" . | nindent 4 }}
spec:
  type: NodePort
  selector: {{- include "quorate.selector" . | nindent 4 }}
  ports:
    - {name: external, port: 9094, targetPort: external, nodePort: {{ int ($external.firstNodePort | default 30092) }}}
{{- end }}
{{- range $pod := include "quorate.pods" . | fromYamlArray }}
{{- if $pod.isBroker }}
---
apiVersion: v1
kind: Service
metadata:
  name: {{ print $pod.name "-external" | trunc 63 }}
  labels: {{- include "quorate.labels" $ | nindent 4 }}
  {{- $annotations := dict }}
  {{- with $external.domain }}
  {{- $_ := set $annotations "external-dns.alpha.kubernetes.io/hostname" (print $pod.name "." .) }}
  {{- end }}
  annotations: {{ mergeOverwrite $annotations ($external.annotations | default dict) | toJson }}
spec:
  type: {{ $external.type | default "LoadBalancer" }}
  # The DNS name of a NodePort may point at any host.
  externalTrafficPolicy: {{ if and $usesNodePorts $external.domain }}Cluster{{ else }}Local{{ end }}
  publishNotReadyAddresses: true
  {{- with $external.sourceRanges }}
  loadBalancerSourceRanges: {{ toJson . }}
  {{- end }}
  selector:
    statefulset.kubernetes.io/pod-name: {{ $pod.name }}
  ports:
    - name: external
      port: 9094
      targetPort: external
      {{- if $usesNodePorts }}
      nodePort: {{ $pod.nodePort }}
      {{- end }}
{{- end }}
{{- end }}
{{- end }}
