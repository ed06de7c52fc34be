"""The referee's own rules: what is written can be read back, and what differs is seen."""
import collections
import unittest

from compat import referee
from compat.referee_cases import Case, lines_for, parsed, spans, versions_in
from compat.referee_explained import served
from compat.referee_meaning import common, differences
from compat.referee_rights import NONE, Rule, rights_cases, rules_for
from harness.command import BINARY

VALID = {"Topics": [{"Name": "$full", "Partitions": [{"Offset": 5}]}]}
OTHER = {"Topics": [{"Name": "$empty", "Partitions": [{"ErrorCode": 3}]}], "ErrorMessage": None}


class Files(unittest.TestCase):
    """Answers as text."""

    def test_what_is_written_is_read(self) -> None:
        answers = {(1, "", ""): VALID, (2, "", ""): VALID, (4, "", ""): OTHER,
                   (1, "A", "null"): OTHER, (2, "A", "null"): OTHER, (2, "A", "-1"): VALID,
                   (4, "", "request2"): VALID, (4, "A.B[0]", "empty"): "closed"}
        self.assertEqual(dict(parsed(lines_for(answers))), answers)

    def test_versions(self) -> None:
        for text in ("v0-3,5,7-8", "v4"):
            self.assertEqual(spans(versions_in(text)), text)


class Meaning(unittest.TestCase):
    """What counts as a difference."""

    def found(self, kafka: object, ours: object) -> list[str]:
        return [field for field, _, _ in differences(kafka, ours)]

    def test_the_same_is_no_difference(self) -> None:
        self.assertEqual(self.found(VALID, VALID), [])

    def test_lists_go_by_key(self) -> None:
        one, two = {"Name": "a", "X": 1}, {"Name": "b", "X": 2}
        self.assertEqual(self.found({"T": [one, two]}, {"T": [two, one]}), [])
        self.assertEqual(self.found({"T": [one, two]}, {"T": [one]}), ["T(b)"])
        self.assertEqual(self.found({"T": [one]}, {"T": [{"Name": "a", "X": 3}]}), ["T(a).X"])

    def test_null_empty_and_the_default_differ(self) -> None:
        for kafka, ours in ((None, ""), (None, []), (0, False), (0, None), ("default", None)):
            self.assertEqual(self.found({"X": kafka}, {"X": ours}), ["X"], (kafka, ours))
        self.assertEqual(self.found({"X": None}, {}), ["X"])
        self.assertEqual(self.found({"X": "~text"}, {}), ["X"])

    def test_an_error_explains_what_stands_beside_it(self) -> None:
        self.assertEqual(self.found({"ErrorCode": 3, "X": 1}, {"X": 2}), ["ErrorCode"])

    def test_noise_is_what_differs_between_recordings(self) -> None:
        kept = common({"X": 7, "Y": "a", "Z": 1, "L": 0}, {"X": 9, "Y": "b", "Z": 1, "L": 4})
        self.assertEqual(kept, {"X": "~number", "Y": "~text", "Z": 1, "L": "~"})
        self.assertEqual(self.found(kept, {"X": 8, "Y": "c", "Z": 1, "L": 2}), [])
        self.assertEqual(self.found(kept, {"X": -1, "Y": "", "Z": 2, "L": 2}), ["X", "Y", "Z"])


class Rights(unittest.TestCase):
    """Users, and the requests in rights/."""

    def setUp(self) -> None:
        self.cases = rights_cases([Case(of.name) for of in served().values()])

    def test_each_user_sends_one_request(self) -> None:
        """He would have the rights for both else."""
        names = collections.Counter(user.name for case in self.cases for user in case.users())
        self.assertEqual([name for name, times in names.items() if times > 1], [])

    def test_who_lacks_a_right_gets_another_answer(self) -> None:
        for case in self.cases:
            for right in (f"{of.operation} {of.symbol}" for of in case.rights):
                self.assertTrue(any(
                    answer != case.answers[version, "", ""]
                    for (version, changed, way), answer in case.answers.items()
                    if (changed, way) == (right, NONE)), f"{case.name} does not need {right}")

    def test_the_others_imply_nothing(self) -> None:
        """Who may read a topic may describe it, but who may create it may not."""
        of = {rule.operation for rule in rules_for(Rule("Describe", "$full"), "others")}
        self.assertIn("Create", of)
        self.assertEqual(of & {"All", "Describe", "Read", "Write", "Delete", "Alter"}, set())


def test_responses_mean_what_kafkas_do():
    assert referee.main(["--quorate", BINARY]) == 0
