{{- /* All pods of a set mount the same Secret. This container hands the node its own files. */}}
{{- define "quorate.keyCopier" -}}
image: "{{ .root.Values.image.repository }}:{{ .root.Values.image.tag }}"
imagePullPolicy: {{ .root.Values.image.pullPolicy }}
command: [bash, /mnt/shared/config/copy-keys]
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities:
    drop: [ALL]
env:
  - name: POD_INDEX
    valueFrom:
      fieldRef:
        fieldPath: metadata.labels['apps.kubernetes.io/pod-index']
  - name: NODE_ID
    value: {{ .nodeId | quote }}
resources:
  requests: {cpu: 20m, memory: 32Mi}
  limits: {cpu: 20m, memory: 32Mi}
volumeMounts:
  - {name: settings, mountPath: /mnt/shared/config, readOnly: true}
  - {name: security, mountPath: /mnt/secret, readOnly: true}
  - {name: own-keys, mountPath: /etc/quorate/security}
{{- end }}

{{- /* A volume with a directory for each pod of a set, which mounts only its own. */}}
{{- define "quorate.isolatedKeys" -}}
{{- $set := . -}}
projected:
  defaultMode: 0440
  sources:
    - secret:
        name: {{ .root.Values.security.secret | quote }}
        items:
          {{- range $index := until (int .replicas) }}
          {{- $id := replace "$(POD_INDEX)" (toString $index) $set.nodeId }}
          {{- $files := list "node-0.clients.pem" }}
          {{- range list "node" "nodes" "server" "clients" }}
          {{- $files = append $files (printf "node-%s.%s.pem" $id .) }}
          {{- end }}
          {{- range uniq $files }}
          - {key: {{ . }}, path: "{{ $index }}/{{ . }}"}
          {{- end }}
          {{- end }}
    - secret:
        name: {{ .root.Values.security.secret | quote }}
        optional: true
        items:
          {{- range $index := until (int .replicas) }}
          - {key: admin.client.pem, path: {{ $index }}/admin.client.pem}
          {{- end }}
{{- end }}

{{- define "quorate.nodes" }}
{{- $name := include "quorate.name" .root }}
{{- $values := .root.Values }}
{{- $listener := include "quorate.listener" .root }}
{{- $host := printf "$(POD_NAME).%s-nodes.%s.svc" $name .root.Release.Namespace }}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ .set }}
  labels: {{- include "quorate.labels" .root | nindent 4 }}
spec:
  replicas: {{ .replicas }}
  serviceName: {{ $name }}-nodes
  # One node alone is never ready: the others have to start beside it.
  podManagementPolicy: Parallel
  selector:
    matchLabels: &own
      {{- include "quorate.selector" .root | nindent 6 }}
      app.kubernetes.io/component: {{ .component }}
  template:
    metadata:
      labels: *own
      annotations:
        kubectl.kubernetes.io/default-container: quorate
        prometheus.io/scrape: "true"
        prometheus.io/port: "9404"
        # A change of the settings restarts the nodes of this set, one after the other.
        checksum/settings: {{ include (print .root.Template.BasePath "/settings.yaml") .root | sha256sum }}
    spec:
      enableServiceLinks: false
      automountServiceAccountToken: false
      terminationGracePeriodSeconds: 120
      securityContext:
        runAsNonRoot: true
        runAsUser: 1000
        runAsGroup: 1000
        fsGroup: 1000
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile:
          type: RuntimeDefault
      {{- with $values.imagePullSecrets }}
      imagePullSecrets: {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with $values.nodeSelector }}
      nodeSelector: {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with $values.tolerations }}
      tolerations: {{- toYaml . | nindent 8 }}
      {{- end }}
      # A host that fails takes one node with it, a zone as few as can be.
      topologySpreadConstraints:
        - topologyKey: kubernetes.io/hostname
          maxSkew: 1
          whenUnsatisfiable: DoNotSchedule
          labelSelector:
            matchLabels: *own
        - topologyKey: topology.kubernetes.io/zone
          maxSkew: 1
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels: *own
      {{- if and $values.security.secret (not $values.security.isolateKeys) }}
      initContainers:
        - name: copy-keys
          {{- include "quorate.keyCopier" . | nindent 10 }}
      {{- end }}
      containers:
        - name: quorate
          image: "{{ $values.image.repository }}:{{ $values.image.tag }}"
          imagePullPolicy: {{ $values.image.pullPolicy }}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
          env:
            - name: POD_NAME
              valueFrom:
                fieldRef:
                  fieldPath: metadata.name
            - name: POD_INDEX
              valueFrom:
                fieldRef:
                  fieldPath: metadata.labels['apps.kubernetes.io/pod-index']
            # Pods have this label where Kubernetes passes it on from the host; else it is empty.
            - name: KAFKA_BROKER_RACK
              valueFrom:
                fieldRef:
                  fieldPath: metadata.labels['topology.kubernetes.io/zone']
            - name: CLUSTER_ID
              value: {{ $name }}
            - name: KAFKA_NODE_ID
              value: {{ .nodeId | quote }}
            - name: KAFKA_PROCESS_ROLES
              value: {{ .roles }}
            - name: KAFKA_LISTENERS
              value: {{ $listener }}://:9092
                {{- if $values.security.sasl.enabled }},SASL_SSL://:9095{{ end }}
                {{- if $values.external.enabled }},EXTERNAL://:9094{{ end }}
                {{- if contains "controller" .roles }},CONTROLLER://:9093{{ end }}
            - name: KAFKA_ADVERTISED_LISTENERS
              value: {{ $listener }}://{{ $host }}:9092
                {{- if $values.security.sasl.enabled }},SASL_SSL://{{ $host }}:9095{{ end }}
                {{- if $values.external.enabled }},EXTERNAL://$(POD_NAME).{{ $values.external.domain }}:9094{{ end }}
            {{- if $values.security.secret }}
            - name: KAFKA_QUORATE_NODE_KEYSTORE_LOCATION
              value: /etc/quorate/security/node-$(KAFKA_NODE_ID).node.pem
            - name: KAFKA_QUORATE_NODE_TRUSTSTORE_LOCATION
              value: /etc/quorate/security/node-$(KAFKA_NODE_ID).nodes.pem
            - name: KAFKA_SSL_KEYSTORE_LOCATION
              value: /etc/quorate/security/node-$(KAFKA_NODE_ID).server.pem
            - name: KAFKA_SSL_TRUSTSTORE_LOCATION
              value: /etc/quorate/security/node-$(KAFKA_NODE_ID).clients.pem
            - name: QUORATE_BOOTSTRAP_SERVER
              value: {{ $host }}:9092
            - name: QUORATE_COMMAND_CONFIG
              value: /mnt/shared/config/client.properties
            {{- end }}
          ports:
            - name: kafka
              containerPort: 9092
            - name: metrics
              containerPort: 9404
            {{- if $values.security.sasl.enabled }}
            - name: sasl
              containerPort: 9095
            {{- end }}
            {{- if $values.external.enabled }}
            - name: external
              containerPort: 9094
            {{- end }}
            {{- if include "quorate.registryScheme" .root }}
            - name: schema-registry
              containerPort: 8081
            {{- end }}
            {{- if contains "controller" .roles }}
            - name: controller
              containerPort: 9093
            {{- end }}
          # A node that reads its logs back after a crash takes its time.
          startupProbe:
            httpGet:
              path: /startupz
              port: metrics
            periodSeconds: 2
            failureThreshold: 900
          # Without the other nodes none is ready, but to restart it would not help.
          livenessProbe:
            httpGet:
              path: /livez
              port: metrics
            periodSeconds: 10
            timeoutSeconds: 3
            failureThreshold: 6
          readinessProbe:
            httpGet:
              path: /readyz
              port: metrics
            periodSeconds: 5
            timeoutSeconds: 3
            failureThreshold: 2
          resources: {{- toYaml $values.resources | nindent 12 }}
          volumeMounts:
            - name: data
              mountPath: /var/lib/quorate
            - name: settings
              mountPath: /mnt/shared/config
              readOnly: true
            {{- if $values.security.secret }}
            - name: own-keys
              mountPath: /etc/quorate/security
              readOnly: true
              {{- if $values.security.isolateKeys }}
              subPathExpr: $(POD_INDEX)
              {{- else }}
        - name: renew-keys
          args: [--repeat]
          {{- include "quorate.keyCopier" . | nindent 10 }}
              {{- end }}
            {{- end }}
      volumes:
        - name: settings
          configMap:
            name: {{ $name }}
        {{- if $values.security.isolateKeys }}
        - name: own-keys
          {{- include "quorate.isolatedKeys" . | nindent 10 }}
        {{- else if $values.security.secret }}
        - name: own-keys
          emptyDir:
            medium: Memory
        - name: security
          secret:
            secretName: {{ $values.security.secret | quote }}
            defaultMode: 0440
        {{- end }}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        {{- with $values.storage.className }}
        storageClassName: {{ . }}
        {{- end }}
        resources:
          requests:
            storage: {{ $values.storage.size }}
{{- end }}

{{- $name := include "quorate.name" . }}
{{- include "quorate.nodes" (dict "root" . "set" $name "component" "node" "replicas" .Values.nodes
      "roles" "broker,controller" "nodeId" "$(POD_INDEX)") }}
{{- if .Values.brokers }}
---
{{- /* Their numbers begin with a 1 of their own: 10, 11, ..., 19, 110; voters have one digit. */}}
{{- include "quorate.nodes" (dict "root" . "set" (print $name "-broker") "component" "broker"
      "replicas" .Values.brokers "roles" "broker" "nodeId" "1$(POD_INDEX)") }}
{{- end }}
