# shellcheck shell=bash
# Sourced after setup.sh: what the tests of stores through rclone need. The servers are only unpacked, so none starts.

# unpack_remote_servers FOLDER
unpack_remote_servers() {
    local package
    for package in openssh-server lighttpd lighttpd-mod-webdav; do unpack_package "$package" "$1" || return; done
}

# quloud_remote_servers: exports QULOUD_TEST_REMOTES, the folder with OpenSSH's server and lighttpd, and
# QULOUD_TEST_RCLONE, a folder with a current bin/rclone. Without micromamba, only Debian's rclone is tested.
quloud_remote_servers() {
    local package=rclone=1.73.3
    QULOUD_TEST_REMOTES=${QULOUD_TEST_REMOTES:-$(cached remotes "$(cat /etc/debian_version)" unpack_remote_servers)/usr}
    export QULOUD_TEST_REMOTES
    [ -z "${QULOUD_TEST_RCLONE:-}" ] || return 0
    unset QULOUD_TEST_RCLONE
    has_conda_tools rclone "$package" || return 0
    QULOUD_TEST_RCLONE=$(conda_tools rclone "$package")
    export QULOUD_TEST_RCLONE
}
