#!/bin/sh
# The Swift frontend of the Makefile's optimized builds. SwiftPM cannot set flags for a single dependency, so this script
# turns optimization off in those that the server does not run for each request. See docs/decisions/0047.
#
# SwiftPM does not track this file: run `swift package clean` after changing the list.

module=
previous=
for argument; do
    [ "$previous" != -module-name ] || module=$argument
    previous=$argument
done

is_cold() {
    case $1 in
    # Command lines and certificate files.
    ArgumentParser | ArgumentParserToolInfo | SwiftASN1 | X509) ;;
    # The HTTP client of galactl and of the tests.
    AsyncHTTPClient | Algorithms | Configuration | NIOHPACK | NIOHTTP2 | NIOHTTPCompression | NIOSOCKS | OrderedCollections) ;;
    # Required by other packages, for timers or for features that Gala does not use.
    AsyncAlgorithms | CryptoExtras | NIOEmbedded | SystemPackage | _NIOFileSystem) ;;
    *) return 1 ;;
    esac
}

if [ "$1" = -frontend ] && is_cold "$module"; then set -- "$@" -Onone -assert-config Release; fi

# Backtraces and profiles need lines, not variables.
if [ "$1" = -frontend ] && [ "$2" = -c ]; then set -- "$@" -gline-tables-only -disable-llvm-verify; fi

# The compiler spends a tenth of its time in malloc: use huge pages, and larger caches.
export GLIBC_TUNABLES=glibc.malloc.hugetlb=1:glibc.malloc.tcache_count=4096:glibc.malloc.top_pad=67108864
exec "$(realpath "${0%/*}/../lib/../bin/swift-frontend")" "$@"
