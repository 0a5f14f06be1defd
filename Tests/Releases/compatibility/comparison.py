"""Expected answers, made of two answers of a release to the same step, and compared with those of today.

What both answers have in common is expected as it is. Where they differ, only the form is:

    «id 3» «token 5»     an id, version or timestamp; a token, cursor or request id. The same number stands for the same
                         value wherever it comes: the id that a request has made is the one that is listed later
    «time» «date»        a time of RFC 3339; one of HTTP
    «number» «text» «flag» «any»
    {"«each»": …}        a list of any length, whose elements all have this form
    {"«or null»": …}     null, or this
    {"«with»": […]}      a list that has these elements, among others

Members that were not there are allowed, since releases add some, and so are further errors of a request. A missing or
changed one is a difference.
"""
import re

EACH = "«each»"
OR_NULL = "«or null»"
WITH = "«with»"
FORMS = {
    "time": r"\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d\.\d{3}Z",
    "date": r"[A-Z][a-z]{2}, \d\d [A-Z][a-z]{2} \d{4} \d\d:\d\d:\d\d GMT",
    "id": r"\d{10,20}",
    "token": r"[A-Za-z0-9_-]{16,}",
    "number": r"-?\d+(?:\.\d+)?",
    "text": r"(?s:.*)",
}
VARIABLE = re.compile("|".join(f"(?P<{name}>{FORMS[name]})" for name in ("time", "date", "token", "number")))
SYMBOL = re.compile(r"«(\w+)(?: \d+)?»")


def form(value):
    """The form of a value, whatever it says."""
    if isinstance(value, dict):
        return {name: form(each) for name, each in value.items()}
    if isinstance(value, list):
        forms = [form(each) for each in value]
        common = forms[0] if forms else "«any»"
        for each in forms[1:]:
            common = common_form(common, each)
        return {EACH: common}
    if value is None:
        return None
    if isinstance(value, bool):
        return "«flag»"
    if not isinstance(value, str):
        return "«number»"
    return next(f"«{name}»" for name, pattern in FORMS.items() if re.fullmatch(pattern, value))


def common_form(a, b):
    """What two forms have in common."""
    if a == b:
        return a
    if a is None or b is None:
        given = b if a is None else a
        return given if isinstance(given, dict) and OR_NULL in given else {OR_NULL: given}
    if isinstance(a, dict) and isinstance(b, dict):
        if OR_NULL in a or OR_NULL in b:
            return {OR_NULL: common_form(a.get(OR_NULL, a), b.get(OR_NULL, b))}
        return {name: common_form(a[name], b[name]) for name in a if name in b}
    return "«text»" if isinstance(a, str) and isinstance(b, str) else "«any»"


class Expectations:
    """Makes expected answers out of pairs of answers; equal values get equal numbers in all of them."""

    def __init__(self):
        self.numbers = {}

    def expected(self, a, b, by_form=(), pointer=""):
        if pointer in by_form:
            return common_form(form(a), form(b))
        if pointer.endswith("/errors") and a == b:
            return {WITH: a}
        if isinstance(a, dict) and isinstance(b, dict):
            return {
                name: self.expected(a[name], b[name], by_form, f"{pointer}/{name}") for name in a if name in b
            }
        if isinstance(a, list) and isinstance(b, list) and len(a) == len(b):
            pairs = enumerate(zip(a, b, strict=True))
            return [self.expected(x, y, by_form, f"{pointer}/{index}") for index, (x, y) in pairs]
        if type(a) is type(b) and a == b:
            return a
        if isinstance(a, str) and isinstance(b, str):
            return self.text(a, b)
        return common_form(form(a), form(b))

    def text(self, a, b):
        """What two texts have in common, with symbols for the parts in which they differ."""
        ours, theirs = list(VARIABLE.finditer(a)), list(VARIABLE.finditer(b))
        if VARIABLE.split(a)[:: len(VARIABLE.groupindex) + 1] != VARIABLE.split(b)[:: len(VARIABLE.groupindex) + 1]:
            return "«text»"
        text, end = "", 0
        for x, y in zip(ours, theirs, strict=True):
            text += a[end : x.start()] + (x.group() if x.group() == y.group() else self.symbol(x, y))
            end = x.end()
        return text + a[end:]

    def symbol(self, x, y):
        kind = x.lastgroup
        if re.fullmatch(FORMS["id"], x.group()) and re.fullmatch(FORMS["id"], y.group()):
            kind = "id"
        if kind not in ("id", "token"):
            return f"«{kind}»"
        number = self.numbers.setdefault((x.group(), y.group()), len(self.numbers) + 1)
        return f"«{kind} {number}»"


class Comparison:
    """Compares answers with expected ones, and remembers which value each symbol stands for."""

    def __init__(self):
        self.values = {}

    def differences(self, expected, found, pointer=""):
        """Where an answer is not as expected: pairs of a pointer and what is wrong there."""
        if isinstance(expected, dict):
            yield from self.of_object(expected, found, pointer)
        elif isinstance(expected, list):
            if not isinstance(found, list) or len(found) != len(expected):
                yield pointer, f"expected {len(expected)} elements, found {shown(found)}"
                return
            for place, (wanted, each) in enumerate(zip(expected, found, strict=True)):
                yield from self.differences(wanted, each, f"{pointer}/{place}")
        elif isinstance(expected, str) and "«" in expected:
            problem = self.of_form(expected, found)
            if problem:
                yield pointer, problem
        elif type(expected) is not type(found) or expected != found:
            yield pointer, f"expected {shown(expected)}, found {shown(found)}"

    def of_object(self, expected, found, pointer):
        if OR_NULL in expected:
            if found is not None:
                yield from self.differences(expected[OR_NULL], found, pointer)
        elif EACH in expected or WITH in expected:
            if not isinstance(found, list):
                yield pointer, f"expected a list, found {shown(found)}"
                return
            for wanted in expected.get(WITH, []):
                if not any(self.matches(wanted, each) for each in found):
                    yield pointer, f"lacks {shown(wanted)}"
            if EACH not in expected:
                return
            for place, each in enumerate(found):
                yield from self.differences(expected[EACH], each, f"{pointer}/{place}")
        elif not isinstance(found, dict):
            yield pointer, f"expected an object, found {shown(found)}"
        else:
            for name, wanted in expected.items():
                if name in found:
                    yield from self.differences(wanted, found[name], f"{pointer}/{name}")
                else:
                    yield f"{pointer}/{name}", f"is missing; expected {shown(wanted)}"

    def matches(self, expected, found):
        """Remembers the values of symbols only if there is no difference."""
        known = dict(self.values)
        if not any(self.differences(expected, found)):
            return True
        self.values = known
        return False

    def of_form(self, expected, found):
        """What is wrong with a value of which the form is known; None where nothing is."""
        if expected == "«any»":
            return None
        if expected in ("«number»", "«flag»") and not isinstance(found, str):
            is_right = isinstance(found, bool) == (expected == "«flag»") and found is not None
            return None if is_right else f"expected {expected}, found {shown(found)}"
        pieces = SYMBOL.split(expected)
        pattern = "".join(f"({FORMS[piece]})" if place % 2 else re.escape(piece) for place, piece in enumerate(pieces))
        match = re.fullmatch(pattern, found) if isinstance(found, str) else None
        if not match:
            return f"expected {shown(expected)}, found {shown(found)}"
        for symbol, value in zip(SYMBOL.finditer(expected), match.groups(), strict=True):
            if " " not in symbol.group():
                continue
            known = self.values.setdefault(symbol.group(), value)
            if known != value:
                return f"expected {symbol.group()} to be {known}, as in an earlier answer, found {value}"
        return None


def shown(value):
    """A value in a line that is not too long."""
    text = repr(value)
    return text if len(text) <= 200 else text[:200] + "…"
