"""A search index with embeddings, from a stand-in for a model server."""

import json
import os

from fabric import same

from .network import do
from .servers import answering

PORT = 24270
# The words that make each dimension of an embedding.
TOPICS = ("dog", "puppy"), ("tax",)


def embeddings(_, body):
    vectors = (
        [float(any(word in text.lower() for word in topic)) for topic in TOPICS] + [0.1]
        for text in json.loads(body)["input"]
    )
    return {"data": [{"index": index, "embedding": vector} for index, vector in enumerate(vectors)]}


def serve(net):
    net.enter_context(answering(PORT, embeddings))


def configure(net):
    net["host"].set("search", "endpoint", f"http://127.0.0.1:{PORT}")
    net["host"].set("search", "endpoint_embedding_model", "stand-in")


def store(net):
    net.file("notes/money.txt", "The tax is due in July.\n")
    top = os.path.dirname(net.file("notes/pet.txt", "Our dog is called Biscuit.\n"))
    net["host"].one("backup", "--vault", "notes", top)
    do(net["host"], "vault index notes", "vault index with embeddings")


def check(net):
    """No file has the word, so only a stored embedding can find it."""
    passages = do(net["host"], "vault ask notes puppy", "vault ask with embeddings")["passages"]
    same("the best passage is about the dog", "Biscuit" in str(passages[:1]), True)
