"""Records an agent's actions in the event log `actions`, reads them back, and saves a proof of the last one.

    export APPEND_TOKEN=$(sudo quloud token create agent --log actions --append)
    export READ_TOKEN=$(sudo quloud token create auditor --log actions --read)
    python3 agent_log.py && quloud log check action.proof
"""

import json
import os
import sys
import uuid
from pathlib import Path
from typing import Any
from urllib.error import HTTPError
from urllib.request import Request, urlopen

EVENTS = os.environ.get("API_URL", "http://127.0.0.1:7856/api/v1") + "/logs/actions/events"


def call(request: Request, token: str) -> Any:
    request.add_header("Authorization", f"Bearer {token}")
    try:
        with urlopen(request, timeout=120) as response:
            return json.load(response)
    except HTTPError as refusal:
        error = json.load(refusal)["error"]
        sys.exit(f"{refusal.code}: {error['message']}\n{error['hint']}")


def main() -> None:
    append_token, read_token = os.environ["APPEND_TOKEN"], os.environ["READ_TOKEN"]
    actions = [{"tool": "search", "query": "flights to Oslo"}, {"tool": "pay", "euros": 120}]
    # With its key, this request can be sent again after a timeout without appending twice.
    headers = {"Content-Type": "application/json", "Idempotency-Key": str(uuid.uuid4())}
    # Only uploaded events can be proved.
    appended = call(Request(f"{EVENTS}?upload=true", json.dumps(actions).encode(), headers), append_token)
    print(f"appended events {appended['first']} to {appended['last']}")

    page: dict[str, Any] = {"after": 0, "isEnd": False}
    while not page["isEnd"]:
        page = call(Request(f"{EVENTS}?where.tool=pay&after={page['after']}"), read_token)
        for entry in page["events"]:
            print(f"event {entry['number']}: paid {entry['event']['euros']} euros")

    proof = call(Request(f"{EVENTS}/{appended['last']}/proof"), read_token)
    Path("action.proof").write_text(proof["text"], encoding="utf-8")


if __name__ == "__main__":
    main()
