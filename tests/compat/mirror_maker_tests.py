"""The MirrorMaker recipes of docs/migration.md, with only their addresses replaced."""
import re
import subprocess

import confluent_kafka as kafka
import pytest

from harness.command import BINARY, ROOT, quorate
from harness.installer import CACHE, cached, online, program
from harness.quorate_peer import QuorateCluster
from harness.toolchains import Java
from harness.wait import eventually

pytestmark = pytest.mark.slow
RECIPES = re.findall(r"```properties\n(.*?)```", (ROOT / "docs/migration.md").read_text(), re.S)


def mirror_maker(recipe):
    """Its jars stay off the usual class path, where Kafka Connect would load them as plugins."""
    def download(directory):
        for name in "connect-mirror", "connect-mirror-client":
            online(program("mvn"), "-q", "-B", f"-Dmaven.repo.local={CACHE / 'maven'}",
                   "dependency:copy", f"-Dartifact=org.apache.kafka:{name}:{Java.version}",
                   f"-DoutputDirectory={directory}", cwd=directory)
    jars = cached(f"mirror-maker-{Java.version}", download)
    return [program("java"), *Java.tool_flags, "-cp", f"{Java.find().class_path}:{jars}/*",
            "org.apache.kafka.connect.mirror.MirrorMaker", recipe]


@pytest.mark.parametrize("fails_back", [False, True])
def test_a_recipe_copies_no_aborted_record(tmp_path, fails_back):
    with QuorateCluster(BINARY, 3) as old, QuorateCluster(BINARY, 3) as new:
        source, target = (new, old) if fails_back else (old, new)
        recipe = tmp_path / "recipe.properties"
        recipe.write_text(re.sub("host1:9092.*", new.bootstrap,
                                 RECIPES[fails_back].replace("kafka1:9092", old.bootstrap)))
        assert quorate("topic", "create", "pay", "--bootstrap-server", source.bootstrap)[0] == 0
        producer = kafka.Producer({"bootstrap.servers": source.bootstrap, "transactional.id": "t"})
        producer.init_transactions(60)
        copied = []

        def has_copied():
            for value, end in (("aborted", producer.abort_transaction),
                               ("committed", producer.commit_transaction)):
                producer.begin_transaction()
                producer.produce("pay", value)
                producer.flush(30)
                end(30)
            copied[:] = quorate("consume", "pay", "--from-beginning", "-e", "--bootstrap-server",
                                target.bootstrap)[1].split()
            return copied.count("committed") > 1

        with subprocess.Popen(mirror_maker(recipe)) as mirror:
            try:
                eventually(has_copied, "nothing is copied", 240, pause=1)
            finally:
                mirror.kill()
        assert set(copied) == {"committed"}
