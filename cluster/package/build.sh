#!/usr/bin/env bash
# Makes the Debian package from programs that are built: see `make package`.
set -euo pipefail

usage() {
    cat <<'USAGE'
Usage: build.sh --programs DIRECTORY --checkouts DIRECTORY --manual PROGRAM --output DIRECTORY [--version VERSION]

  --programs DIRECTORY   the directory that contains gala and galactl
  --checkouts DIRECTORY  the checkouts of their Swift package dependencies, for their licences
  --manual PROGRAM       swift-argument-parser's generate-manual
  --output DIRECTORY     where gala_VERSION_ARCHITECTURE.deb is written
  --version VERSION      default: derived from the last commit's time, so that newer builds sort higher

DEBFULLNAME and DEBEMAIL set the maintainer (default: the last committer). COMPRESSION is 0 to 9 (default: 6).

Build on Debian 12: the package then installs on Debian 12 and 13.
USAGE
}

version=''
while [ $# -gt 0 ]; do
    case $1 in
    --programs) programs=$(realpath "$2") ;;
    --checkouts) checkouts=$(realpath "$2") ;;
    --manual) manual=$(realpath "$2") ;;
    --output) mkdir -p "$2" && output=$(realpath "$2") ;;
    --version) version=$2 ;;
    -h | --help) usage; exit ;;
    *) usage >&2; exit 2 ;;
    esac
    shift 2
done
if [ -z "${programs:-}" ] || [ -z "${checkouts:-}" ] || [ -z "${manual:-}" ] || [ -z "${output:-}" ]; then
    usage >&2
    exit 2
fi

cd "$(dirname "$0")/../.."
time=$(git log -1 --format=%ct 2>/dev/null || date +%s)
version=${version:-0.$(date -u -d "@$time" +%Y%m%d.%H%M%S)}
maintainer="${DEBFULLNAME:-$(git log -1 --format=%cn 2>/dev/null || id -un)}"
maintainer+=" <${DEBEMAIL:-$(git log -1 --format=%ce 2>/dev/null || echo root@localhost)}>"
tree=$output/source
rm -rf "$tree"
mkdir -p "$tree"/{programs,share,manual,docs,examples,completions/{bash,zsh,fish}}

cp "$programs/gala" "$programs/galactl" "$tree/programs"
for name in gala galactl; do
    "$programs/$name" --generate-completion-script bash | sed '1{/^#!/d}' >"$tree/completions/bash/$name"
    "$programs/$name" --generate-completion-script zsh >"$tree/completions/zsh/_$name"
    "$programs/$name" --generate-completion-script fish >"$tree/completions/fish/$name.fish"
    # What makes manuals leaves out letters beyond ASCII, and empty lines are none in their format.
    printf '#!/bin/sh\n"%s" "$@" | sed "s/…/.../g"\n' "$programs/$name" >"$tree/$name"
    chmod +x "$tree/$name"
    "$manual" --output-directory - "$tree/$name" | sed 's/^$/.Pp/' >"$tree/manual/$name.1"
done

cp cluster/package/{node.json,new-cluster} "$tree/share"
cp cluster/package/{prepare,backup} "$tree"
cp -r docs/* CHANGELOG.md "$tree/docs"
cp -r cluster/monitoring/{rules.yaml,dashboard.json} "$tree/examples"
cp -r cluster/package/debian "$tree/debian"
cp cluster/systemd/gala.service "$tree/debian/gala.service"
for unit in cluster/systemd/gala-*; do cp "$unit" "$tree/debian/gala.${unit##*/}"; done
# Each backup unit is also a template for further destinations: gala-backup-follow@NAME reads settings@NAME, which must exist.
for unit in cluster/systemd/gala-backup*; do
    name=${unit##*/}
    sed 's|^EnvironmentFile=-\(.*\)|EnvironmentFile=\1@%i|; s|^Description=.*|& (%i)|' "$unit" >"$tree/debian/gala@.$name"
done
cluster/package/licences.py "$checkouts" >"$tree/debian/copyright"
sed -i "s|@MAINTAINER@|$maintainer|" "$tree/debian/control"
cat >"$tree/debian/changelog" <<CHANGELOG
gala ($version) unstable; urgency=medium

  * Built from $(git rev-parse --short HEAD 2>/dev/null || echo 'a copy of the sources').

 -- $maintainer  $(date -u -R -d "@$time")
CHANGELOG

cluster/package/bundle.sh "$tree"

log=$output/build.log
if ! (cd "$tree" && dpkg-buildpackage --build=binary --no-sign) >"$log" 2>&1; then
    tail -n 30 "$log" >&2
    exit 1
fi
rm -rf "$tree"
# For those who do not want to know its version.
ln -f "$output/gala_${version}_$(dpkg --print-architecture).deb" "$output/gala.deb"
ls "$output/gala_${version}_$(dpkg --print-architecture).deb"
