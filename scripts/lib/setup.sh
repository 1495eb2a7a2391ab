# Sourced by other scripts: what has to be on the machine before anything can be built or run.

# What the build needs, besides Swift itself.
quloud_build_packages=(
    libsodium-dev libssl-dev libzstd-dev libsqlite3-dev libnats-dev libtomlplusplus-dev libqrencode-dev libarchive-dev libfuse3-dev
    libavahi-client-dev libisal-dev libcurl4-openssl-dev libmicrohttpd-dev libminiupnpc-dev libexpat1-dev pkg-config
    python3
)
# What running a broker needs, and the scripts themselves.
quloud_run_packages=(nats-server python3 fuse3)
# What fetching from PyPI needs, what searches the models of the protocol, a file system that knows less than
# others, what patterns are compared with, and a browser for the page.
quloud_test_packages=(python3-pip ca-certificates spin exfat-fuse exfatprogs e2fsprogs git patch dbus avahi-daemon avahi-utils iproute2 chromium-headless-shell)
# Kinds of mounts that a backup may cross.
quloud_test_packages+=(bindfs squashfs-tools btrfs-progs)
# Programs that read what dump writes, and a file system to restore onto.
quloud_test_packages+=(libarchive-tools rclone)
# Stores through rclone. The servers are only unpacked, and need the libraries.
quloud_test_packages+=(openssh-client libwrap0 libxxhash0)
[[ $(cat /etc/debian_version 2>/dev/null) != 13.* ]] || quloud_test_packages+=(libwtmpdb0)
# The household suite: routers, and the restrictions of the packaged service.
quloud_test_packages+=(python3-seccomp nftables util-linux procps systemd sqlite3 strace)
# Lines with a delay.
quloud_test_packages+=(vde-switch vde-wirefilter)
# Sources and mail: programs without a service. PostgreSQL's server is only unpacked, and needs the libraries.
quloud_test_packages+=(mariadb-server-core mariadb-client postgresql-client libxslt1.1 libicu-dev python3-aiosmtpd openssl acl)
# Questions and jobs: the sandbox, PDFs, a software TPM with its certificate authority, and a check of JSON schemas.
quloud_job_packages=(python3-pip ca-certificates bubblewrap poppler-utils swtpm swtpm-tools tpm2-tools python3-jsonschema)
# The converter for other documents.
quloud_job_packages+=(python3-lxml python3-openpyxl uchardet)
quloud_test_packages+=("${quloud_job_packages[@]}")
# The BFV engine's virtual environment.
quloud_test_packages+=(python3-venv)
# A router's UPnP daemon, without the package miniupnpd and its service.
quloud_test_packages+=(miniupnpd-nftables)
# Preparing the S3 servers, certificates, and small C programs.
quloud_test_packages+=(curl openssl gcc)
# Programs whose repositories are migrated.
quloud_test_packages+=(restic borgbackup python3-pyfuse3)
# What goes into the archive and the image, and the engine that tries the image.
quloud_bundle_packages=(ca-certificates tzdata busybox-static binutils cmark-gfm)
quloud_container_packages=(podman podman-compose runc catatonit netavark aardvark-dns iptables iproute2 gcc)
quloud_test_packages+=("${quloud_bundle_packages[@]}" "${quloud_container_packages[@]}")
# What making a Debian package and rehearsing it needs.
quloud_package_packages=(python3 git debhelper dpkg-dev lintian debootstrap)

# The oldest Swift that can build the package.
quloud_swift_major=6 quloud_swift_minor=2

# The one limit on tests that run at the same time. Most of them wait for processes, so it is above the number of cores.
export QULOUD_TEST_JOBS=${QULOUD_TEST_JOBS:-$((3 * $(nproc)))}
export SWT_EXPERIMENTAL_MAXIMUM_PARALLELIZATION_WIDTH=$QULOUD_TEST_JOBS

say() { printf '%s\n' "$*"; }
complain() { printf '%s\n' "$*" >&2; }
fail() {
    complain "error: $1"
    [ $# -lt 2 ] || complain "hint: $2"
    exit 1
}

# refuse MESSAGE: for a wrong command line.
refuse() {
    complain "error: $1"
    complain "hint: see scripts/${0##*/} --help"
    exit 2
}

# package_is_installed NAME
package_is_installed() {
    [ "$(dpkg-query --show --showformat='${db:Status-Status}' "$1" 2>/dev/null)" = installed ]
}

# package_is_needed NAME: false when it is installed, or what it brings is there from elsewhere.
package_is_needed() {
    package_is_installed "$1" && return 1
    case $1 in
        python3-pip) ! python3 -m pip --version >/dev/null 2>&1 ;;
        pkg-config) ! command -v pkg-config >/dev/null ;;
        nats-server) ! PATH="$PATH:/usr/sbin" command -v nats-server >/dev/null ;;
        spin) ! command -v spin >/dev/null ;;
        *) true ;;
    esac
}

# ensure_packages NAME...: installs those that are missing, and says so.
ensure_packages() {
    local package missing=() become=()
    command -v dpkg-query >/dev/null && command -v apt-get >/dev/null ||
        fail "this is not Debian: cannot check for the packages $*" "use Debian 12 or 13"
    for package in "$@"; do
        if package_is_needed "$package"; then missing+=("$package"); fi
    done
    if [ ${#missing[@]} -eq 0 ]; then
        say "Debian packages: all there."
        return 0
    fi
    if [ "$(id -u)" -ne 0 ]; then
        command -v sudo >/dev/null ||
            fail "packages are missing: ${missing[*]}" "as root: apt-get install ${missing[*]}"
        become=(sudo)
    fi
    say "Debian packages: installing ${missing[*]}"
    # A new machine has no package lists, so the first attempt often fails. Only the second one's errors matter.
    apt_install "${missing[@]}" 2>/dev/null || {
        say "Debian packages: refreshing the lists and trying again"
        refresh_package_lists
        apt_install "${missing[@]}" || fail "cannot install ${missing[*]}" "see the lines of apt-get above"
    }
}

refresh_package_lists() {
    local become=()
    [ "$(id -u)" -eq 0 ] || become=(sudo)
    ${become[@]+"${become[@]}"} apt-get update -qq || fail "apt-get update failed" "is there a network?"
}

# apt_install NAME...: quiet unless it fails. `become` is the caller's.
apt_install() {
    local output
    output=$(${become[@]+"${become[@]}"} env DEBIAN_FRONTEND=noninteractive \
        apt-get install -y -qq --no-install-recommends "$@" 2>&1) && return 0
    printf '%s\n' "$output" | grep '^[EW]:' >&2 || printf '%s\n' "$output" | tail -n 5 >&2
    return 1
}

# ensure_swift: checks that a Swift that is new enough is on the PATH.
ensure_swift() {
    local version major minor
    command -v swift >/dev/null ||
        fail "swift is not on the PATH" "install Swift $quloud_swift_major.$quloud_swift_minor or newer: https://www.swift.org/install/linux/"
    version=$(swift --version 2>/dev/null | sed -n 's/.*Swift version \([0-9]*\.[0-9]*\).*/\1/p' | head -n 1)
    major=${version%%.*} minor=${version#*.}
    [[ $major =~ ^[0-9]+$ && $minor =~ ^[0-9]+$ ]] || fail "swift --version says nothing that is understood"
    ((major > quloud_swift_major || (major == quloud_swift_major && minor >= quloud_swift_minor))) ||
        fail "Swift $version is too old" "install Swift $quloud_swift_major.$quloud_swift_minor or newer: https://www.swift.org/install/linux/"
    say "Swift: $version"
}

# swift_clang ARGUMENTS...: the C compiler that came with Swift.
swift_clang() { "$(dirname "$(readlink -f "$(command -v swift)")")/clang" "$@"; }

. "$(dirname "${BASH_SOURCE[0]}")/cache.sh"
