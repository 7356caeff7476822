"""Prints every public name of the `grovekeeper` package on the module path: exports, class members and parameters."""

import dis
import importlib
import inspect
from collections.abc import Iterator

MODULES = ["grovekeeper", "grovekeeper.aio", "grovekeeper.op", "grovekeeper.testing", "pytest_grovekeeper"]


def is_own(value: object) -> bool:
    return "grovekeeper" in (getattr(value, "__module__", None) or "")


def parameters(name: str, function: object) -> Iterator[str]:
    """A parameter has one line for each way in which a caller can pass it, and another if the caller can omit it."""
    for position, parameter in enumerate(inspect.signature(function).parameters.values()):
        if parameter.name == "self" or parameter.name.startswith("_"):
            continue
        if parameter.kind != parameter.KEYWORD_ONLY:
            yield f"{name}({parameter.name} at {position})"
        if parameter.kind != parameter.POSITIONAL_ONLY:
            yield f"{name}({parameter.name}=)"
        if parameter.default is not parameter.empty:
            yield f"{name}({parameter.name} optional)"


def class_members(name: str, cls: type) -> Iterator[str]:
    for base in cls.__mro__[1:-1]:
        if not base.__name__.startswith("_") and (issubclass(base, BaseException) or base.__module__ == "builtins"):
            yield f"{name} extends {base.__name__}"
    for base in filter(is_own, cls.__mro__):
        attributes = [*inspect.get_annotations(base), *getattr(base, "__members__", [])]
        for member, value in vars(base).items():
            is_method = inspect.isfunction(value) and is_own(value)
            if member == "__init__" and is_method:
                attributes += [step.argval for step in dis.get_instructions(value) if step.opname == "STORE_ATTR"]
            if not member.startswith("_"):
                attributes.append(member)
            elif is_method and member.strip("_") in ("enter", "exit", "aenter", "aexit", "iter", "aiter", "next", "anext"):
                yield f"{name}.{member}"
            if is_method and (member == "__init__" or not member.startswith("_")) and getattr(cls, member) is value:
                yield from parameters(f"{name}.{member}", value)
        yield from (f"{name}.{attribute}" for attribute in attributes if not attribute.startswith("_"))


def module_members(module_name: str) -> Iterator[str]:
    module = importlib.import_module(module_name)
    defined = [name for name, value in vars(module).items() if getattr(value, "__module__", None) == module_name]
    for export in getattr(module, "__all__", [name for name in defined if not name.startswith("_")]):
        name, value = f"{module_name}.{export}", getattr(module, export)
        yield name
        if inspect.isclass(value) and is_own(value):
            yield from class_members(name, value)
        elif inspect.isfunction(value):
            yield from parameters(name, value)


print("\n".join(sorted({member for module in MODULES for member in module_members(module)})))
