"""`quorate cluster init`: several machines form a cluster by the commands that it prints."""
import json
import pathlib
import re
import shlex
import shutil
import signal
import subprocess
import threading
import time

import pytest

from cli.support.machines import Machines
from harness.command import BINARY, quorate
from harness.ports import free_port
from harness.process import Server
from harness.wait import check, eventually

THREE = [f"--node={n}=host{n}" for n in (1, 2, 3)]


def files_in(directory):
    return {path: path.read_bytes() for path in directory.rglob("*") if path.is_file()}


def succeeds(done):
    return check(done.returncode == 0, done.stdout + done.stderr)


class Site:
    """The operator's machine, and those to which she copies the directories."""

    def __init__(self, directory):
        self.machines = Machines(directory)
        self.operator = self.machines[0]
        self.folder = self.operator.home / "prod"
        self.commands, self.info = {}, []

    def init(self, *options):
        done = self.operator.run("quorate", "cluster", "init", "prod", *options)
        check(done.returncode == 0, done.stderr)
        for line in map(str.strip, done.stdout.splitlines()):
            if line.startswith("quorate server"):
                number = int(line[-1])
                self.commands[number] = line
                shutil.copytree(self.folder / f"node-{number}",
                                self.machines[number].home / f"node-{number}")
            elif line.startswith("quorate cluster info"):
                self.info = shlex.split(line)
        return done

    def start(self, *numbers):
        for number in numbers:
            self.machines[number].start(self.commands[number])

    def replace_disk(self, number):
        """Runs the command with which the node refuses its empty disk."""
        machine = self.machines[number]
        refusal = machine.run(*shlex.split(self.commands[number], comments=True))
        assert refusal.returncode != 0, refusal.stderr
        succeeds(machine.run(*shlex.split(re.search("`(quorate format -t .*?)`",
                                                    refusal.stderr)[1])))

    def ask(self, *command):
        done = self.operator.run("quorate", *command, *self.info[-2:], "-o", "json",
                                 "--timeout-ms", "1000")
        check(done.returncode == 0, done.stdout + done.stderr)
        return json.loads(done.stdout)

    def voters(self):
        """Those that have fetched; a listed directory id may never have been used."""
        return {one["node_id"]: one["directory_id"]
                for one in self.ask("quorum", "status")["replicas"]
                if one["voter"] and one["log_end"] > 0}

    def wait_for(self, *numbers):
        def has_formed():
            brokers = {one["id"] for one in self.ask("cluster", "info")["brokers"]
                       if not one["fenced"]}
            return brokers == set(self.voters()) == set(numbers)
        eventually(has_formed, f"{numbers} are not the brokers and voters", 60, pause=0.05)


@pytest.fixture
def site(fixture):
    made = Site(fixture.directory)
    yield made
    made.machines.close()


class Load:
    """A stock client writes numbers until it is stopped; all of them have to be acknowledged."""

    def __init__(self, site):
        self.kcat = [*site.operator.inside, "kcat", "-F",
                     str(site.folder / "users/admin/librdkafka.properties"), "-t", "load"]
        self.process = subprocess.Popen(["setpriv", "--pdeathsig", "KILL", *self.kcat, "-P", "-E",
                                         "-X", "enable.idempotence=true"],
                                        stdin=subprocess.PIPE, text=True)
        self.count, self.stopping = 0, threading.Event()
        self.thread = threading.Thread(target=self.write, daemon=True)
        self.thread.start()

    def write(self):
        while not self.stopping.wait(0.002):
            print(f"{self.count:0200}", file=self.process.stdin, flush=True)
            self.count += 1

    def check_nothing_is_lost(self):
        self.stopping.set()
        self.thread.join()
        self.process.communicate(timeout=60)
        check(self.process.returncode == 0, "a record was not acknowledged")
        read = subprocess.run([*self.kcat, "-C", "-e", "-q"], check=True, text=True,
                              capture_output=True, timeout=60).stdout
        check(sorted(map(int, read.split())) == list(range(self.count)), "records are missing")
        check(self.count > 100, self.count)


@pytest.mark.root
@pytest.mark.quick_disk
def test_machines_form_grow_and_heal_a_secured_cluster(site):
    site.init(*THREE)
    site.start(3)
    eventually(lambda: "waiting for the other nodes" in site.machines[3].log(), "no notice")
    site.start(1, 2)
    started = time.monotonic()
    site.wait_for(1, 2, 3)
    print(f"formed {time.monotonic() - started:.1f} s after the last start")
    check(site.operator.run(*site.info).returncode == 0, "the printed command fails")
    stranger = site.operator.run("quorate", "topic", "list", "--bootstrap-server", "host1:9092",
                                 "--timeout-ms", "1000")
    check(stranger.returncode != 0, "a client without a certificate gets in")
    site.ask("topic", "create", "load", "-p", "6")
    load = Load(site)

    before = files_in(site.folder)
    check("even number" in site.init("--node=4=host4").stderr, "no warning of four voters")
    check(before.items() < files_in(site.folder).items(), "an existing file has changed")
    site.start(4)
    site.wait_for(1, 2, 3, 4)

    old = site.voters()[2]
    site.machines[2].kill()
    site.machines[2].wipe()
    site.start(2)
    eventually(lambda: site.voters().get(2, old) != old, "the wiped node does not vote again", 60)
    site.wait_for(1, 2, 3, 4)
    eventually(lambda: site.ask("why"), "the cluster does not heal", 60)
    load.check_nothing_is_lost()

    own = ["-c", "node-1/server.properties"]
    for command in (["ready", own[1]], ["quorum", "status", *own], ["why", *own],
                    ["quorum", "remove-voter", "--id", "4", "--dry-run", *own],
                    ["quorum", "remove-voter", "--id", "1", *own],
                    ["quorum", "add-voter", *own]):
        eventually(lambda words=command: succeeds(site.machines[1].run("quorate", *words)),
                   f"{command} fails with node certificates", 60)


@pytest.mark.root
@pytest.mark.slow
def test_a_replaced_voter_votes_again_when_its_disk_returns(site):
    site.init(*THREE, "--insecure")
    site.start(1, 2, 3)
    site.wait_for(1, 2, 3)
    machine, old = site.machines[1], site.voters()[1]
    machine.kill()
    unmounted = (machine.disk / "quorate").rename(machine.disk / "unmounted")
    site.replace_disk(1)
    site.start(1)
    eventually(lambda: site.voters().get(1, old) != old, "the empty disk does not vote", 60)
    machine.kill()
    machine.wipe()
    unmounted.rename(machine.disk / "quorate")
    site.start(1)
    eventually(lambda: site.voters().get(1) == old, "the returned disk does not vote", 60)


@pytest.mark.root
@pytest.mark.slow
def test_a_wiped_first_controller_does_not_keep_a_second_cluster(site):
    site.init(THREE[0], "--insecure")
    site.start(1)
    site.wait_for(1)
    site.init(*THREE[1:], "--insecure")
    site.start(2, 3)
    site.wait_for(1, 2, 3)
    site.ask("topic", "create", "kept", "-r", "3")
    for number in (1, 2, 3):
        site.machines[number].kill()
    first = site.machines[1]
    first.wipe()
    site.start(1)
    site.wait_for(1)
    site.start(2, 3)
    check(first.exits_with(1) and "earlier cluster still runs" in first.log(), first.log())
    site.start(1)
    check(first.exits_with(1), "it starts again")
    first.wipe()
    site.start(1)
    site.wait_for(1, 2, 3)
    site.ask("topic", "describe", "kept")


@pytest.mark.root
def test_the_only_first_controller_waits_for_the_others_on_a_replaced_disk(site):
    site.init(THREE[0], "--insecure")
    site.start(1)
    site.wait_for(1)
    site.init(*THREE[1:], "--insecure")
    site.start(2, 3)
    site.wait_for(1, 2, 3)
    site.ask("topic", "create", "kept", "-r", "3")
    for number in (1, 2, 3):
        site.machines[number].kill()
    shutil.rmtree(site.machines[1].disk / "quorate")
    site.replace_disk(1)
    earlier = len(site.machines[1].log())
    site.start(1)
    eventually(lambda: "observer in term 0" in site.machines[1].log()[earlier:],
               "it begins a new cluster")
    site.start(2, 3)
    site.wait_for(1, 2, 3)
    site.ask("topic", "describe", "kept")


@pytest.mark.root
@pytest.mark.slow
def test_a_restore_takes_the_first_voters_from_the_settings(site):
    site.init(THREE[0], "--insecure")
    site.start(1)
    site.wait_for(1)
    site.ask("topic", "create", "kept")
    machine = site.machines[1]
    succeeds(machine.run("quorate", "backup", "create", "backups",
                         "--bootstrap-server", "host1:9092"))
    machine.kill()
    machine.wipe()
    succeeds(machine.run("quorate", "format", "-c", "node-1/server.properties",
                         "--from", "backups", "--brokers", "1"))
    site.start(1)
    site.wait_for(1)
    site.ask("topic", "describe", "kept")


@pytest.mark.root
@pytest.mark.slow
def test_a_broker_at_a_new_address_gets_no_leadership_while_dns_may_be_stale(site):
    site.init(*THREE, "--insecure")
    site.start(1, 2, 3)
    site.wait_for(1, 2, 3)
    site.ask("topic", "create", "t", "--replica-assignment", "3:1:2")
    machine = site.machines[3]

    def restart(has_moved):
        machine.kill()
        site.start(3)
        started = time.monotonic()
        eventually(lambda: site.ask("topic", "describe", "t")["topics"][0]["partitions"][0][
            "leader"] != 3, "it keeps the leadership")
        if has_moved:
            eventually(lambda: "broker 3 has just started" in site.operator.run(
                "quorate", "upgrade", "check", "1", *site.info[-2:]).stdout, "node 1 may restart")
        eventually(lambda: site.ask("topic", "describe", "t")["topics"][0]["partitions"][0][
            "leader"] == 3, "it does not lead again", 90, pause=0.5)
        return time.monotonic() - started

    (machine.disk / "quorate/data/.addresses").write_text("10.91.0.99\n")
    assert restart(has_moved=True) > 35
    assert restart(has_moved=False) < 30


@pytest.mark.root
def test_a_wiped_machine_that_starts_first_does_not_take_its_old_id(site):
    site.init(*THREE, "--insecure")
    site.start(1, 2)
    eventually(lambda: site.ask("topic", "create", "kept", "-r", "2"), "two do not form a cluster")
    site.start(3)
    started = time.monotonic()
    site.wait_for(1, 2, 3)
    print(f"the late node votes after {time.monotonic() - started:.1f} s")
    old = site.voters()[1]
    for number in (1, 2, 3):
        site.machines[number].kill()
    site.machines[1].wipe()
    site.start(1)
    eventually(lambda: "waiting for the other nodes" in site.machines[1].log(), "no notice")
    site.start(2, 3)
    eventually(lambda: site.voters().get(1, old) != old, "it does not vote with a new id", 60)
    site.ask("topic", "describe", "kept")


@pytest.mark.root
def test_two_wiped_machines_wait_for_a_survivor_that_hangs(site):
    site.init(*THREE)
    site.start(1, 2, 3)
    site.wait_for(1, 2, 3)
    site.machines[4].start(f"quorate server {site.folder}/node-2/server.properties --format-new")
    site.machines[4].node.expected = {1}
    check(site.machines[4].node.wait(20) == 1, "a copy of node 2 starts")
    check("already runs as node 2" in site.machines[4].log(), site.machines[4].log())
    site.machines[3].node.send_signal(signal.SIGSTOP)
    for number in (1, 2):
        site.machines[number].kill()
        site.machines[number].wipe()
        (site.machines[number].home / "log").unlink()
    site.start(1, 2)
    for number in (1, 2):
        eventually(lambda n=number: "before formatting: host3" in site.machines[n].log(), "no wait")
    site.machines[3].node.send_signal(signal.SIGCONT)
    for number in (1, 2):
        eventually(lambda n=number: "already exists" in site.machines[n].log(), "a new cluster")


@pytest.mark.root
def test_the_first_node_of_a_grown_cluster_does_not_begin_another(site):
    site.init("--node=1=host1", "--insecure")
    site.start(1)
    site.wait_for(1)
    site.init(*THREE)
    site.start(2, 3)
    site.wait_for(1, 2, 3)
    old = site.voters()[1]
    site.machines[1].kill()
    site.machines[1].wipe()
    site.start(1)
    eventually(lambda: "already exists" in site.machines[1].log(), "it begins a new cluster")
    eventually(lambda: site.voters().get(1, old) != old, "it does not vote with a new id", 60)


def test_dedicated_controllers_racks_and_ports_on_one_machine(fixture):
    folder = pathlib.Path(fixture.directory, "with blank")
    ports = [free_port((0, 10000)) for _ in range(3)]
    code, _, err = quorate("cluster", "init", str(folder), f"--controller=0=localhost:{ports[0]}",
                           f"--broker=1=localhost:{ports[1]}", f"--broker=2=localhost:{ports[2]}",
                           "--rack=1=a", "--rack=2=b", "--data-dir=data", "--user=shop")
    check(code == 0, err)
    for node in folder.glob("node-*"):
        for authority in (folder / "authority").glob("*.key"):
            check(all(authority.read_bytes() not in text for text in files_in(node).values()),
                  f"{node} has a CA's key")
        settings = (node / "server.properties").read_text()
        check(("quorate.initial.brokers=2" in settings) == (node.name == "node-0"), settings)
        Server([BINARY, "server", node / "server.properties", "--format-new"], f"{node}.log")
    for node in folder.glob("node-?"):
        eventually(lambda node=node: quorate("ready", str(node / "server.properties")), "not ready")
    admin, shop = (["--command-config", str(folder / f"users/{name}/client.properties")]
                   for name in ("admin", "shop"))
    check(quorate("topic", "create", "t", *admin), "admin may not create a topic")
    check(not quorate("topic", "create", "u", *shop), "a user needs no ACL")
    brokers = json.loads(quorate("cluster", "info", "-o", "json", *admin)[1])["brokers"]
    check([one["rack"] for one in brokers] == ["a", "b"], brokers)


@pytest.mark.parametrize(("options", "cause"), [
    (["--node=1=a", "--node=1=b"], "node 1 appears twice"),
    (["--node=1=a", "--broker=2=A"], "both use the address"),
    (["--node=1=a:9092", "--node=2=a:9192", "--data-dir=/d"], "{id}"),
    (["--node=1=a,2=b"], "repeat the option"),
    (["--node=1=0.0.0.0"], "ID=HOST"),
    (["--node=1=10.0.0.333", "--insecure"], "ID=HOST"),
    (["--node=1=a", "--node=2=b", "--user=" + "u" * 100], "nothing written"),
    (["--broker=1=a"], "a broker and a controller"),
    (["--node=1=a", "--rack=2=x"], "--rack"),
    (["--node=1=a", "--user=a/b"], "user's name"),
    (["--node=1=a", "--cluster-id=a b"], "no cluster id")])
def test_bad_input_writes_nothing(tmp_path, options, cause):
    code, _, err = quorate("cluster", "init", str(tmp_path / "c"), *options)
    check(code == 2 and cause in err, err)
    check(not (tmp_path / "c").exists(), "something was written")


def test_directories_of_another_cluster_are_refused(fixture):
    node = fixture.node(extra=[])
    node.write_config(["quorate.cluster.id=other"])
    code, _, err = quorate("server", node.config, "--format-new")
    check(code != 0 and "not to other" in err, err)
