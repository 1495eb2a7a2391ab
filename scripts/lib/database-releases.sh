# shellcheck shell=bash
# Sourced after setup.sh: the database programs of Debian 11, 12 and 13, for the stories database-clients-*.

# Older servers run on this machine's C library. Debian 13's programs come with all that they depend on.
declare -A quloud_database_packages=(
    [bullseye]="download mariadb-server-core-10.5 postgresql-13 libssl1.1 libicu67 libldap-2.4-2 libaio1 libsnappy1v5 libpq5"
    [bookworm]="download mariadb-server-core mariadb-client mariadb-client-core postgresql-15"
    [trixie]="install --download-only --yes --no-install-recommends mariadb-client mariadb-server-core postgresql-client"
)

# unpack_release RELEASE FOLDER: with package lists of its own, so that the machine's stay as they are.
unpack_release() {
    local apt=$2/apt package words
    local options=(-qq -o "Dir::Etc::sourcelist=$apt/sources.list" -o Dir::Etc::sourceparts=- -o "Dir::State::lists=$apt/lists"
        -o "Dir::State::status=$apt/status" -o "Dir::Cache=$apt" -o Acquire::Languages=none -o APT::Sandbox::User=root)
    say "Debian packages: unpacking the database programs of $1"
    mkdir -p "$apt/lists/partial" "$apt/archives/partial" && touch "$apt/status" || return
    say "deb [signed-by=/usr/share/keyrings/debian-archive-keyring.gpg] http://deb.debian.org/debian $1 main" >"$apt/sources.list"
    read -ra words <<<"${quloud_database_packages[$1]}"
    (cd "$apt/archives" && apt-get "${options[@]}" update && apt-get "${options[@]}" "${words[@]}") ||
        fail "cannot download the database programs of $1" "is deb.debian.org reachable?"
    for package in "$apt"/archives/*.deb; do dpkg-deb --extract "$package" "$2" || return; done
    rm -r "$apt"
}

# unpack_releases FOLDER
unpack_releases() {
    local release
    for release in "${!quloud_database_packages[@]}"; do unpack_release "$release" "$1/$release" || return; done
}

# quloud_database_releases: exports the folder that has one folder for each release.
quloud_database_releases() {
    QULOUD_TEST_DATABASES=$(cached database-releases "${quloud_database_packages[*]}" unpack_releases)
    export QULOUD_TEST_DATABASES
}
