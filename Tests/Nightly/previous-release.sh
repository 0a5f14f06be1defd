#!/bin/sh
# Usage: previous-release.sh [RELEASE]
# Builds gala and galactl of a release, unless they exist, and prints their directory. The default is the latest one.
set -eu
cd "$(dirname "$0")/../.."

latest() { ls Tests/Releases | grep -xE '[0-9a-f]{7,}' | xargs git rev-list --no-walk | head -n 1 | cut -c1-7; }

release=${1:-$(latest)}
[ -n "$release" ] || { echo "The releases are not in this clone: run git fetch --unshallow" >&2; exit 1; }
clone=$PWD/.build/releases/$release
if [ ! -x "$clone/.build/release/gala" ] || [ ! -x "$clone/.build/release/galactl" ]; then
    [ -d "$clone" ] || git clone --quiet --no-checkout . "$clone"
    git -C "$clone" checkout --quiet --detach "$release"
    if grep -q '^programs:' "$clone/Makefile"; then
        make -C "$clone" programs >&2
    else
        # The oldest releases have no target that only builds.
        make -C "$clone" packages >&2
        for product in gala galactl; do
            ${SWIFT:-swift} build --package-path "$clone" -c release --product $product >&2
        done
    fi
fi
echo "$clone/.build/release"
