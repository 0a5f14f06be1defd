"""Steps for imported files that are not Unicode. None of them may book anything when it is imported again."""
import base64

from .actor import Actor
from .treasury import TRUST

# Each file's real encoding, the one in which the release has read it, and its donors.
FILES = {
    "western": ("windows-1252", "windows-1252", ["José Muñoz", "Ola Høie"]),
    "central": ("windows-1250", "windows-1250", ["Łukasz Żółć", "Jiří Dvořák"]),
    "latin9": ("iso-8859-15", "iso-8859-15", ["Zoé Lebœuf", "Žofia Šimko"]),
    "misread": ("windows-1252", "windows-1250", ["Ève Brûlé", "Søren Åkesson"]),
}
UNREAD = {"omit": ["/body"]}


def one(name):
    return f"/v1/imports/${{saved.{name}Import}}"


def upload(tess, name, encoding, read_as, donors, day):
    rows = [f"{donor},{day}{index}.50,2080-01-{day}" for index, donor in enumerate(donors)]
    content = "\r\n".join(["Name,Amount,Date", *rows, ""]).encode(encoding)
    tess("a file in " + encoding, f"POST {TRUST}/imports?eventId=${{saved.roof}}", save=f"saved.{name}Import",
         base64=base64.b64encode(content).decode(), headers={"Content-Type": "text/csv"}, **UNREAD)
    tess("its encoding", "PATCH " + one(name), {"encoding": read_as}, **UNREAD)


def book(tess, name):
    tess("it is confirmed", f"POST {one(name)}/confirm", **UNREAD)
    tess.waits("it is booked", one(name), {"/status": "done"}, **UNREAD)


def read_gifts(tess, first, last):
    """Jobs number receipts in any order."""
    tess.reads(f"{TRUST}/gifts?source=offline&from=2080-01-{first}&to=2080-01-{last}",
               omit=["/body/items/*/receiptNumber"])


def january(story):
    tess = Actor(story, "tess")
    for day, (name, file) in enumerate(FILES.items(), 11):
        upload(tess, name, *file, day)
        book(tess, name)
    # The misread names of the last file are not recorded.
    read_gifts(tess, 11, 13)
    upload(tess, "preview", "windows-1250", "windows-1250", ["Małgorzata Wąs"], 16)


def resume(story):
    tess = Actor(story, "tess")
    for day, (name, file) in enumerate(FILES.items(), 11):
        upload(tess, "repeated", *file, day)
        tess.waits(f"all rows of {name} are known", one("repeated"), {"/plan/known": 2, "/plan/bookable": 0}, **UNREAD)
        tess("it is discarded", "DELETE " + one("repeated"))
    book(tess, "preview")
    read_gifts(tess, 16, 16)
