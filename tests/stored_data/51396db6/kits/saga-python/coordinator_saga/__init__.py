"""Checks a saga that is written as ordinary code, by running it with every failure of its calls."""

from .declaration import one_of, returns
from .plain import Saga

__all__ = ["Saga", "one_of", "returns"]
