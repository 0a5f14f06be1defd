"""Journeys in which typed text must survive another window's change, another form, and the end of a session."""

from .sample import PASSWORD, Person
from .steps import PHONE


def home_page_editor(scene, username):
    """Returns the owner of a new organization, and the address of a page with two forms."""
    owner = Person(scene.cluster, username, "Olga")
    return owner, f"/organizations/{owner.post('/v1/organizations', {'name': 'Wells'})['id']}/home-page"


def test_typed_text_survives_a_second_form_and_a_conflict(scene):
    """A headline is typed, and the page's other form is sent. Meanwhile, another window has saved both fields."""
    owner, editor = home_page_editor(scene, "twoforms")
    with scene.visitor(owner, width=PHONE) as first, scene.visitor(owner) as second:
        first.go(editor)
        first.page.fill("#headline", "Water for all")
        second.go(editor)
        second.page.fill("#headline", "Clean water")
        second.page.fill("#text", "We dig wells.")
        second.press("Save")
        second.sees("Saved.")

        first.page.fill("#sponsor", "Acme")
        first.page.set_input_files("#logo", {"name": "a.png", "mimeType": "image/png", "buffer": b"no picture"})
        first.press("Add the sponsor")
        first.sees("Your entries here are not saved yet.")
        first.press("Save")
        first.sees("Someone else has changed this.", "Clean water")
        scene.inspect(first, "a form with a conflict")
        first.press("Save")
        first.sees("Saved.", "Your entries here are not saved yet.")
        values = [first.page.input_value(field) for field in ("#headline", "#text", "#sponsor")]
        assert values == ["Water for all", "We dig wells.", "Acme"]


def test_typed_text_beside_a_large_file_survives_a_sign_in(scene):
    """The session ends before a form with a picture of 3 MB is sent."""
    owner, editor = home_page_editor(scene, "latesaver")
    with scene.visitor(owner, width=PHONE) as olga:
        olga.go(editor)
        olga.page.fill("#headline", "Water for all")
        olga.page.set_input_files("#picture", {"name": "a.png", "mimeType": "image/png", "buffer": bytes(3 << 20)})
        olga.context.clear_cookies()
        olga.press("Save")
        olga.field("Username").fill(owner.username)
        olga.field("Password").fill(PASSWORD)
        olga.press("Sign in")
        olga.sees("Your file was not kept.")
        olga.press("Continue")
        assert olga.page.input_value("#headline") == "Water for all"
