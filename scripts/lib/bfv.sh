# shellcheck shell=bash
# Sourced after setup.sh: the BFV engine's virtual environment, for the tests and benchmarks of rooms and tables.

# install_bfv REQUIREMENTS FOLDER: "wheels" keeps the download, for tests that run `quloud bfv setup` without a network.
install_bfv() {
    local pinned=(--quiet --disable-pip-version-check --require-hashes --only-binary :all: --no-deps -r "$1")
    say "BFV engine: installing TenSEAL"
    /usr/bin/python3 -m venv "$2" || fail "cannot make a virtual environment" "install python3-venv"
    "$2/bin/python" -m pip download "${pinned[@]}" --dest "$2/wheels" || fail "cannot get TenSEAL" "is PyPI reachable?"
    "$2/bin/python" -m pip install "${pinned[@]}" --no-index --find-links "$2/wheels"
}

# quloud_bfv: sets QULOUD_TEST_BFV to a virtual environment with TenSEAL, unless it is set.
quloud_bfv() {
    local requirements=${root:?}/Sources/Extensions/BFV/Assets/requirements.txt key
    key="$(/usr/bin/python3 --version) $(cat "$requirements")"
    [ -n "${QULOUD_TEST_BFV:-}" ] || QULOUD_TEST_BFV=$(cached bfv "$key" install_bfv "$requirements")
    export QULOUD_TEST_BFV
}
