# Three nodes, each controller and broker; their data stays in volumes. Clients on this machine find
# them at localhost:29092, localhost:39092 and localhost:49092, other containers at node-1:19092,
# node-2:19092 and node-3:19092.
#
# The image: deploy/image && docker load -i dist/quorate-*-image.tar
name: quorate

x-node: &node
  image: ${QUORATE_IMAGE:-quorate:8.0.0}
  restart: unless-stopped
  read_only: true
  stop_grace_period: 60s
x-settings: &settings
  CLUSTER_ID: compose
  KAFKA_PROCESS_ROLES: broker,controller
  KAFKA_CONTROLLER_QUORUM_VOTERS: 1@node-1:9093,2@node-2:9093,3@node-3:9093
  KAFKA_LISTENERS: PLAINTEXT://:19092,HOST://:9092,CONTROLLER://:9093
  KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: PLAINTEXT:PLAINTEXT,HOST:PLAINTEXT,CONTROLLER:PLAINTEXT
  KAFKA_INTER_BROKER_LISTENER_NAME: PLAINTEXT
  KAFKA_DEFAULT_REPLICATION_FACTOR: 3
  KAFKA_MIN_INSYNC_REPLICAS: 2
  # For a schema registry at http://node-1:8081, and likewise on the other nodes, uncomment this
  # line. Clients on this machine also need "127.0.0.1:8081:8081" in the ports of one node.
  # KAFKA_QUORATE_SCHEMA_REGISTRY_LISTENER: http://:8081

services:
  node-1:
    <<: *node
    hostname: node-1
    environment:
      <<: *settings
      KAFKA_NODE_ID: 1
      KAFKA_ADVERTISED_LISTENERS: PLAINTEXT://node-1:19092,HOST://localhost:29092
    ports: ["127.0.0.1:29092:9092"]
    volumes: ["data-1:/var/lib/quorate"]
  node-2:
    <<: *node
    hostname: node-2
    environment:
      <<: *settings
      KAFKA_NODE_ID: 2
      KAFKA_ADVERTISED_LISTENERS: PLAINTEXT://node-2:19092,HOST://localhost:39092
    ports: ["127.0.0.1:39092:9092"]
    volumes: ["data-2:/var/lib/quorate"]
  node-3:
    <<: *node
    hostname: node-3
    environment:
      <<: *settings
      KAFKA_NODE_ID: 3
      KAFKA_ADVERTISED_LISTENERS: PLAINTEXT://node-3:19092,HOST://localhost:49092
    ports: ["127.0.0.1:49092:9092"]
    volumes: ["data-3:/var/lib/quorate"]

volumes:
  data-1:
  data-2:
  data-3:
