"""Changes a recorded command line as the changelog tells scripts to: since level 9, these commands need `--yes`."""

IRREVERSIBLE = {
    "debt repay", "debt write-off", "event cancel", "event close", "jobs drop", "ledger test-money",
    "node decommission", "node replace", "payout fail", "payout pay", "upgrade finalize", "user erase",
}


def added(line):
    is_unconfirmed = line[0] == "galactl" and " ".join(line[1:3]) in IRREVERSIBLE and "--yes" not in line
    return [*line, "--yes"] if is_unconfirmed else line
