#!/usr/bin/env bash
# Usage: phases.sh STEP...
# Runs targets of the Makefile, and prints how long each took. The output is also in .build/test.log.
#
# A step is a target, or FILLER:TARGET,TARGET...: the filler runs at the lowest priority beside targets that leave cores idle.
# The remaining steps run after a failure, unless it was in a build.
set -uo pipefail
# Without this, an interrupt would count as the failure of one phase, and the others would run.
trap 'exit 130' INT
cd "$(dirname "$0")/.."
mkdir -p .build
log=.build/test.log times=.build/phase-times
: >"$log"
rm -rf "$times" && mkdir "$times"

TIMEFORMAT='%0R %0U %0S'
# run PHASE [COMMAND...]: runs a target through the command, and records its time and result.
run() {
    local phase=$1 result=passed
    shift
    echo "== $phase"
    { time "$@" "${MAKE:-make}" --no-print-directory "$phase" 2>&1; } 2>"$times/$phase" || result=FAILED
    echo $result >>"$times/$phase"
}

phases=()
for step; do
    filler=''
    if [[ $step == *:* ]]; then
        filler=${step%%:*}
        # SwiftPM resets the nice value of its jobs, but not their scheduling policy.
        run "$filler" chrt --idle 0 >"$times/$filler.log" &
    fi
    IFS=, read -ra targets <<<"${step#*:}"
    for target in "${targets[@]}"; do run "$target" | tee -a "$log" "$times/$target.log"; done
    phases+=("${targets[@]}")
    if [ -n "$filler" ]; then
        tail -n +1 -f --pid=$! "$times/$filler.log" | tee -a "$log"
        wait
        phases+=("$filler")
    fi
    ! grep -sqx FAILED "$times"/*programs || break
done

rows=() failed=() total_cpu=0
for phase in "${phases[@]}"; do
    { read -r seconds user system && read -r result; } <"$times/$phase"
    rows+=("$phase" "$seconds" $((user + system)) "$result")
    total_cpu=$((total_cpu + user + system))
    [ "$result" = passed ] || failed+=("$phase")
done
echo
printf '%-18s %8s %12s  %s\n' phase seconds 'CPU seconds' '' "${rows[@]}" total $SECONDS $total_cpu ''
[ ${#failed[@]} = 0 ] && exit
for phase in "${failed[@]}"; do
    echo "Failures in $phase:"
    { grep -aE '✘|recorded an issue|[0-9]: error: ' "$times/$phase.log" || cat "$times/$phase.log"; } | cut -c1-500 | tail -n 40
done
exit 1
