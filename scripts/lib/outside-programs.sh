# shellcheck shell=bash
# Sourced after nats-servers.sh: programs that users put around Quloud. They are only unpacked, so no service starts.

# quloud_nginx: exports the path of Debian's nginx.
quloud_nginx() {
    QULOUD_TEST_NGINX=${QULOUD_TEST_NGINX:-$(unpacked_program nginx usr/sbin/nginx)}
    export QULOUD_TEST_NGINX
}

# install_docker FOLDER
install_docker() {
    say "Debian unstable: fetching Docker"
    unpack_unstable "$(dpkg --print-architecture)" docker.io docker-cli containerd "$1"
}

# quloud_docker: exports the folder with Docker and containerd. Debian 12's Docker has no containerd image store.
quloud_docker() {
    QULOUD_TEST_DOCKER=${QULOUD_TEST_DOCKER:-$(cached docker unstable install_docker)/usr}
    export QULOUD_TEST_DOCKER
}
