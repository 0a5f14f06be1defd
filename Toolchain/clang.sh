#!/usr/bin/env bash
# The C compiler of the Makefile's optimized builds. The two copies of BoringSSL spend most of their compile time on the
# same headers, so it precompiles them. SwiftPM has no flags for a single dependency. See docs/decisions/0047.
#
# SwiftPM does not track this file: run `swift package clean` after changing it or CC.

overlay=${0%/*}/..
clang=$(readlink "$overlay/clang")

arguments=("$@") flags=() source=''
while [ $# -gt 0 ]; do
    case $1 in
    -c) source=$2 && shift ;;
    -o | -MF | -MT) shift ;;
    -MD) ;;
    *) flags+=("$1") ;;
    esac
    shift
done

root=${source%BoringSSL/*}BoringSSL
case $source in
*BoringSSL/ssl/*.cc) header=ssl/internal.h ;;
*BoringSSL/crypto/*.cc) header=crypto/x509/internal.h ;;
*) exec "$clang" "${arguments[@]}" ;;
esac

# A precompiled header loses `#pragma redefine_extname`, so the symbols would lack their prefix, and replace libcrypto's.
prefix_by_macros=-U__PRAGMA_REDEFINE_EXTNAME
flags+=("$prefix_by_macros" -fpch-instantiate-templates)

precompiled=$overlay/${root##*/}-${header%%/*}.pch
{
    flock 9
    [ "$precompiled" -nt "$overlay/started" ] ||
        "$clang" "${flags[@]}" -x c++-header "$root/$header" -o "$precompiled" || exit
} 9>"$precompiled.lock"

exec "$clang" "$prefix_by_macros" -include-pch "$precompiled" "${arguments[@]}"
