# shellcheck shell=bash
# Sourced after setup.sh: two S3 servers, for the tests and the benchmark of holders with a bucket.

quloud_garage=2.2.0 quloud_seaweedfs=4.18

# quloud_s3_servers ROOT: sets QULOUD_TEST_S3 to a folder with bin/garage and bin/weed, filled once.
# Without micromamba the variable stays unset, and the tests that need the servers report that they were skipped.
quloud_s3_servers() {
    local folder=${QULOUD_TEST_S3:-$1/.build/s3-$quloud_garage-$quloud_seaweedfs}
    if [ ! -x "$folder/bin/garage" ] || [ ! -x "$folder/bin/weed" ]; then
        if ! command -v micromamba >/dev/null; then
            complain "warning: Garage and SeaweedFS come from conda-forge; install micromamba to run what needs a bucket"
            unset QULOUD_TEST_S3
            return 0
        fi
        say "S3 servers: installing Garage $quloud_garage and SeaweedFS $quloud_seaweedfs from conda-forge"
        micromamba create --yes --quiet --root-prefix "$1/.build/micromamba" --prefix "$folder" \
            --override-channels --channel conda-forge "garage=$quloud_garage" "seaweedfs=$quloud_seaweedfs" >/dev/null ||
            fail "cannot install the S3 servers" "is conda-forge reachable?"
    fi
    export QULOUD_TEST_S3=$folder
}
