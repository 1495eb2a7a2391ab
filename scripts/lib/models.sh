# shellcheck shell=bash
# Sourced after setup.sh: llama.cpp and two small models, for the tests and benchmarks of questions and jobs.

quloud_llama_build=9222
quloud_language_model=HuggingFaceTB/SmolLM2-135M-Instruct
quloud_embedding_model=sentence-transformers/all-MiniLM-L6-v2

# quloud_micromamba FOLDER: prints the path of micromamba. Where none is installed, it is taken from conda-forge.
quloud_micromamba() {
    local platform=linux-64
    command -v micromamba && return 0
    [ "$(uname -m)" != aarch64 ] || platform=linux-aarch64
    if [ ! -x "$1/bin/micromamba" ]; then
        python3 - "https://conda.anaconda.org/conda-forge/$platform/micromamba-2.9.0-0.tar.bz2" "$1" <<'PYTHON' || return 1
import sys, tarfile, urllib.request
with tarfile.open(urllib.request.urlretrieve(sys.argv[1])[0]) as archive:
    archive.extract("bin/micromamba", sys.argv[2])
PYTHON
    fi
    printf '%s\n' "$1/bin/micromamba"
}

# quloud_models ROOT: sets QULOUD_TEST_MODELS to a folder with llama/, language.gguf and embedding.gguf, and fills it once.
quloud_models() {
    local folder=${QULOUD_TEST_MODELS:-$1/.build/models} micromamba
    mkdir -p "$folder"
    if [ ! -e "$folder/llama.complete" ]; then
        say "llama.cpp: installing build $quloud_llama_build from conda-forge (about 1 GB)"
        rm -rf "$folder/llama"
        if ! micromamba=$(quloud_micromamba "$folder/micromamba") ||
            ! "$micromamba" create --yes --quiet --root-prefix "$folder/micromamba" --prefix "$folder/llama" \
                --override-channels --channel conda-forge "llama.cpp=$quloud_llama_build=cpu*" >/dev/null; then
            fail "cannot install llama.cpp" "is conda.anaconda.org reachable?"
        fi
        touch "$folder/llama.complete"
    fi
    if [ ! -e "$folder/language.gguf" ] || [ ! -e "$folder/embedding.gguf" ]; then
        say "Models: fetching $quloud_language_model and $quloud_embedding_model"
        python3 -m pip install --quiet --disable-pip-version-check --root-user-action=ignore --upgrade \
            --target "$folder/python" gguf==0.17.1 'numpy>=2,<3' 'huggingface_hub>=0.30,<1' ||
            fail "cannot install the converter's packages" "is PyPI reachable?"
        HF_HUB_DISABLE_PROGRESS_BARS=1 PYTHONPATH=$folder/python python3 -B "$1/scripts/lib/convert_models.py" "$folder" \
            "$quloud_language_model" "$quloud_embedding_model" ||
            fail "cannot fetch or convert the models" "is huggingface.co reachable?"
    fi
    export QULOUD_TEST_MODELS=$folder
}
