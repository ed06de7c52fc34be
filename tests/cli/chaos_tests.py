"""`quorate chaos`: stock clients meet the failures that were asked for, and nobody else does."""
import json
import pathlib
import urllib.error
import urllib.request

from cli.support.kept_clusters import chaos_cluster, ended_at_last, shell
from harness.wait import check, eventually


def rules(run):
    return json.loads(run('"$quorate" chaos list -o json'))["rules"]


def test_chaos_errors_reach_the_clients_they_are_for(fixture):
    """A producer repeats what was refused; what is read is what was written, once."""
    with chaos_cluster(fixture) as run:
        run('"$quorate" topic create orders -p 1; "$quorate" topic create payments -p 1')
        run(""""$quorate" chaos add 'produce topic=orders -> NOT_ENOUGH_REPLICAS x3' --for 1m""")
        run("for i in 1 2 3; do echo o$i; done | \"$quorate\" produce orders")
        run("echo p | \"$quorate\" produce payments")
        [rule] = rules(run)
        check(rule["struck"] == 3 and rule["spent"], f"{rule}")
        orders = run('"$quorate" consume orders --from-beginning --exit-at-end').split()
        check(orders == ["o1", "o2", "o3"], f"{orders}")


def test_chaos_hides_an_answer_and_nothing_doubles(fixture):
    """The connection ends after the broker took the records: the producer sends them again."""
    with chaos_cluster(fixture) as run:
        run('"$quorate" topic create orders -p 1')
        run(""""$quorate" chaos add 'produce topic=orders -> close after x2'""")
        run("for i in 1 2 3; do echo o$i; done | \"$quorate\" produce orders")
        check(rules(run)[0]["struck"] == 2, f"{rules(run)}")
        orders = run('"$quorate" consume orders --from-beginning --exit-at-end').split()
        check(orders == ["o1", "o2", "o3"], f"{orders}")


def test_chaos_readers_and_groups(fixture):
    """Errors, silence and half an answer delay a consumer, no more."""
    with chaos_cluster(fixture) as run:
        run('"$quorate" topic create orders -p 1; seq 100 | "$quorate" produce orders')
        run("""
            "$quorate" chaos add 'fetch topic=orders -> NOT_LEADER_OR_FOLLOWER x2'
            "$quorate" chaos add 'metadata -> LEADER_NOT_AVAILABLE x2'
            "$quorate" chaos add 'find-coordinator -> COORDINATOR_NOT_AVAILABLE once'
            "$quorate" chaos add 'fetch -> close once'""")
        read = run('"$quorate" consume orders --from-beginning --exit-at-end').split()
        check(read == [str(i) for i in range(1, 101)], f"{read}")
        check(rules(run)[0]["struck"] == 2, f"{rules(run)}")


def test_chaos_events(fixture):
    """Nodes die, stand still and come back; leaders move; what was written stays."""
    with chaos_cluster(fixture) as run:
        run('"$quorate" topic create orders -p 1; seq 10 | "$quorate" produce orders')
        moved = run('"$quorate" chaos do move-leader orders/0')
        check("took over from node" in moved, moved)
        run('"$quorate" chaos do kill leader:orders/0')
        run('"$quorate" chaos do restart controller')
        lost = run('"$quorate" chaos do lose-tail orders/0')
        check("crashed with unreplicated records" in lost, lost)
        run('seq 11 20 | "$quorate" produce orders')
        read = run('"$quorate" consume orders --from-beginning --exit-at-end').split()
        check(read == [str(i) for i in range(1, 21)], f"{read}")
        run('"$quorate" chaos do stop 2')
        eventually(lambda: "2" not in isr(run), "a stopped node is in sync")
        run('"$quorate" chaos do start 2')
        eventually(lambda: "2" in isr(run), "a started node is not in sync")
        fenced = run('"$quorate" chaos do fence tx-1')
        check("producer of tx-1 is fenced" in fenced, fenced)


def test_topics_and_groups_begin_while_a_node_is_down(fixture):
    """It gets its replicas all the same, and catches up."""
    with chaos_cluster(fixture) as run:
        run('"$quorate" chaos do stop 3')
        run('"$quorate" topic create late -p 3 -r 3; echo x | "$quorate" produce late')
        read = run('"$quorate" consume late --group first --from-beginning --exit-at-end')
        check(read.split() == ["x"], read)
        run('"$quorate" chaos do start 3')
        eventually(lambda: len(isr(run, "late")) == 3, "the third node does not follow")


def isr(run, name="orders"):
    topic = json.loads(run(f'"$quorate" topic describe {name} -o json'))["topics"][0]
    return [str(node) for node in topic["partitions"][0]["isr"]]


def test_chaos_clock_ages_what_is_there(fixture):
    """Retention takes what was written before the jump, and nothing else."""
    with chaos_cluster(fixture) as run:
        run('"$quorate" topic create orders -p 1 -c retention.ms=604800000')
        run('seq 5 | "$quorate" produce orders; "$quorate" chaos clock +7d')
        read = '"$quorate" consume orders --from-beginning --exit-at-end'
        eventually(lambda: not run(read).split(), "records of seven days ago are still there")
        run('echo new | "$quorate" produce orders; "$quorate" chaos clock +6d')
        check(run(read).split() == ["new"], "a record of six days ago is gone")


def test_chaos_disks_and_links(fixture):
    """A leader without space, or cut off from the others, is replaced."""
    with chaos_cluster(fixture) as run:
        run('"$quorate" topic create orders -p 1; seq 10 | "$quorate" produce orders')
        leader = leader_of(run)
        run(f'"$quorate" chaos do fill-disk {leader}; seq 11 20 | "$quorate" produce orders')
        check(leader_of(run) != leader, "a node without space leads")
        run(f'"$quorate" chaos do heal {leader}; "$quorate" chaos do slow-disk {leader}')
        eventually(lambda: leader in isr(run), "a healed node is not in sync")
        run(f'"$quorate" chaos do heal {leader}')
        leader = leader_of(run)
        run(f'"$quorate" chaos do isolate {leader}')
        # The node itself does not know better.
        others = run('echo $BOOTSTRAP_SERVERS').strip().split(",")
        del others[int(leader) - 1]
        eventually(lambda: leader_of(run, f"--bootstrap-server {others[0]}") != leader,
                   "an isolated node leads")
        run(f'"$quorate" chaos do heal {leader}')
        eventually(lambda: leader in isr(run), "a node that is back is not in sync")
        read = run('"$quorate" consume orders --from-beginning --exit-at-end').split()
        check(read == [str(i) for i in range(1, 21)], f"{read}")
        run('"$quorate" chaos do stop 1')
        refused = run('"$quorate" chaos do pause 2 2>&1', 1)
        check("--anyway" in refused, refused)


def test_chaos_run_judges_work(fixture):
    """A program that copies records does what it shall, whatever it is told to accept."""
    directory = pathlib.Path(fixture.directory)
    (directory / "plan").write_text("# Later\r\nclock +1d\r\n", encoding="utf-8-sig")
    (directory / "accept").write_text("stopped: it is told to\n")
    program = ('"$0" consume orders --group work --from-beginning --property print.key=true | '
               '"$0" produce invoices --property parse.key=true')
    verdict = json.loads(shell(fixture, f"""
        timeout 60 sh -c 'until grep -qs "No verdict yet.*<svg" page.html; do sleep 0.2; done
                          touch watched' >/dev/null &
        "$quorate" chaos run --nodes 1 --minutes 0.1 --plan plan --accept accept -o json \
          --input orders --results invoices+invoices.DLT --report page.html --junit junit.xml \
          -- bash -c '{program}' "$quorate" 2>said"""))
    check(not verdict["findings"] and verdict["records_written"] > 50, f"{verdict}")
    check("<td>Later</td>" in (directory / "page.html").read_text(), "the page lacks the jump")
    check((directory / "watched").exists(), "the page did not grow")
    check("(fault 1 of 1, 0:1" in (directory / "said").read_text(), "no word of how far it is")
    junit = (directory / "junit.xml").read_text()
    check('tests="12" failures="0" errors="0" skipped="6"' in junit, junit)


def leader_of(run, options=""):
    topic = json.loads(run(f'"$quorate" topic describe orders -o json {options}'))["topics"][0]
    return str(topic["partitions"][0]["leader"])


def test_chaos_refusals(fixture):
    """Each names what is wrong; a web page is not heard."""
    for arguments, code, expected in (
            ("add 'prodcue -> half'", 1, "--control"),
            ("add 'prodcue -> half' --control http://127.0.0.1:1", 3, "127.0.0.1:1"),
            ("run --nodes 1 -- /no/such/program", 1, "cannot be started"),
            ("run --attach -- true", 2, "--attach"),
            ("run --results done -- true", 2, "--input"),
            ("run --input orders --results done", 2, "after --"),
            ("run --input orders --results done+ -- true", 2, "a topic of its own"),
            ("run --plan /no/such/plan -- true", 1, "/no/such/plan"),
            ("do explode 1", 2, "explode")):
        text = shell(fixture, f'"$quorate" chaos {arguments} 2>&1', code)
        check(expected in text, f"{arguments}: {text}")
    with chaos_cluster(fixture, nodes=1) as run:
        for arguments, code, expected in (
                ("add 'prodcue -> half'", 1, "did you mean Produce"),
                ("add 'produce -> half' --for 25h", 1, "24h"),
                ("remove 7", 1, "no rule 7"),
                ("do kill 9", 1, "no node 9"),
                ("do move-leader nothing/0", 1, "UNKNOWN_TOPIC_OR_PARTITION")):
            text = run(f'"$quorate" chaos {arguments} 2>&1', code)
            check(expected in text, f"{arguments}: {text}")
        url = run("echo $QUORATE_CHAOS").strip()
        page = urllib.request.Request(url + "/v1/rules", headers={"Origin": "https://example.com"})
        try:
            urllib.request.urlopen(page, timeout=5)
            check(False, "a web page is heard")
        except urllib.error.HTTPError as error:
            check(error.code == 403, f"{error}")


def test_chaos_proxy_before_any_cluster(fixture):
    """The proxy of the command line stands before a cluster that somebody else started."""
    with ended_at_last(fixture):
        out = shell(fixture, """
            eval "$("$quorate" cluster up --nodes 1 --keep)"
            "$quorate" chaos proxy --bootstrap-server $BOOTSTRAP_SERVERS > proxy.env &
            proxy=$!
            until grep -q QUORATE_CHAOS proxy.env; do kill -0 $proxy || exit 1; done
            . ./proxy.env
            export QUORATE_BOOTSTRAP_SERVER=$BOOTSTRAP_SERVERS
            "$quorate" chaos add 'produce -> REQUEST_TIMED_OUT after once' >&2
            "$quorate" topic create t >&2; echo hello | "$quorate" produce t >&2
            "$quorate" consume t --from-beginning --exit-at-end
            "$quorate" chaos list
            "$quorate" chaos do kill 1 2>&1
            kill $proxy; wait $proxy && echo ended""")
        check(out.count("hello") == 1 and "spent" in out and "did not start" in out
              and "ended" in out, out)
