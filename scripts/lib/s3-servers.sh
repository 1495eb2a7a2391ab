# shellcheck shell=bash
# Sourced after setup.sh: three S3 servers, for the tests and the benchmark of holders with a bucket.

# quloud_s3_servers: sets QULOUD_TEST_S3 to a folder with bin/garage, bin/weed and bin/minio, unless it is set.
# Without micromamba it stays unset, and the tests that need the servers report that they were skipped.
quloud_s3_servers() {
    local packages=(garage=2.2.0 seaweedfs=4.18 minio-server=2025.01.20.14.49.07)
    [ -z "${QULOUD_TEST_S3:-}" ] || return 0
    unset QULOUD_TEST_S3
    has_conda_tools s3 "${packages[@]}" || return 0
    QULOUD_TEST_S3=$(conda_tools s3 "${packages[@]}")
    export QULOUD_TEST_S3
}
