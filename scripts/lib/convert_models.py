"""Fetches the two test models from Hugging Face, and writes them as GGUF files for llama.cpp, without PyTorch.

Usage: convert_models.py FOLDER LLAMA-MODEL BERT-MODEL
"""

import importlib
import json
import sys
from collections.abc import Callable, Iterator
from pathlib import Path
from typing import Any

# models.sh installs these into a folder of its own, where the type checker does not look.
gguf, numpy, hub = map(importlib.import_module, ("gguf", "numpy", "huggingface_hub"))

Fetch = Callable[[str], Path]


def tensors(file: Path) -> Iterator[tuple[str, Any]]:
    """The floating-point tensors of a safetensors file, as float32."""
    content = file.read_bytes()
    start = 8 + int.from_bytes(content[:8], "little")
    for name, entry in json.loads(content[8:start]).items():
        if entry.get("dtype") not in ("BF16", "F32"):
            continue
        first, end = entry["data_offsets"]
        raw = content[start + first : start + end]
        if entry["dtype"] == "BF16":
            raw = (numpy.frombuffer(raw, numpy.uint16).astype(numpy.uint32) << 16).tobytes()
        yield name, numpy.frombuffer(raw, numpy.float32).reshape(entry["shape"])


def add_dimensions(writer: Any, config: dict[str, Any]) -> None:
    writer.add_context_length(config["max_position_embeddings"])
    writer.add_embedding_length(config["hidden_size"])
    writer.add_block_count(config["num_hidden_layers"])
    writer.add_feed_forward_length(config["intermediate_size"])
    writer.add_head_count(config["num_attention_heads"])


def add_llama(writer: Any, fetch: Fetch) -> None:
    config, tokenizer = (json.loads(fetch(name).read_text()) for name in ("config.json", "tokenizer.json"))
    add_dimensions(writer, config)
    writer.add_head_count_kv(config["num_key_value_heads"])
    writer.add_layer_norm_rms_eps(config["rms_norm_eps"])
    writer.add_rope_freq_base(float(config["rope_theta"]))
    tokens = sorted(tokenizer["model"]["vocab"], key=tokenizer["model"]["vocab"].get)
    special = {token["content"] for token in tokenizer["added_tokens"]}
    writer.add_tokenizer_model("gpt2")
    writer.add_tokenizer_pre("smollm")
    writer.add_token_list(tokens)
    writer.add_token_types([gguf.TokenType.CONTROL if token in special else gguf.TokenType.NORMAL for token in tokens])
    writer.add_token_merges([pair if isinstance(pair, str) else " ".join(pair) for pair in tokenizer["model"]["merges"]])
    writer.add_bos_token_id(config["bos_token_id"])
    writer.add_eos_token_id(config["eos_token_id"])
    writer.add_add_bos_token(False)
    writer.add_chat_template(json.loads(fetch("tokenizer_config.json").read_text())["chat_template"])
    names = gguf.get_tensor_name_map(gguf.MODEL_ARCH.LLAMA, config["num_hidden_layers"])
    rotary = {"q_proj": config["num_attention_heads"], "k_proj": config["num_key_value_heads"]}
    for name, values in tensors(fetch("model.safetensors")):
        if heads := rotary.get(name.split(".")[-2]):
            # Hugging Face keeps the two halves of each rotary head apart, and llama.cpp interleaves them.
            values = values.reshape(heads, 2, -1, values.shape[1]).swapaxes(1, 2).reshape(values.shape)
        target = names.get_name(name, try_suffixes=(".weight",))
        if values.ndim == 2:
            kind = gguf.GGMLQuantizationType.Q8_0
            writer.add_tensor(target, gguf.quants.quantize(values, kind), raw_dtype=kind)
        else:
            writer.add_tensor(target, values)


def add_bert(writer: Any, fetch: Fetch) -> None:
    config = json.loads(fetch("config.json").read_text())
    add_dimensions(writer, config)
    writer.add_layer_norm_eps(config["layer_norm_eps"])
    writer.add_causal_attention(False)
    writer.add_pooling_type(gguf.PoolingType.MEAN)
    writer.add_token_type_count(config["type_vocab_size"])
    vocabulary = json.loads(fetch("tokenizer.json").read_text())["model"]["vocab"]
    tokens = sorted(vocabulary, key=vocabulary.get)
    special = {token for token in tokens if token.startswith("[") and token.endswith("]")}
    writer.add_tokenizer_model("bert")
    # WordPiece marks the pieces that continue a word, and llama.cpp those that begin one.
    writer.add_token_list([
        token if token in special else token[2:] if token.startswith("##") else "\u2581" + token for token in tokens])
    writer.add_token_types([gguf.TokenType.CONTROL if token in special else gguf.TokenType.NORMAL for token in tokens])
    writer.add_bos_token_id(vocabulary["[CLS]"])
    writer.add_sep_token_id(vocabulary["[SEP]"])
    writer.add_unk_token_id(vocabulary["[UNK]"])
    writer.add_pad_token_id(vocabulary["[PAD]"])
    names = gguf.get_tensor_name_map(gguf.MODEL_ARCH.BERT, config["num_hidden_layers"])
    for name, values in tensors(fetch("model.safetensors")):
        if not name.startswith("pooler."):
            writer.add_tensor(names.get_name(name, try_suffixes=(".weight", ".bias")), values)


def convert(model: str, architecture: str, add: Callable[[Any, Fetch], None], target: Path) -> None:
    def fetch(name: str) -> Path:
        return Path(hub.hf_hub_download(model, name, cache_dir=target.parent / "downloads"))

    partial = target.with_suffix(".partial")
    writer = gguf.GGUFWriter(partial, architecture)
    add(writer, fetch)
    writer.write_header_to_file()
    writer.write_kv_data_to_file()
    writer.write_tensors_to_file()
    writer.close()
    partial.rename(target)


def main(folder: str, language: str, embedding: str) -> None:
    convert(language, "llama", add_llama, Path(folder, "language.gguf"))
    convert(embedding, "bert", add_bert, Path(folder, "embedding.gguf"))


if __name__ == "__main__":
    main(*sys.argv[1:])
