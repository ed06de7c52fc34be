{{/* The files that pods and hooks find in /mnt/shared/config. */}}

{{- define "quorate.serverProperties" -}}
controller.listener.names=CONTROLLER
{{- $security := .Values.security }}
{{- if include "quorate.isSecured" . }}
listener.security.protocol.map=SSL:SSL,SASL_SSL:SASL_SSL,EXTERNAL:{{ ternary "SASL_SSL" "SSL" $security.sasl.external }},CONTROLLER:SSL
quorate.allow.insecure.listeners=false
ssl.client.auth=required
ssl.principal.mapping.rules=RULE:^CN=([^,]+)$/$1/,DEFAULT
{{- if $security.sasl.enabled }}
sasl.enabled.mechanisms={{ join "," $security.sasl.mechanisms }}
{{- if or (.Values.schemaRegistry).enabled (.Values.console).enabled }}
listener.name.http.ssl.client.auth=requested
{{- end }}
{{- end }}
{{- if $security.authorizer }}
authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer
super.users={{ join ";" $security.superUsers }}
{{- end }}
{{- else }}
listener.security.protocol.map=PLAINTEXT:PLAINTEXT,EXTERNAL:PLAINTEXT,CONTROLLER:PLAINTEXT
{{- end }}
inter.broker.listener.name={{ include "quorate.listener" . }}
{{- /* A Service leads to a new pod after some seconds, and a DNS name after up to 30. */}}
quorate.leader.return.delay.ms={{ if include "quorate.usesPodNames" . }}35000{{ else }}10000{{ end }}
{{- $replicas := min 3 (ternary (int .Values.nodes) (int .Values.brokers) (not .Values.dedicatedControllers)) }}
default.replication.factor={{ $replicas }}
offsets.topic.replication.factor={{ $replicas }}
transaction.state.log.replication.factor={{ $replicas }}
min.insync.replicas={{ ternary 2 1 (gt $replicas 2) }}
transaction.state.log.min.isr={{ ternary 2 1 (gt $replicas 2) }}
{{- range $key, $value := .Values.settings }}
{{ $key }}={{ include "quorate.text" $value }}
{{- end }}
{{- end }}

{{/* A change of these restarts the pods. */}}
{{- define "quorate.nodeFiles" -}}
server.properties: | {{- include "quorate.serverProperties" . | nindent 2 }}
{{- range list "settings" "start" "copy-keys" }}
{{ . }}: | {{- $.Files.Get (print "scripts/" .) | nindent 2 }}
{{- end }}
{{- if include "quorate.isSecured" . }}
# Commands inside a pod authenticate as admin.
client.properties: |
  security.protocol=SSL
  ssl.keystore.location=/etc/quorate/security/admin.client.pem
  ssl.truststore.location=/etc/quorate/security/node-0.clients.pem
{{- end }}
{{- end }}

{{/* A change of these does not. */}}
{{- define "quorate.releaseFiles" -}}
{{- $convert := not (not (.Values.quorum).convert) }}
{{- $dedicated := not (not .Values.dedicatedControllers) -}}
release: |
  name={{ include "quorate.name" . }}
  broker_set={{ include "quorate.brokerSet" . }}
  namespace={{ .Release.Namespace }}
  cluster_domain={{ .Values.clusterDomain | default "cluster.local" }}
  cluster_id={{ .Values.clusterId | default (include "quorate.derivedId" .) }}
  has_cluster_id={{ not (not .Values.clusterId) }}
  first_directory_id={{ include "quorate.derivedId" . }}
  secured={{ include "quorate.isSecured" . | default "false" }}
  grants={{ include "quorate.grants" . | default "false" }}
  authorizer={{ not (not .Values.security.authorizer) }}
  nodes={{ int .Values.nodes }}
  brokers={{ int .Values.brokers }}
  dedicated={{ $dedicated }}
  convert={{ $convert }}
  force_restarts={{ not (not .Values.forceRestarts) }}
  shape={{ int .Values.nodes }},{{ int .Values.brokers }},{{ $dedicated }},{{ $convert }}
test: | {{- .Files.Get "scripts/test" | nindent 2 }}
{{- if .Values.security.generate }}
certify: | {{- .Files.Get "scripts/certify" | nindent 2 }}
certified: |
  {{- range include "quorate.pods" . | fromYamlArray }}
  {{ include "quorate.certified" (list $ .) }}
  {{- end }}
{{- end }}
{{- end }}

{{- define "quorate.hookFiles" -}}
hook: | {{- .Files.Get "scripts/hook" | nindent 2 }}
users: |
  {{- range .Values.users }}
  {{ include "quorate.words" (list .name) }}
  {{- end }}
acls: |
  {{- range $acl := .Values.acls }}
  {{- $words := list (print "--user=" .user) }}
  {{- range $key, $flag := dict "topic" "topic" "group" "group" "transactionalId" "transactional-id" "host" "host" }}
  {{- with get $acl $key }}{{ $words = append $words (print "--" $flag "=" .) }}{{ end }}
  {{- end }}
  {{- range list "cluster" "prefixed" "deny" }}
  {{- if get $acl . }}{{ $words = append $words (print "--" .) }}{{ end }}
  {{- end }}
  {{- range .operations }}
  {{ include "quorate.words" (append $words (print "--operation=" .)) }}
  {{- end }}
  {{- end }}
keys: |
  {{- range $key, $value := .Values.settings }}
  {{ include "quorate.words" (list $key) }}
  {{- end }}
topics: |
  {{- range .Values.topics }}
  {{- $words := list .name (include "quorate.text" (.partitions | default "")) (include "quorate.text" (.replicationFactor | default "")) }}
  {{- range $key, $value := .config }}
  {{- $words = append $words (print "--config=" $key "=" (include "quorate.text" $value)) }}
  {{- end }}
  {{ include "quorate.words" $words }}
  {{- end }}
{{- end }}

{{/* When a release is installed on kept volumes: the files of the uninstalled one, as last.FILE. */}}
{{- define "quorate.lastFiles" -}}
{{- $name := include "quorate.name" . }}
{{- if and .Release.IsInstall (lookup "v1" "PersistentVolumeClaim" .Release.Namespace (printf "data-%s-0" $name)) }}
{{- range $file, $text := (lookup "v1" "ConfigMap" .Release.Namespace (print $name "-last")).data }}
last.{{ $file }}: {{ toJson $text }}
{{- end }}
{{- end }}
{{- end }}
