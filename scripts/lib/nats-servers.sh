# Sourced by other scripts, after setup.sh. Makes sure that the brokers the tests run against exist, and names them in
# QULOUD_NATS_SERVERS (colon-separated paths): the one of this Debian, and the current one from Debian unstable.

# The oldest server that counts as current. The release that scripts/package pins has this version.
quloud_nats_version=2.15.1

# unstable_apt ARCHITECTURE COMMAND ARGUMENT...: apt-get or apt-cache on Debian unstable, with lists of its own. apt
# verifies the archive's signature and each package's checksum as usual, and the system stays as it is.
unstable_apt() {
    local state=${quloud_cache:?}/unstable/$1
    mkdir -p "$state/lists/partial" "$state/empty"
    echo "deb [signed-by=/usr/share/keyrings/debian-archive-keyring.gpg] http://deb.debian.org/debian sid main" >"$state/sources.list"
    "$2" -q -o "Dir::Etc::SourceList=$state/sources.list" -o "Dir::Etc::SourceParts=$state/empty" \
        -o "Dir::Etc::PreferencesParts=$state/empty" -o "Dir::State::Lists=$state/lists" -o Dir::State::status=/dev/null \
        -o "Dir::Cache=$state" -o "APT::Architecture=$1" -o "APT::Architectures=$1" -o APT::Sandbox::User="$(id -un)" "${@:3}"
}

# unpack_unstable ARCHITECTURE PACKAGE... FOLDER: also leaves each package's control file there.
unpack_unstable() {
    local package
    cd "${*: -1}" || return
    unstable_apt "$1" apt-get update -q --error-on=any && unstable_apt "$1" apt-get download -q "${@:2:$#-2}" ||
        fail "cannot download ${*:2:$#-2} from Debian unstable" "is deb.debian.org reachable, and debian-archive-keyring current?"
    for package in "${@:2:$#-2}"; do
        dpkg-deb --extract "$package"_*.deb . && dpkg-deb --field "$package"_*.deb >"$package.control" &&
            rm "$package"_*.deb || return
    done
}

# install_nats_server ARCHITECTURE FOLDER
install_nats_server() {
    local version
    say "Debian unstable: fetching nats-server"
    unpack_unstable "$1" nats-server "$2" || return
    version=$(sed -n 's/^Version: \([0-9]*:\)\?\([0-9.]*[0-9]\).*/\2/p' nats-server.control)
    dpkg --compare-versions "$version" ge "$quloud_nats_version" ||
        fail "Debian unstable has nats-server $version, which is older than $quloud_nats_version"
    echo "$version" >version && mv usr/sbin/nats-server usr/share/doc/nats-server/copyright . && rm -rf usr lib etc
}

# unstable_nats_server ARCHITECTURE [DATE]: prints a folder with nats-server, version, copyright and nats-server.control.
# Each DATE has a download of its own.
unstable_nats_server() { cached "nats-server-$1" "unstable $quloud_nats_version ${2:-}" install_nats_server "$1"; }

# current_nats_server: prints its path.
current_nats_server() {
    local folder
    folder=$(unstable_nats_server "$(dpkg --print-architecture)") && printf '%s\n' "$folder/nats-server"
}

# quloud_nats_servers: exports QULOUD_NATS_SERVERS; an existing value is kept.
quloud_nats_servers() {
    local debian current
    [ -n "${QULOUD_NATS_SERVERS:-}" ] && return 0
    debian=$(PATH="$PATH:/usr/sbin" command -v nats-server) || debian=
    current=$(current_nats_server) || current=
    QULOUD_NATS_SERVERS=$debian${debian:+${current:+:}}$current
    [ -n "$QULOUD_NATS_SERVERS" ] || { echo "nats-servers: no nats-server found" >&2; return 1; }
    export QULOUD_NATS_SERVERS
}
