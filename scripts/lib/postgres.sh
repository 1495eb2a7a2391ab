# shellcheck shell=bash
# Sourced after setup.sh: Debian's PostgreSQL server, for the tests of database dumps.

# quloud_postgres: exports the folder with the unpacked server that matches the installed client.
quloud_postgres() {
    local version
    version=$(find /usr/lib/postgresql -mindepth 1 -maxdepth 1 -printf '%f\n' | sort -n | tail -n 1)
    QULOUD_TEST_POSTGRES=$(unpacked_program "postgresql-$version" usr)
    export QULOUD_TEST_POSTGRES
}
