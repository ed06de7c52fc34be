{{- if .Values.security.generate }}
{{- $name := include "quorate.name" . }}
{{- $account := print $name "-renew" }}
{{- $metadata := dict "metadata" (dict "name" $account "labels" (include "quorate.labels" . | fromYaml)) | toYaml }}
{{- include "quorate.secretsAccount" (dict "root" . "name" $account "metadata" $metadata
      "secrets" (list (print $name "-security") (print $name "-authority"))) }}
---
# Renews the generated certificates after the first of their two years.
apiVersion: batch/v1
kind: CronJob
metadata:
  name: {{ include "quorate.shortened" (list $name "-renew") }}
  labels: {{- include "quorate.labels" . | nindent 4 }}
spec:
  schedule: "@weekly"
  concurrencyPolicy: Forbid
  successfulJobsHistoryLimit: 0
  jobTemplate:
    spec:
      template: {{- include "quorate.scriptPod" (dict "root" . "files" $name "account" $account
        "command" (list "bash" "/mnt/shared/config/certify")) | nindent 8 }}
{{- end }}
