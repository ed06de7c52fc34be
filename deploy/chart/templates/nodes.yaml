{{- /* All pods of a set mount the same Secrets. This container hands the node its own files. */}}
{{- define "quorate.keyCopier" -}}
{{ include "quorate.image" .root }}
command: [bash, /mnt/shared/config/copy-keys]
env:
  {{- include "quorate.field" (list "POD_INDEX" "metadata.labels['apps.kubernetes.io/pod-index']") | nindent 2 }}
  - {name: NODE_ID, value: "{{ .set.idPrefix }}$(POD_INDEX)"}
resources:
  requests: {cpu: 100m, memory: 32Mi}
  limits: {cpu: 100m, memory: 32Mi}
volumeMounts:
  - {name: settings, mountPath: /mnt/shared/config, readOnly: true}
  - {name: security, mountPath: /mnt/secret, readOnly: true}
  - {name: own-keys, mountPath: /etc/quorate/security}
{{- end }}

{{- /* A volume with a directory for each pod of a set, which mounts only its own. */}}
{{- define "quorate.isolatedKeys" -}}
{{- $set := .set -}}
projected:
  defaultMode: 0440
  sources:
    - secret:
        name: {{ include "quorate.secret" .root | quote }}
        items:
          {{- range $index := until (int $set.replicas) }}
          {{- $id := print $set.idPrefix (toString $index) }}
          {{- $files := list "node-0.clients.pem" }}
          {{- range list "node" "nodes" "server" "clients" }}
          {{- $files = append $files (printf "node-%s.%s.pem" $id .) }}
          {{- end }}
          {{- range uniq $files }}
          - {key: {{ . }}, path: "{{ $index }}/{{ . }}"}
          {{- end }}
          {{- end }}
    - secret:
        name: {{ include "quorate.secret" .root | quote }}
        optional: true
        items:
          {{- range $index := until (int $set.replicas) }}
          - {key: admin.client.pem, path: {{ $index }}/admin.client.pem}
          {{- end }}
{{- end }}

{{- define "quorate.claims" -}}
{{- $values := .root.Values }}
{{- range $number := until (ternary (int ($values.storage.volumes | default 1)) 1 .set.isBroker) }}
- metadata:
    name: data{{ if $number }}-{{ $number }}{{ end }}
  spec:
    accessModes: [ReadWriteOnce]
    {{- with $values.storage.className }}
    storageClassName: {{ . }}
    {{- end }}
    resources:
      requests:
        storage: {{ or (and (not $.set.isBroker) ($values.controller).storageSize) $values.storage.size | quote }}
{{- end }}
{{- end }}

{{- $name := include "quorate.name" . }}
{{- $values := .Values }}
{{- $isSecured := include "quorate.isSecured" . }}
{{- $copiesKeys := and $isSecured (not $values.security.isolateKeys) }}
{{- $grace := int ($values.terminationGracePeriodSeconds | default 3600) }}
{{- range $set := include "quorate.sets" . | fromYamlArray }}
{{- $own := dict "root" $ "set" $set }}
{{- $claims := include "quorate.claims" $own | fromYamlArray }}
{{- include "quorate.checkClaims" (dict "root" $ "name" $set.name "claims" $claims) }}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ $set.name }}
  labels: {{- include "quorate.labels" $ | nindent 4 }}
  annotations:
    quorate.io/storage-size: {{ (first $claims).spec.resources.requests.storage | quote }}
    {{- include "quorate.guardedSizes" $ | nindent 4 }}
spec:
  replicas: {{ $set.replicas }}
  serviceName: {{ $name }}-nodes
  # One node alone is never ready: the others have to start beside it.
  podManagementPolicy: Parallel
  selector:
    matchLabels: &own
      {{- include "quorate.selector" $ | nindent 6 }}
      app.kubernetes.io/component: {{ $set.component }}
  template:
    metadata:
      labels:
        {{- $labels := set (include "quorate.selector" $ | fromYaml) "app.kubernetes.io/component" $set.component }}
        {{- merge $labels ($values.podLabels | default dict) | toYaml | nindent 8 }}
      annotations:
        {{- $annotations := dict "kubectl.kubernetes.io/default-container" "quorate" "prometheus.io/scrape" "true" "prometheus.io/port" "9404" }}
        {{- $_ := set $annotations "checksum/settings" (include "quorate.nodeFiles" $ | sha256sum) }}
        {{- mergeOverwrite $annotations ($values.podAnnotations | default dict) | toYaml | nindent 8 }}
    spec:
      {{- include "quorate.podBasics" $ | nindent 6 }}
      automountServiceAccountToken: false
      {{- with include "quorate.serviceAccount" $ }}
      serviceAccountName: {{ . }}
      {{- end }}
      terminationGracePeriodSeconds: {{ $grace }}
      {{- with $values.affinity }}
      affinity: {{ toJson . }}
      {{- end }}
      topologySpreadConstraints:
        {{- with $values.topologySpreadConstraints }}
        {{- toYaml . | nindent 8 }}
        {{- else }}
        # A host that fails takes one node with it, and a zone as few as possible.
        {{- range $key, $otherwise := dict "kubernetes.io/hostname" "DoNotSchedule" "topology.kubernetes.io/zone" "ScheduleAnyway" }}
        - topologyKey: {{ $key }}
          maxSkew: 1
          whenUnsatisfiable: {{ $otherwise }}
          nodeTaintsPolicy: Honor
          labelSelector:
            matchLabels: *own
        {{- end }}
        # The two StatefulSets avoid each other's hosts too.
        - topologyKey: kubernetes.io/hostname
          maxSkew: 1
          whenUnsatisfiable: ScheduleAnyway
          nodeTaintsPolicy: Honor
          labelSelector: {{- include "quorate.nodeSelector" $ | nindent 12 }}
        {{- end }}
      {{- if or $copiesKeys ($values.rack).fromZone }}
      initContainers:
        {{- if $copiesKeys }}
        - name: copy-keys
          {{- include "quorate.keyCopier" $own | nindent 10 }}
        {{- end }}
        {{- if ($values.rack).fromZone }}
        - name: find-zone
          {{- include "quorate.image" $ | nindent 10 }}
          command: [bash, -c, 'quorate kubernetes zone "$HOST_NAME" >/etc/quorate/node/zone']
          env: {{- include "quorate.field" (list "HOST_NAME" "spec.nodeName") | nindent 12 }}
          resources: {{ include "quorate.hookResources" $ }}
          volumeMounts:
            - {name: node, mountPath: /etc/quorate/node}
            - {name: account, mountPath: /var/run/secrets/kubernetes.io/serviceaccount, readOnly: true}
        {{- end }}
      {{- end }}
      containers:
        - name: quorate
          {{- include "quorate.image" $ | nindent 10 }}
          command: [bash, /mnt/shared/config/start]
          # The node's server.properties is here, so commands with `-c server.properties` find it.
          workingDir: /etc/quorate/node
          terminationMessagePolicy: FallbackToLogsOnError
          env:
            {{- include "quorate.field" (list "POD_NAME" "metadata.name") | nindent 12 }}
            {{- include "quorate.field" (list "POD_INDEX" "metadata.labels['apps.kubernetes.io/pod-index']") | nindent 12 }}
            {{- include "quorate.nodeVariables" $own | nindent 12 }}
          ports:
            - {name: metrics, containerPort: 9404}
            {{- if $set.isBroker }}
            {{- range include "quorate.clientPorts" $ | fromYamlArray }}
            - {name: {{ .name }}, containerPort: {{ .port }}}
            {{- end }}
            - {name: replication, containerPort: 19092}
            {{- if $values.external.enabled }}
            - {name: external, containerPort: 9094}
            {{- end }}
            {{- if ($values.console).enabled }}
            - {name: console, containerPort: 8080}
            {{- end }}
            {{- end }}
            {{- if $set.isController }}
            - {name: controller, containerPort: 9093}
            {{- end }}
          # A rollout ignores the disruption budget. The last minute is for the shutdown.
          lifecycle:
            preStop:
              exec:
                command:
                  - bash
                  - -c
                  - {{ $.Files.Get "scripts/turn" | toJson }}
                  - turn
                  - "{{ sub $grace 60 }}"
          # A node that recovers its logs after a crash takes its time.
          startupProbe:
            httpGet: {path: /startupz, port: metrics}
            periodSeconds: 2
            failureThreshold: 900
          # Without the other nodes none is ready, but a restart would not help.
          livenessProbe:
            httpGet: {path: /livez, port: metrics}
            periodSeconds: 10
            timeoutSeconds: 3
            failureThreshold: 6
          # Rollouts and evictions wait for this. Clients reach the pod at its own Service meanwhile.
          readinessProbe:
            {{- if not $values.forceRestarts }}
            httpGet: {path: /syncz, port: metrics}
            {{- else }}
            httpGet: {path: /readyz, port: metrics}
            {{- end }}
            periodSeconds: 2
            timeoutSeconds: 3
            failureThreshold: 3
          resources: {{ or (and (not $set.isBroker) ($values.controller).resources) $values.resources | toJson }}
          volumeMounts:
            {{- range $claims }}
            - {name: {{ .metadata.name }}, mountPath: /var/lib/quorate{{ trimPrefix "data" .metadata.name }}}
            {{- end }}
            - {name: node, mountPath: /etc/quorate/node}
            - {name: pod, mountPath: /etc/quorate/pod, readOnly: true}
            - {name: settings, mountPath: /mnt/shared/config, readOnly: true}
            {{- range $values.extraVolumeMounts }}
            - {{ toJson . }}
            {{- end }}
            {{- if $isSecured }}
            - name: own-keys
              mountPath: /etc/quorate/security
              readOnly: true
              {{- if $values.security.isolateKeys }}
              subPathExpr: $(POD_INDEX)
              {{- end }}
            {{- end }}
        {{- if $copiesKeys }}
        - name: renew-keys
          args: [--repeat]
          {{- include "quorate.keyCopier" $own | nindent 10 }}
        {{- end }}
      volumes:
        - {name: node, emptyDir: {medium: Memory}}
        - {name: settings, configMap: {name: {{ $name }}}}
        - name: pod
          downwardAPI:
            items:
              - path: maintenance
                fieldRef: {fieldPath: "metadata.annotations['quorate.io/maintenance']"}
        {{- range $values.extraVolumes }}
        - {{ toJson . }}
        {{- end }}
        {{- if ($values.rack).fromZone }}
        - name: account
          projected:
            sources:
              - serviceAccountToken: {path: token}
              - configMap: {name: kube-root-ca.crt}
        {{- end }}
        {{- if $values.security.isolateKeys }}
        - name: own-keys
          {{- include "quorate.isolatedKeys" $own | nindent 10 }}
        {{- else if $isSecured }}
        - {name: own-keys, emptyDir: {medium: Memory}}
        {{- $ids := list }}
        {{- range until (int $set.replicas) }}{{ $ids = append $ids (print $set.idPrefix (toString .)) }}{{ end }}
        {{- include "quorate.keySource" (dict "root" $ "ids" $ids "isHook" false) | nindent 8 }}
        {{- end }}
  volumeClaimTemplates: {{- toYaml $claims | nindent 4 }}
{{- end }}
