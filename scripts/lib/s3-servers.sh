# shellcheck shell=bash
# Sourced after setup.sh: two S3 servers, for the tests and the benchmark of holders with a bucket.

# quloud_s3_servers: sets QULOUD_TEST_S3 to a folder with bin/garage and bin/weed, unless it is set.
# Without micromamba it stays unset, and the tests that need the servers report that they were skipped.
quloud_s3_servers() {
    local packages=(garage=2.2.0 seaweedfs=4.18)
    [ -z "${QULOUD_TEST_S3:-}" ] || return 0
    unset QULOUD_TEST_S3
    has_conda_tools s3 "${packages[@]}" || return 0
    QULOUD_TEST_S3=$(conda_tools s3 "${packages[@]}")
    export QULOUD_TEST_S3
}
