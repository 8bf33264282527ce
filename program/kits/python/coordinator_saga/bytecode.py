"""Reads the outcomes of branches from the instructions that the interpreter executes.

Each version of Python merges, copies and inverts jumps in its own way, and gives them other positions. A jump
therefore counts for the test whose code has run last, and the last jump before the code leaves a test decides it.
"""

from __future__ import annotations

import ast
import dis
from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from types import CodeType

from .conditions import Branch, Span

# These instructions compute nothing between a test and its jump, and may have the position of a larger expression.
_NEUTRAL = {
    "COPY", "SWAP", "POP_TOP", "NOP", "NOT_TAKEN", "TO_BOOL", "UNARY_NOT", "CHECK_EXC_MATCH", "CHECK_EG_MATCH",
}
# These instructions give None if there is no match.
_MATCHERS = {"MATCH_CLASS", "MATCH_KEYS", "CHECK_EG_MATCH"}

Tests = Sequence[tuple[Span, Branch]]
"""The branches that have a test, in the order in which their tests start."""


@dataclass
class Instruction:
    """What an instruction means for the branches."""

    approaches: list[Branch]
    enters: list[Branch]
    is_neutral: bool = True
    test: Branch | None = None
    """The innermost test of which it is a part."""
    continues: Sequence[Branch] = ()
    """The tests of which both it and the instruction before it are a part."""
    negates: bool = False
    jumps_if: bool | None = None
    """The outcome for which it jumps, if it is a conditional jump."""
    following: Sequence[int] = ()
    """The offsets at which the code continues if it does not jump."""


def instructions(code: CodeType, branches: Sequence[Branch]) -> dict[int, Instruction]:
    """Returns the instructions by their offsets, or none if the code has no branch."""
    listed = list(_without_prefixes(code))
    spans = [_span(it) for _, it in listed]
    branches = _near(branches, [it for it in spans if it])
    tests = sorted(((it.test, it) for it in branches if it.test), key=lambda it: it[0].start)

    table: dict[int, Instruction] = {}
    before: list[Branch] = []
    for place, ((offsets, it), span) in enumerate(zip(listed, spans, strict=True)):
        approaches = [own for own in branches if span and own.approach and own.approach.covers(span)]
        meaning = Instruction(approaches, [own for own in branches if span and own.body and own.body.covers(span)])
        table.update(dict.fromkeys(offsets, meaning))
        # The compiler merges `is None` with its jump.
        is_none_test = it.opname.endswith("_NONE") and listed[place - 2][1].opname not in _MATCHERS
        if is_none_test:
            span = _none_test(tests, listed[place - 1][1], span)
        elif _is_pair(it):
            span = _operand(tests, listed[place + 1][1]) or span
        is_exit = it.opname.startswith(("RETURN", "RERAISE"))
        within = [own for test, own in tests if span and test.covers(span) and not is_exit]
        if is_none_test or not (it.opname in _NEUTRAL or "JUMP" in it.opname):
            meaning.is_neutral, meaning.test = False, within[-1] if within else None
            meaning.continues, before = [own for own in within if own in before], within

        operator = meaning.test and meaning.test.operator
        is_inverted = isinstance(operator, ast.IsNot | ast.NotIn)
        if it.opname in ("IS_OP", "CONTAINS_OP"):
            meaning.negates = operator is not None and is_inverted != bool(it.arg)
        elif "JUMP" in it.opname and "_IF_" in it.opname:
            meaning.jumps_if = "_TRUE" in it.opname or it.opname.endswith("_NOT_NONE")
            meaning.negates = is_none_test and not is_inverted
            is_marked = listed[place + 1][1].opname == "NOT_TAKEN"
            meaning.following = [offset for own, _ in listed[place + 1 : place + 2 + is_marked] for offset in own]
        else:
            meaning.negates = it.opname == "UNARY_NOT"
    return table if any(it.test or it.approaches or it.enters for it in table.values()) else {}


def _without_prefixes(code: CodeType) -> Iterator[tuple[list[int], dis.Instruction]]:
    """Yields each instruction with its offset and those of its prefixes, any of which an event may have."""
    offsets = []
    for it in dis.get_instructions(code):
        offsets.append(it.offset)
        if it.opname != "EXTENDED_ARG":
            yield offsets, it
            offsets = []


def _span(instruction: dis.Instruction) -> Span | None:
    return Span.of(instruction.positions) if instruction.positions and None not in instruction.positions else None


def _near(branches: Sequence[Branch], spans: Sequence[Span]) -> list[Branch]:
    """Returns the branches of a file that overlap some code, which saves time in a large file."""
    if not spans:
        return []
    start, end = min(it.start for it in spans), max(it.end for it in spans)
    parts = ((it, part) for it in branches for part in (it.test, it.body, it.approach))
    return list(dict.fromkeys(it for it, part in parts if part and part.start <= end and start <= part.end))


def _is_pair(instruction: dis.Instruction) -> bool:
    """Returns whether an instruction is merged with the load of a variable, whose position is then lost."""
    return "_LOAD_FAST" in instruction.opname


def _operand(tests: Tests, reader: dis.Instruction) -> Span | None:
    """Returns a position for the variable that a pair has loaded, if the next instruction may test it."""
    span = _span(reader) if reader.opname in ("COPY", "TO_BOOL") else None
    return span and next((it for it, _ in tests if span.covers(it)), span)


def _none_test(tests: Tests, before: dis.Instruction, own: Span | None) -> Span | None:
    """Returns the position of a jump that tests for None. In a filter, its own can be that of the item."""
    span = _span(before)
    operand = own if _is_pair(before) else span
    identities = [it for it, branch in tests if isinstance(branch.operator, ast.Is | ast.IsNot)]
    if enclosing := [it for it in identities if operand and it.covers(operand)]:
        return enclosing[-1]
    is_filter = _is_pair(before) and span and own and own.end <= span.start
    return next((it for it in identities if is_filter and span and span.end <= it.start), own)


class Cursor:
    """Follows one frame."""

    def __init__(self) -> None:
        self._test: Branch | None = None
        self._is_negated = False
        self._jump: Instruction | None = None
        self._outcomes: dict[Branch, bool] = {}
        """The outcome of the latest jump of each test that is in progress."""

    def step(self, instruction: Instruction, offset: int) -> list[tuple[Branch, bool]]:
        """Takes the instruction that is about to run, and returns the tests that have ended, with their outcomes."""
        if instruction is self._jump:
            return []
        if self._jump and self._test:
            has_jumped = offset not in self._jump.following
            self._outcomes[self._test] = (has_jumped == self._jump.jumps_if) != self._is_negated
        self._jump = None if instruction.jumps_if is None else instruction
        if instruction.is_neutral:
            self._is_negated ^= instruction.negates
            return []

        self._test, self._is_negated = instruction.test, instruction.negates
        if not self._outcomes:
            return []
        return [(it, self._outcomes.pop(it)) for it in list(self._outcomes) if it not in instruction.continues]

    def interrupt(self) -> None:
        """Forgets the jumps of the tests that an exception has cut short."""
        self._jump = None
        self._outcomes.clear()
