"""`quorate why` does not wait for a server that accepts connections and never responds."""
import json
import socket

from harness.command import quorate


def why_at_silent_server(*flags):
    with socket.create_server(("127.0.0.1", 0)) as server:
        return quorate("why", *flags, "-o", "json", "--timeout-ms", "500",
                       "--bootstrap-server", f"127.0.0.1:{server.getsockname()[1]}")


def test_the_controllers_narrow_down_the_cause(fixture):
    node = fixture.node().start()
    for flags, advice in ((), "why -c"), (("-c", node.config), "check its process"):
        code, out, err = why_at_silent_server(*flags)
        assert code == 4, out + err
        [finding] = json.loads(out)["findings"]
        assert finding["kind"] == "server-unresponsive" and advice in finding["next"], finding
        assert ("no active controller" in finding["because"]) == (not flags), finding


def test_controllers_that_are_down_are_named(fixture):
    node = fixture.node().start()
    node.process.kill()
    node.process.wait()
    code, _, err = why_at_silent_server("-c", node.config)
    assert code == 3 and "controllers not asked" in err, err
