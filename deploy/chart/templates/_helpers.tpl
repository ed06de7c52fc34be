{{- define "quorate.name" -}}
{{- if contains .Chart.Name .Release.Name }}{{ .Release.Name }}{{ else }}{{ .Release.Name }}-{{ .Chart.Name }}{{ end }}
{{- end }}

{{- define "quorate.selector" -}}
app.kubernetes.io/name: {{ .Chart.Name }}
app.kubernetes.io/instance: {{ .Release.Name }}
{{- end }}

{{- define "quorate.labels" -}}
{{ include "quorate.selector" . }}
app.kubernetes.io/version: {{ .Chart.AppVersion | quote }}
app.kubernetes.io/managed-by: {{ .Release.Service }}
{{- end }}

{{/* The name of each voter, as controller.quorum.voters has them. */}}
{{- define "quorate.voters" -}}
{{- $name := include "quorate.name" . -}}
{{- range $i := until (int .Values.nodes) -}}
{{ if $i }},{{ end }}{{ $i }}@{{ $name }}-{{ $i }}.{{ $name }}-nodes:9093
{{- end }}
{{- end }}

{{/* The pods, as a list of names. */}}
{{- define "quorate.pods" -}}
{{- $name := include "quorate.name" . -}}
{{- range $i := until (int .Values.nodes) }}
- {{ $name }}-{{ $i }}
{{- end }}
{{- range $i := until (int .Values.brokers) }}
- {{ $name }}-broker-{{ $i }}
{{- end }}
{{- end }}

{{/* The name, and the protocol, of the listener on port 9092. */}}
{{- define "quorate.listener" -}}
{{ if .Values.security.secret }}SSL{{ else }}PLAINTEXT{{ end }}
{{- end }}

{{/* The schema registry's URL scheme, or nothing if it is off. After `helm upgrade --reuse-values`,
     an older release has no schemaRegistry at all. */}}
{{- define "quorate.registryScheme" -}}
{{ if (.Values.schemaRegistry).enabled }}{{ if .Values.security.secret }}https{{ else }}http{{ end }}{{ end }}
{{- end }}

{{/* Of a pod's name, the arguments of `quorate security init --node`: ID=HOST,HOST... */}}
{{- define "quorate.certified" -}}
{{- $name := include "quorate.name" .root -}}
{{- $namespace := .root.Release.Namespace -}}
{{ .pod | trimPrefix (print $name "-") | replace "broker-" "1" }}=
{{- .pod }}.{{ $name }}-nodes.{{ $namespace }}.svc,{{ $name }}.{{ $namespace }}.svc,{{ $name }}
{{- if .root.Values.external.enabled }},{{ .pod }}.{{ .root.Values.external.domain }}{{ end }}
{{- end }}
