#!/bin/sh
# Usage: release.sh static|testing build|run|test [ARGUMENT...]
# Runs SwiftPM with the flags of the Makefile's optimized builds. All of them use the same flags, so that they share the
# compiled dependencies. SWIFT is the swift command. See docs/decisions/0047.
set -eu
kind=$1 command=$2
shift 2

swift=${SWIFT:-swift}
here=$(cd "$(dirname "$0")" && pwd)
resources=$($swift -print-target-info | sed -n 's/.*"runtimeResourcePath": "\(.*\)".*/\1/p')
toolchain=${resources%/lib/swift}
[ "$kind" != static ] || [ -d "$toolchain/lib/swift_static" ] || kind=

# The Swift driver finds the runtime and the macros relative to the frontend, so the wrapper needs a toolchain's layout.
overlay=${here%/Plugins/Compiler}/.build/toolchain
mkdir -p "$overlay/bin"
ln -sfn "$toolchain/lib" "$overlay/lib"
cmp -s "$here/frontend.sh" "$overlay/bin/swift-frontend" || install "$here/frontend.sh" "$overlay/bin/swift-frontend"

# The two copies of BoringSSL include these headers in 500 files. The flags must match those that SwiftPM passes.
"${CC:-$toolchain/bin/clang}" -x c++-header -std=c++17 -O2 -fblocks -fPIC -fpch-instantiate-templates \
    "$here/precompiled.h" -o "$overlay/precompiled.pch"

GALA_BUILD=$kind exec $swift "$command" -c release \
    -Xswiftc -driver-use-frontend-path -Xswiftc "$overlay/bin/swift-frontend" \
    -Xcxx -include-pch -Xcxx "$overlay/precompiled.pch" "$@"
