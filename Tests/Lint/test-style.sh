#!/bin/sh
# Checks that the Swift tests assert and are named in one way. CONTRIBUTING.md gives the rules.
cd "$(dirname "$0")/../.." || exit 2

find Tests -name '*.swift' ! -path 'Tests/Releases/*' -exec awk '
    function report(advice) { print FILENAME ":" FNR ": " advice; failed = 1 }

    /^ *\/\// { previous = $0; next }
    /#(expect|require)[ (]/ && !/processExitsWith/ && previous !~ /\/\/.* crashes the compiler/ {
        report("use a function of TestAssertions instead of the macro")
    }
    /@(Test|Suite)\("/ || (previous ~ /@(Test|Suite)\($/ && /^ *"/) {
        report("state the behaviour in the name of the function or type, without a display name")
    }
    { previous = $0 }
    END { exit failed }
' {} +
