"""Steps that make an encrypted incremental backup, and that restore it."""
from . import contents
from .actor import Actor
from .commands import CONNECTION
from .story import Story

KEY_FILE = "backup.key"
KEY = b"a key of 32 bytes for tests only".hex()


def create(name, *options):
    story = Story()
    story.run("a backup", f"galactl backup create backups/{name} --key-file {KEY_FILE} {CONNECTION}", *options)
    return story


def steps():
    """The steps of restore.jsonl."""
    story = Story()
    chain = f"backups/incremental --key-file {KEY_FILE}"
    story.run("the chain is whole", f"galactl backup verify {chain} --output json")
    story.run("it needs its key", "galactl backup verify backups/incremental", fails=True)
    story.log_in("root", "${admin.username}", "${admin.password}")
    story.run("it is restored", f"galactl backup restore {chain} {CONNECTION}")
    Actor(story).waits("the node is ready", "/readyz", {"status": 200})
    story.steps += contents.log_ins()
    story.run("the accounts add up", "galactl verify " + CONNECTION, form=["/body/counts"])
    Actor(story, "root")("effects are held", "GET /v1/config/effects")
    return story.steps
