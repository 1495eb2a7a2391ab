# Sourced by scripts/package: from sources to a .deb. `fail` is setup.sh's, `built` is builds.sh's.

# package_date ROOT: exports SOURCE_DATE_EPOCH, which every date in the package is taken from.
package_date() {
    [ -z "${SOURCE_DATE_EPOCH:-}" ] || return 0
    SOURCE_DATE_EPOCH=$(git -C "$1" log -1 --format=%ct 2>/dev/null) || SOURCE_DATE_EPOCH=$(stat --format=%Y "$1/CHANGELOG.md")
    export SOURCE_DATE_EPOCH
}

# package_version ROOT: that of the program; between two releases with the date, so that upgrades go forward.
package_version() {
    local version
    version=$(sed -n 's/.*static let text = "\(.*\)"/\1/p' "$1/Sources/Storage/Core/Formats/Versions/ProgramVersion.swift")
    if [ "$(git -C "$1" describe --exact-match --tags 2>/dev/null)" != "v$version" ]; then
        version+=+$(date --utc --date="@$SOURCE_DATE_EPOCH" +%Y%m%d.%H%M)
    fi
    printf '%s-1\n' "$version"
}

# add_nats_server TREE NATS: bundles the server in the folder NATS.
add_nats_server() {
    local debian=$1/debian
    cp "$2/nats-server" "$1/program/"
    echo 'program/nats-server usr/lib/quloud' >>"$debian/quloud.install"
    cat "$(dirname "${BASH_SOURCE[0]}")/nats-server.copyright" >>"$debian/copyright"
    if [ -e "$2/nats-server.control" ]; then
        printf '%s\n' "# Debian's own build." 'quloud: hardening-no-pie [usr/lib/quloud/nats-server]' >>"$debian/quloud.lintian-overrides"
        return
    fi
    cat >>"$debian/quloud.lintian-overrides" <<'TEXT'
# The NATS project's own build, byte for byte.
quloud: statically-linked-binary [usr/lib/quloud/nats-server]
quloud: unstripped-binary-or-object [usr/lib/quloud/nats-server]
TEXT
}

# strip_program PROGRAM COPY
strip_program() {
    # Two notes of the compiler depend on the folder in which it worked. Nobody reads them later. Swift's own objcopy takes them out, since
    # that of binutils also loses the protection of addresses (RELRO).
    "$(dirname "$(readlink -f "$(command -v swift)")")/llvm-objcopy" --strip-all --remove-section=.swift_modhash --remove-section=.note.gnu.build-id \
        "$1" "$2"
}

# make_deb ROOT VERSION OUTPUT NATS PROGRAM: puts the package together and prints its path.
make_deb() {
    local root=$1 output=$3 nats=$4 here=$1/scripts/lib/package work log VERSION_ID VERSION_CODENAME
    eval "$(grep -E '^VERSION_(ID|CODENAME)=' /etc/os-release)"
    # After an upgrade of the system, the package for the new Debian is the newer one.
    local version=$2+deb$VERSION_ID
    work=$(mktemp -d) log=$(mktemp)
    local tree=$work/quloud
    mkdir -p "$tree"/{program,man,docs,completions/{bash,zsh,fish}}
    cp "$5" "$tree/program/quloud"
    echo "$VERSION_ID" >"$tree/program/debian-version"
    cp "$root/Sources/Extensions/BFV/Assets/quloud_bfv.py" "$tree/program/"
    cp -r "$here/debian" "$tree/debian"
    add_nats_server "$tree" "$nats"
    cp "$root"/{node.example.toml,CHANGELOG.md,README.md} "$tree/"
    cp -r "$root/docs/." "$tree/docs/"
    python3 -B "$here/manual_html.py" "$tree/manual" || fail "cannot make the manual's HTML pages" "see above"
    local program=$tree/program/quloud page
    for page in $("$program" help --json | python3 -c 'import json, sys; print(*json.load(sys.stdin)["manuals"])'); do
        "$program" help --man "$page" >"$tree/man/$page"
    done
    "$program" completions bash >"$tree/completions/bash/quloud"
    "$program" completions zsh >"$tree/completions/zsh/_quloud"
    "$program" completions fish >"$tree/completions/fish/quloud.fish"
    python3 "$here/sbom.py" "$program" "${version%-*}" "$nats" >"$tree/sbom.cdx.json"
    cp "$tree/sbom.cdx.json" "$output/quloud_${version}_$(dpkg --print-architecture).deb.cdx.json"

    # dpkg requires an address. The domain .invalid never exists.
    local packager="${DEBFULLNAME:-Quloud} <${DEBEMAIL:-nobody@quloud.invalid}>"
    sed -i "s/@MAINTAINER@/$packager/" "$tree/debian/control"
    cat >"$tree/debian/changelog" <<TEXT
quloud ($version) $VERSION_CODENAME; urgency=medium

  * What has changed is in changelog.gz.

 -- $packager  $(LC_ALL=C date --utc --date="@$SOURCE_DATE_EPOCH" '+%a, %d %b %Y %H:%M:%S +0000')
TEXT
    chmod +x "$tree/debian/rules"
    if ! (cd "$tree" && dpkg-buildpackage --build=binary --no-sign --ignore-builtin-builddeps) >"$log" 2>&1; then
        tail -n 30 "$log" >&2
        rm -rf "$work" "$log"
        fail "dpkg-buildpackage failed" "see above"
    fi
    mv "$work"/quloud_*.deb "$work"/quloud-worker_*.deb "$work"/quloud-bfv_*.deb "$output/"
    rm -rf "$work" "$log"
    printf '%s\n' "$output/quloud_${version}_$(dpkg --print-architecture).deb"
}
