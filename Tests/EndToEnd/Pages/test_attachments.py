"""Journeys with files in a form, at phone width."""

from .sample import Person
from .steps import PHONE
from .test_support import open_support

LIMIT = 10 << 20
LONG_NAME = "Überweisung_" * 12 + "<b>.html"


def file(name, content):
    return {"name": name, "mimeType": "text/html", "buffer": content}


def test_files_survive_a_refused_form(scene):
    """One of three files is too large. The text and the others stay, one is unticked, and the last is downloaded."""
    content = b"<script>alert(1)</script>".ljust(LIMIT)
    with scene.visitor(Person(scene.cluster, "uploader", "Uma"), width=PHONE, script=False) as uma:
        open_support(uma)
        uma.follow("Contact support")
        uma.page.get_by_label("Subject").fill("Three files")
        uma.page.get_by_label("What happened").fill("See the statement.")
        files = [file(LONG_NAME, content), file("wrong.html", b"wrong"), file("video.html", content + b" ")]
        uma.page.get_by_label("Add files").set_input_files(files)
        uma.press("Send")
        uma.sees("“video.html” is larger than 10 MB", LONG_NAME)
        assert uma.page.get_by_label("What happened").input_value() == "See the statement.", "the text is lost"
        scene.inspect(uma, "a refused form without a script")
        uma.page.get_by_label("wrong.html").uncheck()
        uma.press("Send")
        uma.sees("See the statement.", LONG_NAME)
        assert "wrong.html" not in uma.text(), "an unticked file is attached"
        with uma.page.expect_download() as download:
            uma.page.get_by_role("link", name=LONG_NAME).click()
        assert download.value.path().read_bytes() == content, "the download differs from the upload"


def test_a_form_with_files_is_accessible(scene):
    """The list of attached files and the error of the file input pass the checks, as do the links to the files."""
    with scene.visitor(Person(scene.cluster, "attacher", "Abe"), width=PHONE) as abe:
        open_support(abe)
        abe.follow("Contact support")
        abe.page.get_by_label("Subject").fill("Two files")
        abe.page.get_by_label("What happened").fill("See the statement.")
        abe.page.get_by_label("Add files").set_input_files([file(LONG_NAME, b"a"), file("b" * 99, bytes(LIMIT + 1))])
        abe.press("Send")
        abe.page.get_by_text("Attached files").wait_for()
        scene.inspect(abe, "a refused form with files")
        abe.press("Send")
        abe.page.get_by_role("link", name=LONG_NAME).wait_for()
        scene.inspect(abe, "a message with a file")
