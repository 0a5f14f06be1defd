#!/usr/bin/env python3
"""Logs in the stored users of all releases, and adds the derivations of their passwords to scrypt.json."""
import argparse
import pathlib

from compatibility import cached_scrypt
from compatibility.folder import Folder

HERE = pathlib.Path(__file__).resolve().parent


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    usual = HERE.parents[1] / ".build/release"
    parser.add_argument("--programs", default=usual, help="the build directory (default: %(default)s)")
    programs = parser.parse_args().programs
    for start in HERE.glob("*/start.json"):
        with Folder(start.parent).signed_in(programs):
            cached_scrypt.save()


if __name__ == "__main__":
    main()
