"""Where `quloud_models` in scripts/lib/models.sh has put llama.cpp and the two models."""

import os

from machine import Failure


def path(name: str) -> str:
    """`name` is llama, language.gguf or embedding.gguf."""
    folder = os.environ.get("QULOUD_TEST_MODELS")
    if not folder:
        raise Failure("QULOUD_TEST_MODELS is not set: install micromamba and run scripts/bench")
    return os.path.abspath(os.path.join(folder, name))
