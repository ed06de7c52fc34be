"""How clients log in, or fail to: each part of logins.txt is a connection, step by step.

    == an unknown user
    SaslHandshake 1 {"Mechanism": "PLAIN"}      an API, its version, and a request
      {"Mechanisms": ["PLAIN"]}                 what Apache Kafka answers, by `referee --record`

`token` sends what the old way of SASL has: bytes without a request around them. There are the users
alice and bob; `$password` stands for that of both.
"""
import json
import pathlib
import struct
from typing import Any

from compat.referee_ask import CLOSED, STUCK, STUCK_S, Question
from compat.referee_cases import Key, Recorded, dumped
from compat.referee_meaning import Reader
from compat.referee_states import World
from harness.kafka import Client

FILE = pathlib.Path(__file__).resolve().parent / "logins.txt"
USERS = ["alice", "bob"]
BARE = "token"
Step = tuple[str, int, str]  # API, version, request as text.


class Script(Recorded):
    """The connections of a file by their headings, and the recorded answers."""

    file: pathlib.Path

    def __init__(self) -> None:
        self.introduction, *parts = self.file.read_text(encoding="utf-8").split("\n== ")
        self.connections: dict[str, list[Step]] = {}
        self.answers = {}
        for part in parts:
            heading, *lines = part.strip("\n").split("\n")
            steps = self.connections[heading] = []
            for line in lines:
                if line.startswith(" "):
                    self.answers[self.key(heading, steps)] = json.loads(line)
                else:
                    api, version, request = line.split(" ", 2)
                    steps.append((api, int(version), request))

    @staticmethod
    def key(heading: str, steps: list[Step]) -> Key:
        """Of the answer to the last of `steps`."""
        return steps[-1][1], heading, f"{len(steps)}:{steps[-1][0]}"

    def record(self, kafka: str, answers: dict[Key, Any]) -> None:
        text = self.introduction.rstrip("\n") + "\n"
        for heading, steps in self.connections.items():
            text += f"\n== {heading}\n"
            for i, step in enumerate(steps, 1):
                text += " ".join(map(str, step)) + "\n"
                key = self.key(heading, steps[:i])
                text += f"  {dumped(answers[key])}\n" if key in answers else ""
        self.file.write_text(text, encoding="utf-8")


class Logins(Script):
    """The connections of logins.txt."""

    name = api = "Logins"
    file = FILE

    def ask(self, world: World, address: str, password: str) -> dict[Key, Any]:
        """Has all of the conversations, each until the server ends it."""
        out: dict[Key, Any] = {}
        for heading, steps in self.connections.items():
            with Client(address, timeout=STUCK_S) as client:
                for i, (api, version, text) in enumerate(steps, 1):
                    request = json.loads(text.replace("$password", password))
                    question = Question(api, version, request)
                    out[self.key(heading, steps[:i])] = answer = answer_to(client, question, world)
                    if answer in (CLOSED, STUCK):
                        break
        return out


def answer_to(client: Client, question: Question, world: World) -> Any:
    """The answer's meaning; of ApiVersions only whether there is an error."""
    try:
        if question.api == BARE:
            token = question.request["AuthBytes"].encode()
            client.socket.sendall(struct.pack(">i", len(token)) + token)
            (size,) = struct.unpack(">i", client.exactly(4))
            return {"AuthBytes": client.exactly(size).decode("latin-1")}
        question.answer = client.call(question.api, question.version, question.request)
    except ConnectionError:
        return CLOSED
    except TimeoutError:
        return STUCK
    if question.api == "ApiVersions":
        return {"ErrorCode": question.answer["ErrorCode"]}
    return Reader(world, ("logins",)).meaning(question)
