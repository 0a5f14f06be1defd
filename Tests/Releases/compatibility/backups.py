"""Makes incremental or continuous backups, and lists the steps that restore them."""
import contextlib
import json

from harness import Failed, wait_for

from . import texts
from .actor import BY_FORM, Actor
from .commands import CONNECTION
from .story import Story

KEY_FILE = "backup.key"
KEY = b"a key of 32 bytes for tests only".hex()
WITH_KEY = f"--key-file {KEY_FILE}"


def create(name, *options):
    story = Story()
    story.run("a backup", f"galactl backup create backups/{name} {WITH_KEY} {CONNECTION}", *options)
    return story


def history(deployment):
    """Returns the arguments that name the continuous backup. It is encrypted if it was stored with a key."""
    return f"backups {WITH_KEY}" if (deployment.directory / KEY_FILE).exists() else "backups"


def latest_checkpoint(deployment):
    """Returns the timestamp that the continuous backup can restore; 0 if there is none."""
    line = f"backup verify {history(deployment)} --output json"
    ended = deployment.cluster.run_program("galactl", *line.split(), code=None)
    return 0 if ended.code else int(json.loads(ended.stdout)["timestamp"])


@contextlib.contextmanager
def following(player):
    """Runs a continuous backup. Yields once the history reaches further. Its last checkpoint follows the block."""
    deployment = player.deployment
    before = latest_checkpoint(deployment)
    line = texts.filled(f"backup follow {history(deployment)} --interval 1 {CONNECTION}", player.variables)
    log = deployment.directory / "continuous-backup.log"
    with deployment.host.spawn([deployment.cluster.programs / "galactl", *line.split()], log=log) as backup:
        wait_for(lambda: backup.poll() is not None or latest_checkpoint(deployment) > before, "a checkpoint")
        yield
    if backup.returncode or latest_checkpoint(deployment) <= before:
        raise Failed(f"the continuous backup exited with {backup.returncode}:\n{log.read_text()}")


def history_commands():
    """The steps of commands.jsonl for a continuous backup. Its times are compared by form: they are not the clock's."""
    story = Story()
    story.run("its periods", "galactl backup list backups --output json", **BY_FORM)
    story.run("it is off for good", "galactl backup unfollow " + CONNECTION)
    sums = ["/body/counts", "/body/currencies", "/body/at"]
    story.run("the accounts add up", "galactl verify " + CONNECTION, form=sums)
    return story.steps


def key_is_needed(location):
    story = Story()
    story.run("it needs its key", "galactl backup verify " + location, fails=True)
    return story.steps


def steps(chain, log_ins):
    """The steps of restore.jsonl. `chain` has the backup's folder, and the option for its key if it has one."""
    story = Story()
    story.run("the chain is whole", f"galactl backup verify {chain} --output json", form=["/body/bytes"])
    story.log_in("root", "${admin.username}", "${admin.password}")
    story.run("it is restored", f"galactl backup restore {chain} {CONNECTION}", form=["/body/bytes"])
    Actor(story).waits("the node is ready", "/readyz", {"status": 200})
    story.steps += log_ins
    story.run("the accounts add up", "galactl verify " + CONNECTION, form=["/body/counts"])
    Actor(story, "root")("effects are held", "GET /v1/config/effects")
    return story.steps
