#!/bin/sh
# Core code must access time, randomness, threads, files and sockets only through injected dependencies, so that it can
# be simulated. This script finds direct uses. To exempt a line, give the reason in a comment that contains `impure:`.
cd "$(dirname "$0")/../.." || exit 2

status=0

# refuse MESSAGE PATTERNS FOLDER…
refuse() {
    what=$1
    patterns=$2
    shift 2
    for folder in "$@"; do
        [ -d "$folder" ] || continue
        found=$(echo "$patterns" | while read -r pattern; do
            grep -rnE --include='*.swift' "$pattern" "$folder" | grep -vE "$outside|:[0-9]+: *///?|impure:"
        done)
        if [ -n "$found" ]; then
            echo "$what (see $0):"
            echo "$found"
            status=1
        fi
    done
}

# Exempt: the production implementations of those dependencies, and lines that sort.
outside='^Sources/KVStore/(Environment/Posix|Engine/RocksDB)/|\.sorted\('

refuse 'core code must use injected dependencies for time, randomness, threads and I/O' \
    'import (Foundation|FoundationEssentials|Glibc|Dispatch|Synchronization|NIO[A-Za-z]*)
(^|[^A-Za-z])Task *\{|Task\.(sleep|detached|yield)|DispatchQueue|Thread\(
Date\(\)|ContinuousClock|SuspendingClock|clock_gettime|time\(nil\)
SystemRandomNumberGenerator|UUID\(\)|arc4random|getrandom' \
    Sources/Raft Sources/IDGen Sources/Domain Sources/KVStore Sources/Simulation

# GalaText wraps Foundation and libc for the core. Its imports are internal, so the core cannot use them through it.
refuse 'GalaText must only convert text, without time, randomness, threads, name resolution or I/O' \
    'import (Foundation$|FoundationInternationalization|FoundationNetworking|Dispatch|Synchronization|NIO)
(public|package|@_exported|@usableFromInline) import
(^|[^A-Za-z])Task *[{(.]|DispatchQueue|Thread|pthread_|sleep\(
Date\(\)|Date\.now|SinceNow|\.(current|autoupdatingCurrent)|Clock|clock_gettime|gettimeofday|(^|[^A-Za-z.])time\(
SystemRandomNumberGenerator|UUID\(\)|arc4random|getrandom|\.random|\.shuffle|(^|[^A-Za-z.])(rand|random)\(
getaddrinfo|getnameinfo|gethost|getifaddrs|if_nametoindex|getenv|ProcessInfo|localtime|setlocale
FileManager|FileHandle|contentsOf(File)?: *(url|URL|path)|write\(to|(^|[^A-Za-z.])(f?open|socket|connect|print)\(' \
    Sources/Shared/Text

refuse 'simulated code must use only the simulated clock, randomness and executor' \
    'import (Foundation|FoundationEssentials|Glibc|Dispatch|Synchronization)
(^|[^A-Za-z])Task *[{(]|Task\.(sleep|detached|yield)|DispatchQueue|Thread\(
Date\(\)|ContinuousClock|SuspendingClock|SystemRandomNumberGenerator|UUID\(\)' \
    Tests/Support/DomainSimulation Tests/Support/NamespaceSimulation

refuse 'seeded runs must not depend on the random algorithms of the standard library' \
    '\.random\(in:|\.random\(using:|\.shuffled\(|\.shuffle\(|\.randomElement\(' \
    Sources/Raft Sources/IDGen Sources/Domain Sources/KVStore Sources/Simulation

# In these modules, unordered collections are not worth the risk of nondeterminism.
refuse 'consensus code must not use unordered collections' \
    ': *(Set<|\[[A-Za-z.]+ *: *[A-Za-z.]+\] *=)|Dictionary\(|Set\(' \
    Sources/Raft Sources/IDGen

# Elsewhere they may be used for lookups, but iterated only in an explicit order.
refuse 'dictionaries must be iterated in sorted key order' \
    'in [A-Za-z.]+\.(keys|values) |\.(keys|values)\.(lazy|map|filter|reduce|first|compactMap|forEach)' \
    Sources/KVStore Sources/Simulation

refuse 'a timeout is named timeout; patience remains only as a released argument label' '(let|var) patience' Sources

# The patterns find only simple comparisons on one line.
refuse 'compare with expectEqual, expectNil or expectComparison, which show the values' \
    '(^ *|\{ )(expect\(|#expect\((try|await) )[^{&|"]* (==|<=?|>=?) [^()&|]*\)( \})?$' Tests

refuse 'check each condition by itself, so that a failure shows its values' \
    '(^ *|\{ )#?expect\([^{|"()]* == [^{|"()]* && [^|]*\)( \})?$' Tests

exit $status
