"""Runs the examples of the guide. An example's `# prints:` comments are its expected output."""

from __future__ import annotations

import re
from pathlib import Path
from typing import Any

import pytest

import grovekeeper
from grovekeeper.testing import Replica

GUIDE = Path(__file__).resolve().parents[3] / "docs" / "guides" / "python.md"
SERVICE, *EXAMPLES = re.findall(r"^```python\n(.*?)^```", GUIDE.read_text("utf-8"), re.DOTALL | re.MULTILINE)


@pytest.fixture(autouse=True)
def environment(grove_replica: Replica, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("GROVE_ENDPOINTS", ",".join(grove_replica.endpoints))


def test_the_service_runs_and_has_at_most_35_lines(
    client: grovekeeper.Client, capsys: pytest.CaptureFixture[str]
) -> None:
    client.put("/config/greeting", "hi", parents=True)
    exec(SERVICE, {})
    assert re.fullmatch(r"hi \['.+'\]\njob 1 has fencing token \d+\n", capsys.readouterr().out)
    assert len(SERVICE.splitlines()) <= 35


@pytest.mark.parametrize("example", EXAMPLES, ids=range(len(EXAMPLES)))
def test_example(example: str, client: grovekeeper.Client, capsys: pytest.CaptureFixture[str]) -> None:
    names: dict[str, Any] = {"grovekeeper": grovekeeper, "client": client}
    exec(example, names)
    for test in [value for name, value in names.items() if name.startswith("test_")]:
        test(client)
    assert capsys.readouterr().out.splitlines() == re.findall(r"# prints: (.*)", example)
