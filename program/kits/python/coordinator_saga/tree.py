"""The tree of runs, and its form in the recording."""

from __future__ import annotations

from dataclasses import dataclass, field
from typing import NamedTuple

from .runtime import Ending, Failure, Signal


class Entry(NamedTuple):
    """An element of the recording's `calls`."""

    name: str | None
    line: int
    instance: int = 1
    arguments: str = ""
    recovery: bool = False
    values: int | None = None
    attempts: int | None = 1
    failures: tuple[Failure, ...] = ()
    repeats: bool = False
    keywords: tuple[str, ...] = ()

    def task(self) -> Entry:
        """Returns what all calls have in common that the check takes for one task."""
        return Entry(self.name, 0, self.instance, attempts=self.attempts, failures=self.failures, repeats=self.repeats)

    def to_json(self) -> dict[str, object]:
        failures = [{"name": it.name, "kind": it.kind, "retried": it.retried} for it in self.failures]
        fields = {**self._asdict(), "failures": failures}
        return {key: value for key, value in fields.items() if value or key not in ("name", "repeats", "keywords")}


@dataclass(eq=False)
class Edge:
    """An input. `to` is None until an execution has followed it."""

    on: str
    call: Entry | None = None
    index: int = 0
    signal: Signal | None = None
    to: int | str | None = None


@dataclass(eq=False)
class Node:
    abandons: list[Entry]
    starts: list[Entry]
    end: Ending | None
    edges: list[Edge] = field(default_factory=list)
    result: int | None = None
    differs: int | None = None
    returned: int | None = None


def to_json(nodes: list[Node]) -> dict[str, object]:
    """Returns the fields `calls` and `nodes` of the recording."""
    calls: dict[Entry, int] = {}

    def number(entry: Entry) -> int:
        return calls.setdefault(entry, len(calls))

    def edge_json(edge: Edge) -> dict[str, object]:
        if edge.call:
            return {"on": edge.on, "call": number(edge.call), "index": edge.index, "to": edge.to}
        return {"on": edge.on, **(edge.signal._asdict() if edge.signal else {}), "to": edge.to}

    def node_json(node: Node) -> dict[str, object]:
        fields = {
            "result": node.result,
            "abandons": [number(it) for it in node.abandons],
            "starts": [number(it) for it in node.starts],
            "edges": [edge_json(it) for it in node.edges if it.to is not None],
            "end": node.end,
            "differs": node.differs,
            "returned": node.returned,
        }
        return {key: value for key, value in fields.items() if value or value == 0}

    tree = [node_json(it) for it in nodes]
    return {"calls": [it.to_json() for it in calls], "nodes": tree}
