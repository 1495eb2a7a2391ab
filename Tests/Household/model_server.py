"""A mock of a model server with OpenAI's routes, such as Ollama, on a machine's loopback."""

import json
import threading
from contextlib import contextmanager
from http.server import BaseHTTPRequestHandler, HTTPServer

import loopback

MODEL, EMBEDDING_MODEL, ANSWER = "mock-chat", "mock-embedding", "She is called Biscuit [1]."
# The words that make each dimension of an embedding.
TOPICS = ("dog", "puppy"), ("tax",), ("lease",)


def embedding(text):
    return [float(any(word in text.lower() for word in topic)) for topic in TOPICS] + [0.1]


class Handler(BaseHTTPRequestHandler):
    def do_POST(self):
        request = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
        self.server.requests.append(request)
        status, answer = 404, {"error": {"message": "model not found"}}
        if (self.path, request["model"]) == ("/v1/embeddings", EMBEDDING_MODEL):
            # Only the index says which text a vector belongs to.
            data = [{"index": index, "embedding": embedding(text)} for index, text in enumerate(request["input"])]
            status, answer = 200, {"data": data[::-1]}
        elif (self.path, request["model"]) == ("/v1/chat/completions", MODEL):
            status, answer = 200, {"choices": [{"message": {"role": "assistant", "content": ANSWER}}]}
        elif (self.path, request["model"]) == ("/v1/chat/completions", "thinker"):
            status, answer = 200, {"choices": [{"message": {"role": "assistant"}, "finish_reason": "length"}]}
        body = json.dumps(answer).encode()
        self.send_response(status)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)

    def log_message(self, *_):
        pass


@contextmanager
def serving(machine, handler=Handler):
    """Yields its URL, and the list of the requests that it gets."""
    with HTTPServer(None, handler, bind_and_activate=False) as server:
        server.socket.close()
        server.socket, server.requests = loopback.listen(machine), []
        threading.Thread(target=server.serve_forever, daemon=True).start()
        try:
            yield f"http://127.0.0.1:{server.socket.getsockname()[1]}", server.requests
        finally:
            server.shutdown()
