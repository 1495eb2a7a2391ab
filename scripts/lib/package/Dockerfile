# A Quloud node in a container. In a folder with this file and the package that scripts/package made:
#   docker build --tag quloud .
FROM debian:bookworm-slim
COPY quloud_*.deb /tmp/
RUN apt-get update && \
    apt-get install --yes --no-install-recommends ca-certificates \
        systemd-standalone-sysusers systemd-standalone-tmpfiles /tmp/quloud_*.deb && \
    rm -rf /tmp/quloud_*.deb /var/lib/apt/lists/*
VOLUME ["/etc/quloud", "/var/lib/quloud"]
EXPOSE 4222 4223
# The node answers. Whether everything is safe, quloud status says.
HEALTHCHECK --interval=60s --timeout=30s --start-period=60s CMD quloud status --json | grep -q '"isRunning":true'
# Begins as root, and goes on as the user quloud with the right to read what is to be backed up.
ENTRYPOINT ["quloud"]
CMD ["node"]
