"""The schema registry accepts and rejects the right changes of Avro, Protobuf and JSON schemas."""
import collections
import json
import tomllib
import urllib.error
import urllib.request
import uuid
from pathlib import Path

import pytest

from compat import avro_pairs
from compat.avro_verdicts import java_verdicts

_CASES = Path(__file__).with_name("registry_cases")
_AVRO_PAIRS = 2000


class Subject:
    """A new subject whose first version is `old`."""

    def __init__(self, registry_url, schema_type, old):
        self._url, self._type, self._name = registry_url, schema_type, f"evolution-{uuid.uuid4()}"
        status, body = self.register(old)
        assert status == 200, f"{body}: {old}"

    def _call(self, method, path, body=None):
        request = urllib.request.Request(
            self._url + path, body and json.dumps(body).encode(), method=method,
            headers={"Content-Type": "application/vnd.schemaregistry.v1+json"})
        try:
            with urllib.request.urlopen(request, timeout=60) as response:
                return response.status, json.load(response)
        except urllib.error.HTTPError as error:
            with error:
                return error.code, json.load(error)

    def register(self, schema):
        return self._call("POST", f"/subjects/{self._name}/versions",
                          {"schemaType": self._type, "schema": schema})

    def stored_text(self):
        return self._call("GET", f"/subjects/{self._name}/versions/1")[1]["schema"]

    def accepts(self, new, level):
        """Sets the compatibility level, and tests `new` without registering it."""
        status, body = self._call("PUT", f"/config/{self._name}", {"compatibility": level})
        assert status == 200, body
        status, body = self._call("POST", f"/compatibility/subjects/{self._name}/versions/latest",
                                  {"schemaType": self._type, "schema": new})
        assert status == 200, f"{body}: {new}"
        return body["is_compatible"]


@pytest.mark.parametrize("schema_type", ["JSON", "PROTOBUF"])
def test_cases_get_their_verdicts(registry_url, schema_type):
    cases = tomllib.loads((_CASES / f"{schema_type.lower()}.toml").read_text())["case"]
    assert len({case["name"] for case in cases}) == len(cases) >= 60
    wrong = []
    for case in cases:
        subject = Subject(registry_url, schema_type, case["old"])
        is_full = case["backward"] and case["forward"]
        for level, expected in [("BACKWARD", case["backward"]), ("FORWARD", case["forward"]),
                                ("FULL", is_full)]:
            if subject.accepts(case["new"], level) != expected:
                wrong.append(f"{case['name']}: {level} should be {expected}")
        status, body = subject.register(case["new"])
        if status != (200 if is_full else 409):
            wrong.append(f"{case['name']}: registering under FULL gave {status} {body}")
    assert not wrong, "\n".join(wrong)


@pytest.mark.slow
def test_avro_pairs_get_the_verdicts_of_java(registry_url):
    pairs = [avro_pairs.pair(seed) for seed in range(_AVRO_PAIRS)]
    verdicts = java_verdicts(pairs)
    mix = collections.Counter((verdict.backward, verdict.forward) for verdict in verdicts)
    assert len(mix) == 4 and min(mix.values()) >= _AVRO_PAIRS // 20, mix
    wrong = []
    for seed, ((old, new), java) in enumerate(zip(pairs, verdicts, strict=True)):
        subject = Subject(registry_url, "AVRO", old)
        for level, expected in [("BACKWARD", java.backward), ("FORWARD", java.forward)]:
            if subject.accepts(new, level) != expected:
                wrong.append(f"avro_pairs.pair({seed}): {level} should be {expected}\n{old}\n{new}")
        if (stored := subject.stored_text()) != java.old_as_printed:
            wrong.append(f"avro_pairs.pair({seed}): stored\n{stored}\nbut Java prints\n"
                         f"{java.old_as_printed}")
    assert not wrong, f"{len(wrong)} differences, the first ones:\n" + "\n".join(wrong[:5])
