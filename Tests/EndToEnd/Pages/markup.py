"""Checks with HTML Tidy every page that a visitor receives, as the server sent it."""

import re
import shutil
import subprocess

# Attributes of the HTML standard that Tidy 5.6 does not know, or not on every element.
KNOWN = re.compile(
    r'proprietary attribute "(autocapitalize|autocomplete|autocorrect|autofocus|capture|decoding|enterkeyhint'
    r'|fetchpriority|inputmode|loading|minlength|playsinline|property|aria-[a-z]+)"'
    r'|<svg> proprietary attribute "(class|x|y|width|height|shape-rendering)"'
)


def problems(html):
    """Returns Tidy's errors and warnings, each with the markup at its position."""
    if not shutil.which("tidy"):
        return ["tidy not found: install Debian's package"]
    # Unlike Tidy 5.6, the standard allows a div around a term and its descriptions, and a heading in a legend.
    html = re.sub(r"(<legend[^>]*>)<h\d[^>]*>(.*?)</h\d>", r"\1\2", html)
    html = re.sub(r"<div[^>]*>(\s*<dt\b.*?</dd>\s*)</div>", r"\1", html, flags=re.S)
    command = ["tidy", "-quiet", "-errors", "-utf8", "--drop-empty-elements", "no"]
    output = subprocess.run(command, input=html, capture_output=True, text=True, check=False).stderr
    lines = html.split("\n")
    found = []
    for line, column, message in re.findall(r"line (\d+) column (\d+) - (.*)", output):
        if not KNOWN.search(message):
            found.append(f"{message}: {lines[min(int(line), len(lines)) - 1][int(column) - 1 :][:120]}")
    return found


def distinct_problems(addresses):
    """Checks pages, given as their addresses by markup, and reports each kind of problem once."""
    faults = {}
    for html, address in addresses.items():
        for problem in problems(html):
            faults.setdefault(re.sub(r"\d+", "0", problem), f"markup of {address}: {problem}")
    return list(faults.values())
