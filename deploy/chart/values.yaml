# docs/kubernetes.md explains these values.

# Where the image is; deploy/image builds it.
image:
  repository: quorate
  tag: 8.0.0
  pullPolicy: IfNotPresent
imagePullSecrets: []

# Voters of the metadata quorum: 1, 3, 5 or 7. They are brokers too, unless they are dedicated.
nodes: 3
dedicatedControllers: false
# Nodes that only store and serve records. Lowering this drains them first.
brokers: 0
# For `helm template | kubectl apply`, which cannot drain: an admission policy rejects fewer nodes or
# brokers. It needs Kubernetes 1.30 and the right to create cluster-wide objects.
scaleGuard: true
# For dedicated controllers; empty: `resources` and `storage.size`.
controller:
  resources: {}
  storageSize: ""

quorum:
  # Makes the static quorum of a release of chart 0.2.0 dynamic, so that `nodes` can change. This
  # cannot be undone; keep it set afterwards.
  convert: false
# Of a new cluster; empty: derived from the release's name and namespace.
clusterId: ""
clusterDomain: cluster.local

# More settings for every node, as in server.properties. Put numbers above 2^53 in quotes.
settings: {}

# TLS and authentication. Choose them at the installation, by one of the first three values: nodes
# with certificates do not understand those without.
security:
  # The chart creates the certificates.
  generate: false
  # cert-manager does. The issuer signs those that clients see, and has to provide ca.crt.
  certManager:
    issuerRef: {}
  # You do, in this Secret; `helm install` prints how.
  secret: ""
  # Whether the certificates in that Secret cover POD.NAMESPACE.svc. Those for chart 0.2.0 do not.
  coversServices: false
  # Whether each pod mounts only its own keys. Otherwise a helper container reads all of them, and
  # passes on renewed certificates without a restart.
  isolateKeys: false
  # A second listener, on port 9095, where users authenticate with a password.
  sasl:
    enabled: false
    mechanisms: [SCRAM-SHA-512, SCRAM-SHA-256]
    # Whether clients outside use a password too, in place of a certificate.
    external: false
  # Whether users need ACLs, and who does not.
  authorizer: false
  superUsers: ["User:admin"]

# - {name: orders, partitions: 6, replicationFactor: 3, config: {retention.ms: 604800000}}
topics: []
# - {name: billing, passwordSecret: {name: billing, key: password}}
users: []
# - {user: billing, operations: [read], topic: orders}
# Instead of `topic`: group, transactionalId or `cluster: true`. Optional: prefixed, deny, host.
acls: []

# The built-in schema registry, on port 8081 of the Service.
schemaRegistry:
  enabled: false
# The web console, on port 8080 of the Service NAME-console. Without TLS, it shows all records to all.
console:
  enabled: false
# For the Prometheus Operator.
podMonitor:
  enabled: false
  labels: {}
  interval: ""

storage:
  size: 20Gi
  # Empty: the cluster's default.
  className: ""
  # For each broker.
  volumes: 1

resources:
  requests:
    cpu: 500m
    memory: 1Gi
  limits:
    memory: 2Gi
# Of the chart's jobs, tests and helper that finds the zone; empty: small ones without a CPU limit.
hookResources: {}

rack:
  # Sets broker.rack to the zone of the pod's host, for which the chart creates a ClusterRole.
  fromZone: false

# Clients outside the Kubernetes cluster.
external:
  enabled: false
  # LoadBalancer: each broker is at POD.DOMAIN:9094. NodePort: at a port of its host, or of POD.DOMAIN.
  type: LoadBalancer
  domain: ""
  # Clients begin here. Pod i of `nodes` gets this port + 1 + i, and of `brokers` + 11 + i.
  firstNodePort: 30092
  # Without `security`, a LoadBalancer needs one of these: the networks that may connect, such as
  # [10.0.0.0/8], or your word that all who can reach it are trusted.
  sourceRanges: []
  allowOpen: false
  annotations: {}

# Who may connect. The controller and replication ports are for the release's own pods.
networkPolicy:
  enabled: true
  # Peers that may use the ports for clients, as in a NetworkPolicy; empty: everybody.
  clients: []
  # The same for health and metrics.
  monitors: []

# A stopping pod waits for its turn until a minute of this is left.
terminationGracePeriodSeconds: 3600
# Pods restart without waiting for replicas that lag, even if that blocks writes.
forceRestarts: false

nodeSelector: {}
tolerations: []
affinity: {}
# Empty: spread over hosts, and over zones if possible.
topologySpreadConstraints: []
priorityClassName: ""
# For all pods, also those of the jobs.
podAnnotations: {}
podLabels: {}
serviceAccount:
  create: false
  name: ""
  annotations: {}
# Any user works. Where the platform assigns one, set the three ids to null.
podSecurityContext:
  runAsNonRoot: true
  runAsUser: 1000
  runAsGroup: 1000
  fsGroup: 1000
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile: {type: RuntimeDefault}
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities: {drop: [ALL]}
extraEnv: []
extraVolumes: []
extraVolumeMounts: []
