"""Combines many mutations in one copy of the sources. At most one of them is active at run time.

A mutation is a patch that changes function bodies. Each changed body becomes a switch over `activeMutation`, with the
original under `default`. Declarations that a patch adds are always compiled in, and must have no effect on their own.

    func f() -> Int {                   func f() -> Int {
        a()                                 switch activeMutation {
    -   b()                     ==>         case 7: a()
        return c                                return c
    }                                       default: a()
                                                b()
                                                return c
                                            }
                                        }

One build therefore serves all mutations.
"""
import difflib
import pathlib
import re
import subprocess
import tempfile

# The variable that chooses a mutation, by its number.
VARIABLE = "GALA_MUTATION"

SWITCH = f"""import Glibc

/// The number of the mutation that is active, 0 without one.
@usableFromInline let activeMutation = getenv("{VARIABLE}").flatMap {{ Int(String(cString: $0)) }} ?? 0
"""

MODIFIERS = (
    r"(?:(?:@\w+(?:\([^)]*\))?|public|package|internal|private(?:\(set\))?|fileprivate(?:\(set\))?|static|final|override"
    r"|mutating|nonmutating|consuming|borrowing|nonisolated(?:\([^)]*\))?|convenience|required|lazy|class|isolated) +)*"
)
FUNCTION = re.compile(rf"{MODIFIERS}(func|init|deinit|subscript|var|get|set|willSet|didSet)\b")
ACCESSOR = re.compile(rf"{MODIFIERS}(get|set|willSet|didSet|_read|_modify)\b")
STATEMENT = re.compile(r"(return|throw|guard|for|while|repeat|let|var|defer|do|break|continue|func|#if|nonisolated)\b")


class NotABody(Exception):
    """A patch changes something else than bodies of functions, or does not apply."""


def indent(line):
    return len(line) - len(line.lstrip(" "))


class Function:
    """A function with a body, by its lines: `head` has the opening brace, `end` the closing one. They may be the same."""

    def __init__(self, lines, start, head, end):
        self.lines, self.start, self.head, self.end = lines, start, head, end

    @property
    def returns(self):
        """Whether its body may be one expression that it returns."""
        signature = " ".join(self.lines[self.start : self.head + 1])
        if self.head == self.end:
            signature = signature[: signature.index("{")]
        kind = FUNCTION.match(signature.lstrip())[1]
        return kind in ("var", "get") or kind in ("func", "subscript") and "->" in signature

    def body(self):
        """Its statements, as lines."""
        if self.head != self.end:
            return self.lines[self.head + 1 : self.end]
        line = self.lines[self.head]
        return [" " * (indent(line) + 4) + line[line.index("{") + 1 : line.rindex("}")].strip()]


def function_at(lines, head):
    """The function whose body opens in a line, if one does."""
    line = lines[head]
    text = line.strip()
    depth = indent(line)
    start = head
    # A signature over several lines ends with a line that begins with its parenthesis, a clause or the brace itself.
    while start > 0 and re.match(r"[)\]]|where\b|->|\{|throws|async", lines[start].strip()):
        start -= 1
        while start > 0 and (not lines[start].strip() or indent(lines[start]) > depth):
            start -= 1
    if indent(lines[start]) != depth or not FUNCTION.match(lines[start].strip()):
        return None
    if text.endswith("}") and "{" in text and start == head:
        return Function(lines, start, head, head)
    if not text.endswith("{") or re.search(r"= *\{$", text):
        return None
    end = next((n for n in range(head + 1, len(lines)) if lines[n].strip() and indent(lines[n]) <= depth), None)
    if end is None or lines[end].strip() != "}":
        return None
    return Function(lines, start, head, end)


def function_around(lines, first, last):
    """The outermost function whose body has all lines from `first` up to, without, `last`; both may be the same."""
    found = None
    for head in range(min(first, len(lines) - 1), -1, -1):
        function = function_at(lines, head)
        if function is None:
            continue
        if function.head == function.end:
            holds = function.head == first and last == first + 1
        else:
            holds = function.head < first and last <= function.end
        if not holds:
            continue
        inner = next((l for l in function.body() if l.strip()), "")
        if ACCESSOR.match(inner.strip()) and function.head != function.end:
            break
        found = function
    return found


def changes(old, new):
    """The functions that differ, as pairs of the old one and the new body; and what was added elsewhere, by its place."""
    pairs, added = {}, []
    matcher = difflib.SequenceMatcher(None, old, new, autojunk=False)
    same = {}
    for a, b, size in matcher.get_matching_blocks():
        same.update((a + n, b + n) for n in range(size))
    for tag, i1, i2, j1, j2 in matcher.get_opcodes():
        if tag == "equal" or not "".join(old[i1:i2] + new[j1:j2]).strip():
            continue
        function = function_around(old, i1, i2)
        if function is None and i1 == i2:
            added.append((i1, new[j1:j2]))
            continue
        if function is None:
            raise NotABody(f"changes line {i1 + 1} outside any function body")
        if function.head == function.end:
            after = function_at(new, j1)
            cut = old[i1].index("{")
            if after is None or new[j1][:cut] != old[i1][:cut]:
                raise NotABody(f"changes a signature at line {i1 + 1}")
        else:
            if function.head not in same or function.end not in same:
                raise NotABody(f"changes a signature at line {i1 + 1}")
            after = Function(new, same[function.head], same[function.head], same[function.end])
        pairs[function.head] = (function, after.body())
    return list(pairs.values()), added


def returned(body, returns):
    """A body that says `return` where it is one expression."""
    lines = [line for line in body if line.strip() and not line.strip().startswith("//")]
    if not returns or not lines:
        return body
    depth = indent(lines[0])
    first = lines[0].strip()
    if STATEMENT.match(first) or re.match(r"[\w.\[\]]+ (=|[-+*|&]=) ", first):
        return body
    closings = re.compile(r"[)\]}.?:]")
    if any(indent(line) <= depth and not closings.match(line.strip()) for line in lines[1:]):
        return body
    if re.match(r"(if|switch)\b", first) and any(re.search(r"(^|[:{] )\s*return\b", line) for line in lines):
        return body
    place = body.index(lines[0])
    return body[:place] + [" " * depth + "return " + first] + body[place + 1 :]


def switched(function, variants):
    """The function's lines with a body for each mutation, and its own for all others."""
    depth = indent(function.lines[function.head])
    head = function.lines[function.head]
    if function.head == function.end:
        head = head[: head.index("{") + 1]
    lines = [head, " " * (depth + 4) + "switch activeMutation {"]
    for label, body in [(f"case {number}:", body) for number, body in variants] + [("default:", function.body())]:
        lines += [" " * (depth + 4) + label, *(returned(body, function.returns) if "".join(body).strip() else ["break"])]
    return lines + [" " * (depth + 4) + "}", " " * depth + "}"]


def patched(root, patch):
    """The files that a patch changes: their lines before and after."""
    paths = re.findall(r"^\+\+\+ b/(\S+)", patch.read_text(), re.M)
    with tempfile.TemporaryDirectory() as place:
        place = pathlib.Path(place)
        for path in paths:
            (place / path).parent.mkdir(parents=True, exist_ok=True)
            (place / path).write_bytes((root / path).read_bytes())
        result = subprocess.run(["git", "apply", str(patch.resolve())], cwd=place, capture_output=True, text=True)
        if result.returncode:
            raise NotABody("does not apply: " + result.stderr.strip().splitlines()[0])
        return {path: ((root / path).read_text().split("\n"), (place / path).read_text().split("\n")) for path in paths}


def target_folder(path):
    """The folder of the target that a source file belongs to. Some folders hold one target per subfolder."""
    parts = path.split("/")
    groups = ("Adapters", "API", "Domain", "KeyValueService", "Programs", "Shared")
    return "/".join(parts[: 3 if parts[1] in groups else 2])


def combine(root, patches):
    """Changes the sources below `root` so that they have all mutations.

    `patches` are files by number. Returns those that cannot be combined, with the reason, by number.
    """
    functions, additions, left = {}, {}, {}
    for number, patch in patches.items():
        try:
            found = {path: changes(old, new) for path, (old, new) in patched(root, patch).items()}
        except NotABody as reason:
            left[number] = str(reason)
            continue
        for path, (pairs, added) in found.items():
            for function, body in pairs:
                functions.setdefault(path, {}).setdefault(function.head, (function, []))[1].append((number, body))
            additions.setdefault(path, []).extend(added)
    for path in additions:
        lines = (root / path).read_text().split("\n")
        replaced = [
            (head, function.end + 1, switched(function, variants))
            for head, (function, variants) in functions.get(path, {}).items()
        ]
        for first, last, new in sorted(replaced + [(place, place, new) for place, new in additions[path]], reverse=True):
            lines[first:last] = new
        (root / path).write_text("\n".join(lines))
    for module in {target_folder(path) for path in additions}:
        (root / module / "ActiveMutation.swift").write_text(SWITCH)
    return left
