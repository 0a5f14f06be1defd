#!/bin/sh
# Usage: previous-release.sh [RELEASE | --earlier-level]
# Builds gala and galactl of a release, unless they exist, and prints their directory. The default is the latest one.
# --earlier-level selects the latest one whose feature level is not that of this checkout.
set -eu
cd "$(dirname "$0")/../.."

# Newest first.
releases() { ls Tests/Releases | grep -xE '[0-9a-f]{7,}' | xargs git rev-list --no-walk | cut -c1-7; }

# Prints the feature level of a commit, or of the working tree.
level() { git grep -h 'let newest: FeatureLevel' "$@" -- Sources | sed 's/.*= //'; }

case ${1:-} in
'') release=$(releases | head -n 1) ;;
--earlier-level) release=$(for each in $(releases); do [ "$(level "$each")" = "$(level)" ] || { echo "$each"; break; }; done) ;;
*) release=$1 ;;
esac
[ -n "$release" ] || { echo "The releases are not in this clone: run git fetch --unshallow" >&2; exit 1; }
clone=$PWD/.build/releases/$release
if [ ! -x "$clone/.build/release/gala" ] || [ ! -x "$clone/.build/release/galactl" ]; then
    [ -d "$clone" ] || git clone --quiet --no-checkout . "$clone"
    git -C "$clone" checkout --quiet --detach "$release"
    make -C "$clone" programs >&2
fi
echo "$clone/.build/release"
