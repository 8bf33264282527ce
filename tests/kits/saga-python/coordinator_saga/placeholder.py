"""The result of a call that has no declared one."""

from __future__ import annotations

import os
import sys
from collections.abc import Callable
from typing import Any, NoReturn

from .values import is_standard_library


def is_id(name: str) -> bool:
    return name == "id" or name.endswith(("_id", "Id", "ID"))


def untried(name: str) -> str:
    """Returns the problem that a test of the placeholder of the call `name` causes."""
    return (
        f"the function tests the result of `{name}`, which is not declared; "
        "declare it in `results`, and a result that reports a failure in `refusals` with `returns(...)`"
    )


class Placeholder(str):
    """A string whose fields and items are equal strings. It calls `on_test` if the user's code branches on it."""

    _on_test: Callable[[], None] | None = None
    _is_id = True

    @staticmethod
    def of(text: str, on_test: Callable[[], None] | None, is_id: bool = True) -> Placeholder:
        placeholder = Placeholder(text)
        placeholder._on_test, placeholder._is_id = on_test, is_id
        return placeholder

    def _field(self, name: object) -> Placeholder:
        return Placeholder.of(self, self._on_test, is_id(str(name)))

    def _tested(self) -> None:
        file = sys._getframe(2).f_code.co_filename
        is_library = is_standard_library(file) or "-packages" in file
        if self._on_test and not is_library and os.path.dirname(file) != os.path.dirname(__file__):
            self._on_test()

    def __getattr__(self, name: str) -> Placeholder:
        if name.startswith("_"):
            raise AttributeError(name)
        return self._field(name)

    def __getitem__(self, key: Any) -> str:
        return super().__getitem__(key) if isinstance(key, slice) else self._field(key)

    def __call__(self, *args: object, **kwargs: object) -> Placeholder:
        return self._field(args[0]) if args else self

    def __iter__(self) -> NoReturn:
        raise TypeError(f"the function iterates over the placeholder {self}; declare a sample in `results`")

    def __bool__(self) -> bool:
        # `if payment_id:` only asks whether the call has returned.
        if not self._is_id:
            self._tested()
        return True

    def __eq__(self, other: object) -> bool:
        if not isinstance(other, Placeholder) and other not in (None, ""):
            self._tested()
        return super().__eq__(other)

    def __ne__(self, other: object) -> bool:
        if not isinstance(other, Placeholder) and other not in (None, ""):
            self._tested()
        return super().__ne__(other)

    def __contains__(self, part: Any) -> bool:
        self._tested()
        return super().__contains__(part)

    def __hash__(self) -> int:
        return super().__hash__()

    def __deepcopy__(self, memo: object) -> Placeholder:
        return self
