#!/bin/sh
# Usage: release.sh build|run|test [ARGUMENT...]
# Runs SwiftPM with the one set of flags that the Makefile runs, tests and packages, so that nothing is compiled
# twice. SWIFT is the swift command. See docs/decisions/0047.
set -eu
command=$1
shift

# The wrappers of the compilers rewrite private arguments. Change this only after `make test` has passed in a new clone.
tested_version=swift-6.3.1-RELEASE

swift=${SWIFT:-swift}
here=$(cd "$(dirname "$0")" && pwd)
overlay=${here%/Toolchain}/.build/toolchain
target_info=$($swift -print-target-info)
version=$(echo "$target_info" | sed -n 's/.*"swiftCompilerTag": "\(.*\)".*/\1/p')
resources=$(echo "$target_info" | sed -n 's/.*"runtimeResourcePath": "\(.*\)".*/\1/p')
toolchain=${resources%/lib/swift}
runtime=shared
[ ! -d "$toolchain/lib/swift_static" ] || runtime=static

# SwiftPM plans the whole build again if the environment changes, so it must not see what differs between make's targets.
unset MAKEFLAGS MAKELEVEL MAKEOVERRIDES MFLAGS
export GALA_BUILD=$runtime PIN_GALA_PACKAGES=1

# These libraries ask for `-pthread`, which SwiftPM drops with a warning. It gets descriptions without such flags.
mkdir -p "$overlay/pkgconfig"
for library in gmime-3.0 pangocairo; do
    includes=$(pkg-config --cflags-only-I $library)
    libraries=$(pkg-config --libs-only-L --libs-only-l $library)
    printf 'Cflags: %s\nLibs: %s\n' "$includes" "$libraries" >"$overlay/pkgconfig/$library.pc"
done
set -- -c release --pkg-config-path "$overlay/pkgconfig" -Xswiftc -use-ld=lld "$@"

if [ "$version" != $tested_version ]; then
    echo "The build takes longer with this Swift than with $tested_version, for which it is tuned." >&2
    exec $swift "$command" "$@"
fi

# The Swift driver finds the runtime and the macros relative to the frontend, so the wrapper needs a toolchain's layout.
mkdir -p "$overlay/bin"
ln -sfn "$toolchain/lib" "$overlay/lib"
cmp -s "$here/frontend.sh" "$overlay/bin/swift-frontend" || install "$here/frontend.sh" "$overlay/bin/swift-frontend"

clang=${CC:-$toolchain/bin/clang}
[ "$clang" != "$overlay/bin/cc" ] || clang=$(readlink "$overlay/clang")
[ -f "$overlay/empty.o" ] || "$clang" -x c -c /dev/null -o "$overlay/empty.o"

ln -sfn "$clang" "$overlay/clang"
cmp -s "$here/clang.sh" "$overlay/bin/cc" || install "$here/clang.sh" "$overlay/bin/cc"
# SwiftPM does not track the precompiled headers, so each build that needs them makes new ones.
touch "$overlay/started"

CC=$overlay/bin/cc exec $swift "$command" \
    -Xswiftc -driver-use-frontend-path -Xswiftc "$overlay/bin/swift-frontend" \
    -Xswiftc -no-emit-module-separately-wmo -Xcxx -gline-tables-only "$@"
