"""The delegation tokens and quotas that the referee's requests are about.

`$token` is the name of a user who owns one token, `$token.principal` that user as ACLs name it, and
`$token.id` and `$token.hmac` belong to the token. A case asks for the quotas by `with $quotas`.
"""
from __future__ import annotations

import time
from typing import TYPE_CHECKING

from compat.referee_ask import connect
from harness.kafka import Client, quota_entry
from harness.wait import eventually

if TYPE_CHECKING:
    from compat.referee_states import World

SUPER_USER = "root"  # Requests all tokens, and sends the cases that are marked `authenticated`.
TOKENS = {
    "token": "which the super user may renew",
    "foreign": "without renewers",
    "lapsed": "expired, but still stored",
    "removed": "removed by ExpireDelegationToken",
}
QUOTAS = "quotas"
_ENTRIES = [
    quota_entry({"user": "alice"}, producer_byte_rate=1024, request_percentage=12.5),
    quota_entry({"user": "alice", "client-id": "app"}, consumer_byte_rate=2048),
    quota_entry({"user": "alice", "client-id": None}, controller_mutation_rate=0.5),
    quota_entry({"user": None, "client-id": "app"}, producer_byte_rate=1),
    quota_entry({"client-id": "app"}, producer_byte_rate=2),
    quota_entry({"ip": "127.0.0.9"}, connection_creation_rate=3),
]


def build_quotas(world: World) -> None:
    if world.named(QUOTAS):
        with Client(world.address) as client:
            client.call("AlterClientQuotas", 1, {"Entries": _ENTRIES})
            eventually(lambda: len(
                client.call("DescribeClientQuotas", 1, {})["Entries"]) == len(_ENTRIES),
                       "the quotas", 60)


def build_tokens(world: World, address: str, password: str) -> None:
    """`address` is a listener with SASL, because tokens need an authenticated requester."""
    owners = [name for state in TOKENS for name in world.named(state)]
    if not owners:
        return
    with connect(address, (SUPER_USER, password)) as client:
        def stored() -> dict[str, int]:
            tokens = client.call("DescribeDelegationToken", 3, {"Owners": None})["Tokens"]
            return {token["PrincipalName"]: token["ExpiryTimestamp"] for token in tokens}

        def settled() -> bool:
            expiries = stored()
            return expiries.keys().isdisjoint(world.named("removed")) and all(
                expiries.get(name, 0) + 1 < time.time() * 1000 for name in world.named("lapsed"))
        for name in owners:
            _create_token(world, client, name)
        eventually(lambda: stored().keys() >= set(owners), "the tokens", 60)
        for state, period in (("lapsed", 0), ("removed", -1)):
            for name in world.named(state):
                client.call("ExpireDelegationToken", 2, {"Hmac": world.facts[f"{name}.hmac"],
                                                         "ExpiryTimePeriodMs": period})
        eventually(settled, "the tokens' expiry", 60)


def _create_token(world: World, client: Client, owner: str) -> None:
    scope, state = world.owners[owner]
    renewer = {"PrincipalType": "User", "PrincipalName": SUPER_USER}
    token = client.call("CreateDelegationToken", 3, {
        "OwnerPrincipalType": "User", "OwnerPrincipalName": owner,
        "Renewers": [] if state == "foreign" else [renewer]})
    if token["ErrorCode"]:
        raise ValueError(f"cannot create a token: {token}")
    world.facts |= {f"{owner}.id": token["TokenId"], f"{owner}.hmac": token["Hmac"],
                    f"{owner}.principal": f"User:{owner}"}
    world.owners[token["TokenId"]] = scope, f"{state}.id"
