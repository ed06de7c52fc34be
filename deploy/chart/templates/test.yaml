{{- $name := include "quorate.name" . }}
{{- $command := list "bash" "-c" (printf "QUORATE_BOOTSTRAP_SERVER=%s.%s.svc:9092 bash /mnt/shared/config/test" $name .Release.Namespace) }}
{{- $pod := include "quorate.scriptPod" (dict "root" . "files" $name "command" $command) | fromYaml }}
apiVersion: v1
kind: Pod
metadata:
  name: {{ $name }}-test
  labels: {{ toJson $pod.metadata.labels }}
  annotations:
    {{- with $pod.metadata.annotations }}{{ toYaml . | nindent 4 }}{{ end }}
    helm.sh/hook: test
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
    helm.sh/hook-output-log-policy: hook-failed
spec: {{- toYaml $pod.spec | nindent 2 }}
