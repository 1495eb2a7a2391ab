# shellcheck shell=bash
# Sourced after setup.sh: llama.cpp and two small models, for the tests and benchmarks of questions and jobs.

quloud_llama='llama.cpp=9222=cpu*'
quloud_model_names=(HuggingFaceTB/SmolLM2-135M-Instruct sentence-transformers/all-MiniLM-L6-v2)

# install_models FOLDER
install_models() {
    local converter
    mkdir "$1/llama" && install_from_conda_forge "$quloud_llama" "$1/llama" || return
    converter=$(pypi_tools model-converter gguf==0.17.1 'numpy>=2,<3' 'huggingface_hub>=0.30,<1') || return
    say "Models: fetching ${quloud_model_names[*]}"
    HF_HUB_DISABLE_PROGRESS_BARS=1 "$converter/bin/python" -B "${root:?}/scripts/lib/convert_models.py" "$1" \
        "${quloud_model_names[@]}" || fail "cannot fetch or convert the models" "is Hugging Face reachable?"
}

# quloud_models: sets QULOUD_TEST_MODELS to a folder with llama/, language.gguf and embedding.gguf, unless it is set.
# Without micromamba it stays unset, and the tests that need the models report that they were skipped.
quloud_models() {
    local key
    [ -z "${QULOUD_TEST_MODELS:-}" ] || return 0
    unset QULOUD_TEST_MODELS
    key="$quloud_llama ${quloud_model_names[*]} $(cat "$root/scripts/lib/convert_models.py")"
    is_cached models "$key" || command -v micromamba >/dev/null || return 0
    QULOUD_TEST_MODELS=$(cached models "$key" install_models)
    export QULOUD_TEST_MODELS
}
