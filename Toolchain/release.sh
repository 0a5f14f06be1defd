#!/bin/sh
# Usage: release.sh build|run|test [ARGUMENT...]
# Runs SwiftPM with the one set of flags that the Makefile runs, tests and packages, so that nothing is compiled
# twice. SWIFT is the swift command. See docs/decisions/0047.
set -eu
command=$1
shift

swift=${SWIFT:-swift}
here=$(cd "$(dirname "$0")" && pwd)
resources=$($swift -print-target-info | sed -n 's/.*"runtimeResourcePath": "\(.*\)".*/\1/p')
toolchain=${resources%/lib/swift}
runtime=shared
[ ! -d "$toolchain/lib/swift_static" ] || runtime=static

# The Swift driver finds the runtime and the macros relative to the frontend, so the wrapper needs a toolchain's layout.
overlay=${here%/Toolchain}/.build/toolchain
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

# SwiftPM plans the whole build again if the environment changes, so it must not see what differs between make's targets.
unset MAKEFLAGS MAKELEVEL MAKEOVERRIDES MFLAGS
CC=$overlay/bin/cc GALA_BUILD=$runtime PIN_GALA_PACKAGES=1 exec $swift "$command" -c release \
    -Xswiftc -driver-use-frontend-path -Xswiftc "$overlay/bin/swift-frontend" \
    -Xswiftc -no-emit-module-separately-wmo -Xswiftc -use-ld=lld \
    -Xcxx -gline-tables-only "$@"
