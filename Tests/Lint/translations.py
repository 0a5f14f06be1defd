#!/usr/bin/env python3
"""Checks the pages' gettext catalogues against the texts in templates and Swift, and edits them.

translations.py                  reports missing, unused and duplicate entries, and mismatched placeholders
translations.py find WORDS…      prints where a page, a mail or a PDF has these words, in any language
translations.py add FOLDER/NAME  adds or replaces entries, read as lines of `English ¦ German ¦ Spanish ¦ French`;
                                 a text with a plural is `one ‖ other` in each column
translations.py prune            removes unused and duplicate entries
"""

import re
import sys
from collections import Counter
from pathlib import Path

PAGES = Path(__file__).resolve().parents[2] / "Sources/API"
COPIES = PAGES / "PageFramework/Languages/ServiceMessages+Texts.swift"
MESSAGE_SOURCES = ("API/", "Domain/", "Adapters/Outbound/", "Adapters/PaymentSandbox/")
INTERPOLATION = r"\\\((?:[^()\n]|\((?:[^()\n]|\([^()\n]*\))*\))*\)"
LITERAL = re.compile(rf'"((?:{INTERPOLATION}|\\[^(\n]|[^"\\\n])*)"')
PLURAL_RULES = {"de": "n != 1", "es": "n != 1", "fr": "n > 1"}
CALL = re.compile(r"(?<![\w.])(?<!func )(?:tr|trKey)\(\s*(?!key:)")
ESCAPES = {"n": "\n", "t": "\t"}

# One text, or the singular and the plural.
Forms = tuple[str, ...]


def swift_literal(source: str, start: int) -> tuple[str, int]:
    """Returns the key of the string literal at `start`, and the position after it."""
    quote = '"""' if source.startswith('"""', start) else '"'
    index, text, count = start + len(quote), "", 0
    while not source.startswith(quote, index):
        if source.startswith("\\(", index):
            count += 1
            text += f"{{{count}}}"
            index = skip_expression(source, index + 2, ")") + 1
        elif scalar := re.match(r"\\u\{(\w+)\}", source[index : index + 12]):
            text += chr(int(scalar[1], 16))
            index += scalar.end()
        elif source[index] == "\\":
            text += "\0\n" if source[index + 1] == "\n" else ESCAPES.get(source[index + 1], source[index + 1])
            index += 2
        else:
            text += source[index]
            index += 1
    if quote == '"""':
        *lines, indentation = text.split("\n")[1:]
        text = "\n".join(line.removeprefix(indentation) for line in lines).replace("\0\n", "")
    return text, index + len(quote)


def skip_expression(source: str, index: int, ends: str) -> int:
    """Returns the position of the first of `ends` that is outside of brackets and literals."""
    while source[index] not in ends:
        if source[index] == '"':
            index = swift_literal(source, index)[1]
        elif source[index] in "([{":
            index = skip_expression(source, index + 1, ")]}") + 1
        else:
            index += 1
    return index


def swift_arguments(source: str, index: int) -> list[str | None]:
    """Returns the key of each argument of a call, or None for an argument that is not one literal."""
    arguments: list[str | None] = []
    while True:
        end = skip_expression(source, index, ",)")
        if argument := source[index:end].strip():
            text, length = swift_literal(argument, 0) if argument[0] == '"' else ("", 0)
            arguments.append(text if length == len(argument) else None)
        if source[end] == ")":
            return arguments
        index = end + 1


def template_source(path: Path) -> str:
    """Returns a template as the server parses it: without indentation, and with continued lines joined."""
    return re.sub(r"(?m)^ +", "", path.read_text()).replace("\\\n", "").strip("\n")


def source_texts(problems: list[str]) -> dict[Forms, list[Path]]:
    texts: dict[Forms, list[Path]] = {}
    for path in sorted(PAGES.rglob("*.mustache")):
        source = template_source(path)
        for text in re.findall(r"\[\[(.*?)\]\]", source):
            texts.setdefault((text,), []).append(path)
        if re.search(r"\[\[|\]\]", re.sub(r"\[\[(?:(?!\[\[).)*?\]\]", "", source)):
            problems.append(f"{path}: [[ and ]] must pair up within a line")
    for path in sorted(PAGES.rglob("*.swift")):
        source = re.sub(r"(?m)^\s*//.*$", "", path.read_text())
        for call in CALL.finditer(source):
            arguments = swift_arguments(source, call.end())
            wanted = arguments[1:] if len(arguments) == 3 else arguments
            forms = tuple(text for text in wanted if text)
            if len(forms) == len(wanted):
                texts.setdefault(forms, []).append(path)
            else:
                problems.append(f"{path}: the text must be one literal: {source[call.start() :][:60]!r}")
    return texts


def read_catalogue(path: Path) -> dict[Forms, Forms]:
    entries = {}
    for block in re.split(r"\n\s*\n", path.read_text()):
        strings: dict[str, list[str]] = {"msgid": [], "msgstr": []}
        for keyword, quoted in re.findall(r'(?m)^(msgid|msgstr)\S*((?:\s*".*")+)', block):
            text = "".join(re.findall(r'"(.*)"', quoted))
            strings[keyword].append(re.sub(r"\\(.)", lambda escape: ESCAPES.get(escape[1], escape[1]), text))
        if any(strings["msgid"]) and not re.search(r"(?m)^#,.*fuzzy", block):
            entries[tuple(strings["msgid"])] = tuple(strings["msgstr"])
    return entries


def write_catalogue(path: Path, entries: dict[Forms, Forms]) -> None:
    def quoted(text: str) -> str:
        return '"' + text.replace("\\", "\\\\").replace('"', '\\"').replace("\n", "\\n") + '"'

    if not entries:
        return path.unlink(missing_ok=True)
    language = path.suffixes[-2][1:]
    lines = ['msgid ""', 'msgstr ""', f'"Language: {language}\\n"', '"Content-Type: text/plain; charset=UTF-8\\n"']
    lines.append(f'"Plural-Forms: nplurals=2; plural=({PLURAL_RULES[language]});\\n"')
    for english, translated in entries.items():
        keywords = ["msgid", "msgstr"] if len(english) == 1 else ["msgid", "msgid_plural", "msgstr[0]", "msgstr[1]"]
        lines += ["", *(f"{word} {quoted(text)}" for word, text in zip(keywords, english + translated, strict=True))]
    path.parent.mkdir(exist_ok=True)
    path.write_text("\n".join(lines) + "\n")


def catalogues(language: str) -> dict[Path, dict[Forms, Forms]]:
    """In the order in which the server reads them."""
    paths = sorted(PAGES.glob(f"**/Translations/*.{language}.po"), key=lambda path: path.name)
    return {path: read_catalogue(path) for path in paths}


def markup(text: str) -> Counter[str]:
    """The parts that a translation must keep. It may spell out the count, and must not end an attribute."""
    return Counter(re.findall(r"\{\{\{?.*?\}\}\}?|\{\d+\}|<[^>]*>|[<>]|\[\[|\]\]", text))


def entry_problem(english: Forms, translated: Forms) -> str | None:
    if len(english) != len(translated) or not all(translated):
        return "a translation is missing"
    if any(markup(source) != markup(text) for source, text in zip(english, translated, strict=True)):
        return "placeholders or tags differ"
    if ("{n}" in english[-1]) != ("{n}" in translated[-1]):
        return "the count differs"
    if any(text.count('"') > source.count('"') for source, text in zip(english, translated, strict=True)):
        return "use typographic quotation marks, because the text may be in an attribute"
    return None


def service_sentences() -> list[str]:
    """Returns the string literals of rules and services as sentences, with concatenations joined."""
    sentences = []
    for path in sorted(PAGES.parent.rglob("*.swift")):
        if path == COPIES or not str(path.relative_to(PAGES.parent)).startswith(MESSAGE_SOURCES):
            continue
        source = re.sub(r'"\s*\+\s*"', "", path.read_text())
        for literal in LITERAL.findall(source):
            text = re.sub(INTERPOLATION, "{}", literal)
            sentences.append(text[:1].upper() + text[1:].removesuffix(".") + ".")
        sentences += [f"Must be {form}." for form in re.findall(r'formDescription[^"\n]*"(.*)"', source)]
    return sentences


def outdated_copies() -> list[str]:
    """A reworded message would no longer match its copy, and silently lose its translations."""
    rewordings, _, rest = COPIES.read_text().partition("static let patterns")
    copies = re.findall(r'(?m)^ *"(.*?)":', rewordings) + re.findall(r'trKey\(\s*"(.* .*)"', rest)
    sentences = set(service_sentences())
    # A sentence with little text around its values would match any copy.
    templates = [text.split("{}") for text in sentences if "{}" in text]
    problems = []
    for copy in copies:
        text = re.sub(r"\{\d+\}", "{}", copy)
        candidates = (parts for parts in templates if text.startswith(parts[0]) and 2 * len("".join(parts)) > len(text))
        if text not in sentences and not any(re.fullmatch(".+".join(map(re.escape, p)), text) for p in candidates):
            problems.append(f"{COPIES}: no rule or service has this message: {copy}")
    return problems


def check() -> list[str]:
    problems: list[str] = []
    texts = source_texts(problems)
    problems += outdated_copies()
    for first, count in Counter(forms[0] for forms in texts).items():
        if count > 1:
            problems.append(f"used with different plurals: {first}")
    for language in PLURAL_RULES:
        seen: dict[Forms, Path] = {}
        for path, entries in catalogues(language).items():
            for english, translated in entries.items():
                problem = entry_problem(english, translated)
                if english not in texts:
                    problem = "unused"
                elif seen.setdefault(english, path) != path:
                    problem = f"also in {seen[english].name}"
                if problem:
                    problems.append(f"{path}: {problem}: {english[0]}")
        problems += [f"{paths[0]}: no {language}: {' ‖ '.join(key)}" for key, paths in texts.items() if key not in seen]
    return [problem.removeprefix(f"{PAGES}/") for problem in problems]


def find(words: list[str]) -> list[str]:
    """Ignores case and punctuation, so that a sentence is found although its literal is split or has escapes."""
    pattern = re.compile(r"(?:\\n|\\u\{\w+\}|</?\w+>|\W)+".join(words), re.IGNORECASE)
    places = []
    for path in sorted(path for kind in ("po", "swift", "mustache") for path in PAGES.parent.rglob(f"*.{kind}")):
        source = path.read_text()
        for line in (source.count("\n", 0, match.start()) for match in pattern.finditer(source)):
            places.append(f"{path.relative_to(PAGES.parents[1])}:{line + 1}: {source.splitlines()[line].strip()}\n")
    sys.stdout.writelines(places)
    return [] if places else ["No text has these words. Leave out names, amounts and dates."]


def add(name: str) -> list[str]:
    folder, stem = name.rsplit("/", 1)
    problems = []
    rows = [line.replace("\\n", "\n").split("¦") for line in sys.stdin if line.strip()]
    problems += [f"needs four columns: {row[0]}" for row in rows if len(row) != 4]
    rows = [[tuple(form.strip() for form in cell.split("‖")) for cell in row] for row in rows if len(row) == 4]
    for column, language in enumerate(PLURAL_RULES, 1):
        files = catalogues(language)
        target = PAGES / folder / "Translations" / f"{stem}.{language}.po"
        entries = files.pop(target, {})
        for row in rows:
            if problem := entry_problem(row[0], row[column]):
                problems.append(f"{language}: {problem}: {row[0][0]}")
            elif not any(row[0] in others for others in files.values()):
                entries[row[0]] = tuple(typeset(text, language) for text in row[column])
        write_catalogue(target, entries)
    return problems


def typeset(text: str, language: str) -> str:
    """Keeps French punctuation on the line of its word."""
    return re.sub(r" (?=[:;?!»])|(?<=«) ", "\u00a0", text) if language == "fr" else text


def prune() -> list[str]:
    problems: list[str] = []
    texts = source_texts(problems)
    for language in PLURAL_RULES:
        remaining = set(texts)
        for path, entries in catalogues(language).items():
            kept = {english: translated for english, translated in entries.items() if english in remaining}
            remaining -= set(kept)
            if kept != entries:
                write_catalogue(path, kept)
    return problems


def main() -> None:
    match sys.argv[1:]:
        case []:
            problems = check()
        case ["find", *text] if words := re.findall(r"\w+", " ".join(text)):
            problems = find(words)
        case ["add", name] if "/" in name:
            problems = add(name)
        case ["prune"]:
            problems = prune()
        case _:
            sys.exit(__doc__)
    if problems:
        sys.exit("\n".join(problems))


if __name__ == "__main__":
    main()
