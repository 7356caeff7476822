"""Runs the examples of the guide. An example's `# prints:` comments are its expected output."""

import importlib.util
import re
import subprocess
import sys
from pathlib import Path
from typing import Any

import pytest

import grovekeeper
from grovekeeper.testing import Replica

GUIDE = Path(__file__).resolve().parents[3] / "docs" / "guides" / "python.md"
EXAMPLES = re.findall(r"^```python\n(.*?)^```", GUIDE.read_text("utf-8"), re.DOTALL | re.MULTILINE)
SECURE = EXAMPLES.pop(1)  # The second example needs a secure cluster, so only its types are checked.
SERVICE = EXAMPLES.pop(1)  # The third example is the complete service, whose output varies.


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


MULTI_RESULTS = """
created, node, names = client.multi([op.create("/a"), op.get("/a"), op.children("/")])
print(created.path, node.text, names[0], client.pipeline.multi([op.set("/a", "")]).result()[0].stat.version)
print(client.multi_read([op.get("/a"), op.exists("/a")])[0].json())


async def read(client: grovekeeper.aio.Client) -> None:
    print((await client.multi([op.get("/a"), op.delete("/a")]))[0].text)
"""


@pytest.mark.parametrize("checker", ["mypy", "pyright"])
def test_the_examples_and_multi_results_pass_type_checks(checker: str, tmp_path: Path) -> None:
    prelude = "import grovekeeper\nfrom grovekeeper import op\nclient = grovekeeper.connect()\n"
    for number, example in enumerate([SERVICE, *(prelude + each for each in [SECURE, *EXAMPLES, MULTI_RESULTS])]):
        (tmp_path / f"example_{number}.py").write_text(example, "utf-8")
    command = [sys.executable, "-m", "mypy", "--strict"]
    if checker == "pyright":
        # The package's own launcher would look for updates.
        package = importlib.util.find_spec("pyright")
        assert package is not None
        command = ["node", str(Path(str(package.origin)).parent / "dist" / "index.js"), "--pythonpath", sys.executable]
    done = subprocess.run([*command, "."], cwd=tmp_path, capture_output=True, text=True)
    assert done.returncode == 0, done.stdout + done.stderr
