#!/bin/sh
# Fuzzes each decoder for TIME seconds (default 60), starting from valid encodings and the corpus of earlier runs.
# Prints one line per decoder. Exits with 1 on any finding, and saves the failing input in Fuzz/var/findings.
# TARGETS selects the decoders; SWIFT_BUILD is the build command.
cd "$(dirname "$0")" || exit 2

time=${TIME:-60}
decoders='frames messages commands requests log snapshots applied-states'
parsers='http-heads json records multipart csv import-rows sheets icalendar zones protobuf'
targets=${TARGETS:-$decoders $parsers}

# overlap WORDS WORDS
overlap() { echo "$1" | grep -qwE "$(echo "$2" | tr ' ' '|')"; }

if overlap "$targets" "$decoders"; then
    # lld: gold cannot link the address sanitizer's instrumentation. Testability: most decoders are internal.
    ${SWIFT_BUILD:-swift build} -c release -Xswiftc -enable-testing -Xswiftc -sanitize=fuzzer,address \
        -Xswiftc -use-ld=lld -Xcc -fsanitize=address || exit 2
fi
if overlap "$targets" "$parsers"; then
    # A debug build checks the bounds of unsafe buffers too. With these flags it shares the dependencies of `make check`.
    GALA_BUILD=fuzzing ${SWIFT_BUILD:-swift build} --package-path .. --product fuzz-parsers -debug-info-format none \
        -Xswiftc -use-ld=lld || exit 2
fi

mkdir -p var/findings
status=0
printf '%-16s %12s %9s %9s  %s\n' decoder executions edges corpus result
for target in $targets; do
    program=.build/release/fuzz-$target
    if overlap "$target" "$parsers"; then program=../.build/debug/fuzz-parsers; fi
    export FUZZ_PARSER="$target"
    corpus=var/corpus/$target
    mkdir -p "$corpus"
    SWIFT_BACKTRACE=enable=no "$program" seeds "$corpus" || exit 2
    # Limits: an input fails if it exceeds the timeout or causes a single allocation of 64 MiB.
    SWIFT_BACKTRACE=enable=no "$program" -max_total_time="$time" -max_len=16384 -timeout=5 -rss_limit_mb=2048 \
        -malloc_limit_mb=64 -detect_leaks=0 -print_final_stats=1 -artifact_prefix="var/findings/$target-" \
        "$corpus" >"var/$target.txt" 2>&1
    result=$?
    executions=$(sed -n 's/^stat::number_of_executed_units: *//p' "var/$target.txt")
    last=$(grep -aE '^#[0-9]+.* cov: ' "var/$target.txt" | tail -n 1)
    edges=$(echo "$last" | sed -E 's/.* cov: ([0-9]+).*/\1/')
    inputs=$(echo "$last" | sed -E 's/.* corp: ([0-9]+).*/\1/')
    if [ $result = 0 ]; then verdict=ok; else verdict="FINDING (see Fuzz/var/$target.txt)"; status=1; fi
    printf '%-16s %12s %9s %9s  %s\n' "$target" "${executions:-?}" "${edges:-?}" "${inputs:-?}" "$verdict"
done
exit $status
