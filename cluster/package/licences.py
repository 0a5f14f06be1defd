#!/usr/bin/env python3
"""Writes debian/copyright: the licences of the libraries that are linked into the programs, each text once.

Usage: licences.py CHECKOUTS, the directory with the sources of all Swift packages.
"""
import pathlib
import sys

NAMES = ("LICENSE", "LICENCE", "COPYING", "NOTICE")
# Parts of other projects inside a package have files of their own.
DEPTH = 4
PASSWORD_LIST = pathlib.Path(__file__).resolve().parents[2] / "Sources/API/RequestHandling/Passwords/Assets/common-passwords.txt"


def texts(package):
    """The texts that a package wants to be passed on."""
    for path in sorted(package.rglob("*")):
        within = path.relative_to(package)
        if len(within.parts) > DEPTH or not path.is_file() or any(part.startswith(".") for part in within.parts):
            continue
        if path.name.split(".")[0].upper() in NAMES and path.suffix in ("", ".txt", ".md"):
            yield str(within), path.read_text(errors="replace").strip()


def shortened(text):
    """A text with the Apache License, of which each Debian system has a copy, named instead of repeated."""
    begin, end = text.find("Apache License\n"), text.find("END OF TERMS AND CONDITIONS")
    if begin < 0 or end < 0:
        return text
    rest = text[end + len("END OF TERMS AND CONDITIONS"):].strip()
    appendix = rest.find("APPENDIX: How to apply the Apache License")
    if appendix >= 0:
        # What authors are told, up to the sample notice's last line.
        last = "limitations under the License."
        rest = rest[:appendix] + rest[rest.index(last, appendix) + len(last):]
    return "Apache License, Version 2.0: see /usr/share/common-licenses/Apache-2.0\n\n" + rest.strip()


def main(checkouts):
    packages = sorted(path for path in pathlib.Path(checkouts).iterdir() if path.is_dir())
    if not packages:
        sys.exit(f"{checkouts} has no packages")
    places = {}
    for package in packages:
        found = [(name, shortened(text)) for name, text in texts(package)]
        if not found:
            sys.exit(f"{package} has no licence")
        for name, text in found:
            places.setdefault(text, []).append(f"{package.name}/{name}")
    # The list of common passwords is in Gala's own sources, with its notice in the file's header.
    header = PASSWORD_LIST.read_text().split("\n\n")[0]
    places["\n".join(line[2:] for line in header.splitlines())] = ["zxcvbn (the list of common passwords)"]
    print("Gala's programs contain the Swift standard library (Apache License 2.0 with Runtime Library Exception) and code")
    print("of the packages named below, whose licences and notices follow.")
    for text, files in places.items():
        print("\n" + "-" * 79)
        print("\n".join(files) + "\n")
        print(text)


if __name__ == "__main__":
    if len(sys.argv) != 2:
        sys.exit(__doc__)
    main(sys.argv[1])
