# shellcheck shell=bash
# Sourced by setup.sh. Downloads and builds live in the user's cache folder, which all clones share.

quloud_cache=${QULOUD_CACHE:-${XDG_CACHE_HOME:-~/.cache}/quloud}
quloud_cache=$(realpath --canonicalize-missing "$quloud_cache")

# cache_entry NAME KEY: the folder for this content. KEY is everything that the content depends on.
cache_entry() { printf '%s\n' "$quloud_cache/tools/$1-$(sha256sum <<<"$(uname -m) $2" | cut -c 1-12)"; }

# is_cached NAME KEY
is_cached() { [ -e "$(cache_entry "$1" "$2")/.complete" ]; }

# cached NAME KEY COMMAND...: prints the entry's folder. If it is not complete, COMMAND fills it first: it gets the
# empty folder as its last argument. `set -e` does not reach COMMAND, which has to report its failures itself.
cached() {
    local folder
    folder=$(cache_entry "$1" "$2")
    (
        # Tests run nodes as other users.
        umask 022
        mkdir -p "$quloud_cache/tools" && exec 9>"$folder.lock" && flock 9 ||
            fail "cannot write to $quloud_cache" "set QULOUD_CACHE to another folder"
        is_cached "$1" "$2" || { rm -rf "$folder" && mkdir "$folder" && "${@:3}" "$folder" && touch "$folder/.complete"; }
    ) >&2 || return
    printf '%s\n' "$folder"
}

# install_from_pypi REQUIREMENT... FOLDER: into a virtual environment.
install_from_pypi() {
    local folder=${*: -1} packages=("${@:1:$#-1}")
    say "PyPI: installing ${packages[*]}"
    /usr/bin/python3 -m venv "$folder" || fail "cannot make a virtual environment" "install python3-venv"
    "$folder/bin/python" -m pip install --quiet --disable-pip-version-check "${packages[@]}" ||
        fail "cannot install ${packages[*]}" "is PyPI reachable?"
}

# pypi_tools NAME REQUIREMENT...: prints the folder of a virtual environment with these packages.
pypi_tools() { cached "$1" "$(/usr/bin/python3 --version) ${*:2}" install_from_pypi "${@:2}"; }

# install_from_conda_forge PACKAGE... FOLDER
install_from_conda_forge() {
    local folder=${*: -1} packages=("${@:1:$#-1}")
    say "conda-forge: installing ${packages[*]}"
    rmdir "$folder"
    micromamba create --yes --quiet --root-prefix "$quloud_cache/micromamba" --prefix "$folder" \
        --override-channels --channel conda-forge "${packages[@]}" >/dev/null ||
        fail "cannot install ${packages[*]}" "is conda-forge reachable?"
}

# has_conda_tools NAME PACKAGE...: whether they are in the cache, or can be installed.
has_conda_tools() { is_cached "$1" "${*:2}" || command -v micromamba >/dev/null; }

# conda_tools NAME PACKAGE...: prints the folder of an environment with these packages.
conda_tools() { cached "$1" "${*:2}" install_from_conda_forge "${@:2}"; }

# shellcheck disable=SC2034  # For the scripts that source this one.
quloud_micromamba_hint="install micromamba (https://mamba.readthedocs.io), which fetches them from conda-forge"

# unpack_package PACKAGE FOLDER
unpack_package() {
    say "Debian packages: unpacking $1"
    cd "$2" || return
    apt-get download -qq "$1" 2>/dev/null || { refresh_package_lists && apt-get download -qq "$1"; } ||
        fail "cannot download the package $1" "run apt-get update, then try again"
    dpkg-deb --extract "$1"_*.deb . && rm "$1"_*.deb
}

# unpacked_program PACKAGE PATH: prints where the package's program at PATH is. Installing the package would start its
# service on the machine's real network. Its libraries must be installed.
unpacked_program() {
    local folder
    folder=$(cached "$1" "$(cat /etc/debian_version)" unpack_package "$1") || return
    printf '%s\n' "$folder/$2"
}
