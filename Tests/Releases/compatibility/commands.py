"""Steps that are command lines: each command and each flag of `gala` and `galactl` at least once."""
from . import operations, support
from .actor import BY_FORM, BY_SECTIONS, Actor
from .administration import await_changes
from .charities import IBAN

CONNECTION = "--endpoint ${endpoints} --token ${root.token} --authority security/ca.pem --timeout 30 --output json"


def steps(story):
    certificates(story)
    operators(story)
    alone(story)
    looking(story)
    orders(story)
    keys(story)
    users(story)
    jobs(story)
    administration(story)
    settings(story)
    moderation(story)
    payouts(story)
    mail(story)
    backups(story)
    partitions(story)
    membership(story)
    exit_codes(story)


def certificates(story):
    story.run("a cluster's authority", "galactl cert create-ca --directory made-${run}")
    story.run("a node's certificate", "galactl cert create-node 1 --directory made-${run} --host node1.example.org")
    for output in ("json", "table"):
        listing = "galactl cert list --directory made-${run} --output " + output
        story.run(f"certificates as {output}", listing, form=["/body"])


def operators(story):
    story.run(
        "the first administrator",
        "gala create-admin --directory made-${run} --credentials made-${run}/admin.json --cluster-id other "
        "--username chief --token-days 7 --endpoint http://${alone} --authority made-${run}/ca.pem",
        environment={"GALA_ADMIN_PASSWORD": "correct horse battery"},
    )
    story.run("the administrator's tokens end", "gala end-tokens --accounts made-${run}/accounts.json --username chief")


def alone(story):
    """A node without peers or TLS makes its accounts and keys itself."""
    settings = {
        "GALA_ADMIN_PASSWORD": "correct horse battery", "GALA_CLUSTER_ID": "alone", "GALA_NODE_ID": "1",
        "GALA_NODE_LISTEN": "${alone-peer}", "GALA_HTTP_LISTEN": "${alone}", "GALA_DATA_DIRECTORY": "alone-${run}",
        "GALA_SECURITY_ACCOUNTS": "made-${run}/alone-accounts.json",
        "GALA_SECURITY_TOKEN_KEYS": "made-${run}/alone-keys.json", "GALA_STORE_PARTITIONS": "2",
    }
    story.run("a node that is alone", "gala serve --bootstrap", environment=settings, serves="${alone}")
    twilio = f"--twilio-account AC{'0' * 32} --twilio-from +15005550006 --twilio-secrets twilio.json"
    story.run("it holds back effects", f"gala serve --hold-effects --node-join false {twilio}",
              "--twilio-url", "http://${sandbox}", environment=settings, serves="${alone}")


def looking(story):
    seen = {"form": ["/body"], "looks": True}
    story.run("the cluster's state", "galactl status " + CONNECTION, looks=True,
              form=["/body/nodes", "/body/partitions", "/body/level"])
    story.run("the same for people", "galactl status " + CONNECTION.replace("json", "table"))
    story.run("options before the verb", f"galactl {CONNECTION} node list", **seen)
    story.run("token and authority from the environment", "galactl node list --endpoint ${endpoints}", environment={
        "GALA_TOKEN": "${root.token}", "GALA_AUTHORITY": "security/ca.pem",
    })
    story.run("partitions", "galactl partition list " + CONNECTION, **seen)
    story.run("a partition", "galactl partition show 2 " + CONNECTION, **seen)
    sums = ["/body/counts", "/body/currencies", "/body/at"]
    story.run("the accounts add up", "galactl verify " + CONNECTION, form=sums)
    story.run("at a past moment", "galactl verify --at ${moment} " + CONNECTION.replace("json", "table"))
    story.run("test mode is a warning", "galactl doctor --strict " + CONNECTION, fails=True, **seen)
    story.run("sizes and load", "galactl top --once --sort size --limit 3 " + CONNECTION, **seen)


def orders(story):
    for node in (2, 1):
        story.run(f"node {node} leads a partition", f"galactl leader transfer 3 --to {node} " + CONNECTION)
    story.run("a node is drained", "galactl node drain 2 " + CONNECTION)
    story.run("it may lead again", "galactl node undrain 2 " + CONNECTION)


def keys(story):
    key = "${run}/line"
    story.run("a new key", f"galactl kv put {key} hello --if-absent " + CONNECTION, keep={"version": "/version"})
    story.run("its next value", f"galactl kv put {key} - --if-version ${{version}} " + CONNECTION, input="good day",
              keep={"version": "/version"})
    story.run("its value", f"galactl kv get {key} --consistency linearizable " + CONNECTION)
    story.run("keys", "galactl kv scan ${run}/l --limit 3 --consistency linearizable " + CONNECTION)
    transaction = '{"id": "%s-${run}", "reads": ["${run}/line"], "adds": [{"key": "${run}/sum", "delta": 1}]}'
    story.run("a transaction", "galactl kv txn", transaction % "line", *CONNECTION.split())
    story.run("a transaction from a file", "galactl kv txn - " + CONNECTION, input=transaction % "file")
    story.run("it is removed", f"galactl kv delete {key} --if-version ${{version}} " + CONNECTION)


def users(story):
    story.run("users", "galactl user list --limit 2 " + CONNECTION)
    story.run("a user by name", "galactl user show ada-${run} " + CONNECTION)
    story.run("a user's roles", "galactl user role ada-${run} donor agent " + CONNECTION)
    story.run("an administrator", "galactl user create-admin eve-${run} --name Eve --email eve@example.org",
              *CONNECTION.split(), input="correct horse battery\n")
    story.run("a user's sessions end", "galactl user sign-out eve-${run} " + CONNECTION)


def jobs(story):
    operations.find_job(story, "ben")
    listing = "galactl jobs list --status waiting --kind password-reset-over --limit 1 "
    story.run("waiting jobs", listing + CONNECTION, form=["/body"], looks=True)
    story.run("a job is dropped", "galactl jobs drop ${job} --yes " + CONNECTION)
    operations.find_job(story, "cleo")
    story.run("a job runs early", "galactl jobs replay ${job} " + CONNECTION)
    for verb in ("replay", "drop --yes"):
        story.run("all failed jobs of a kind", f"galactl jobs {verb} --all --kind webhook " + CONNECTION)


def administration(story):
    story.run("a setting is changed", "galactl config set effects run --comment unchanged " + CONNECTION)
    story.run("all settings", "galactl config get " + CONNECTION)
    story.run("one setting", "galactl config get effects " + CONNECTION)
    story.run("the ledger as a journal", "galactl ledger export --format hledger --at ${moment} " + CONNECTION)
    story.run("feature levels", "galactl upgrade status " + CONNECTION, form=["/body"], looks=True)
    story.run("the upgrade is finalized", "galactl upgrade finalize --yes " + CONNECTION, form=["/body"])


def galactl(story, *lines, **more):
    for line in lines:
        story.run(line, f"galactl {line} {CONNECTION}", **more)


def settings(story):
    galactl(story, "config set meetings.feedbackDays 20", keep={"changed": "/0/version"})
    galactl(story, "config unset meetings.feedbackDays", "config rollback ${changed} --comment Again",
            "config history meetings.feedbackDays --limit 2")
    galactl(story, "config get --all", omit=["/body"])


def moderation(story):
    galactl(story, "event list --listing hidden --limit 1")
    galactl(story, *(f"event {verb} ${{dubious}}" for verb in ("show", "hide", "close --yes", "cancel --yes")))
    galactl(story, "organizer approve hal-${run}", "organizer list", "organizer unapprove hal-${run}", "user blocked")
    verbs = ("unblock", "block", "second-factor show", "second-factor reset")
    galactl(story, *(f"user {verb} sam-${{run}}" for verb in verbs))
    galactl(story, "user export sam-${run}", "user erase sam-${run} --yes", **BY_SECTIONS)


def payouts(story):
    flagged = "${saved.flaggedPayout}"
    galactl(story, "payout list --status requested --limit 1", f"payout show {flagged}",
            f"payout approve {flagged} --override", f"payout pay {flagged} --reference B-20 --override --yes")
    for name in ("rejected", "failed"):
        payout = {"from": "gifts", "amount": 100, "bankAccount": IBAN}
        Actor(story, "mia")("a payout", "POST /v1/events/${roof}/payouts", payout, name, save=name)
    galactl(story, "payout reject ${rejected} --reason Typo", "payout approve ${failed}",
            "payout fail ${failed} --reason Closed --yes")
    for verb in ("write-off", "repay"):
        galactl(story, f"debt {verb} --event ${{indebted}} --amount 1.50 --reason Agreed --key {verb} --yes",
                f"debt {verb} --user ${{dex}} --currency USD --amount 2 --reason Agreed --yes")
    galactl(story, "debt list", "ledger test-money")
    galactl(story, "ledger reconcile --accept ${saved.unmatched}", **BY_FORM)
    galactl(story, "ledger test-money --accept --yes", "ledger test-money --write-off --yes", fails=True)


def mail(story):
    galactl(story, "mail test test@example.org", "mail retry", **BY_FORM)
    galactl(story, "mail clear-bounce bounce-${run}")
    galactl(story, "inbound --secrets inbound.json", input=support.mail("${run}", "piped"))


def backups(story):
    galactl(story, "backup create backups/next --base backups/incremental --key-file backup.key", **BY_FORM)
    story.run("the extended chain", "galactl backup verify backups/next --key-file backup.key --output json", **BY_FORM)


def partitions(story):
    galactl(story, "partition split 2 --at 0163", "partition merge 2")
    galactl(story, "partition compare", **BY_FORM)
    # Three healthy nodes refuse these with 1. An unknown command or option would give another exit code.
    galactl(story, "partition move 2 --from 1 --to 2", "partition recover --lost 2,3 --confirm no",
            "clock confirm 2001-01-01", fails=True)
    galactl(story, "upgrade finalize --lost 77 --yes", fails=True)


def membership(story):
    files = "--directory joined --security made-${run} --host 127.0.0.1 --settings node1.json"
    files += " --installed --http ${alone}"
    galactl(story, f"node replace 2 --yes {files}", fails=True)
    galactl(story, f"node join {files} --listen ${{alone-peer}} --zone zone4")
    galactl(story, "node decommission 4 --cancel", "node decommission 4 --yes")
    await_changes(Actor(story, "root"))


def exit_codes(story):
    story.run("a key that there is not", "galactl kv get ${run}/nothing " + CONNECTION, fails=True)
    story.run("a flag that there is not", "galactl status --colour", fails=True)
    story.run("no node can be reached", "galactl status --endpoint http://${alone} --timeout 1", fails=True)
    story.run("a setting that cannot be", "gala serve --node-id zero", fails=True)
    for line in ("gala sandbox --help", "gala --help", "gala serve --help", "galactl --help", "galactl --help kv scan"):
        story.run("help", line)
    story.run("help", "galactl help verify")
