"""Fails if modules of the package import each other, even if only for type checking or within a function."""

import ast
import graphlib
import sys
from collections.abc import Iterator
from pathlib import Path

SOURCE = Path(__file__).resolve().parent.parent / "src"


def file_of(module: Path) -> Path | None:
    """Returns the file of a module or a package, or None if it is not in the source directory."""
    return next((file for file in (module.with_suffix(".py"), module / "__init__.py") if file.is_file()), None)


def imports_of(file: Path) -> Iterator[Path | None]:
    for node in ast.walk(ast.parse(file.read_bytes())):
        if isinstance(node, ast.Import):
            yield from (file_of(SOURCE.joinpath(*alias.name.split("."))) for alias in node.names)
        elif isinstance(node, ast.ImportFrom):
            module = (file.parents[node.level - 1] if node.level else SOURCE).joinpath(*(node.module or "").split("."))
            # An imported name is either a submodule or a member of the module.
            yield from (file_of(module / alias.name) or file_of(module) for alias in node.names)


def main() -> None:
    graph = {file: {each for each in imports_of(file) if each is not None} for file in sorted(SOURCE.rglob("*.py"))}
    try:
        graphlib.TopologicalSorter(graph).prepare()
    except graphlib.CycleError as error:
        cycle = " -> ".join(str(file.relative_to(SOURCE)) for file in reversed(error.args[1]))
        sys.exit(f"import cycle: {cycle}; move what these modules share into a module that imports none of them")


if __name__ == "__main__":
    main()
