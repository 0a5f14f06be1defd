#!/usr/bin/env python3
"""Adds to the earlier records what only release 4c69735c can read or write: it is the last to serve below level 8.

EXAMPLES
  Tests/Releases/record_unmigrated.py .build/release values
  Tests/Releases/record_unmigrated.py .build/release interrupted backup
"""
import argparse
import collections
import re
import time

from compatibility import administration, backups, closed, contents, reimports, site, starting
from compatibility.books import Books
from compatibility.contents import play_all
from compatibility.folder import Folder
from compatibility.story import Story
from record import HERE, expect, pack, play_twice

from harness import Failed, wait_for  # isort: skip (`compatibility` puts it on the path)

LEVEL_2 = Folder(HERE / "f683285")
# A restored cluster has no history, and other settings and jobs.
NOT_RESTORED = re.compile(r"\bat=|^/v1/(config|kv-transactions|jobs|deliveries|ledger|events\?|users\?)")


def read_values(folder, programs):
    values = {}
    with folder.signed_in(programs) as player:
        books = Books(player)
        if folder.has_additions:
            story = Story()
            administration.run_effects(story)
            play_all(player, story)
        else:
            values["donors"] = [[user, path, each["id"], each["name"]] for user, path, each in books.donors()]
            values["receipts"] = [[*receipt, sorted(books.facts(*receipt))] for receipt in books.receipts()]
        if folder.has("tables.json"):
            values["links"] = site.links(books)
        if folder.path.name in reimports.RELEASES:
            values["deliveries"] = dict(collections.Counter(sorted(reimports.Treasurer(player).deliveries().values())))
        if folder.has(closed.FILE) and (paths := [path for path, text in folder.read(closed.FILE).items() if not text]):
            values["closed"] = closed.contents(books, paths)
    return values


def values(programs):
    for release in ("364f874", "f683285", "a32339c", "a25f5083", "acea2bb1"):
        folder = Folder(HERE / release)
        first, second = read_values(folder, programs), read_values(folder, programs)
        if first != second:
            raise Failed(f"two runs on {release} differ:\n{first}\n{second}")
        folder.save("unmigrated.json", first)


def interrupted(programs):
    with LEVEL_2.signed_in(programs) as player:
        books, deployment = Books(player), player.deployment

        def half_done():
            found = list(books.items("root", "/v1/cluster/backfills"))
            complete = sum(each["state"] == "readable" for each in found)
            return len(found) // 4 <= complete and found

        wait_for(lambda: books.send("root", "/v1/cluster/upgrade/finalize", "POST").status == 204, "the upgrade")
        seen = wait_for(half_done, "some backfills are complete", interval=0.01)
        deployment.cluster.kill()
        deployment.sandbox.kill()
        if all(each["state"] == "readable" for each in seen):
            raise Failed("the backfills were complete before the kill")
        print(*seen, sep="\n")
        pack(deployment.directory, LEVEL_2.path / "interrupted.tar.xz", "node1", "node2", "node3", "gateway")


def backup(programs):
    with LEVEL_2.signed_in(programs) as player:
        directory = player.deployment.directory
        (directory / backups.KEY_FILE).touch(0o600)
        (directory / backups.KEY_FILE).write_text(backups.KEY + "\n")
        play_all(player, backups.create("full"))
        time.sleep(1)
        now = player.play(contents.single("GET /v1/events/${saved.show}/availability"))["body"]["at"]
        pack(directory, LEVEL_2.path / "backup.tar.xz", "backups", backups.KEY_FILE)
    restore = {"nodes": starting.restore_target(), "clock": now[:19].replace("T", " ")}
    LEVEL_2.save("start.json", LEVEL_2.start | {"restore": restore})
    stored = LEVEL_2.steps("stored")
    for step in stored:
        request = step.get("request", {})
        if request.get("method") == "GET" and not NOT_RESTORED.search(request["path"]):
            step["restored"] = True
    LEVEL_2.write("stored", stored)
    logins = contents.log_ins((*contents.PEOPLE, "busy"))
    LEVEL_2.write("restore", backups.steps(f"backups/full {backups.WITH_KEY}", logins))
    expect(LEVEL_2, *play_twice(LEVEL_2.restored, programs))


def main():
    parts = {part.__name__: part for part in (values, interrupted, backup)}
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("programs", help="the build directory of release 4c69735c")
    parser.add_argument("parts", nargs="+", choices=parts)
    options = parser.parse_args()
    for name in options.parts:
        parts[name](options.programs)


if __name__ == "__main__":
    main()
