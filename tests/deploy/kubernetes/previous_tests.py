"""A release of the previous chart and image upgrades in place."""
import pytest

from deploy.kubernetes.load import load
from harness import previous_release
from harness.kubernetes import cluster
from harness.previous_release import VERSION_0_2
from harness.wait import eventually

pytestmark = pytest.mark.previous_release


@pytest.fixture
def old(release):
    """Returns a function that installs it, and then has the release use the new image."""
    def install(commit, **values):
        cluster.load_image(previous_release.file("*-image.tar", commit), f"quorate:{commit}")
        image = release.values["image"]
        done = release.attempt(chart=previous_release.file("chart", commit), image={"tag": commit},
                               **values)
        assert done.returncode == 0, done.stderr
        release.values["image"] = image
        return done.stdout
    return install


def test_the_last_release_upgrades_and_rolls_back(release, old):
    old(previous_release.COMMIT, brokers=1)
    release.await_ready()
    with load(release):
        release.change()
        release.roll_back(1)


def test_it_upgrades_rolls_back_and_scales_once_it_is_converted(release, old):
    old(VERSION_0_2, brokers=1, settings={"log.retention.ms": "604800000", "an.unknown.key": 1})
    release.await_ready()
    with load(release, with_java=True):
        assert "image.tag" in release.refusal(image={"tag": VERSION_0_2})
        assert "quorum.convert" in release.refusal(nodes=5)
        release.change()
        upgraded = release.values
        release.roll_back(1)  # Helm counts the refused revisions too.
        release.values = upgraded
        release.change("--reuse-values")

        # An empty volume gets the old cluster id.
        release.kubectl("delete", "pvc", "data-quorate-0", "--wait=false")
        release.kubectl("delete", "pod", "quorate-0")
        release.await_ready()
        assert release.cluster_id() == "quorate"

        # Without the hooks, the server itself keeps the new pods from voting.
        assert release.attempt("--no-hooks", nodes=5).returncode == 0
        eventually(lambda: "a static quorum cannot change" in release.kubectl("logs", "quorate-4"),
                   "the new node is not rejected", 90)
        release.kubectl("delete", "pod", "quorate-2")
        eventually(lambda: "do not vote" in release.kubectl("logs", "quorate-2"), "no warning", 90)
        assert release.voters() == {0, 1, 2}
        release.change(nodes=3)

        release.change(quorum={"convert": True}, nodes=5)
        eventually(lambda: release.voters() == set(range(5)), "the new nodes do not vote", 60)
        assert release.cluster_id(pod="quorate-4") == "quorate"


def test_its_secret_keeps_working_and_restarts_outlast_the_dns_cache(release, old, tmp_path):
    notes = old(VERSION_0_2, security={"secret": "keys"})
    commands = notes[notes.index("  quorate security init"):notes.index("Keep the folder")]
    (tmp_path / "quorate").symlink_to(previous_release.file("quorate", VERSION_0_2))
    cluster.run("bash", "-ec", f"cd {tmp_path}; PATH=$PWD:$PATH\n{commands}")
    release.await_ready()
    release.bootstrap = f"quorate.{release.namespace}.svc:9092"
    with load(release, settings=release.admin_settings()) as clients:
        release.change()
        with clients.gaps() as gaps:
            release.change(settings={"num.partitions": 2})
    print(gaps)
    assert gaps["librdkafka"] <= 3
