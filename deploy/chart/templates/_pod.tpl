{{/* The parts that the pods of nodes, hooks and tests share. */}}

{{- define "quorate.image" -}}
image: "{{ .Values.image.repository }}:{{ .Values.image.tag }}"
imagePullPolicy: {{ .Values.image.pullPolicy }}
securityContext:
  {{- if hasKey .Values "securityContext" }}
  {{- toYaml .Values.securityContext | nindent 2 }}
  {{- else }}
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities: {drop: [ALL]}
  {{- end }}
{{- end }}

{{- define "quorate.podBasics" -}}
enableServiceLinks: false
securityContext:
  {{- if hasKey .Values "podSecurityContext" }}
  {{- toYaml .Values.podSecurityContext | nindent 2 }}
  {{- else }}
  runAsNonRoot: true
  runAsUser: 1000
  runAsGroup: 1000
  fsGroup: 1000
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile: {type: RuntimeDefault}
  {{- end }}
{{- range $key := list "imagePullSecrets" "nodeSelector" "tolerations" "priorityClassName" }}
{{- with get $.Values $key }}
{{ $key }}: {{ toJson . }}
{{- end }}
{{- end }}
{{- end }}

{{- define "quorate.hookResources" -}}
{{ with .Values.hookResources }}{{ toJson . }}{{ else }}{requests: {cpu: 100m, memory: 128Mi}, limits: {memory: 1Gi}}{{ end }}
{{- end }}

{{- define "quorate.field" -}}
- name: {{ first . }}
  valueFrom: {fieldRef: {fieldPath: {{ last . | quote }}}}
{{- end }}

{{/* The variables of a node, after POD_NAME and POD_INDEX. Takes the root and the set. */}}
{{- define "quorate.nodeVariables" -}}
{{- $root := .root }}{{ $values := .root.Values }}
{{- $name := include "quorate.name" $root }}
{{- $listener := include "quorate.listener" $root }}
{{- $service := printf "$(POD_NAME).%s.svc" $root.Release.Namespace }}
{{- $host := $service }}
{{- if include "quorate.usesPodNames" $root }}
{{- $host = printf "$(POD_NAME).%s-nodes.%s.svc" $name $root.Release.Namespace }}
{{- end }}
{{- $roles := list }}{{ $listeners := list }}{{ $advertised := list }}
{{- if .set.isBroker }}
{{- $roles = list "broker" }}
{{- $listeners = list (print $listener "://:9092") }}
{{- $advertised = list (print $listener "://" $host ":9092") }}
{{- if $values.security.sasl.enabled }}
{{- $listeners = append $listeners "SASL_SSL://:9095" }}
{{- $advertised = append $advertised (print "SASL_SSL://" $host ":9095") }}
{{- end }}
{{- if $values.external.enabled }}
{{- $listeners = append $listeners "EXTERNAL://:9094" }}
{{- if not (include "quorate.usesNodePorts" $root) }}
{{- $advertised = append $advertised (print "EXTERNAL://$(POD_NAME)." $values.external.domain ":9094") }}
{{- end }}
{{- end }}
{{- end }}
{{- if .set.isController }}
{{- $roles = append $roles "controller" }}
{{- $listeners = append $listeners "CONTROLLER://:9093" }}
{{- $advertised = append $advertised (print "CONTROLLER://" $service ":9093") }}
{{- end -}}
# Kubernetes 1.35 passes this label on from the host; before that, it is empty.
{{ include "quorate.field" (list "KAFKA_BROKER_RACK" "metadata.labels['topology.kubernetes.io/zone']") }}
- {name: TMPDIR, value: /etc/quorate/node}
- {name: KAFKA_NODE_ID, value: "{{ .set.idPrefix }}$(POD_INDEX)"}
- {name: KAFKA_PROCESS_ROLES, value: {{ join "," $roles | quote }}}
- {name: KAFKA_LISTENERS, value: {{ join "," $listeners | quote }}}
- {name: KAFKA_ADVERTISED_LISTENERS, value: {{ join "," $advertised | quote }}}
{{- if .set.isBroker }}
- {name: QUORATE_BOOTSTRAP_SERVER, value: "{{ if include "quorate.usesPodNames" $root }}{{ $host }}{{ else }}localhost{{ end }}:9092,{{ $name }}:9092"}
{{- if include "quorate.usesNodePorts" $root }}
- {name: EXTERNAL_DOMAIN, value: {{ $values.external.domain | default "" | quote }}}
- {name: FIRST_NODE_PORT, value: "{{ .set.firstNodePort }}"}
{{ include "quorate.field" (list "HOST_IP" "status.hostIP") }}
{{- end }}
{{- if ($values.schemaRegistry).enabled }}
- {name: KAFKA_QUORATE_SCHEMA_REGISTRY_LISTENER, value: "{{ include "quorate.httpScheme" $root }}://:8081"}
{{- end }}
{{- if ($values.console).enabled }}
- {name: KAFKA_QUORATE_HTTP_LISTENER, value: "{{ if include "quorate.isSecured" $root }}https://{{ end }}:8080"}
{{- end }}
{{- if gt (int ($values.storage.volumes | default 1)) 1 }}
- {name: KAFKA_LOG_DIRS, value: "/var/lib/quorate{{ range untilStep 1 (int $values.storage.volumes) 1 }},/var/lib/quorate-{{ . }}{{ end }}"}
{{- end }}
{{- else }}
- {name: QUORATE_BOOTSTRAP_SERVER, value: "{{ $name }}:9092"}
{{- end }}
{{- if include "quorate.isSecured" $root }}
- {name: KAFKA_QUORATE_NODE_KEYSTORE_LOCATION, value: "/etc/quorate/security/node-$(KAFKA_NODE_ID).node.pem"}
- {name: KAFKA_QUORATE_NODE_TRUSTSTORE_LOCATION, value: "/etc/quorate/security/node-$(KAFKA_NODE_ID).nodes.pem"}
- {name: KAFKA_SSL_KEYSTORE_LOCATION, value: "/etc/quorate/security/node-$(KAFKA_NODE_ID).server.pem"}
- {name: KAFKA_SSL_TRUSTSTORE_LOCATION, value: "/etc/quorate/security/node-$(KAFKA_NODE_ID).clients.pem"}
- {name: QUORATE_COMMAND_CONFIG, value: /mnt/shared/config/client.properties}
{{- end }}
{{- with $values.extraEnv }}
{{ toYaml . }}
{{- end }}
{{- end }}

{{/* The volume from which scripts/copy-keys takes the keys of some nodes. Takes the root, their ids,
     and whether the pod is a hook, which sees no other keys and starts without them too. */}}
{{- define "quorate.keySource" -}}
{{- $name := include "quorate.name" .root -}}
- name: security
{{- if (.root.Values.security.certManager).issuerRef }}
  projected:
    defaultMode: 0440
    sources:
      {{- $folders := dict "admin" "admin.client" "server-0" "node-0.server" }}
      {{- range .ids }}
      {{- $_ := set $folders (print "node-" .) (printf "node-%s.node" .) }}
      {{- $_ := set $folders (print "server-" .) (printf "node-%s.server" .) }}
      {{- end }}
      {{- range $secret, $folder := $folders }}
      - secret:
          name: {{ $name }}-{{ $secret }}
          optional: {{ $.isHook }}
          items:
            {{- range list "tls.key" "tls.crt" "ca.crt" }}
            - {key: {{ . }}, path: {{ $folder }}/{{ . }}}
            {{- end }}
      {{- end }}
{{- else }}
  secret:
    secretName: {{ include "quorate.secret" .root | quote }}
    defaultMode: 0440
    {{- if .isHook }}
    optional: true
    items:
      {{- range list "node-0.node.pem" "node-0.nodes.pem" "node-0.server.pem" "node-0.clients.pem" "admin.client.pem" }}
      - {key: {{ . }}, path: {{ . }}}
      {{- end }}
    {{- end }}
{{- end }}
{{- end }}

{{/* A pod that runs one script with node 0's variables and keys. Takes the root, the ConfigMap, the
     command, and optionally more mounts, more volumes and a service account. */}}
{{- define "quorate.scriptPod" -}}
{{- $root := .root -}}
metadata:
  {{- $labels := set (include "quorate.selector" $root | fromYaml) "app.kubernetes.io/component" "hook" }}
  {{- /* A sidecar would keep the pod from ending. */}}
  labels: {{- merge $labels ($root.Values.podLabels | default dict) (dict "sidecar.istio.io/inject" "false") | toYaml | nindent 4 }}
  annotations: {{ $root.Values.podAnnotations | default dict | toJson }}
spec:
  restartPolicy: Never
  terminationGracePeriodSeconds: 0
  {{- with .account }}
  serviceAccountName: {{ . }}
  {{- else }}
  automountServiceAccountToken: false
  {{- end }}
  {{- include "quorate.podBasics" $root | nindent 2 }}
  containers:
    - name: quorate
      {{- include "quorate.image" $root | nindent 6 }}
      command: {{ toJson .command }}
      workingDir: /etc/quorate/node
      terminationMessagePolicy: FallbackToLogsOnError
      env:
        - {name: POD_NAME, value: {{ include "quorate.name" $root }}-0}
        - {name: POD_INDEX, value: "0"}
        {{- $set := include "quorate.sets" $root | fromYamlArray | first }}
        {{- include "quorate.nodeVariables" (dict "root" $root "set" (set $set "isBroker" true)) | nindent 8 }}
      resources: {{ include "quorate.hookResources" $root }}
      volumeMounts:
        - {name: node, mountPath: /etc/quorate/node}
        - {name: settings, mountPath: /mnt/shared/config, readOnly: true}
        {{- if include "quorate.isSecured" $root }}
        - {name: security, mountPath: /mnt/secret, readOnly: true}
        - {name: own-keys, mountPath: /etc/quorate/security}
        {{- end }}
        {{- range concat (.mounts | default list) ($root.Values.extraVolumeMounts | default list) }}
        - {{ toJson . }}
        {{- end }}
  volumes:
    - {name: node, emptyDir: {medium: Memory}}
    - {name: settings, configMap: {name: {{ .files }}}}
    {{- if include "quorate.isSecured" $root }}
    - {name: own-keys, emptyDir: {medium: Memory}}
    {{- include "quorate.keySource" (dict "root" $root "ids" (list "0") "isHook" true) | nindent 4 }}
    {{- end }}
    {{- range concat (.volumes | default list) ($root.Values.extraVolumes | default list) }}
    - {{ toJson . }}
    {{- end }}
{{- end }}

{{- define "quorate.serviceAccount" -}}
{{- with (.Values.serviceAccount).name }}{{ . }}
{{- else }}{{ if or (.Values.serviceAccount).create (.Values.rack).fromZone }}{{ include "quorate.name" . }}{{ end }}
{{- end }}
{{- end }}

{{/* The ports of a broker that clients use, by name. */}}
{{- define "quorate.clientPorts" -}}
- {name: kafka, port: 9092}
{{- if .Values.security.sasl.enabled }}
- {name: sasl, port: 9095}
{{- end }}
{{- if (.Values.schemaRegistry).enabled }}
- {name: schema-registry, port: 8081}
{{- end }}
{{- end }}
