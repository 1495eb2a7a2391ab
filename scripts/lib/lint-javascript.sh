# shellcheck shell=bash
# Sourced after setup.sh: ESLint and TypeScript's checker for the scripts of the web UI. Debian's are too old for them.

quloud_javascript_linters=(eslint=10.1.0 typescript=5.9.3)

# quloud_lint_javascript: in the package's folder.
quloud_lint_javascript() {
    local folder=$PWD/.build/javascript status=0
    if [ "$(cat "$folder/installed" 2>/dev/null)" != "${quloud_javascript_linters[*]}" ]; then
        if ! command -v micromamba >/dev/null; then
            complain "warning: the web UI's scripts were not checked; their linters come from conda-forge, so install micromamba"
            return 0
        fi
        say "conda-forge: installing ${quloud_javascript_linters[*]}"
        rm -rf "$folder"
        micromamba create --yes --quiet --root-prefix "$folder/micromamba" --prefix "$folder/tools" \
            --override-channels --channel conda-forge "${quloud_javascript_linters[@]}" >/dev/null ||
            fail "cannot install ${quloud_javascript_linters[*]}" "is conda-forge reachable?"
        say "${quloud_javascript_linters[*]}" >"$folder/installed"
    fi
    local run=(env "CONDA_PREFIX=$folder/tools" "PATH=$folder/tools/bin:$PATH")
    "${run[@]}" eslint --max-warnings 0 Sources/App/Page/Assets eslint.config.mjs || status=1
    "${run[@]}" tsc --project . || status=1
    return "$status"
}
