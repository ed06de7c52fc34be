# Builds Quorate from this checkout, for the machine's own architecture. See docs/install.md.
#
#   docker build -t quorate:8.0.0 .                    the image (Podman: add --format docker)
#   docker build --target tarball --output dist .      the tarball that runs on any Linux
#
# BASE only builds: the image has none of its files but the libraries and programs that it bundles.
ARG BASE=debian:12

FROM ${BASE} AS build
WORKDIR /src
# The packages come first, so that a change of the sources does not install them again.
COPY bazel/install bazel/packages.txt bazel/
COPY deploy/packages.txt deploy/
COPY deploy/container/packages.txt deploy/container/
RUN bazel/install bazel/packages.txt deploy/packages.txt deploy/container/packages.txt
COPY . .
# Optional: the commit that `quorate --version` names, and the time of the files in the packages.
ARG QUORATE_COMMIT
ARG SOURCE_DATE_EPOCH
RUN --mount=type=cache,target=/cache/bazel \
    export QUORATE_CACHE=/cache && \
    bazel/setup && \
    bazel/build //cli:quorate && \
    deploy/package --only tarball --output /out && \
    bazel clean --expunge
RUN deploy/image --tarball /out/quorate-*.tar.gz --files /image && \
    apt-get update -q && apt-cache dumpavail >/package-index

FROM scratch AS tarball
COPY --from=build /out/ /

# deploy/image reads its settings from this stage; deploy/container/contents.py chooses the files.
FROM scratch AS image
COPY --from=build /image/ /
USER 1000:1000
WORKDIR /home/quorate
ENV PATH=/usr/sbin:/usr/bin:/sbin:/bin:/opt/kafka/bin
CMD ["/etc/kafka/docker/run"]
STOPSIGNAL SIGTERM
EXPOSE 8081/tcp 9092/tcp 9404/tcp
VOLUME ["/var/lib/quorate"]
LABEL org.opencontainers.image.title=Quorate org.opencontainers.image.version=0.4.0
# Test libraries wait for it, and engines would look every half a minute only.
HEALTHCHECK --interval=1s --timeout=5s --start-period=60s --retries=3 \
    CMD ["/etc/kafka/docker/ready"]

# What ./quickstart runs on a system that cannot build.
FROM image AS quickstart
COPY --from=build /package-index /opt/quickstart/
COPY --from=build /src/deploy/container/quickstart/ /usr/bin/
HEALTHCHECK NONE

# The last stage is the default one.
FROM image
