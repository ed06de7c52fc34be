"""Failures on command, for the clients of a cluster."""
from __future__ import annotations

import json
from pathlib import Path
from types import TracebackType

from quorate.command import ask


class Chaos:
    """Has the clients of a cluster meet failures. What is refused raises RuntimeError with the
    reason."""

    def __init__(self, control: str | None, command_config: Path | None = None) -> None:
        self._control = control  # URL; None: no proxy stands before the cluster
        self._login = ["--command-config", str(command_config)] if command_config else []

    def add(self, rule: str) -> Rule:
        """Breaks what `rule` says, as "produce topic=orders -> NOT_ENOUGH_REPLICAS x3".

        It ends with the `with` block that gets the result; without one, with the cluster."""
        added = self._ask("add", "--for", "24h", "-o", "json", "--", rule)
        return Rule(self, json.loads(added)["id"])

    def do(self, event: str, target: str) -> None:
        """Has something happen once, as "kill", "leader:orders/0"."""
        self._ask("do", *self._login, "--", event, target)

    def clock(self, jump: str) -> None:
        """With "+7d", all that exists now is as old as if seven days had passed."""
        self._ask("clock", "--", jump)

    def _ask(self, command: str, *arguments: str) -> str:
        if self._control is None:
            raise RuntimeError("this cluster has no chaos proxy: start it with "
                               "quorate.cluster(chaos=True)")
        return ask("chaos", command, "--control", self._control, *arguments)


class Rule:
    """One that `Chaos.add` made."""

    def __init__(self, chaos: Chaos, number: int) -> None:
        self._chaos = chaos
        self._number = number
        self._struck: int | None = None  # once it has ended

    def struck(self) -> int:
        """How many requests it struck; it may have ended."""
        if self._struck is not None:
            return self._struck
        for rule in json.loads(self._chaos._ask("list", "-o", "json"))["rules"]:
            if rule["id"] == self._number:
                return int(rule["struck"])
        raise RuntimeError(f"rule {self._number} is not on any more, and this test did not end it")

    def remove(self) -> None:
        """Ends it, unless it has ended."""
        if self._struck is None:
            struck = self.struck()
            self._chaos._ask("remove", str(self._number))
            self._struck = struck

    def __enter__(self) -> Rule:
        return self

    def __exit__(self, kind: type[BaseException] | None, error: BaseException | None,
                 trace: TracebackType | None) -> None:
        self.remove()
