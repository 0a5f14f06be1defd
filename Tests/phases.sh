#!/usr/bin/env bash
# Usage: phases.sh PHASE...
# Runs each phase as a target of the Makefile, and prints how long each took. The output is also in .build/test.log.
# The remaining phases run after a failure, unless it was in a build.
set -uo pipefail
cd "$(dirname "$0")/.."
mkdir -p .build
log=.build/test.log timing=.build/phase-time
: >"$log"

TIMEFORMAT='%0R %0U %0S'
rows=() failed=() total=0 total_cpu=0
for phase; do
    echo "== $phase" | tee -a "$log"
    result=passed
    { time "${MAKE:-make}" --no-print-directory "$phase" 2>&1 | tee -a "$log"; } 2>"$timing" || result=FAILED
    read -r seconds user system <"$timing"
    rows+=("$phase" "$seconds" $((user + system)) "$result")
    total=$((total + seconds)) total_cpu=$((total_cpu + user + system))
    [ $result = passed ] && continue
    failed+=("$phase")
    [[ $phase != *programs ]] || break
done

echo
printf '%-18s %8s %12s  %s\n' phase seconds 'CPU seconds' '' "${rows[@]}" total $total $total_cpu ''
[ ${#failed[@]} = 0 ] && exit
echo "Failures in ${failed[*]}:"
grep -aE '✘|recorded an issue|error: ' "$log" | cut -c1-500 | tail -n 60
exit 1
