#!/usr/bin/env bash
# The Swift frontend of the Makefile's optimized builds. It sets what SwiftPM cannot: the optimization of a single
# dependency, and the number of a module's object files. See docs/decisions/0047.
#
# SwiftPM does not track this file: run `swift package clean` after changing it.

overlay=${0%/*}/..
frontend=$(realpath "$overlay/lib/../bin/swift-frontend")
# The compiler spends a tenth of its time in malloc: use huge pages, and larger caches.
export GLIBC_TUNABLES=glibc.malloc.hugetlb=1:glibc.malloc.tcache_count=4096:glibc.malloc.top_pad=67108864

is_cold() {
    case $1 in
    # Command lines and certificate files.
    ArgumentParser | ArgumentParserToolInfo | SwiftASN1 | X509) ;;
    # The HTTP client of galactl and of the tests.
    AsyncHTTPClient | Algorithms | Configuration | NIOHTTPCompression | NIOSOCKS | OrderedCollections) ;;
    # Wrappers of BoringSSL, which does the work. A node verifies each token once.
    Crypto | CryptoBoringWrapper | JWTKit) ;;
    # Starting and stopping, and the tests' client.
    HummingbirdTesting | NIOExtras | ServiceLifecycle) ;;
    # Required by other packages, for timers or for features that Gala does not use.
    AsyncAlgorithms | CryptoExtras | NIOEmbedded | SystemPackage | _NIOFileSystem) ;;
    *) return 1 ;;
    esac
}

# Only whole-module compilations have threads.
[[ $1 == -frontend && $2 == -c && " $* " == *" -num-threads "* ]] || exec "$frontend" "$@"

arguments=() objects=()
while [ $# -gt 0 ]; do
    case $1 in
    -module-name) module=$2 && shift ;;
    -num-threads) threads=$2 && shift ;;
    -O | -Osize | -Onone) optimization=$1 ;;
    -o) objects+=("$2") && shift ;;
    -output-filelist) mapfile -t objects <"$2" && shift ;;
    # SwiftPM opens the index to find XCTest cases, of which there are none.
    -index-store-path) mkdir -p "$2" && shift ;;
    -index-system-modules | -debug-info-format=* | -dwarf-version=*) ;;
    -Xcc) arguments+=("$1" "$2") && shift ;;
    *) arguments+=("$1") ;;
    esac
    shift
done

if is_cold "$module"; then
    optimization=-Onone
    arguments+=(-assert-config Release)
fi

# Backtraces and profiles need lines, not variables. A failed assertion of a test reports its own line.
if [[ $module == *Tests ]]; then arguments+=(-gnone); else arguments+=(-gline-tables-only); fi

if [ "$optimization" = -O ]; then
    # Most other modules wait for these, so they generate code in parallel.
    arguments+=(-num-threads "$threads")
    for object in "${objects[@]}"; do arguments+=(-o "$object"); done
else
    # Each object file would get its own copy of the shared helper functions. SwiftPM still links one per source file.
    arguments+=(-o "${objects[0]}")
    tee "${objects[@]:1}" <"$overlay/empty.o" >/dev/null || exit
fi

exec "$frontend" "${arguments[@]}" -module-name "$module" "$optimization" -disable-llvm-verify
