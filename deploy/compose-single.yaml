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
    ports: ["127.0.0.1:9092:9092"]
    volumes: ["data:/var/lib/quorate"]

volumes:
  data:
