"""What the driver asks of a client, and how a client runs its commands."""

import dataclasses
import json
import pathlib

from compat import records
from harness.command import NotApplicable, StepFailed, run


class Client:
    """A stock client against one server. Each method is one step; it raises unless it worked."""

    name = "?"
    toolchain = None
    fenced = None  # How its transactional producer names a fencing; None: it has no transactions.

    def __init__(self, bootstrap, directory):
        self.directory = pathlib.Path(directory)
        self.go_to(bootstrap)

    def go_to(self, bootstrap, login=None):
        """The next steps are at this listener, with this login (None: it asks for none)."""
        self.bootstrap, self.login = bootstrap, login

    def records(self, tag, count, partitions):
        """Returns records this client can carry."""
        return records.binary_records(tag, count, partitions)

    def create(self, topic, partitions, replication):
        """Creates a topic."""
        raise NotApplicable("has no admin client")

    def describe(self, topic):
        """Returns [{id, leader, replicas, isr}] of the topic's partitions."""
        raise NotApplicable("has no describe")

    def produce(self, topic, codec, batch):
        """Produces records with acks=all and waits for every acknowledgement."""
        raise NotImplementedError

    def consume(self, topic, group, count, isolation="read_committed"):
        """Consumes `count` records by group, commits and leaves; returns them."""
        raise NotImplementedError

    def transact(self, topic, transactional_id, transactions):
        """Produces each (batch, whether to commit it) in a transaction, by one producer."""
        raise NotImplementedError

    def transform(self, source, target, group, count, mark, commit):
        """Consumes up to `count` records by group and, in one transaction, produces them to the
        same partitions of another topic, `mark` after each value, and commits the group's offsets.

        The transaction is ended as `commit` says; returns how many records there were.
        """
        raise NotImplementedError

    def fence(self, topic, transactional_id, lost, kept):
        """One producer's transaction is still open when a second one of the same id commits its
        own; returns how the first one names the error it gets then, or None."""
        raise NotImplementedError

    def groups(self):
        """Returns the names of the groups."""
        raise NotApplicable("has no group listing")

    def group_offsets(self, group, topic):
        """Returns {partition: committed offset} of a group."""
        raise NotApplicable("has no group description")

    def more_steps(self):
        """Returns further steps that only this client has: {name: function}."""
        return {}

    def delete(self, topic):
        """Deletes a topic and returns once the client no longer sees it."""
        raise NotApplicable("has no admin client")


class ProgramClient(Client):
    """A client library driven by a small program of ours: `PROGRAM VERB {json}`.

    The program prints its answer as one line of JSON; records go through files.
    """

    def __init__(self, bootstrap, directory):
        super().__init__(bootstrap, directory)
        self.argv, self.env = self.program()
        self.group_options = {}  # protocol, instance and pattern; see consumer_protocol.py

    def program(self):
        """Returns (argv, environment)."""
        raise NotImplementedError

    def login_options(self):
        """Returns the login as the program takes it."""
        return dataclasses.asdict(self.login)

    def call(self, verb, **options):
        """Runs one verb and returns its answer."""
        options["bootstrap"] = self.bootstrap
        if self.login:
            options["login"] = self.login_options()
        out = run([*self.argv, verb, json.dumps(options | self.group_options)], env=self.env)
        answer = json.loads(out.decode().strip().splitlines()[-1])
        if answer.get("skip"):
            raise StepFailed(answer["skip"])
        return answer

    def create(self, topic, partitions, replication):
        self.call("create", topic=topic, partitions=partitions, replication=replication)

    def describe(self, topic):
        return self.call("describe", topic=topic)["partitions"]

    def _save(self, batch, name="in"):
        path = self.directory / f"{self.name}-{name}.jsonl"
        records.save(batch, path)
        return str(path)

    def produce(self, topic, codec, batch):
        acked = self.call("produce", topic=topic, codec=codec, file=self._save(batch))["acked"]
        if acked != len(batch):
            raise StepFailed(f"{acked} of {len(batch)} records acknowledged")

    def consume(self, topic, group, count, isolation="read_committed"):
        path = self.directory / f"{self.name}-out.jsonl"
        self.call("consume", topic=topic, group=group, count=count, isolation=isolation,
                  file=str(path))
        return records.load(path)

    def transact(self, topic, transactional_id, transactions):
        self.call("transact", topic=topic, id=transactional_id, transactions=[
            {"file": self._save(batch, f"in-{i}"), "commit": commit}
            for i, (batch, commit) in enumerate(transactions)])

    def transform(self, source, target, group, count, mark, commit):
        return self.call("transform", topic=source, target=target, group=group, id=group,
                         count=count, isolation="read_committed", mark=mark.decode(),
                         commit=commit)["records"]

    def fence(self, topic, transactional_id, lost, kept):
        return self.call("fence", topic=topic, id=transactional_id, lost=self._save(lost, "lost"),
                         kept=self._save(kept, "kept"))["error"]

    def groups(self):
        return self.call("groups")["groups"]

    def group_offsets(self, group, topic):
        answer = self.call("offsets", group=group, topic=topic)
        return {int(k): v for k, v in answer["offsets"].items()}

    def delete(self, topic):
        self.call("delete", topic=topic)
