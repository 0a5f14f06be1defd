"""Steps for the commands of `galactl` that manage and use a namespace."""
from .commands import CONNECTION

EXPORT = """\
{"at":"1","format":"gala-export-1","namespace":"shop"}
{"key":"b","value":"Mg==","version":"1"}
{"keys":1}
"""


def steps(story):
    def manage(line, *arguments, **more):
        story.run(line, f"galactl {line} {CONNECTION}", *arguments, **more)

    def use(line, *arguments, **more):
        manage(line + " --namespace tools", *arguments, **more)

    manage("namespace create tools")
    manage("namespace set tools --max-lease-seconds 900")
    use("api-key create deploy", keep={"key": "/id"})
    manage("api-key revoke ${key}")
    use("kv put a 1 --if-absent", keep={"at": "/version"})
    use("kv import -", input=EXPORT)
    use("kv export", verbatim=True)
    use("kv revert --at ${at} --yes")
    use("lease grant --ttl 900", keep={"lease": "/id"})
    use("kv put c 3 --lease ${lease}")
    use("lease show ${lease}")
    use("kv scan --reverse --keys-only")
    use("lock report --ttl 600", "--", "sh", "-c", 'echo "$GALA_LOCK_NAME $GALA_LOCK_TOKEN"; exit 3', verbatim=True,
        fails=True)
    manage("locks show leader --namespace ${saved.shop}")
    manage("watch config/ --namespace ${saved.shop} --cursor ${saved.cursor} --count 1")
    manage("namespace delete tools --yes")
