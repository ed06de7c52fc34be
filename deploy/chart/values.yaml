# Where the image is; deploy/image builds it.
image:
  repository: quorate
  tag: 8.0.0
  pullPolicy: IfNotPresent
imagePullSecrets: []

# Nodes that are controller and broker. Each of them votes, so their number stays as it is.
nodes: 3
# Nodes that only store and serve records; more can be added at any time.
brokers: 0

# More settings for every node, as in server.properties; large numbers in quotes.
settings: {}

# A protected cluster: nodes and clients encrypt, and show certificates. Choose it at the first
# installation: nodes with certificates do not understand those without.
security:
  # The Secret with the certificates; `helm install` prints how to make it. Empty: everybody may do
  # everything.
  secret: ""
  # Whether each pod mounts only its own keys. Otherwise a helper container reads all of them, and
  # passes on renewed certificates without a restart.
  isolateKeys: false
  # A second listener, on port 9095, where users log in by a password.
  sasl:
    enabled: false
    mechanisms: [SCRAM-SHA-512, SCRAM-SHA-256]
    # Whether clients outside log in by a password, too, in place of a certificate.
    external: false
  # Whether users need rights (ACLs), and who does not.
  authorizer: false
  superUsers: ["User:admin"]

# The built-in schema registry, on port 8081 of the Service. With security.secret it uses HTTPS, and
# clients authenticate with a certificate or, with security.sasl.enabled, with a password.
schemaRegistry:
  enabled: false

storage:
  size: 20Gi
  # Empty: the cluster's default.
  className: ""

resources:
  requests:
    cpu: 500m
    memory: 1Gi
  limits:
    memory: 2Gi

# Clients outside the Kubernetes cluster: a load balancer for each node, which they find at
# POD.DOMAIN:9094, as quorate-0.kafka.example.org:9094.
external:
  enabled: false
  domain: ""
  annotations: {}

# Who may connect. Controllers and replication are for the nodes alone.
networkPolicy:
  enabled: true
  # Peers that may use the ports for clients, as in a NetworkPolicy; empty: everybody.
  clients: []
  # The same for health and metrics.
  monitors: []

nodeSelector: {}
tolerations: []
