#!/usr/bin/env bash
# Usage: bundle.sh TREE
#
# Adds to the package's source tree the shared libraries that a later Debian release may lack, with their licences:
#
#   - those that a program links by a soname with a minor version, such as libcmark.so.0.30.2. Except for libbz2's,
#     such a soname changes with each upstream release;
#   - those that no Debian package owns, such as the Swift runtime unless it is linked statically.
#
# All others stay dependencies, and get Debian's security updates. Debian 13 renamed some of their packages, such as
# libssl3 to libssl3t64, but on 64-bit architectures the new ones provide the old names.
set -euo pipefail
cd "$1"

# Prints the package that owns a file, if any. dpkg knows some files of /usr/lib by their path in /lib.
owner() {
    { dpkg-query --search "$1" "${1#/usr}" 2>/dev/null || true; } | sed -n '1s/: .*//p'
}

# credit NAME PACKAGE: records the source and the licence of a library.
credit() {
    source=$(dpkg-query --show --showformat '${source:Package} (= ${source:Version})' "$2")
    echo "$source" >>built-using
    {
        printf '\n%79s\n' '' | tr ' ' -
        printf '%s\n\n' "$1, from Debian's source package $source"
        cat "/usr/share/doc/${2%:*}/copyright"
    } >>debian/copyright
}

linked=$(patchelf --print-needed programs/*)
mkdir libraries
[[ $linked == *librocksdb* ]] || credit "RocksDB, which is linked statically" librocksdb-dev
ldd programs/* | awk '$2 == "=>" { print $1, $3 }' | sort -u | while read -r soname path; do
    package=$(owner "$(realpath "$path")")
    if [ -n "$package" ]; then
        if [[ $soname != *.so.*.* || $soname == libbz2.* ]] || ! grep -qxF "$soname" <<<"$linked"; then continue; fi
        credit "/usr/lib/gala/$soname" "$package"
    fi
    install -m 644 "$path" "libraries/$soname"
done

# Only files that load a bundled library are changed.
shopt -s nullglob
for file in programs/* libraries/*; do
    for soname in $(patchelf --print-needed "$file"); do
        if [ -e "libraries/$soname" ]; then
            patchelf --set-rpath /usr/lib/gala "$file"
            break
        fi
    done
done
for library in libraries/*; do echo "$library usr/lib/gala"; done >>debian/gala.install
