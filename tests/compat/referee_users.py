"""A server with an authoriser, and the users of referee_rights.py, who log in and ask it."""
import collections
import concurrent.futures
import secrets
import time
from typing import Any

from compat.referee_ask import CLOSED, Question, ask
from compat.referee_cases import Key
from compat.referee_meaning import Reader
from compat.referee_new_groups import is_for_new_groups
from compat.referee_rights import RightsCase, User, brief
from compat.referee_security import SUPER_USER, build_tokens
from compat.referee_shapes import restricted
from compat.referee_states import Scope, World
from harness.cluster import Cluster
from harness.kafka import api
from harness.ports import free_ports
from harness.wait import eventually

PLAIN = "org.apache.kafka.common.security.plain.PlainLoginModule"
AT_ONCE = 4  # Users.
ACLS_AT_ONCE = 1000


class Door:
    """A second listener of a cluster of one node, where users log in. Who comes in by the first
    one may do everything."""

    def __init__(self, cluster: Cluster, names: list[str]) -> None:
        """`names`: the users. The cluster has yet to be started."""
        (node,) = cluster.nodes  # Nobody listens yet on its own ports.
        self.port = next(port for port in free_ports(3)
                         if port not in (node.port, node.controller_port))
        self.address = f"127.0.0.1:{self.port}"
        self.password = secrets.token_hex()  # Nobody's but this run's.
        listeners = f"PLAINTEXT://{node.address},SASL_PLAINTEXT://{self.address}"
        users = " ".join(f'user_{name}="{self.password}"' for name in [SUPER_USER, *names])
        cluster.extra |= {
            "listeners": f"{listeners},CONTROLLER://127.0.0.1:{node.controller_port}",
            "advertised.listeners": listeners,
            "listener.security.protocol.map":
                "PLAINTEXT:PLAINTEXT,SASL_PLAINTEXT:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT",
            "sasl.enabled.mechanisms": "PLAIN",
            "listener.name.sasl_plaintext.plain.sasl.jaas.config": f"{PLAIN} required {users};",
            "authorizer.class.name": "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
            "super.users": f"User:ANONYMOUS;User:{SUPER_USER}",
            "delegation.token.secret.key": secrets.token_hex(),
            "connections.max.reauth.ms": 3600000,  # Else nobody can log in anew at Apache Kafka.
            "transaction.state.log.num.partitions": 1,  # Who may see all topics sees all of them.
        }


class Asked:
    """What one user asks: his request in each version, each about a scope of its own."""

    def __init__(self, case: RightsCase, user: User, versions: tuple[int, int]) -> None:
        self.case, self.user = case, user
        of = api(case.api)
        first, last = max(versions[0], of.versions[0]), min(versions[1], of.versions[1])
        self.requests = {
            version: restricted(of.messages[0], version, case.requests[0])
            for version in range(first, last + 1) if version in (case.versions or {version})}

    def scope(self, version: int) -> Scope:
        return (self.case.name, self.user.name, str(version))


def give_rights(world: World, asked: list[Asked]) -> None:
    """Makes the ACLs of all users, and waits until they count."""
    acls = {}
    for one in asked:
        for version in one.requests:
            for rule in one.user.rules:
                name = ("kafka-cluster" if rule.symbol == "cluster"
                        else world.real(one.scope(version), rule.symbol))
                acl = rule.acl(name, one.user.name)
                acls[tuple(acl.values())] = acl
    wanted = list(acls.values())
    if not wanted:
        return
    for answer in world.each("CreateAcls", 3, [
            {"Creations": wanted[i:i + ACLS_AT_ONCE]}
            for i in range(0, len(wanted), ACLS_AT_ONCE)]):
        wrong = [result for result in answer["Results"] if result["ErrorCode"]]
        if wrong:
            raise ValueError(f"an ACL is refused: {wrong[0]}")
    last = wanted[-1]["Principal"]

    def has_last() -> bool:  # A broker learns of them in their order.
        (answer,) = world.each("DescribeAcls", 3, [{
            "ResourceTypeFilter": 1, "ResourceNameFilter": None, "PatternTypeFilter": 1,
            "PrincipalFilter": last, "HostFilter": None, "Operation": 1, "PermissionType": 1}])
        return sum(len(of["Acls"]) for of in answer["Resources"]) == sum(
            acl["Principal"] == last for acl in wanted)
    eventually(has_last, "the ACLs do not arrive", 60)


def answers_to(world: World, door: Door, one: Asked) -> dict[Key, Any]:
    """Logs one user in, who asks all that he has to ask."""
    questions = {version: Question(one.case.api, version, world.real(one.scope(version), request))
                 for version, request in one.requests.items()}
    closing = {id(question) for version, question in questions.items()
               if one.case.answers.get(one.user.key(version)) == CLOSED}
    ask(door.address, list(questions.values()), connections=1, alone=closing,
        login=(one.user.name, door.password))
    return {one.user.key(version): brief(Reader(world, one.scope(version)).meaning(question))
            for version, question in questions.items()}


def answers_to_users(cluster: Cluster, door: Door, cases: list[RightsCase],
                     versions: dict[int, tuple[int, int]]) -> dict[str, dict[Key, Any]]:
    """Asks a running cluster for all that the cases hold, as each user; by the cases' names."""
    started = time.monotonic()
    world = World(cluster, {case.name for case in cases if case.changes},
                  is_for_new_groups(cases[0].api))
    world.ports.add(door.port)
    asked = [Asked(case, user, versions.get(api(case.api).key, (0, -1)))
             for case in sorted(cases, key=lambda case: (case.last, case.changes))
             for user in case.users()]
    for one in asked:
        for version, request in one.requests.items():
            world.need(one.scope(version), [request, *(r.symbol for r in one.case.rights)])
    for case in cases:
        world.need((case.name,), case.needs)
    world.build()
    build_tokens(world, door.address, door.password)
    give_rights(world, asked)
    print(f"{cluster.name}: {len(world.names)} topics and groups, and {len(asked)} users after "
          f"{time.monotonic() - started:.1f} s", flush=True)
    out: dict[str, dict[Key, Any]] = collections.defaultdict(dict)
    with concurrent.futures.ThreadPoolExecutor(AT_ONCE) as pool:
        for one, answers in zip(asked, pool.map(lambda one: answers_to(world, door, one), asked),
                                strict=True):
            out[one.case.name] |= answers
    print(f"{cluster.name}: {sum(map(len, out.values()))} answers to users after "
          f"{time.monotonic() - started:.1f} s", flush=True)
    return out
