"""Compiles the source of a design to instructions."""
from __future__ import annotations

import re
from collections.abc import Callable
from dataclasses import dataclass, field
from typing import Any, NamedTuple

from values import DesignError, Expr, Value, binary, extreme, local, need

TOKEN = re.compile(r'(?://|#).*|"[^"]*"|[0-9]+|[A-Za-z_]\w*|[=!<>+-]=|[^\s;]', re.ASCII)
KEYWORDS = set("""always and assume call design either else eventually every fail false for if in let may me not
    on once or publish return role saved to transaction true when where""".split())
ASSUMPTIONS = ("no crashes", "no timeouts", "no late calls", "no duplicates", "one worker", "in order")
LEVELS = (("or",), ("and",), (), ("==", "!=", "<", "<=", ">", ">=", "in", "not"), ("+", "-"), ("&",))
RUNNING = "$running"  # A hidden local of a guard: the role and name of each handler in progress.


@dataclass
class Op:
    """An instruction: begin, commit, store, let, if, jump, either, call, publish, return, fail or block."""
    kind: str
    line: int
    expr: Expr = lambda saved, env: None
    name: str = ""  # The local that is set, or a label for the story.
    target: int = 0  # A saved value's slot, the handler of a message, or a block's place in the text.
    jumps: list[int] = field(default_factory=list)
    slots: set[int] = field(default_factory=set)  # The saved values that a transaction mentions.
    may_time_out: bool = False


@dataclass
class Handler:
    kind: str  # on, every, once, may or may once
    role: str
    name: str
    line: int
    params: list[str] = field(default_factory=list)
    ranges: list[Expr] = field(default_factory=list)
    guard: Expr = lambda saved, env: True
    entry: int = 0


class Rule(NamedTuple):
    kind: str
    name: str
    expr: Expr
    slots: set[int]


class Design:
    """Parses a design, and compiles its handlers to instructions that only jump forwards."""

    def __init__(self, text: str) -> None:
        lines = text.split("\n")
        self.tokens: list[tuple[str, int]] = [
            (token, n) for n, line in enumerate(lines, 1) for token in TOKEN.findall(line)
            if not token.startswith(("//", "#"))] + [("the end", len(lines))]
        self.at = 0
        self.code: list[Op] = []
        self.handlers: list[Handler] = []
        self.rules: list[Rule] = []
        self.slots: dict[tuple[str, str], int] = {}
        self.initial: list[Value] = []
        self.memory: dict[str, set[int]] = {}  # The slots that a crash resets, for each role that has any.
        self.watched: dict[tuple[str, str], int] = {}  # The role and handler that a `running` names, and its line.
        self.assumes: dict[str, set[str]] = {}  # For each role.
        self.assumed: dict[str, None] = {}  # As sentences, for the verdict.
        self.sends: list[tuple[Op, str, str, int]] = []
        self.words: list[tuple[str, int]] = []
        self.compared: set[int] = set()  # Indices of `words`.
        self.role = ""  # What is being parsed: the role, its locals, the slots used, the open transaction.
        self.locals: set[str] = set()
        self.used: set[int] = set()
        self.commit: Op | None = None
        self.is_in_guard = False
        self.signs: list[int] = []  # For each `running`: -1 if it is negated, 0 if it is compared, or else 1.
        self.take("design"), self.take("1"), self.label()
        everywhere = self.assumptions("every role", ASSUMPTIONS)
        while self.eat("role"):
            names, start = self.listed(self.name), self.at
            for self.role in names:
                self.at = start
                self.read_role(everywhere)
        self.role, self.locals = "", set()
        while self.peek() != "the end" or not self.rules:
            kind, name, _ = self.take("always", "eventually"), self.label(), self.take(":")
            self.used = set()
            line = self.line()
            self.rules.append(Rule(kind, name, self.typed(bool), self.used))
            if not self.used or not self.handlers:
                raise DesignError(line, f"{name} reads no saved value that anything could change")
        self.link()

    def peek(self) -> str:
        return self.tokens[self.at][0]

    def line(self) -> int:
        return self.tokens[self.at][1]

    def eat(self, token: str) -> bool:
        found = self.peek() == token
        self.at += found
        return found

    def expect(self, is_found: bool, what: str) -> str:
        if not is_found:
            raise DesignError(self.line(), f"expected {what}, found `{self.peek()}`")
        self.at += 1
        return self.tokens[self.at - 1][0]

    def take(self, *tokens: str) -> str:
        return self.expect(self.peek() in tokens, " or ".join(f"`{token}`" for token in tokens))

    def name(self, what: str = "a name") -> str:
        return self.expect(self.peek().isidentifier() and self.peek() not in KEYWORDS, what)

    def label(self) -> str:
        return self.expect(len(self.peek()) > 1 and self.peek()[0] == '"', "a name in quotes")

    def listed(self, item: Callable[[], Any], close: str = "") -> list[Any]:
        items = [] if self.peek() == close else [item()]
        while self.eat(","):
            items.append(item())
        if close:
            self.take(close)
        return items

    def new_local(self) -> str:
        line, name = self.line(), self.name()
        if (self.role, name) in self.slots:
            raise DesignError(line, f"`{name}` is already a saved value")
        self.locals.add(name)
        return name

    def assumptions(self, scope: str, allowed: tuple[str, ...]) -> set[str]:
        def one() -> str:
            words = [token for token, _ in self.tokens[self.at:self.at + 3]]
            phrase = " ".join(words if words[:2] == ["no", "late"] else words[:2])
            self.expect(phrase in allowed, " or ".join(f"`{it}`" for it in allowed))
            self.at += phrase.count(" ")
            return phrase
        found: list[str] = []
        while self.eat("assume"):
            found += self.listed(one)
        if found:
            self.assumed[f"{', '.join(found)} ({scope})"] = None
        return set(found)

    def read_role(self, everywhere: set[str]) -> None:
        if self.role in self.assumes:
            raise DesignError(self.line(), f"there are two roles `{self.role}`")
        self.take("{")
        self.assumes[self.role] = everywhere | self.assumptions(self.role, ASSUMPTIONS)
        while True:
            self.locals, self.used = set(), set()
            line, kind = self.line(), self.take("saved", "memory", "on", "every", "once", "may", "}")
            if kind == "}":
                return
            if kind in ("saved", "memory"):
                slots = self.listed(self.read_variable)
                if kind == "memory":
                    self.memory.setdefault(self.role, set()).update(slots)
                continue
            kind = "may once" if kind == "may" and self.eat("once") else kind
            handler = Handler(kind, self.role, self.name() if kind == "on" else self.label(), line)
            if any((it.role, it.name) == (self.role, handler.name) for it in self.handlers):
                raise DesignError(line, f"{self.role} already has {handler.name}")
            if kind == "on" and self.eat("("):
                handler.params = self.listed(self.new_local, ")")
            while kind != "on" and self.eat("," if handler.params else "for"):
                handler.params.append(self.new_local())
                self.take("in")
                handler.ranges.append(self.typed(frozenset))
            if kind != "on" and self.eat("when"):
                self.is_in_guard = True
                handler.guard = self.typed(bool)
                self.is_in_guard = False
                if any(sign != -1 for sign in self.signs):
                    raise DesignError(line, "`running` must be negated")
            handler.entry = len(self.code)
            self.handlers.append(handler)
            self.block("no timeouts" not in self.assumes[self.role])
            self.emit(Op("return", self.tokens[self.at - 1][1]))

    def read_variable(self) -> int:
        name, _ = self.new_local(), self.take("=")
        self.locals = set()
        value = self.expression()(tuple(self.initial), {})
        self.slots[self.role, name] = len(self.initial)
        self.initial.append(value)
        return self.slots[self.role, name]

    def emit(self, op: Op) -> Op:
        self.code.append(op)
        return op

    def block(self, may_time_out: bool) -> None:
        line, _ = self.line(), self.take("{")
        if self.assumptions(f"the block at line {line}", ("no timeouts",)):
            may_time_out = False
        self.emit(Op("block", self.line(), target=self.at))  # Only marks that the block ran.
        while not self.eat("}"):
            self.statement(may_time_out)

    def statement(self, may_time_out: bool) -> None:
        line = self.line()
        if self.commit and self.peek() in ("transaction", "publish"):
            raise DesignError(line, f"`{self.peek()}` cannot be in a transaction: put it before or after")
        if not self.commit:
            self.used = set()
        if self.eat("transaction"):
            self.emit(Op("begin", line))
            self.commit = Op("commit", line, name=self.label() if self.peek()[0] == '"' else "", slots=self.used)
            self.block(may_time_out)
            self.emit(self.commit)
            self.commit = None
        elif self.eat("if"):
            test = self.emit(Op("if", line, self.fetch(line, self.typed(bool))))
            self.block(may_time_out)
            self.otherwise(test, may_time_out)
        elif self.eat("either"):
            choice, exits = self.emit(Op("either", line)), list[Op]()
            while not exits or self.eat("or"):
                choice.jumps.append(len(self.code))
                self.block(may_time_out)
                exits.append(self.emit(Op("jump", line)))
            if len(exits) == 1:
                self.take("or")
            for jump in exits:
                jump.jumps = [len(self.code)]
        elif self.peek() in ("call", "publish"):
            self.send("", may_time_out)
        elif self.eat("return"):
            value = Op.expr if self.peek() == "}" else self.fetch(line, self.expression())
            self.code += [self.commit] if self.commit else []
            self.emit(Op("return", line, value))
            self.expect(self.peek() == "}", "`}` after `return`")
            self.at -= 1
        elif self.eat("fail"):
            self.emit(Op("fail", line, name="fails"))
        else:
            name = self.new_local() if self.eat("let") else self.name("a statement")
            old, sign = self.variable(line, self.role, name), self.take("=", "+=", "-=")
            if sign == "=" and name in self.locals and self.peek() == "call":
                return self.send(name, may_time_out)
            new = self.expression() if sign == "=" else binary(line, sign[0], old, self.expression())
            slot = self.slots.get((self.role, name))
            self.autocommit(Op("let", line, new, name) if slot is None else Op("store", line, new, target=slot))

    def otherwise(self, test: Op, may_time_out: bool) -> None:
        jump = self.emit(Op("jump", test.line))
        test.jumps = [len(self.code)]
        if self.eat("else"):
            (self.statement if self.peek() == "if" else self.block)(may_time_out)
        elif test.kind == "call":
            self.emit(Op("fail", test.line, name="gets no reply, and fails"))
        jump.jumps = [len(self.code)]

    def send(self, result: str, may_time_out: bool) -> None:
        line, kind, message = self.line(), self.take("call", "publish"), self.name()
        if self.commit:
            raise DesignError(line, "`call` cannot be in a transaction: put it before or after")
        args = self.listed(self.expression, ")") if self.eat("(") else []
        values = self.fetch(line, lambda saved, env: tuple(arg(saved, env) for arg in args))
        op = self.emit(Op(kind, line, values, result, may_time_out=may_time_out))
        self.take("to")
        self.sends.append((op, self.name("a role"), message, len(args)))
        if kind == "call":
            self.otherwise(op, may_time_out)

    def autocommit(self, op: Op) -> None:
        """A statement that uses saved values outside a transaction is a transaction of its own."""
        is_own = self.used and not self.commit
        self.code += [Op("begin", op.line), op, Op("commit", op.line, slots=self.used)] if is_own else [op]

    def fetch(self, line: int, expr: Expr) -> Expr:
        self.autocommit(Op("let", line, expr, "$"))
        return lambda saved, env: env.pop("$")

    def typed(self, kind: type) -> Expr:
        line, inner = self.line(), self.expression()
        return lambda saved, env: need(line, inner(saved, env), kind)

    def expression(self, level: int = 0) -> Expr:
        line, first_word, first_sign = self.line(), len(self.words), len(self.signs)
        if level == len(LEVELS):
            return self.atom()
        if not LEVELS[level] and self.eat("not"):
            inner = self.expression(level)
            self.signs[first_sign:] = [-it for it in self.signs[first_sign:]]
            return lambda saved, env: not need(line, inner(saved, env), bool)
        left = self.expression(level + 1)
        while self.peek() in LEVELS[level]:
            sign = self.take(*LEVELS[level])
            sign = "not " + self.take("in") if sign == "not" else sign
            left = binary(line, sign, left, self.expression(level + 1))
            if "==" in LEVELS[level]:
                self.compared.update(range(first_word, len(self.words)))
                self.signs[first_sign:] = [0 for _ in self.signs[first_sign:]]
                break
        return left

    def atom(self) -> Expr:
        line, token = self.line(), self.peek()
        if self.eat("("):
            inner, _ = self.expression(), self.take(")")
            return inner
        if self.eat("{"):
            if [it for it, _ in self.tokens[self.at + 1:self.at + 2]] == ["in"]:
                outer = set(self.locals)
                name, _, source = self.new_local(), self.take("in"), self.typed(frozenset)
                _, test, _ = self.take("where"), self.typed(bool), self.take("}")
                self.locals = outer
                return lambda saved, env: frozenset(x for x in source(saved, env) if test(saved, {**env, name: x}))
            items = self.listed(self.expression, "}")
            return lambda saved, env: frozenset(need(line, item(saved, env), int, str) for item in items)
        if self.eat("-"):
            digits = self.expect(bool(re.fullmatch("[0-9]{1,6}", self.peek())), "a number")
            return lambda saved, env: -int(digits)
        value: Value = {"true": True, "false": False, "me": self.role or None}.get(token)
        if re.fullmatch("[0-9]{1,6}", token):
            value = int(token)
        elif re.fullmatch('".*"', token):
            value = token[1:-1]
            self.words.append((value, line))
        if value is not None:
            self.at += 1
            return lambda saved, env: value
        name = self.name("a value (write `let x = call ...` on its own)" if token == "call" else "a value")
        if name == "count" and self.eat("("):
            members, _ = self.typed(frozenset), self.take(")")
            return lambda saved, env: len(members(saved, env))
        if name in ("min", "max") and self.eat("("):
            return extreme(line, name, self.listed(self.expression, ")"))
        if name == "running" and self.eat("("):
            return self.running(line)
        if not self.eat("."):
            return self.variable(line, self.role, name)
        if self.role:
            raise DesignError(line, "only rules can say Role.value; a role must call another to learn its values")
        return self.variable(line, name, self.name())

    def running(self, line: int) -> Expr:
        if not self.is_in_guard:
            raise DesignError(line, "`running` is only allowed in a job's `when`")
        handler, _ = (self.role, self.label() if self.peek()[0] == '"' else self.name()), self.take(")")
        self.watched[handler] = line
        self.signs.append(1)
        return lambda saved, env: handler in env[RUNNING]

    def variable(self, line: int, role: str, name: str) -> Expr:
        if role == self.role and name in self.locals:
            return local(line, name)
        if (role, name) not in self.slots:
            hint = f"{role} has no value `{name}`" if role else f"write `{name}` with its role, as Role.{name}"
            raise DesignError(line, hint)
        slot = self.slots[role, name]
        self.used.add(slot)
        return lambda saved, env: saved[slot]

    def link(self) -> None:
        found = {(it.role, it.name, len(it.params)): n for n, it in enumerate(self.handlers)}
        for op, role, message, arity in self.sends:
            if (role, message, arity) not in found:
                raise DesignError(op.line, f"no role {role} has `on {message}` with {arity} argument(s)")
            op.target = found[role, message, arity]
        for (role, name), line in self.watched.items():
            if not any((it.role, it.name) == (role, name) for it in self.handlers):
                raise DesignError(line, f"{role} has no handler {name}")
        made = {word for n, (word, _) in enumerate(self.words) if n not in self.compared} | set(self.assumes)
        for word, line in self.words:
            if word not in made:
                raise DesignError(line, f'"{word}" is compared, but never stored, sent or returned. Is it misspelt?')
