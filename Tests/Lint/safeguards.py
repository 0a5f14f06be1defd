#!/usr/bin/env python3
"""Finds code that goes around the rules of docs/internals/people.md. It catches oversights, not evasion.

Each line that matches a pattern of `RULES` must be listed in exemptions.txt, under its reason. Comments do not count.
"""

import collections
import re
import sys
from collections.abc import Iterator
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
EXEMPTIONS = Path(__file__).with_name("exemptions.txt")

# For each rule: its pattern, and what to do instead.
RULES = {
    "disclosure": (
        # An organization's profile is public.
        r"(?<!identity)(?<!identity\?)(?<!issuer)(?<!issuer\?)(?<!Self)(?<![ (])"
        r"\.profile\b(?!\(|\.timeZone|\.address\b)"
        r"|^\.profile\b|\b(user|account)(\([^()]*\))?\??\.address\b|confirmedAddress(es)?\(of|\.remainingAddress\b"
        r"|displayNames?\(of: \[?(\.personal|OrganizationID)|snapshot\.reader\((?!.*\)\.language)"
        r"|SupportNames\(|\bnames\.(agent|requester)\("
        r"|(positions|Positions\.self\])\.(position\(of: |nearest\(|observe\()",
        "read a user's name, address or position with `disclose`",
    ),
    "uncounted-mail": (
        r"(?:^|[ (:?])(MailCause)?\.((recipient|staff|visitor|reserved|cardPayment|walletPayment)\b|payment\(of)"
        r"|receiptCause\(of:|cause: MailCause\?? =|OutgoingMail\(",
        "send mail through the notifier, with the cause `.account`",
    ),
    "assigned-role": (
        r"\bMembership\.(self|table)|\bmemberships\(of:|\bresponsibilities\(of:"
        r"|(?<!JSON\.)\bmembers\(of: (?!\{)"
        # A caller's roles come from their session, which has applied the rules.
        r"|(?<!actor)(?<!actor\?)(?<!caller)(?<!caller\?)(?<!self)(?<!Schemas)(?<![ (])\.roles\b(?!\()",
        "decide access with `effectiveRole`, `managedOrganizations`, `staff` or `effectiveSiteRoles`",
    ),
    "waived-role-rule": (
        r"\.(standingGrant|personalExport)\b|for: \.warning\b|\.upholdsGrants\(",
        "read the role for `.access`",
    ),
    "upload": (r"\b(largeBody|streamedBody):|\.acceptingUpload\(", "say where `quotas.charge` counts the file"),
    "bank": (r"\.bank\b", "move money to a bank with a `Payout`"),
}
# These patterns have other meanings elsewhere.
CONTEXTS = {
    "uncounted-mail": re.compile(r"[nN]otifier|MailCause|AddressMail|OutgoingMail\("),
    "bank": re.compile(r"Transfer\(|Ledger\.|LedgerAccount"),
}
# These rules do not apply in the folder that implements them.
IMPLEMENTED_IN = {"assigned-role": "Sources/Domain/Accounts", "waived-role-rule": "Sources/Domain/Accounts"}
TOKEN = re.compile(r'(#+)"""[\s\S]*?"""\1|"""[\s\S]*?"""|(#+)".*?"\2|"(?:\\.|[^"\\\n])*"|//.*|/\*[\s\S]*?\*/')

Use = tuple[str, str, str]


def without_comments(source: str) -> str:
    return TOKEN.sub(lambda token: "" if token[0].startswith("/") else token[0], source)


def uses(path: Path, code: str) -> Iterator[Use]:
    """Yields the rule, the file's name and the line for each line that needs an exemption."""
    for rule, (pattern, _) in RULES.items():
        if rule in CONTEXTS and not CONTEXTS[rule].search(code):
            continue
        if rule in IMPLEMENTED_IN and path.is_relative_to(IMPLEMENTED_IN[rule]):
            continue
        search = re.compile(pattern).search
        for line in map(str.strip, code.splitlines()):
            # A template's declaration of its exemptions is checked by MailQuotaTests.
            if search(re.sub(r"\.exempt\([^)]*\)", "", line)):
                yield rule, path.name, line


def exemptions() -> Iterator[Use]:
    rule = ""
    for line in EXEMPTIONS.read_text().splitlines():
        if heading := re.fullmatch(r"\[([a-z-]+)\] \S.*", line):
            rule = heading[1]
        elif line and not line.startswith("#"):
            name, _, code = line.partition(": ")
            yield rule, name, code


def check_uses(sources: dict[Path, str]) -> Iterator[str]:
    found = collections.Counter(use for path, code in sources.items() for use in uses(path, code))
    listed = collections.Counter(exemptions())
    for rule, name, line in (found - listed).elements():
        yield f"{RULES[rule][1]}, or list this line in {EXEMPTIONS.name} under [{rule}] and a reason:\n{name}: {line}"
    for rule, name, line in (listed - found).elements():
        yield f"{EXEMPTIONS.name} lists a line under [{rule}] that does not exist:\n{name}: {line}"


def check_charges(domain: dict[Path, str]) -> Iterator[str]:
    def capabilities(call: str) -> set[str]:
        return {path.parts[2] for path, code in domain.items() if call in code}

    for name in sorted(capabilities("quotas.charge(") - capabilities("releaseStorage(")):
        yield f"{name} charges storage, and never releases it"


def check_payouts(domain: dict[Path, str]) -> Iterator[str]:
    by_name = {path.name: code for path, code in domain.items()}
    for name in ("Payouts.swift", "Payouts+Associates.swift"):
        if "try payout.accept(risks" not in by_name[name]:
            yield f"{name} pays out without assessing the risks"
    declaration = next(code for code in domain.values() if "struct PayoutRisk:" in code)
    reasons = re.findall(r'case (\w+) = "([a-z-]+)"', declaration.partition("enum Reason")[2].partition("}")[0])
    suites = ("PayoutRiskTests", "PayoutOverrideTests", "LostPaymentTests", "StaffLoginTests")
    tests = "".join(without_comments(next((ROOT / "Tests").rglob(f"{suite}.swift")).read_text()) for suite in suites)
    manual = (ROOT / "docs/api/refunds-and-payouts.md").read_text()
    if not reasons:
        yield "the reasons of PayoutRisk were not found"
    for case, name in reasons:
        if not re.search(rf'"{name}"|\.{case}\b', tests):
            yield f"the payout risk {name} is in none of {', '.join(suites)}"
        if f"`{name}`" not in manual:
            yield f"the payout risk {name} is not in docs/api/refunds-and-payouts.md"


def check_tables(domain: dict[Path, str]) -> Iterator[str]:
    """A declaration must state its personal data. The key-space reference is generated from the declarations."""

    def numbers(pattern: str, text: str) -> set[str]:
        return {byte.upper() or f"extended {number}" for byte, number in re.findall(pattern, text, re.M)}

    used = numbers(r"= Table\(0x(\w\w)|\.extended\((\d+)", "\n".join(domain.values()))
    declared = numbers(r"^\| (?:`0x(\w\w)`|extended (\d+)) \|", (ROOT / "Sources/Domain/key-space.md").read_text())
    for number in sorted(used - declared):
        yield f"table {number} is not in the key-space reference: declare it, and run `make reference`"
    for number in sorted(declared - used):
        yield f"table {number} of the key-space reference is not in the sources"


def check_patterns() -> Iterator[str]:
    """Tries the patterns on lines that a new capability might have."""
    examples = {
        "snapshot.user(winner)?.profile.name": ["disclosure"],
        r'"https://\(accounts.map(\.profile))"': ["disclosure"],
        "snapshot.user(winner)?.address.text": ["disclosure"],
        "snapshot.displayName(of: .personal(winner))": ["disclosure"],
        "snapshot.reader(winner).name": ["disclosure"],
        "positions.position(of: winner)": ["disclosure"],
        "snapshot.disclose(entry.namedUser).name // not user.profile.name": [],
        "entry.namedUser.disclose(positions.position(of:))": [],
        "outside.send(OutgoingMail(sender: a, recipient: b, message: c))": ["uncounted-mail"],
        "Notifier.Message(user: winner, notice: won, cause: .recipient)": ["uncounted-mail"],
        "func mail(cause: MailCause = .account(owner))": ["uncounted-mail"],
        "Notifier.Message(user: winner, notice: won, cause: .account(owner))": [],
        "snapshot.members(of: raffle.organization)": ["assigned-role"],
        "organizations.memberships(of: user, page)": ["assigned-role"],
        "snapshot.user(id)?.roles.contains(.admin)": ["assigned-role"],
        "actor.roles.handlesCases": [],
        "snapshot.staff(of: id, atLeast: .owner, for: .warning)": ["waived-role-rule"],
        "snapshot.staff(of: id, atLeast: .owner)": [],
        "Route(.put(path), largeBody: body)": ["upload"],
        "Transfer(id: id, from: prize, to: .platform(.bank, home))": ["bank"],
    }
    for line, rules in examples.items():
        if [rule for rule, _, _ in uses(Path(), without_comments(line))] != rules:
            yield f"the patterns must find {rules} in: {line}"


def read_sources() -> dict[Path, str]:
    paths = sorted(path for layer in ("API", "Domain") for path in (ROOT / "Sources" / layer).rglob("*.swift"))
    return {path.relative_to(ROOT): without_comments(path.read_text()) for path in paths}


def main() -> None:
    sources = read_sources()
    domain = {path: code for path, code in sources.items() if path.parts[1] == "Domain"}
    problems = [*check_patterns(), *check_uses(sources), *check_charges(domain)]
    problems += [*check_payouts(domain), *check_tables(domain)]
    if problems:
        sys.exit("\n".join(problems))


if __name__ == "__main__":
    main()
