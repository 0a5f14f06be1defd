#!/bin/sh
# Runs ruff on all Python files, and mypy on those outside Tests/, except the files in unchecked-python.txt.
set -eu
cd "$(dirname "$0")/../.."

tools=.build/lint
if ! cmp -s Tests/Lint/requirements.txt "$tools/requirements.txt"; then
    python3 -m venv "$tools"
    "$tools/bin/pip" install --quiet --disable-pip-version-check -r Tests/Lint/requirements.txt
    cp Tests/Lint/requirements.txt "$tools/requirements.txt"
fi

# Prints the files to check, without those that match the pattern $1.
files() {
    find . -name '*.py' -print -o \( -name '.?*' -o -path ./var \) -prune | cut -c3- |
        grep -vxF -f Tests/Lint/unchecked-python.txt | grep -vE "$1" | sort
}

files '^$' | xargs -r -d '\n' "$tools/bin/ruff" check --quiet --no-cache --line-length 120 --select E4,E7,E9,E501,F,I,B,UP
# One run per file: scripts in different folders may have the same module name.
files '^Tests/' | xargs -r -d '\n' -n 1 "$tools/bin/mypy" --strict --follow-imports silent --cache-dir "$tools/cache"

# `make test` does not run the trials, so check at least that they fit the modules that they share.
# Status 1 means type errors, of which only some count.
report=$(MYPYPATH=Tests/EndToEnd "$tools/bin/mypy" --explicit-package-bases --check-untyped-defs --ignore-missing-imports \
    --cache-dir "$tools/cache-trials" Tests/EndToEnd) || [ $? = 1 ] || { echo "$report" >&2; exit 1; }
mismatches=$(echo "$report" | grep -E '\[(call-arg|name-defined)\]|Module .*has no attribute' || true)
[ -z "$mismatches" ] || { echo "$mismatches" >&2; exit 1; }
