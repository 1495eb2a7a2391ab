# Builds the image from a checkout. Only the first stage has Swift.
ARG BUILD_IMAGE=swift:6.3-bookworm
FROM ${BUILD_IMAGE} AS build
COPY . /src
RUN /src/scripts/package --make root --output /out

# scripts/package writes the released image from this stage, without an engine.
FROM scratch
COPY --from=build /out/root/ /
ENV PATH=/usr/local/bin:/bin HOME=/root
EXPOSE 4222 4223 4224 7856
# The node answers, or waits for its setup. quloud status says whether the backups are safe.
HEALTHCHECK --interval=60s --timeout=30s --start-period=60s \
    CMD quloud status --json | grep -q '"isRunning":true' || test -S /etc/quloud/node.toml.sock
# There is no VOLUME: an anonymous one would hide that the keys end with the container.
ENTRYPOINT ["/entrypoint"]
CMD ["node"]
