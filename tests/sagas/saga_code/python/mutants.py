"""Makes single edits to the syntax tree of a saga."""

import ast
from collections.abc import Iterator

OTHER_CALL = {"release": "refund", "refund": "release", "ticket": "str"}
OTHER_VALUES = {"token": ["'key-0'", "f'key-{attempt}'", "f'key-{attempt + 1}'"], "payment": ["None"]}


def _edits(node: ast.AST) -> Iterator[tuple[str, object]]:
    """Yields a field of the node and a new value for it."""
    for field in ("body", "orelse"):
        block = getattr(node, field, None)
        if isinstance(block, list) and block and not isinstance(node, ast.Module):
            for place, statement in enumerate(block):
                before, after = block[:place], block[place + 1:]
                yield field, [*before, ast.Pass(), *after]
                if after:
                    yield field, [*before, after[0], statement, *after[1:]]
                if isinstance(statement, ast.Try):
                    yield field, [*before, *statement.body, *after]
                if isinstance(statement, ast.Raise):
                    yield field, [*before, ast.Return(), *after]
    if isinstance(node, ast.For):
        yield "body", [*node.body, ast.Break()]
        for part in ("[1:]", "[:-1]"):
            yield "iter", ast.parse(f"list({ast.unparse(node.iter)}){part}", mode="eval").body
        yield "iter", ast.parse(f"dict.fromkeys({ast.unparse(node.iter)})", mode="eval").body
    if isinstance(node, ast.ExceptHandler):
        yield "type", ast.Name("TimeoutError")
        yield "type", ast.Name("KeyError")
    if isinstance(node, ast.If):
        yield "test", ast.UnaryOp(ast.Not(), node.test)
        yield "test", ast.Constant(True)
    if isinstance(node, ast.Expr) and isinstance(node.value, ast.Await):
        yield "value", node.value.value
    if isinstance(node, ast.keyword) and node.arg == "return_exceptions":
        yield "value", ast.Constant(False)
    if isinstance(node, ast.Name) and node.id in (*OTHER_CALL, "any"):
        yield "id", OTHER_CALL.get(node.id, "all")
    if isinstance(node, ast.Name) and node.id == "item" and isinstance(node.ctx, ast.Load):
        yield "id", "'a'"
    if isinstance(node, ast.Name) and node.id in OTHER_VALUES and isinstance(node.ctx, ast.Load):
        yield from (("id", it) for it in OTHER_VALUES[node.id])
    if isinstance(node, ast.Compare) and isinstance(node.ops[0], ast.NotEq):
        yield "ops", [ast.Gt()]


def mutants(source: str) -> list[str]:
    tree = ast.parse(source)
    found = []
    for node in list(ast.walk(tree)):
        for field, value in list(_edits(node)):
            original = getattr(node, field)
            setattr(node, field, value)
            found.append(ast.unparse(tree))
            setattr(node, field, original)
    return list(dict.fromkeys(found))
