"""Finds the changes between two lists of public declarations (see symbols.py) that can break a client's build.

Allowed are new declarations, new parameters with a default, new setters, and a type that is renamed behind an alias.
"""
import collections
import re

from .symbols import CASE, CONFORMANCE, DEFAULTED, REQUIREMENT

NOMINAL_TYPE = re.compile(r"(@\w+ )*(actor|class|enum|protocol|struct) ")
ALIAS = re.compile(r"typealias \w+(?:<.*>)? = ([\w.]+)(?:<.*>)?")


def breaks(old, new):
    """Yields the product, the path of a declaration, and the change."""
    for product in old:
        changes = of_product(old[product], new[product]) if product in new else [("product", "was removed")]
        for path, change in changes:
            yield product, path, change


def of_product(old, new):
    old = renamed(old, new)
    overloads = collections.defaultdict(list)
    for path, role, signature in new:
        overloads[base_name(path), role == CONFORMANCE].append((role, signature))
    for path, role, signature in old:
        candidates = overloads[base_name(path), role == CONFORMANCE]
        if any(replaces(candidate, (role, signature)) for candidate in candidates):
            continue
        if role == CONFORMANCE:
            yield path, f"no longer conforms to {signature}"
        elif candidates:
            yield path, f"was `{signature}`, and is " + " or ".join(f"`{text}`" for _, text in candidates)
        else:
            yield path, "was removed"
    yield from obligations(old, new)


def obligations(old, new):
    """Additions to released types that break an exhaustive switch or a conformance."""
    types = {path for path, _, signature in old if NOMINAL_TYPE.match(signature)}
    known = set(map(tuple, old))
    for path, role, signature in new:
        if (path, role, signature) not in known and base_name(path).rpartition(".")[0] in types:
            if role == CASE:
                yield path, "is a new case of a released enum"
            elif role == REQUIREMENT and not re.match(r"associatedtype .* = ", signature):
                yield path, "is now a requirement without a default"


def renamed(old, new):
    """Returns the old declarations, with the current names of the types that have become aliases."""
    types = {path for path, _, signature in old if NOMINAL_TYPE.match(signature)}
    for name, _, text in new:
        if name in types and (alias := ALIAS.fullmatch(text)):
            pattern, target = re.compile(rf"(?<![\w.]){re.escape(name)}\b"), alias[1]
            old = [
                [target, role, signature.replace(name.split(".")[-1], target.split(".")[-1], 1)]
                if path == name and not role else [pattern.sub(target, path), role, pattern.sub(target, signature)]
                for path, role, signature in old
            ]
    return old


def base_name(path):
    return path.partition("(")[0]


def replaces(new, old):
    """Whether all uses of the old declaration compile with the new one."""
    (new_role, after), (old_role, before) = new, old
    if old_role:
        return after == before and (new_role == old_role or {new_role, old_role} == {REQUIREMENT, DEFAULTED})
    after = after.removeprefix("" if before.startswith("@discardableResult ") else "@discardableResult ")
    if before in (after, after.replace("{ get set }", "{ get }")):
        return True
    (old_rest, wanted), (new_rest, offered) = split(before), split(after)
    for parameter, has_default in offered:
        if wanted and wanted[0][0] == parameter and has_default >= wanted[0][1]:
            wanted.pop(0)
        elif not has_default:
            return False
    return old_rest == new_rest and not wanted


def split(signature):
    """Returns a function's signature without its parameters, and each parameter with whether it has a default."""
    # Strings and operators, which occur in defaults and closure types, must not count as brackets.
    signature = re.sub(r'"(?:\\.|[^"\\])*"|\.\.<| [<>]+=? ', " ", signature.replace("->", "→"))
    head = re.search(r"\b(func |init|subscript)[^(]*\(", signature)
    parameters, depth, start = [], 0, head.end() if head else len(signature)
    for index in range(start, len(signature)):
        depth += (signature[index] in "([{<") - (signature[index] in ")]}>")
        if depth < 0 or (depth == 0 and signature[index] == ","):
            parameter, equals, _ = signature[start:index].lstrip().partition(" = ")
            parameters += [(parameter, bool(equals))] if parameter else []
            start = index + 1
        if depth < 0:
            return signature[:head.end()] + signature[index:], parameters
    return signature, []
