# shellcheck shell=bash
# Sourced after setup.sh: what only the long form of the household suite needs.

# shellcheck source=scripts/lib/database-releases.sh
. "$(dirname "${BASH_SOURCE[0]}")/database-releases.sh"

# quloud_long_households: names a router's UPnP daemon, Avahi, database programs, and releases 0.2 to 0.4, which are built once.
quloud_long_households() {
    # dbus-daemon is only the program; the service is in the package dbus. The libraries are miniupnpd's and Avahi's.
    ensure_packages dbus-daemon libmnl0 libnftnl11 libavahi-core7 libcap2 libdaemon0 ntfs-3g
    QULOUD_MINIUPNPD=$(unpacked_program miniupnpd-nftables usr/sbin/miniupnpd)
    QULOUD_AVAHI_DAEMON=$(unpacked_program avahi-daemon usr/sbin/avahi-daemon)
    quloud_database_releases
    [ -n "${QULOUD_OLD+set}" ] || QULOUD_OLD=$("${root:?}/scripts/build-release" --debug 0.2)
    [ -n "${QULOUD_0_3+set}" ] || QULOUD_0_3=$("${root:?}/scripts/build-release" --debug 0.3)
    [ -n "${QULOUD_0_4+set}" ] || QULOUD_0_4=$("${root:?}/scripts/build-release" --debug 0.4)
    export QULOUD_OLD QULOUD_0_3 QULOUD_0_4 QULOUD_MINIUPNPD QULOUD_AVAHI_DAEMON
}
