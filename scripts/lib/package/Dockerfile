# A Quloud node in a container. In a folder with this file and the package that scripts/package made:
#   docker build --tag quloud .
FROM debian:bookworm-slim
COPY quloud_*.deb /tmp/
RUN apt-get update && \
    apt-get install --yes --no-install-recommends ca-certificates \
        systemd-standalone-sysusers systemd-standalone-tmpfiles /tmp/quloud_*.deb && \
    rm -rf /tmp/quloud_*.deb /var/lib/apt/lists/*
# The package lets the user quloud write to both, and new volumes inherit that.
VOLUME ["/etc/quloud", "/var/lib/quloud"]
EXPOSE 4222 4223 7856
# The node answers, or waits for its setup. quloud status says whether the backups are safe.
HEALTHCHECK --interval=60s --timeout=30s --start-period=60s \
    CMD quloud status --json | grep -q '"isRunning":true' || test -S /etc/quloud/node.toml.sock
# Begins as root, and goes on as the user quloud with the right to read what is to be backed up.
# Without a configuration it starts in setup mode, and prints the setup link.
ENTRYPOINT ["quloud"]
CMD ["node"]
