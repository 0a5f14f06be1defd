#!/bin/sh
# A simulation returns its violation as a value, which a test could ignore. Checks that tests use SeedRunner instead.
cd "$(dirname "$0")/../.." || exit 2

if grep -rnE --include='*.swift' '\bSimulationRun(\.\w+)?\(|\bBackupSimulation\.\w+\(' Tests/*Tests Tests/API; then
    echo "Run these seeds with SeedRunner, so that a violation fails the test."
    exit 1
fi
