{{- $name := include "quorate.name" . }}
{{- $before := "pre-install,pre-upgrade,pre-rollback" }}
{{- $after := "post-upgrade,post-rollback" }}
{{- $grants := include "quorate.grants" . }}
{{- if or .Values.topics $grants }}{{ $after = print "post-install," $after }}{{ end }}

{{- /* Takes the root, the name, the phases and the weight. */}}
{{- define "quorate.hookMetadata" -}}
metadata:
  name: {{ index . 1 }}
  labels: {{- include "quorate.labels" (first .) | nindent 4 }}
  annotations:
    helm.sh/hook: {{ index . 2 }}
    helm.sh/hook-weight: "{{ index . 3 }}"
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
    helm.sh/hook-output-log-policy: hook-failed
{{- end }}

{{- define "quorate.hookAccount" }}
{{- include "quorate.secretsAccount" (set . "metadata" (include "quorate.hookMetadata" (list .root .name .phases -1))) }}
{{- end }}

{{- /* A service account that may create Secrets, and read and change the named ones. */}}
{{- define "quorate.secretsAccount" }}
{{- $metadata := .metadata }}
---
apiVersion: v1
kind: ServiceAccount
{{ $metadata }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
{{ $metadata }}
rules:
  - {apiGroups: [""], resources: [secrets], verbs: [create]}
  - apiGroups: [""]
    resources: [secrets]
    resourceNames: {{ toJson .secrets }}
    verbs: [get, update]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
{{ $metadata }}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: {{ .name }}}
subjects:
  - {kind: ServiceAccount, name: {{ .name }}, namespace: {{ .root.Release.Namespace }}}
{{- end }}

{{- define "quorate.hookJob" }}
---
apiVersion: batch/v1
kind: Job
{{ include "quorate.hookMetadata" (list .root (print (include "quorate.name" .root) "-" .suffix) .phases .weight) }}
spec:
  backoffLimit: 0
  ttlSecondsAfterFinished: 3600
  template: {{- include "quorate.scriptPod" (set . "files" (print (include "quorate.name" .root) "-hooks")) | nindent 4 }}
{{- end }}
# The new values, which the release's own ConfigMap gets only after the first hook.
apiVersion: v1
kind: ConfigMap
{{ include "quorate.hookMetadata" (list . (print $name "-hooks") (print $before "," $after) -2) }}
    {{- include "quorate.guardedSizes" . | nindent 4 }}
data:
  {{- include "quorate.nodeFiles" . | nindent 2 }}
  {{- include "quorate.releaseFiles" . | nindent 2 }}
  {{- include "quorate.hookFiles" . | nindent 2 }}
  {{- include "quorate.lastFiles" . | nindent 2 }}

{{- $passwords := list }}
{{- range $number, $user := .Values.users }}
{{- $item := dict "key" ($user.passwordSecret.key | default "password") "path" (toString $number) }}
{{- $passwords = append $passwords (dict "secret" (dict "name" $user.passwordSecret.name "items" (list $item) "optional" true)) }}
{{- end }}
{{- $mounts := list (dict "name" "passwords" "mountPath" "/mnt/passwords") (dict "name" "live" "mountPath" "/mnt/live") }}
{{- $volumes := list (dict "name" "passwords" "projected" (dict "sources" $passwords))
      (dict "name" "live" "configMap" (dict "name" $name "optional" true)) }}
{{- $account := "" }}
{{- if $grants }}
{{- $account = print $name "-grant" }}
{{- include "quorate.hookAccount" (dict "root" . "name" $account "phases" $after "secrets" (list (print $name "-granted"))) }}
{{- end }}
{{- include "quorate.hookJob" (dict "root" . "suffix" "before" "phases" $before "weight" 1
      "command" (list "bash" "/mnt/shared/config/hook" "before") "mounts" $mounts "volumes" $volumes) }}
{{- include "quorate.hookJob" (dict "root" . "suffix" "after" "phases" $after "weight" 1 "account" $account
      "command" (list "bash" "/mnt/shared/config/hook" "after") "mounts" $mounts "volumes" $volumes) }}

{{- if .Values.security.generate }}
{{- $account = print $name "-certify" }}
{{- include "quorate.hookAccount" (dict "root" . "name" $account "phases" $before
      "secrets" (list (print $name "-security") (print $name "-authority"))) }}
{{- include "quorate.hookJob" (dict "root" . "suffix" "certify" "phases" $before "weight" 0 "account" $account
      "command" (list "bash" "/mnt/shared/config/certify")) }}
{{- end }}
