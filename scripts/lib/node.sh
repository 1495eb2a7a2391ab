# shellcheck shell=bash
# Sourced after setup.sh: a Node.js that runs TypeScript, for the manual's example. Debian's is too old.

# quloud_node: sets QULOUD_TEST_NODE to a folder with bin/node, unless it is set.
# Without micromamba it stays unset, and the test of the example reports that it was skipped.
quloud_node() {
    [ -z "${QULOUD_TEST_NODE:-}" ] || return 0
    unset QULOUD_TEST_NODE
    has_conda_tools node nodejs=24 || return 0
    QULOUD_TEST_NODE=$(conda_tools node nodejs=24)
    export QULOUD_TEST_NODE
}
