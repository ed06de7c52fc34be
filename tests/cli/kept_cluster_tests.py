"""`quorate cluster up`: clusters in the background, and what becomes of them when others end."""
import os
import signal
import subprocess

from cli.support.kept_clusters import data_left, ended_at_last, environment, running, shell
from harness.wait import check, eventually


def test_a_cluster_for_a_script(fixture):
    """Its address is in the environment; it ends with the script, and leaves nothing."""
    out = shell(fixture, """
        set -e
        eval "$("$quorate" cluster up)"
        "$quorate" topic create t -p 3 > /dev/null
        echo hello | "$quorate" produce t --bootstrap-server "$BOOTSTRAP_SERVERS"
        "$quorate" consume t --from-beginning --exit-at-end
        "$quorate" cluster list""")
    check("hello" in out and out.count("127.0.0.1:") == 3, out)
    eventually(lambda: not running(fixture), "the cluster outlives its script")
    eventually(lambda: not data_left(fixture), "its files outlive it")


def test_a_script_can_log_in_to_the_newest_cluster(fixture):
    """Also if it could log in to another one before."""
    shell(fixture, 'export QUORATE_COMMAND_CONFIG=/of/an/older/cluster; '
                   'eval "$("$quorate" cluster up --secure --nodes 1)"; "$quorate" topic list')


def test_a_script_notices_that_no_cluster_is_up(fixture):
    """Nothing printed would be a success for eval; and no older proxy is left to break things."""
    shell(fixture, 'eval "$("$quorate" cluster up --nodes 0)"', code=1)
    out = shell(fixture, 'export QUORATE_CHAOS=http://127.0.0.1:1; '
                         'eval "$("$quorate" cluster up --nodes 1)"; echo "chaos: $QUORATE_CHAOS."')
    check("chaos: ." in out, out)


def test_a_cluster_ends_with_a_process_that_is_killed(fixture):
    """As a test runner that crashes."""
    with subprocess.Popen(["bash", "-c", '"$quorate" cluster up --nodes 1 -o json; read line'],
                          env=environment(fixture), stdin=subprocess.PIPE,
                          stdout=subprocess.PIPE, text=True) as owner:
        eventually(lambda: running(fixture), "no cluster")
        owner.send_signal(signal.SIGKILL)
        owner.wait()
        eventually(lambda: not running(fixture), "the cluster outlives its owner")


def test_what_a_killed_keeper_leaves_is_removed(fixture):
    """Its nodes die with it; the next call removes their files."""
    with ended_at_last(fixture):
        shell(fixture, '"$quorate" cluster up --nodes 1 --keep')
        [cluster] = running(fixture)
        os.kill(cluster["keeper"], signal.SIGKILL)
        eventually(lambda: not running(fixture), "a dead cluster is listed")
    check(not data_left(fixture), f"left: {data_left(fixture)}")


def test_clusters_side_by_side(fixture):
    """Each has ports of its own; those that are kept end when told, and --dir keeps the data."""
    kept = os.path.join(fixture.directory, "kept")
    one = os.path.join(fixture.directory, "one")
    with ended_at_last(fixture):
        shell(fixture, f"""
            set -e
            "$quorate" cluster up --nodes 1 --keep --dir {kept} > {one}
            "$quorate" cluster up --nodes 1 --keep
            . {one}
            "$quorate" topic create first""")
        clusters = running(fixture)
        check(len({cluster["bootstrap_servers"] for cluster in clusters}) == 2, f"{clusters}")
        refused = shell(fixture, f'"$quorate" cluster up --dir {kept} 2>&1', 1)
        check("runs here already" in refused, refused)
        shell(fixture, f'. {one} && "$quorate" cluster down')
        [left] = running(fixture)
        shell(fixture, f'"$quorate" cluster down {left["name"]}')
        check(not running(fixture), "still there")
        again = shell(fixture, f"""
            eval "$("$quorate" cluster up --dir {kept} --owner $$ 2>&1 | cat)"
            "$quorate" topic list""")
        check("first" in again, again)


def test_refusals_of_cluster_commands(fixture):
    """Each says what to do; none starts or ends anything."""
    for arguments, code, expected in (
            ("up --nodes 10", 2, "--nodes"),
            ("up --memory --dir x", 2, "excludes"),
            ("up --owner 2147483646", 1, "no process"),
            ("up --nodes 1 --dir /dev/null/x", 1, "/dev/null"),
            ("down", 2, "QUORATE_CLUSTER"),
            ("down nothing", 1, "nothing")):
        text = shell(fixture, f'"$quorate" cluster {arguments} 2>&1', code)
        check(expected in text, f"{arguments}: {text}")
    check(not running(fixture) and not data_left(fixture), f"left: {data_left(fixture)}")
