apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ include "quorate.name" . }}
  labels: {{- include "quorate.labels" . | nindent 4 }}
data:
  server.properties: |
    controller.quorum.voters={{ include "quorate.voters" . }}
    controller.listener.names=CONTROLLER
    {{- $security := .Values.security }}
    {{- if $security.secret }}
    listener.security.protocol.map=SSL:SSL,SASL_SSL:SASL_SSL,EXTERNAL:{{ ternary "SASL_SSL" "SSL" $security.sasl.external }},CONTROLLER:SSL
    quorate.allow.insecure.listeners=false
    ssl.client.auth=required
    ssl.principal.mapping.rules=RULE:^CN=([^,]+)$/$1/,DEFAULT
    {{- if $security.sasl.enabled }}
    sasl.enabled.mechanisms={{ join "," $security.sasl.mechanisms }}
    {{- end }}
    {{- if $security.authorizer }}
    authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer
    super.users={{ join ";" $security.superUsers }}
    {{- end }}
    {{- else }}
    listener.security.protocol.map=PLAINTEXT:PLAINTEXT,EXTERNAL:PLAINTEXT,CONTROLLER:PLAINTEXT
    {{- end }}
    inter.broker.listener.name={{ include "quorate.listener" . }}
    {{- with include "quorate.registryScheme" . }}
    quorate.schema.registry.listener={{ . }}://:8081
    {{- if $security.sasl.enabled }}
    listener.name.http.ssl.client.auth=requested
    {{- end }}
    {{- end }}
    {{- $replicas := min 3 (int .Values.nodes) }}
    default.replication.factor={{ $replicas }}
    offsets.topic.replication.factor={{ $replicas }}
    transaction.state.log.replication.factor={{ $replicas }}
    min.insync.replicas={{ ternary 2 1 (gt $replicas 1) }}
    transaction.state.log.min.isr={{ ternary 2 1 (gt $replicas 1) }}
    {{- range $key, $value := .Values.settings }}
    {{ $key }}={{ $value }}
    {{- end }}
  {{- if $security.secret }}
  # Commands inside a pod log in as admin.
  client.properties: |
    security.protocol=SSL
    ssl.keystore.location=/etc/quorate/security/admin.client.pem
    ssl.truststore.location=/etc/quorate/security/node-0.clients.pem
  copy-keys: |
    set -eu
    trap exit TERM
    cd /etc/quorate/security
    while :; do
      for name in "node-$NODE_ID".{node,nodes,server,clients}.pem node-0.clients.pem admin.client.pem; do
        if [ ! -e "/mnt/secret/$name" ]; then
          rm -f "$name"
        elif ! cmp -s "/mnt/secret/$name" "$name"; then
          cp -f "/mnt/secret/$name" .new && mv -f .new "$name"
        fi
      done
      [ "${1:-}" = --repeat ] || exit 0
      sleep 10 & wait
    done
  {{- end }}
