"""Sequences of requests about share groups and streams groups: conversations.txt.

The file has the form of logins.txt, and each part has groups of its own, named by symbols.
* `"MemberEpoch": "last"` is the epoch in the last successful response to that member.
* `"until": FIELD` repeats a request until its response has a value in such a field. A `#` in the
  member id is the number of the attempt.
* The step `reconnect` closes the connection and opens another one.
"""
import json
import time
from typing import Any

from compat.referee_ask import STUCK_S, Question
from compat.referee_cases import Key
from compat.referee_logins import FILE, Script
from compat.referee_meaning import Reader
from compat.referee_states import World
from harness.kafka import Client, Fields

RECONNECT = "reconnect"


class Conversations(Script):
    """The conversations by their headings, and the recorded responses."""

    name = api = "Conversations"
    file = FILE.with_name("conversations.txt")

    def need(self, world: World) -> None:
        for heading, steps in self.connections.items():
            world.need((self.name, heading), [json.loads(text) for _, _, text in steps])

    def ask(self, world: World) -> dict[Key, Any]:
        out: dict[Key, Any] = {}
        for heading, steps in self.connections.items():
            scope, epochs = (self.name, heading), dict[str, int]()
            client = Client(world.address, timeout=2 * STUCK_S)
            for i, (api, version, text) in enumerate(steps, 1):
                if api == RECONNECT:
                    client.socket.close()
                    client = Client(world.address, timeout=2 * STUCK_S)
                    continue
                question = Question(api, version, world.real(scope, json.loads(text)))
                question.answer = response_to(client, question, epochs)
                out[self.key(heading, steps[:i])] = Reader(world, scope).meaning(question)
            client.socket.close()
        return out


def has_value(tree: Any, field: str) -> bool:
    if isinstance(tree, dict):
        return bool(tree.get(field)) or has_value(list(tree.values()), field)
    return isinstance(tree, list) and any(has_value(part, field) for part in tree)


def response_to(client: Client, question: Question, epochs: dict[str, int]) -> Fields:
    """Sends one step, and notes the member's epoch in `epochs`."""
    until, member = question.request.pop("until", None), question.request.get("MemberId", "")
    deadline, attempt = time.monotonic() + 20, 0
    while True:
        request, attempt = dict(question.request), attempt + 1
        if request.get("MemberEpoch") == "last":
            request["MemberEpoch"] = epochs.get(member, 0)
        if "#" in member:
            request["MemberId"] = member.replace("#", str(attempt))
        response = client.call(question.api, question.version, request)
        if "MemberEpoch" in response and not response["ErrorCode"]:
            epochs[member] = response["MemberEpoch"]
        if (not until or response.get("ErrorCode") or has_value(response, until)
                or time.monotonic() > deadline):
            return response
