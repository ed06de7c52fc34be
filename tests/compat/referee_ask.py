"""Many requests at once over few connections, each with its answer or with what came instead."""
import collections
import contextlib
import dataclasses
import select
import struct
import time

from harness.kafka import Client, Fields, frame, unframe

CLOSED = "the connection is closed"
SILENT = "no answer"
STUCK = "no answer, and none to what follows"
STUCK_S = 5  # Longer than any request of the cases is to wait.
WINDOW = 16  # Requests under way on a connection.
Login = tuple[str, str]  # A user's name and password.


@dataclasses.dataclass
class Question:
    """A request, and its answer once it was asked: fields, CLOSED or SILENT."""

    api: str
    version: int
    request: Fields
    answer: Fields | str = ""

    @property
    def may_end_it(self) -> bool:
        """Whether it has no answer of its own, so that nothing should wait behind it."""
        return self.api == "Produce" and self.request.get("Acks") == 0


def connect(address: str, login: Login | None) -> Client:
    """A connection that is logged in, if that is wanted."""
    client = Client(address, timeout=STUCK_S)
    if login:
        client.call("SaslHandshake", 1, {"Mechanism": "PLAIN"})
        token = "\0".join(("", *login)).encode()
        answer = client.call("SaslAuthenticate", 2, {"AuthBytes": token})
        if answer["ErrorCode"]:
            raise ValueError(f"{login[0]} cannot log in: {answer}")
    return client


class Line:
    """One connection: writes what it has, reads what there is."""

    def __init__(self, address: str, questions: collections.deque[Question],
                 login: Login | None) -> None:
        self.socket = connect(address, login).socket
        self.socket.setblocking(False)
        self.questions, self.waiting = questions, collections.deque[tuple[int, Question]]()
        self.sent, self.out, self.read = 0, bytearray(), bytearray()
        self.heard, self.ended = time.monotonic(), False

    def fill(self) -> None:
        """Takes more questions while few are under way."""
        while self.questions and len(self.waiting) < WINDOW:
            question = self.questions.popleft()
            self.sent += 1
            self.out += frame(question.api, question.version, self.sent, "by-hand",
                              question.request)
            self.waiting.append((self.sent, question))

    def write(self) -> None:
        """Writes what the socket takes; whether the server has closed it is seen by `take`."""
        if self.out:
            with contextlib.suppress(BlockingIOError, ConnectionError):
                del self.out[:self.socket.send(self.out)]

    def take(self) -> bool:
        """Reads answers; False once the server has closed the connection."""
        try:
            data = self.socket.recv(1 << 18)
        except BlockingIOError:
            return True
        except ConnectionError:
            data = b""
        if not data:
            return False
        self.read += data
        self.heard = time.monotonic()
        while len(self.read) >= 4:
            (size,) = struct.unpack_from(">i", self.read)
            if len(self.read) < 4 + size:
                break
            number, question = self.waiting.popleft()
            question.answer = unframe(question.api, question.version, number,
                                      bytes(self.read[4:4 + size]))
            del self.read[:4 + size]
        return True


def ask_alone(address: str, question: Question, login: Login | None) -> None:
    """On a connection of its own, with a request behind it that shows whether it was answered."""
    with connect(address, login) as client:
        asked = client.sent + 1
        try:
            client.send(question.api, question.version, question.request)
            client.send("ApiVersions", 0, {})
            (size,) = struct.unpack(">i", client.exactly(4))
            data = client.exactly(size)
        except ConnectionError:
            question.answer = CLOSED
            return
        except TimeoutError:
            question.answer = STUCK
            return
    if data[:4] == struct.pack(">i", asked + 1):
        question.answer = SILENT
    else:
        question.answer = unframe(question.api, question.version, asked, data)


def ask(address: str, questions: list[Question], connections: int = 4,
        alone: set[int] | None = None, login: Login | None = None) -> None:
    """Has all answered. `alone`: the ids (`id()`) of those that are likely to end a connection."""
    single = [q for q in questions if q.may_end_it or id(q) in (alone or ())]
    kept = {id(q) for q in single}
    queue = collections.deque(q for q in questions if id(q) not in kept)
    lines = [Line(address, queue, login) for _ in range(min(connections, len(queue)))]
    while lines:
        for line in lines:
            line.fill()
            line.write()
        ready, _, _ = select.select([line.socket for line in lines],
                                    [line.socket for line in lines if line.out], [], 1)
        for line in list(lines):
            if line.socket in ready and not line.take():
                line.ended = True
            if line.ended or time.monotonic() - line.heard > STUCK_S:
                # Which request was the reason is seen when each is asked by itself.
                single += [question for _, question in line.waiting]
                line.waiting.clear()
                line.ended = True
                if queue:
                    lines.append(Line(address, queue, login))
            if line.ended or not (line.waiting or queue):
                line.socket.close()
                lines.remove(line)
    for question in single:
        ask_alone(address, question, login)
