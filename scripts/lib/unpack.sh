# shellcheck shell=bash
# Sourced after setup.sh. Gets a server from Debian without installing its package, which would start its service on
# the machine's real network.

# unpacked_program ROOT PACKAGE PATH: prints where the package's program at PATH is. Its libraries must be installed.
unpacked_program() {
    local folder=$1/.build/unpacked/$2
    if [ ! -x "$folder/$3" ]; then
        complain "$(basename "$3"): taking it out of Debian's package $2"
        mkdir -p "$folder"
        (cd "$folder" && apt-get download -qq "$2" 2>/dev/null && dpkg-deb -x "$2"_*.deb . && rm "$2"_*.deb) >&2 ||
            fail "cannot download the package $2" "run apt-get update, then try again"
    fi
    printf '%s\n' "$folder/$3"
}
