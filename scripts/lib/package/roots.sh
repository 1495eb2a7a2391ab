# shellcheck shell=bash
# Sourced after setup.sh and nats-servers.sh. Other versions and architectures of Debian, each in a folder of the cache. Needs root.

# What a Swift toolchain needs of the system.
# shellcheck disable=SC2034  # For the scripts that source this one.
quloud_swift_packages=(g++ binutils git tzdata libcurl4-openssl-dev libxml2-dev libsqlite3-0 libncurses6 libedit2 python3)

# on ARCHITECTURE COMMAND...: a command that may start programs of that architecture.
on() {
    local qemu
    if [ "$1" = "$(dpkg --print-architecture)" ]; then "${@:2}"; return; fi
    qemu=$(qemu_program aarch64) || return
    python3 -B "${root:?}/scripts/lib/package/emulate.py" "$qemu" "${@:2}"
}

# qemu_program PROCESSOR: prints the path of a static emulator. Debian 12's lacks execveat, which starts the broker.
qemu_program() {
    local folder
    folder=$(cached qemu-user unstable unpack_unstable amd64 qemu-user) && printf '%s\n' "$folder/usr/bin/qemu-$1"
}

# apt_settings: how this machine reaches its mirror.
apt_settings() { apt-config dump --no-empty Acquire::{Retries,http,https,Check-Date,Check-Valid-Until}; echo '//'; }

# bootstrap SUITE ARCHITECTURE VARIANT PACKAGES FOLDER
bootstrap() {
    say "Debian: setting up $1 for $2"
    on "$2" mmdebstrap --quiet --mode=root --skip=check/qemu,chroot/mount/proc,chroot/mount/sys --architectures="$2" --variant="$3" --include="$4" \
        --aptopt="$(apt_settings)" --keyring=/usr/share/keyrings/debian-archive-keyring.gpg "$1" "$5/root" || fail "cannot set up Debian $1 for $2" "is deb.debian.org reachable?"
}

# debian_root SUITE ARCHITECTURE PACKAGE...: prints the folder of a minimal system with these packages.
debian_root() {
    local folder
    folder=$(cached "debian-$1-$2" "${*:3}" bootstrap "$1" "$2" minbase "${*:3}") && printf '%s\n' "$folder/root"
}

# unstable_swift_root: prints the folder of a Debian unstable with its Swift.
unstable_swift_root() { debian_root sid amd64 swiftlang swiftlang-dev lld g++ git python3 pkg-config; }

# fresh_debian_13 FOLDER: makes a system that has only Debian unstable's Swift, at /swift, and starts no services.
fresh_debian_13() {
    local system unstable
    system=$(debian_root trixie amd64 "${quloud_swift_packages[@]}")
    unstable=$(unstable_swift_root)
    cp -a "$system" "$1"
    mkdir "$1/swift"
    cp -a "$unstable/usr/libexec/swift" "$1/swift/usr"
    # The one library that this Swift needs in a newer version.
    cp -a "$unstable"/usr/lib/x86_64-linux-gnu/libxml2.so.16* "$1/usr/lib/x86_64-linux-gnu"
    printf '#!/bin/sh\nexit 101\n' | install /dev/stdin "$1/usr/sbin/policy-rc.d"
    # It reaches the package registries as this machine does.
    apt_settings >"$1/etc/apt/apt.conf.d/99host"
    mkdir -p "$1/usr/local/share"
    cp -a /usr/local/share/ca-certificates "$1/usr/local/share"
    [ ! -e "$1/usr/sbin/update-ca-certificates" ] || chroot "$1" update-ca-certificates >/dev/null
    ! command -v micromamba >/dev/null || cp "$(command -v micromamba)" "$1/usr/bin"
}

# inside ROOT [SOURCE=TARGET]... -- COMMAND...: runs with that root folder, in which SOURCE is mounted at TARGET.
inside() {
    local architecture
    architecture=$(head -n 1 "$1/var/lib/dpkg/arch" 2>/dev/null) ||
        architecture=$(dpkg-query --admindir="$1/var/lib/dpkg" --show --showformat='${Architecture}' dpkg)
    # shellcheck disable=SC2016  # For the inner shell.
    on "$architecture" unshare --mount --pid --fork --kill-child bash -ec '
        mount --bind "$1" "$1" && cd "$1" && shift
        for (( ; $# > 0; )); do
            pair=$1 && shift
            [ "$pair" != -- ] || break
            mkdir -p "./${pair#*=}" && mount --rbind "${pair%%=*}" "./${pair#*=}"
        done
        cp --remove-destination /etc/resolv.conf /etc/hosts etc/
        mount -t proc proc proc && mount --rbind /dev dev && mount --rbind /sys sys
        pivot_root . mnt
        # Stays the first process, and collects the orphans of the command.
        umount -l /mnt && "$@"; exit' bash "$@"
}

# unpack_swift_for_arm64 ROOT FOLDER: the libraries that go with the compiler in ROOT.
unpack_swift_for_arm64() {
    local compiler libraries
    say "Debian unstable: fetching Swift for arm64"
    unpack_unstable arm64 swiftlang libswiftlang "$2" || return
    compiler=$(dpkg-query --admindir="$1/var/lib/dpkg" --show --showformat='${source:Upstream-Version}' swiftlang)
    libraries=$(sed -n 's/^Version: \([^-]*\).*/\1/p' swiftlang.control)
    [ "$compiler" = "$libraries" ] || fail "Swift is $compiler in $1, but $libraries for arm64" "delete that root folder's parent"
    rm -rf usr/libexec/swift/{bin,libexec,lib/lib*,lib/swift/host}
}
