"""Reads a Python program from standard input, and prints its mechanical changes as JSON, for changes.ts."""

import ast
import copy
import json
import sys

OPERATORS = {
    ast.Add: [ast.Sub],
    ast.Sub: [ast.Add],
    ast.Mult: [ast.FloorDiv],
    ast.FloorDiv: [ast.Mult],
    ast.And: [ast.Or],
    ast.Or: [ast.And],
    ast.Eq: [ast.NotEq, ast.LtE, ast.GtE],
    ast.NotEq: [ast.Eq, ast.Lt, ast.Gt],
    ast.Lt: [ast.LtE, ast.GtE],
    ast.LtE: [ast.Lt, ast.Gt],
    ast.Gt: [ast.GtE, ast.LtE],
    ast.GtE: [ast.Gt, ast.Lt],
    ast.In: [ast.NotIn],
    ast.NotIn: [ast.In],
    ast.Is: [ast.IsNot],
    ast.IsNot: [ast.Is],
}


def changes(node):
    """Yields a node, which is this one or a part of it, and an expression or statement to replace it."""
    is_call = isinstance(node, ast.Expr) and isinstance(node.value, ast.Call)
    # Without an assignment to a plain name, a program only crashes.
    is_store = isinstance(node, ast.Assign) and not isinstance(node.targets[0], (ast.Name, ast.Tuple))
    if is_call or is_store or isinstance(node, (ast.Break, ast.Raise, ast.Return)):
        yield node, ast.Pass()
    if isinstance(node, (ast.If, ast.IfExp)):
        yield from ((node.test, ast.Constant(value)) for value in (True, False))
    if isinstance(node, ast.BoolOp):
        for left_out in node.values:
            yield node, changed(node, values=[value for value in node.values if value is not left_out])
    if isinstance(node, (ast.BoolOp, ast.BinOp)):
        yield from ((node, changed(node, op=other())) for other in OPERATORS.get(type(node.op), []))
    if isinstance(node, ast.Compare):
        for place, operator in enumerate(node.ops):
            for other in OPERATORS[type(operator)]:
                yield node, changed(node, ops=[*node.ops[:place], other(), *node.ops[place + 1 :]])
    if isinstance(node, ast.Constant) and isinstance(node.value, int):
        values = [not node.value] if isinstance(node.value, bool) else [node.value - 1, node.value + 1]
        yield from ((node, ast.Constant(value)) for value in values)
    if isinstance(node, ast.Call) and isinstance(node.func, ast.Name) and node.func.id in ("min", "max"):
        yield node, changed(node, func=ast.Name("max" if node.func.id == "min" else "min"))
        yield from ((node, argument) for argument in node.args)


def changed(node, **fields):
    result = copy.copy(node)
    vars(result).update(fields)
    return result


def offset(line, column):
    """The ast counts columns in bytes, and JavaScript counts in UTF-16."""
    before = b"".join(lines[: line - 1]) + lines[line - 1][:column]
    return len(before.decode().encode("utf-16-le")) // 2


def edit(old, new):
    text = ast.unparse(new)
    return {
        "start": offset(old.lineno, old.col_offset),
        "end": offset(old.end_lineno, old.end_col_offset),
        "replacement": text if isinstance(new, ast.stmt) else f"({text})",
    }


source = sys.stdin.buffer.read()
lines = source.splitlines(keepends=True)
json.dump([edit(old, new) for node in ast.walk(ast.parse(source)) for old, new in changes(node)], sys.stdout)
