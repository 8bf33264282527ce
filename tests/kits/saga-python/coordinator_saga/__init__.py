"""Checks a saga that is written as ordinary code, by running it with every failure of its calls."""

from .declaration import finding, lookup, one_of, returns, where
from .plain import Saga

__all__ = ["Saga", "finding", "lookup", "one_of", "returns", "where"]
