{{/* Rejects the values that the schema cannot. scripts/hook checks those that need the product. */}}
{{- define "quorate.check" -}}
{{- $values := .Values }}{{ $security := .Values.security }}
{{- $brokers := int (include "quorate.brokerCount" .) }}
{{- if not (regexMatch "^[a-z][-a-z0-9]*$" .Release.Name) }}
{{- fail "the name of the release must begin with a letter and have no dot, because Services are named after it" }}
{{- end }}
{{- if gt (len (compact (list $security.secret $security.generate ($security.certManager).issuerRef))) 1 }}
{{- fail "set only one of security.secret, security.generate and security.certManager.issuerRef" }}
{{- end }}
{{- if not (include "quorate.isSecured" .) }}
{{- range $key, $isSet := dict "authorizer" $security.authorizer "isolateKeys" $security.isolateKeys "sasl.enabled" $security.sasl.enabled }}
{{- if $isSet }}
{{- fail (printf "security.%s needs security.generate, security.secret or security.certManager.issuerRef" $key) }}
{{- end }}
{{- end }}
{{- end }}
{{- if and $security.isolateKeys ($security.certManager).issuerRef }}
{{- fail "security.isolateKeys does not work with security.certManager" }}
{{- end }}
{{- if and $security.coversServices (not $security.secret) }}
{{- fail "security.coversServices needs security.secret" }}
{{- end }}
{{- if and $values.users (not $security.sasl.enabled) }}{{ fail "users needs security.sasl.enabled" }}{{ end }}
{{- if and $values.acls (not $security.authorizer) }}{{ fail "acls needs security.authorizer" }}{{ end }}
{{- if and $security.authorizer (not $security.secret) (not (has "User:admin" $security.superUsers)) }}
{{- fail "security.superUsers must include User:admin, as whom commands in the pods and helm test authenticate" }}
{{- end }}
{{- if not $brokers }}{{ fail "dedicatedControllers needs brokers: 1 or more" }}{{ end }}
{{- if and (or ($values.controller).resources ($values.controller).storageSize) (not $values.dedicatedControllers) }}
{{- fail "controller.resources and controller.storageSize need dedicatedControllers" }}
{{- end }}
{{- if eq ($values.clusterId | default "") (include "quorate.name" .) }}
{{- fail "clusterId must differ from the name of the release; a release that has this id keeps it without the value" }}
{{- end }}
{{- if and $values.external.enabled (not $values.external.domain) (or (include "quorate.isSecured" .) (not (include "quorate.usesNodePorts" .))) }}
{{- fail "external.enabled needs external.domain, except for a NodePort without TLS" }}
{{- end }}
{{- if and $values.external.sourceRanges (include "quorate.usesNodePorts" .) }}
{{- fail "external.sourceRanges needs a LoadBalancer; for a NodePort, use networkPolicy.clients" }}
{{- end }}
{{- $isLimited := or (include "quorate.isSecured" .) $values.external.sourceRanges $values.external.allowOpen }}
{{- if and $values.external.enabled (not (include "quorate.usesNodePorts" .)) (not $isLimited) }}
{{- fail "external.enabled would let everybody who reaches the load balancers read, write and delete all records. Set security.generate=true or external.sourceRanges, or else external.allowOpen=true for a trusted network" }}
{{- end }}
{{- $owned := dict "node.id" "" "broker.id" "" "process.roles" "; use dedicatedControllers" "listeners" "" "advertised.listeners" "; use external" "controller.quorum.voters" "; use nodes" "controller.quorum.bootstrap.servers" "; use nodes" "quorate.initial.controllers" "" "quorate.initial.brokers" "; use brokers" "quorate.cluster.id" "; use clusterId" }}
{{- if gt (int ($values.storage.volumes | default 1)) 1 }}{{ $_ := set $owned "log.dirs" " for storage.volumes" }}{{ end }}
{{- if ($values.console).enabled }}{{ $_ := set $owned "quorate.http.listener" " for console.enabled" }}{{ end }}
{{- range $key, $hint := $owned }}
{{- if hasKey ($values.settings | default dict) $key }}{{ fail (printf "settings.%s is set by the chart%s" $key $hint) }}{{ end }}
{{- end }}
{{- range $values.topics }}
{{- if gt (int .replicationFactor) $brokers }}
{{- fail (printf "topics: the replicationFactor of %s exceeds the %d brokers" .name $brokers) }}
{{- end }}
{{- end }}
{{- end }}

{{/* Kubernetes would reject other claims only after Helm has changed the other objects. Takes the
     root, the name of a StatefulSet and its claims. */}}
{{- define "quorate.checkClaims" -}}
{{- with lookup "apps/v1" "StatefulSet" .root.Release.Namespace .name }}
{{- $old := .spec.volumeClaimTemplates }}{{ $new := (first $.claims).spec }}
{{- $key := "" }}
{{- if ne (len $old) (len $.claims) }}{{ $key = "storage.volumes" }}{{ end }}
{{- if ne ((first $old).spec.storageClassName | default "") ($new.storageClassName | default "") }}{{ $key = "storage.className" }}{{ end }}
{{- if ne (.metadata.annotations | default dict | dig "quorate.io/storage-size" $new.resources.requests.storage) $new.resources.requests.storage }}{{ $key = "storage.size" }}{{ end }}
{{- if $key }}
{{- fail (printf "%s cannot change while the StatefulSet %s exists. See \"Grow the volumes\" in docs/kubernetes.md" $key $.name) }}
{{- end }}
{{- end }}
{{- end }}
