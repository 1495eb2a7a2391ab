# Sourced by other scripts, after setup.sh: Prometheus' own check of metrics.

# quloud_promtool ROOT: sets QULOUD_PROMTOOL. It is taken out of Debian's package, and the server in that is not installed: its service
# would begin to run.
quloud_promtool() {
    local folder=$1/.build/promtool
    QULOUD_PROMTOOL=${QULOUD_PROMTOOL:-$(command -v promtool || true)}
    if [ -z "$QULOUD_PROMTOOL" ]; then
        QULOUD_PROMTOOL=$folder/usr/bin/promtool
        if [ ! -x "$QULOUD_PROMTOOL" ]; then
            mkdir -p "$folder"
            say "promtool: taking it out of Debian's package prometheus"
            (cd "$folder" && apt-get download -qq prometheus >/dev/null 2>&1 && dpkg-deb --extract prometheus_*.deb . && rm -f prometheus_*.deb) ||
                fail "cannot get promtool" "apt-get update; or set QULOUD_PROMTOOL to the path of one"
        fi
    fi
    export QULOUD_PROMTOOL
}
