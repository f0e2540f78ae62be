"""A watch notes events that do not go forward; no server is asked."""
import os
import sys
import unittest

sys.path.insert(0, os.path.dirname(os.path.abspath(__file__)))
from watch import Watch  # noqa: E402


def out_of_order(*events):
    watch = Watch(None, "/pods", "", lambda *_: None)
    watch.version = 10
    for kind, version in events:
        watch._take({"type": kind, "object": {"metadata": {"name": "a", "resourceVersion": str(version)}}})
    return watch.out_of_order


class Judge(unittest.TestCase):
    def test_every_event(self):
        self.assertFalse(out_of_order(("MODIFIED", 11), ("BOOKMARK", 11), ("ADDED", 13)))

    def test_an_event_twice_and_a_step_back(self):
        for version in (11, 10):
            self.assertEqual(out_of_order(("MODIFIED", 11), ("MODIFIED", version)), [(11, version)])

    def test_a_bookmark_ahead_of_an_event(self):
        self.assertEqual(out_of_order(("BOOKMARK", 15), ("MODIFIED", 14)), [(15, 14)])


if __name__ == "__main__":
    unittest.main()
