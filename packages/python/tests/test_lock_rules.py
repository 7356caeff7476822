"""Checks the rules against the table of cases that all of Grove's clients share."""

import json
from pathlib import Path
from typing import Any

import pytest

from grovekeeper._recipes import lock_rules as rules

FILE = Path(__file__).resolve().parents[2] / "recipes" / "src" / "lock-rules" / "cases.json"
if not FILE.parent.exists():
    pytest.skip("the cases exist only in Grove's repository", allow_module_level=True)
CASES = json.loads(FILE.read_text("utf-8"))


def check_refusal(refusal: str | None, case: Any) -> None:
    assert case["refusal"] in (refusal or "") if "refusal" in case else refusal is None


@pytest.mark.parametrize("case", CASES["tags"], ids=str)
def test_tags(case: Any) -> None:
    if "naming" in case:
        assert rules.lock_tag(case["kind"], case["naming"]) == case["tag"]
    else:
        assert (rules.semaphore_tag(case["permits"]) if "permits" in case else rules.INSTANCE_TAG) == case["tag"]


@pytest.mark.parametrize("case", CASES["names"], ids=lambda case: case["name"])
def test_names(case: Any) -> None:
    node = rules.parse_lock_node(case["name"])
    assert (node and {"kind": node.kind, "permits": node.permits, "sequence": node.sequence}) == case["node"]


@pytest.mark.parametrize("case", CASES["queues"], ids=lambda case: case["name"])
def test_queues(case: Any) -> None:
    nodes = {node.name: node for node in map(rules.parse_lock_node, case["children"]) if node}
    assert nodes.keys() == {expected["node"] for expected in case["queue"]}
    for expected in case["queue"]:
        position = rules.Position(nodes[expected["node"]], case["children"])
        assert (position.ahead, position.blocker and position.blocker.name) == (expected["ahead"], expected["blocker"])
        check_refusal(position.refusal, expected)


@pytest.mark.parametrize("case", CASES["foreignSemaphores"], ids=lambda case: case["name"])
def test_foreign_semaphores(case: Any) -> None:
    assert rules.foreign_semaphore_clues(case["children"]) == case["reads"]
    check_refusal(rules.foreign_semaphore_refusal(case.get("leases", []), case.get("hasKazooMutex", False)), case)
