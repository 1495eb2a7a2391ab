# shellcheck shell=bash
# Sourced after setup.sh: llama.cpp and two small models, for the tests and benchmarks of questions and jobs.

quloud_llama_build=9222
quloud_language_model=HuggingFaceTB/SmolLM2-135M-Instruct
quloud_embedding_model=sentence-transformers/all-MiniLM-L6-v2

# quloud_models ROOT: sets QULOUD_TEST_MODELS to a folder with llama/, language.gguf and embedding.gguf, filled once.
# Without micromamba the variable stays unset, and the tests that need the models report that they were skipped.
quloud_models() {
    local folder=${QULOUD_TEST_MODELS:-$1/.build/models}
    mkdir -p "$folder"
    if [ ! -e "$folder/llama.complete" ]; then
        if ! command -v micromamba >/dev/null; then
            complain "warning: llama.cpp comes from conda-forge; install micromamba to run what needs a real model"
            unset QULOUD_TEST_MODELS
            return 0
        fi
        say "llama.cpp: installing build $quloud_llama_build from conda-forge (about 1 GB)"
        rm -rf "$folder/llama"
        micromamba create --yes --quiet --root-prefix "$folder/micromamba" --prefix "$folder/llama" \
            --override-channels --channel conda-forge "llama.cpp=$quloud_llama_build=cpu*" >/dev/null ||
            fail "cannot install llama.cpp" "is conda-forge reachable?"
        touch "$folder/llama.complete"
    fi
    if [ ! -e "$folder/language.gguf" ] || [ ! -e "$folder/embedding.gguf" ]; then
        say "Models: fetching $quloud_language_model and $quloud_embedding_model"
        python3 -m pip install --quiet --disable-pip-version-check --root-user-action=ignore --upgrade \
            --target "$folder/python" gguf==0.17.1 'numpy>=2,<3' 'huggingface_hub>=0.30,<1' ||
            fail "cannot install the converter's packages" "is PyPI reachable?"
        HF_HUB_DISABLE_PROGRESS_BARS=1 PYTHONPATH=$folder/python python3 -B "$1/scripts/lib/convert_models.py" "$folder" \
            "$quloud_language_model" "$quloud_embedding_model" ||
            fail "cannot fetch or convert the models" "is Hugging Face reachable?"
    fi
    export QULOUD_TEST_MODELS=$folder
}
