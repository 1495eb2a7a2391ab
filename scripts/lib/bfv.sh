# shellcheck shell=bash
# Sourced after setup.sh: the BFV engine's virtual environment, for the tests and benchmarks of rooms and tables.

# quloud_bfv ROOT: sets QULOUD_TEST_BFV to a virtual environment with TenSEAL, made again when the requirements change.
# Its folder "wheels" keeps the download, for tests that run `quloud bfv setup` without a network.
quloud_bfv() {
    local folder requirements=$1/Sources/Extensions/BFV/Assets/requirements.txt
    local pinned=(--quiet --disable-pip-version-check --require-hashes --only-binary :all: --no-deps -r "$requirements")
    folder=$(realpath --canonicalize-missing "${QULOUD_TEST_BFV:-$1/.build/bfv}")
    if ! cmp --silent "$requirements" "$folder/installed" || [ ! -d "$folder/wheels" ]; then
        # --clear empties the folder, whatever is in it.
        [ -e "$folder/pyvenv.cfg" ] || [ -z "$(ls -A "$folder" 2>/dev/null)" ] ||
            fail "$folder is not a virtual environment" "set QULOUD_TEST_BFV to a new or empty folder"
        say "BFV engine: installing TenSEAL"
        (
            # Tests run nodes as other users.
            umask 022
            /usr/bin/python3 -m venv --clear "$folder" &&
                "$folder/bin/python" -m pip download "${pinned[@]}" --dest "$folder/wheels" &&
                "$folder/bin/python" -m pip install "${pinned[@]}" --no-index --find-links "$folder/wheels" &&
                cp "$requirements" "$folder/installed"
        ) || fail "cannot install TenSEAL" "is python3-venv installed, and PyPI reachable?"
    fi
    export QULOUD_TEST_BFV=$folder
}
