# One node without any setting. Clients on this machine connect to localhost:9092, and containers in
# this file to quorate:9092. Keep the two port numbers equal (docs/containers.md).
#
# The image: deploy/image && docker load -i dist/quorate-*-image.tar
name: quorate-single

services:
  quorate:
    image: ${QUORATE_IMAGE:-quorate:8.0.0}
    restart: unless-stopped
    read_only: true
    stop_grace_period: 60s
    ports:
      - "127.0.0.1:9092:9092"
    # For a schema registry at http://localhost:8081 and http://quorate:8081, uncomment these lines:
    #   - "127.0.0.1:8081:8081"
    # environment:
    #   KAFKA_QUORATE_SCHEMA_REGISTRY_LISTENER: http://:8081
    volumes: ["data:/var/lib/quorate"]

volumes:
  data:
